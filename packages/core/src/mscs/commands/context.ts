/** What the functions in the command table are given, and what its checks return. */
import type { Refusal } from "../../fleet/index.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";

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

export type RefusalText = Pick<Refusal, "message" | "reason" | "cure">;
