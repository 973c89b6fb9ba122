/** The Prometheus metrics of resources that run on both nodes, and of gateways. */
import type { FleetSnapshot } from "@bulkhead/api";
import type { GroupView, InstanceView } from "@bulkhead/core/mscs";
import type { Metric } from "@bulkhead/net";

type PairMetric = Metric<{ fleet: FleetSnapshot }>;

function groupsOf({ mscs }: FleetSnapshot): { pair: string; group: GroupView }[] {
  return mscs.flatMap(({ name, view }) => (view?.groups ?? []).map((group) => ({ pair: name, group })));
}

/** An instance has no row if its value is undefined. */
function perInstance(
  help: string,
  value: (instance: InstanceView) => number | boolean | undefined,
): PairMetric {
  return {
    kind: "gauge",
    help,
    labels: ["pair", "group", "resource", "node"],
    read: ({ fleet }) =>
      groupsOf(fleet).flatMap(({ pair, group }) =>
        group.resources.flatMap(({ name, instances = [] }) =>
          instances
            .filter((instance) => value(instance) !== undefined)
            .map((instance) => ({
              labels: { pair, group: group.name, resource: name, node: instance.node },
              value: Number(value(instance)),
            })),
        ),
      ),
  };
}

export const instanceMetrics: Record<string, PairMetric> = {
  instance_online: perInstance(
    "1 while the node's instance of a resource that runs on both nodes is online.",
    ({ state }) => state === "online",
  ),
  instance_primary: perInstance("1 while the instance is a primary.", ({ role }) => role === "primary"),
  replica_promotable: perInstance(
    "1 if the replica could become the primary now. Absent for the primary.",
    ({ canBePromoted }) => canBePromoted,
  ),
  replica_lag_bytes: perInstance(
    "How far the replica is behind its primary. Absent unless its resource agent reports it.",
    ({ role, lagBytes }) => (role === "replica" ? lagBytes : undefined),
  ),
  replica_lag_seconds: perInstance(
    "The same lag as a time. Absent unless its resource agent reports it.",
    ({ role, lagS }) => (role === "replica" ? lagS : undefined),
  ),
  gateway_reachable: {
    kind: "gauge",
    help: "1 while the node reaches one of the group's gateways.",
    labels: ["pair", "group", "node"],
    read: ({ fleet }) =>
      groupsOf(fleet).flatMap(({ pair, group }) =>
        (group.gateways ?? []).flatMap(({ node, isReachable }) =>
          isReachable === null
            ? []
            : [{ labels: { pair, group: group.name, node }, value: Number(isReachable) }],
        ),
      ),
  },
};
