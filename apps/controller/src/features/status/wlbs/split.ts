/** Detects a split cluster. The hosts only notice a split once it is over, but the controller receives reports from both sides. */

import type { ClusterFinding } from "@bulkhead/api";
import { formatList } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import { diagnosis, hasUnicastHeartbeats, type WlbsPolicy, type WlbsStatus } from "@bulkhead/core/wlbs";
import type { HostReport } from "../../../base/reports/host-reports.ts";

/** Two hosts may briefly both claim to be the coordinator while a new epoch propagates. */
const splitAfterMs = 2_000;

export function splitFinding(
  policy: WlbsPolicy,
  hosts: readonly HostReport[],
  now: number,
): ClusterFinding | null {
  const claimants = hosts.filter(({ fresh }) => fresh?.isDefaultHost);
  const coordinators = claimants.filter((one) =>
    claimants.some((other) => other !== one && overlapMs([one, other], now) >= splitAfterMs),
  );
  if (coordinators.length < 2) return null;
  const names = coordinators.map(({ host }) => host.node);
  const path = hasUnicastHeartbeats(policy) ? "firewalls" : `multicast to ${policy.heartbeatGroup}`;
  return {
    ...diagnosis("two-coordinators", "error", {
      message: `${policy.cluster} is split, so connections may fail: ${formatList(names)} each act as its coordinator.`,
      fix: `Heartbeats are not passing between ${formatList(names)}. Check cables, switches, VLANs and ${path}. The parts merge automatically once heartbeats pass again.`,
      evidence: coordinators.map(({ host, fresh }) => `${host.node}: ${sideText(fresh)}`),
    }),
    since: Math.max(...coordinators.map(({ live }) => live?.coordinatorSince ?? now)),
    hosts: names,
  };
}

/** Describes both sides, for the cluster's `why`. */
export function splitSummary({ evidence, cure, since }: ClusterFinding, now: number): string {
  return `Two coordinators for ${duration(now - since)}: ${formatList(evidence)}. ${cure}`;
}

function sideText(status: WlbsStatus | null): string {
  const members = status?.members.filter(({ isMember }) => isMember).map(({ node }) => node) ?? [];
  return `epoch ${status?.epoch ?? "none"} with ${formatList(members) || "no members"}`;
}

/** How long these hosts have all claimed to be the coordinator. A claim counts only up to its last report, since the host may have died. */
function overlapMs(hosts: readonly HostReport[], now: number): number {
  const from = Math.max(...hosts.map(({ live }) => live?.coordinatorSince ?? now));
  return Math.min(...hosts.map(({ live }) => live?.statusAt ?? from)) - from;
}
