/** Forced quorum: `confirm-off` on a node without quorum lets that node run the groups alone. */
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";

/** True if Pacemaker is responding, but the node sees neither its peer nor a vote from the witness. */
export function lacksQuorum(view: ClusterView): boolean {
  return view.engineBlind === null && !view.hasQuorum;
}

export function forcesQuorum(view: ClusterView, { verb }: Pick<PairCommand, "verb">): boolean {
  return verb === "confirmOff" && lacksQuorum(view);
}

/**
 * The witness is connected (only then is TLS known) and withholds its vote, so the other node is running and
 * has it.
 */
export function isOutvoted({ witness }: ClusterView): boolean {
  return witness.votes === false && witness.isTls !== null;
}

/** For a view without quorum. Null if the pair has no witness, or if the witness votes for the other node. */
export function unreachedWitness({ witness }: Pick<MscsPolicy, "witness">, view: ClusterView): string | null {
  return isOutvoted(view) ? null : (witness?.node ?? null);
}

/** The warning that an admin sees before confirming. */
export function forcedQuorumText(node: string, off: string): string {
  return `Quorum is forced on ${node} until ${off} or the witness is back, or ${node} restarts.`;
}
