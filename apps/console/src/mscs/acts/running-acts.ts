/** Orders to a pair that have not ended, newest first. */
import type { MscsCluster } from "@bulkhead/api/conditions";

export function runningActs(cluster: MscsCluster): MscsCluster["acts"] {
  return cluster.acts.filter(({ state }) => state === "running");
}
