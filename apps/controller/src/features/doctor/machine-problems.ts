/** The problems in the nodes' inventories: disks that are nearly full or have stalled, and servers that run old code. */
import {
  diskProblem,
  failedScanProblem,
  outdatedServerProblems,
  stalledDiskProblem,
} from "@bulkhead/core/doctor";
import { clustersOfNode } from "@bulkhead/core/plan";
import type { Place, Problem } from "@bulkhead/core/problems";
import type { Base } from "../../base/feature.ts";
import { lastInventory } from "../../base/reports/last-inventory.ts";

/** An offline node keeps its problems, because its disk may be why it is offline. */
export function machineProblems({ fleetCache, live }: Pick<Base, "fleetCache" | "live">): Problem[] {
  return fleetCache.nodes.flatMap((row) => {
    const {
      lowDisks = [],
      stalledDisks = [],
      outdatedServers = [],
      outdatedScanError,
    } = lastInventory(row, live) ?? {};
    if (lowDisks.length + stalledDisks.length + outdatedServers.length === 0 && !outdatedScanError) return [];
    const policy = fleetCache.policyOf(row.name);
    const [name] = clustersOfNode(policy);
    const place: Place =
      name === undefined
        ? { kind: "node", name: row.name }
        : { kind: policy?.service === "wlbs" ? "wlbs" : "mscs", name };
    const machine = { place, node: row.name };
    return [
      ...lowDisks.map((disk) => diskProblem(machine, disk, policy)),
      ...stalledDisks.map((path) => stalledDiskProblem(machine, path, policy)),
      ...outdatedServerProblems(machine, outdatedServers, policy),
      ...(outdatedScanError && name ? [failedScanProblem(machine, outdatedScanError)] : []),
    ];
  });
}
