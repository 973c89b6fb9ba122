/**
 * Takes a group offline when it exceeds its failover limit. Both nodes count the same history. The
 * coordinator writes the change, and the other node does so after a grace period, in case the coordinator's
 * agent is down.
 */

import { errorText } from "@bulkhead/core/fleet";
import { type ClusterView, groupsOverLimit, type MscsPolicy } from "@bulkhead/core/mscs";
import { withHalt, type XmlElement } from "@bulkhead/pacemaker";
import type { Clock, Logger } from "@bulkhead/runtime";

const graceMs = 10_000;

export interface FailoverLimiterOptions {
  node: string;
  clock: Clock;
  log: Logger;
  edit(change: (cib: XmlElement) => XmlElement): Promise<void>;
}

/**
 * The returned function resolves to true if it changed the CIB. It never rejects; a failed write is retried
 * on the next view.
 */
export function createFailoverLimiter({ node, clock, log, edit }: FailoverLimiterOptions) {
  let overSince: number | null = null;
  return async (policy: MscsPolicy | null, view: ClusterView): Promise<boolean> => {
    const over = policy === null ? [] : groupsOverLimit(policy, view);
    if (over.length === 0) {
      overSince = null;
      return false;
    }
    overSince ??= clock.monotonicMs();
    if (view.dc !== node && clock.monotonicMs() - overSince < graceMs) return false;
    const atS = Math.floor(clock.nowMs() / 1000);
    try {
      await edit((cib) => over.reduce((next, { group }) => withHalt(next, group, atS), cib));
      log.warn({ over }, "stopped groups that exceeded their failover limit");
      return true;
    } catch (error) {
      log.error({ over, error: errorText(error) }, "cannot stop groups that exceeded their failover limit");
      return false;
    }
  };
}
