/** Holds a release until the cluster keeps clients and workers away from the hosts that it has skipped. */
import { isKeptAway, reconnectMs } from "@bulkhead/core/patching";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { hostReports } from "../../base/reports/host-reports.ts";
import type { Job } from "../jobs/job-kind.ts";
import type { ReleaseOptions } from "./service.ts";

/** `CatchUp` sends the command. An agent of 0.6.0 doesn't know it. */
export async function awaitKeptAway(
  { fleetCache, live, clock }: ReleaseOptions,
  job: Job,
  nodes: readonly string[],
): Promise<void> {
  const policy = wlbsClusters(fleetCache.applied?.plan).find(({ cluster }) => cluster === job.row.subject);
  if (!policy || nodes.length === 0) return;
  const hostIds = policy.hosts.flatMap(({ node, hostId }) => (nodes.includes(node) ? hostId : []));
  const isConfirmed = (): boolean =>
    isKeptAway(
      hostIds,
      hostReports(policy, live, clock.nowMs()).flatMap(({ fresh, live: node }) =>
        fresh && node && node.agentLevel >= 2 ? fresh : [],
      ),
    );
  await job.until(isConfirmed, { withinMs: reconnectMs, ignoresCancel: true });
}
