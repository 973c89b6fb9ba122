/**
 * Corosync ends a forced quorum when a second vote arrives. This covers the one case that it misses: the other node is back, cannot
 * reach this one, and has the vote of the witness. Then this node must stop its groups.
 */
import { errorText } from "@bulkhead/core/fleet";
import { type ClusterView, isOutvoted } from "@bulkhead/core/mscs";
import type { PacemakerRunner } from "@bulkhead/pacemaker";
import type { Clock, Logger } from "@bulkhead/runtime";

/** A witness that has just connected needs a moment to vote. */
const voteMs = 5_000;

export interface QuorumKeeperOptions {
  clock: Pick<Clock, "monotonicMs">;
  log: Logger;
  runner: Pick<PacemakerRunner, "readAll" | "reloadCorosync">;
}

/** To be called with every view. Never rejects. */
export function createQuorumKeeper({ clock, log, runner }: QuorumKeeperOptions) {
  let since: number | null = null;
  return async (view: ClusterView): Promise<void> => {
    since = mustYield(view) ? (since ?? clock.monotonicMs()) : null;
    if (since === null || clock.monotonicMs() - since < voteMs) return;
    since = null;
    // The votes in a view may be ten seconds old.
    if (!mustYield(await runner.readAll())) return;
    log.warn({}, "the witness votes for the other node; ending the forced quorum");
    await runner.reloadCorosync().catch((error: unknown) => {
      log.error({ error: errorText(error) }, "cannot end the forced quorum");
    });
  };
}

function mustYield(view: ClusterView): boolean {
  return view.isQuorumForced === true && isOutvoted(view);
}
