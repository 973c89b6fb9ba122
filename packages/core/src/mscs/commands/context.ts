/** The form of a command's rules, what they are given, and what its checks return. */
import type { RefusalText } from "../../fleet/index.ts";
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
export interface ConsequenceContext {
  policy: MscsPolicy;
  view: ClusterView | null;
  order: PairCommand;
}

export interface CommandRules {
  /** The node that it acts on, or null if there is no single one. */
  node?(context: CommandContext): string | null;
  /** The first refusal counts. */
  checks?: readonly ((context: CommandContext) => RefusalText | null)[];
  /** What the admin must confirm, or null if nothing needs confirmation now. */
  consequence?(context: ConsequenceContext): string | null;
}

export type RulesByVerb = Partial<Record<MscsVerb, CommandRules>>;
