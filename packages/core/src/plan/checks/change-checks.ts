/** Checks that compare the new plan with the previous one: R32, and changes that affect a whole cluster. */

import { fixWith } from "../../fixes/fix.ts";
import { changedValue, defineMessages, isSameJson, type Message, shellWord } from "../../fleet/index.ts";
import { hasUnicastHeartbeats, type WlbsPolicy } from "../../wlbs/index.ts";
import { clustersOf, type Policies } from "../clusters.ts";
import { type RefusalMessage, refusal, warning } from "../refusals.ts";
import type { Inventory, Removal } from "../types.ts";

const groupText = (policy: WlbsPolicy) => `${policy.heartbeatGroup} port ${policy.heartbeatPort}`;

interface ClusterMove {
  old: WlbsPolicy;
  policy: WlbsPolicy;
  isGroupChanged: boolean;
}

const say = defineMessages({
  converging: (cluster: string) =>
    refusal("R32", [["wlbs-cluster", cluster]], {
      message: `Cluster ${cluster} is converging, and this plan changes it`,
      reason: "A change during convergence restarts it, so all hosts must converge first.",
      ...fixWith`Wait until "bulkhead wlbs query ${shellWord(cluster)}" shows converged. If it takes long, ${{ kind: "show", what: "heartbeats", name: cluster }} to see which host is holding up the others. In an emergency, override the rule in the console or with --override R32.`,
    }),
  "cluster-interrupted": ({ policy: { cluster }, isGroupChanged }: ClusterMove): Removal => {
    const what = `the current ${isGroupChanged ? "heartbeat group" : "MAC address"} of ${cluster}`;
    const text = `${what} is replaced: clients' connections can fail until every host and router has the change`;
    return { object: { kind: "fleet", name: `${cluster}: delivery` }, cluster, what, text };
  },
  "cluster-moves": ({ old, policy, isGroupChanged }: ClusterMove) => {
    const delivery = [
      ...changedValue("mode", old.mode, policy.mode),
      ...changedValue("cluster MAC", old.clusterMac ?? "none", policy.clusterMac ?? "none"),
    ];
    const group = isGroupChanged ? changedValue("heartbeat group", groupText(old), groupText(policy)) : [];
    const reasons = [
      delivery.length > 0 &&
        "Clients and routers cache the old MAC until their entries expire, so open connections to the whole cluster may stall. Static entries in switches and routers must be updated too.",
      isGroupChanged &&
        "Until every host has the change, hosts in the old and the new heartbeat group cannot see each other, and each side serves all clients.",
    ];
    return warning("B-cluster-move", [["wlbs-cluster", policy.cluster]], {
      message: `This plan moves the whole WLBS cluster ${policy.cluster}: ${[...delivery, ...group].join("; ")}`,
      reason: reasons.filter(Boolean).join(" "),
      fix: "Apply it when few clients are connected, or set up a second cluster and move the clients to it.",
    });
  },
});

/** R32: a cluster is not changed while it is converging. Skipped if the inventory has no convergence information. */
export function checkR32(before: Policies, after: Policies, { converging }: Inventory): RefusalMessage[] {
  const was = clustersOf(before);
  const becomes = clustersOf(after);
  return (converging ?? [])
    .filter((cluster) => !isSameJson(was.get(cluster), becomes.get(cluster)))
    .map((cluster) => say("converging", cluster));
}

export function checkClusterWideChanges(before: Policies, after: Policies): RefusalMessage[] {
  return clusterMoves(before, after).map((move) => say("cluster-moves", move));
}

/** These need a confirmation, as the end of a service does. */
export function interruptedClusters(before: Policies, after: Policies): Message<Removal>[] {
  return clusterMoves(before, after).map((move) => say("cluster-interrupted", move));
}

/** Changes to settings that all hosts, switches and routers must agree on, although hosts get them one at a time. */
function clusterMoves(before: Policies, after: Policies): ClusterMove[] {
  const was = clustersOf(before);
  return [...clustersOf(after)].flatMap(([cluster, policy]) => {
    const old = was.get(cluster);
    if (old === undefined) return [];
    const differs = (field: keyof WlbsPolicy) => old[field] !== policy[field];
    const isGroupChanged =
      ![old, policy].every(hasUnicastHeartbeats) && (differs("heartbeatGroup") || differs("heartbeatPort"));
    if (!isGroupChanged && !differs("mode") && !differs("clusterMac")) return [];
    return { old, policy, isGroupChanged };
  });
}
