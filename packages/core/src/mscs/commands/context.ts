/** The form of a command's rules, what they are given, and what its checks return. */
import type { Message, RefusalText } from "../../fleet/index.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import type { MscsVerb } from "./table.ts";

export interface CommandContext {
  policy: MscsPolicy;
  view: ClusterView;
  order: PairCommand;
}

/** `view` is null if the pair's state is unknown. */
export type ConsequenceContext = Omit<CommandContext, "view"> & { view: ClusterView | null };

export type CommandRefusal = Message<RefusalText>;

interface CommandRules {
  /** The node that it acts on, or null if there is no single one. */
  node?(context: CommandContext): string | null;
  /** The first refusal counts. */
  checks?: readonly ((context: CommandContext) => CommandRefusal | null)[];
  /** What the admin must confirm, or null if nothing needs confirmation now. */
  consequence?(context: ConsequenceContext): Message | null;
}

export type RulesByVerb = Partial<Record<MscsVerb, CommandRules>>;
