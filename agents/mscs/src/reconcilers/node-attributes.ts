/**
 * Restores this node's attributes, such as promotion scores, after pacemaker-controld has restarted. The other node then deletes
 * them from the CIB, but the attribute daemon keeps its values and does not write unchanged ones again.
 */
import { errorText } from "@bulkhead/core/fleet";
import type { ClusterView } from "@bulkhead/core/mscs";
import type { PacemakerActions } from "@bulkhead/pacemaker";
import type { Clock, Logger } from "@bulkhead/runtime";

/** Time for the other node to notice the restart. Until then, this node still appears to be up. */
const noticeMs = 3_000;

interface Options {
  node: string;
  clock: Clock;
  log: Logger;
  actions: Pick<PacemakerActions, "rewriteAttributes">;
}

export interface AttributeRestorer {
  /**
   * Call this after a restart of pacemaker-controld, but not after a boot. A rewrite can undo a concurrent change in the CIB, such
   * as the first promotion score of a replica that has just joined.
   */
  schedule(): void;
  /** Call this on every view. Never rejects. */
  restore(view: ClusterView): Promise<void>;
}

export function createAttributeRestorer({ node, clock, log, actions }: Options): AttributeRestorer {
  let dueAt = Number.POSITIVE_INFINITY;
  const schedule = (): void => {
    dueAt = clock.monotonicMs() + noticeMs;
  };
  return {
    schedule,
    async restore({ engineBlind, dc, nodes }) {
      const isUp = nodes.some(({ name, state }) => name === node && state === "up");
      if (clock.monotonicMs() < dueAt || engineBlind !== null || dc === null || !isUp) return;
      dueAt = Number.POSITIVE_INFINITY;
      await actions.rewriteAttributes().catch((error: unknown) => {
        log.warn({ error: errorText(error) }, "cannot restore this node's attributes; will retry");
        schedule();
      });
    },
  };
}
