/** Records what the nodes report: state changes, failovers, and the results of operations and drills. */
import type { Base, Feature } from "../../base/feature.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { FailoverHistory } from "./failover-history.ts";
import { OperationLog } from "./operation-log.ts";
import { OperationReviews } from "./operation-reviews.ts";
import { Proofs } from "./proofs.ts";
import { StateChangeLog } from "./state-change-log.ts";

export interface ClusterEventsFeature extends Feature {
  failovers: FailoverHistory;
  operations: OperationLog;
  reviews: OperationReviews;
  proofs: Proofs;
}

export async function startClusterEvents(
  base: Base,
  { nodes }: { nodes: NodesFeature },
): Promise<ClusterEventsFeature> {
  const states = new StateChangeLog({ audit: base.backlog, clock: base.clock });
  const failovers = new FailoverHistory(base);
  const reviews = new OperationReviews({ ...base, confirmations: nodes.confirmations });
  const operations = new OperationLog({ ...base, reviews });
  for (const { cluster } of mscsPairs(base.fleetCache.applied?.plan))
    await base.failures.load(`the failovers of ${cluster}`, failovers.open(cluster));
  const proofs = new Proofs(base);
  await base.failures.load("the results of drills", proofs.open());
  nodes.hub.onStatus.add((node, status) => {
    states.seen(node, status);
    if (status.service !== "mscs") return;
    failovers.seen(node, status.mscs);
    operations.seen(node, status.mscs);
  });
  return {
    failovers,
    operations,
    reviews,
    proofs,
    async flush() {
      await failovers.settled();
      await operations.settled();
    },
  };
}
