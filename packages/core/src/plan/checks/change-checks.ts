/** What only the way from one plan to the next can show: R32, and changes that a whole cluster feels. */

import { changedValue, isSameJson, type Refusal } from "../../fleet/index.ts";
import type { WlbsPolicy } from "../../wlbs/index.ts";
import { clustersOf, type Policies } from "../clusters.ts";
import { refusal, warning } from "../refuse.ts";
import type { Inventory } from "../types.ts";

/** R32: a cluster that converges is left alone until it has. Asked only where somebody has looked. */
export function checkR32(before: Policies, after: Policies, { converging }: Inventory): Refusal[] {
  const was = clustersOf(before);
  const becomes = clustersOf(after);
  return (converging ?? [])
    .filter((cluster) => !isSameJson(was.get(cluster), becomes.get(cluster)))
    .map((cluster) =>
      refusal("R32", [["wlbs-cluster", cluster]], {
        message: `Cluster ${cluster} is converging, and this plan changes it`,
        reason: "A change in the middle of a convergence restarts it; all hosts must have converged first.",
        cure: `Wait until "bulkhead wlbs query ${cluster}" says converged. If one host holds the others up, stop that host, and plan again; in an emergency set the rule aside (in the console, or --override R32).`,
      }),
    );
}

/** Changes of what all hosts, switches and routers must agree on: they pass through the hosts one after the other. */
export function checkMoves(before: Policies, after: Policies): Refusal[] {
  const was = clustersOf(before);
  return [...clustersOf(after)].flatMap(([cluster, policy]) => {
    const old = was.get(cluster);
    return old === undefined ? [] : movesOf(cluster, old, policy);
  });
}

function movesOf(cluster: string, old: WlbsPolicy, policy: WlbsPolicy): Refusal[] {
  const delivery = [
    ...changedValue("mode", old.mode, policy.mode),
    ...changedValue("cluster MAC", old.clusterMac ?? "none", policy.clusterMac ?? "none"),
  ];
  const place = (from: WlbsPolicy) => `${from.heartbeatGroup} port ${from.heartbeatPort}`;
  const group = changedValue("heartbeat group", place(old), place(policy));
  if (delivery.length === 0 && group.length === 0) return [];
  const reasons = [
    ...(delivery.length > 0
      ? [
          "Clients and routers keep the old MAC until their entry runs out, so open connections of the whole cluster may stall; static entries in switches and routers must be changed too.",
        ]
      : []),
    ...(group.length > 0
      ? [
          "Until the last host has the change, hosts with the old and the new group do not hear each other, and each side serves all clients on its own.",
        ]
      : []),
  ];
  return [
    warning("B-cluster-move", [["wlbs-cluster", cluster]], {
      message: `This plan moves the whole WLBS cluster ${cluster}: ${[...delivery, ...group].join("; ")}`,
      reason: reasons.join(" "),
      cure: "Apply it when few clients are connected, or build a second cluster beside this one and move the clients.",
    }),
  ];
}
