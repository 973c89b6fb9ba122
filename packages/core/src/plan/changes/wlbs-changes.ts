/** Finds what a new WLBS policy changes. */
import { isSameJson, onlyFields, policyFields, serviceId } from "../../fleet/index.ts";
import { type ClusterHost, clusterFields, hostFields, type Vip, type WlbsPolicy } from "../../wlbs/index.ts";
import { type Change, change, ownedBy, valueChange } from "./change.ts";
import { changedFields, missingFrom, withFormer } from "./compare.ts";
import { isCovered } from "./port-coverage.ts";
import { applicationChanges } from "./wlbs-application-changes.ts";
import { ruleChanges } from "./wlbs-rule-changes.ts";
import { workerChanges } from "./wlbs-worker-changes.ts";

/** First for the cluster, then for hosts and port rules. */
export function wlbsChanges(before: WlbsPolicy, after: WlbsPolicy): Change[] {
  const { cluster, hosts, rules, vips } = after;
  return [
    ...clusterChanges(before, after),
    ...vipChanges(before.vips, vips),
    ...missingFrom(hosts, before.hosts, "node").map((host) => change("host-removed", host)),
    ...withFormer(before.hosts, hosts, "node").flatMap(([old, host]) =>
      old ? hostChanges(old, host) : change("host-added", host),
    ),
    ...missingFrom(rules, before.rules, "name").map((rule) =>
      change("rule-removed", serviceId(cluster, rule.name), isCovered(rule, rules, vips)),
    ),
    ...withFormer(before.rules, rules, "name").flatMap(([old, rule]) =>
      old ? ruleChanges(old, rule, after) : change("rule-added", serviceId(cluster, rule.name), rule),
    ),
    ...workerChanges(before, after),
    ...applicationChanges(before, after),
  ];
}

function clusterChanges(before: WlbsPolicy, after: WlbsPolicy): Change[] {
  const changed = (title: string, text: (policy: WlbsPolicy) => string): Change[] =>
    valueChange(title, text(before), text(after));
  return [
    ...changedFields(policyFields(clusterFields, "heartbeat"), before, after),
    ...changed("cluster name", ({ cluster }) => cluster),
    ...changed("cluster MAC", ({ clusterMac }) => clusterMac ?? "none"),
    ...changedFields(onlyFields(clusterFields, "heartbeat"), before, after),
    ...changed("heartbeat group", (policy) => `${policy.heartbeatGroup} port ${policy.heartbeatPort}`),
    ...changed("seed of the bucket hash", ({ hashSeed }) => String(hashSeed)),
  ];
}

function vipChanges(before: readonly Vip[], after: readonly Vip[]): Change[] {
  const changes = [
    ...valueChange("primary virtual IP", before[0]?.address ?? "none", after[0]?.address ?? "none"),
    ...missingFrom(after, before, "address").map((vip) => change("vip-removed", vip)),
    ...withFormer(before, after, "address").flatMap(([old, vip]) => {
      if (!old) return change("vip-added", vip);
      const prefix = valueChange("prefix", `/${old.prefixLength}`, `/${vip.prefixLength}`);
      return ownedBy("vip", vip.address, prefix);
    }),
  ];
  return changes.length > 0 || isSameJson(before, after) ? changes : [change("vips-reordered")];
}

function hostChanges(before: ClusterHost, after: ClusterHost): Change[] {
  const cidr = ({ dedicatedIp, prefixLength }: ClusterHost): string => `${dedicatedIp}/${prefixLength}`;
  return ownedBy("host", after.node, [
    ...valueChange("host ID", String(before.hostId), String(after.hostId)),
    ...valueChange("interface", before.interface, after.interface),
    ...valueChange("dedicated IP", cidr(before), cidr(after)),
    ...changedFields(hostFields, before, after),
  ]);
}
