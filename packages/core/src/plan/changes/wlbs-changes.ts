/** Describes what a new WLBS policy changes. A stored plan keeps its wording (`wordedLike`). */
import {
  changedValue,
  fieldChanges,
  isSameJson,
  onlyFields,
  policyFields,
  serviceId,
} from "../../fleet/index.ts";
import { type ClusterHost, clusterFields, hostFields, type Vip, type WlbsPolicy } from "../../wlbs/index.ts";
import { isCovered } from "./port-coverage.ts";
import { ruleChanges, ruleText } from "./wlbs-rule-changes.ts";

/** Returns one sentence per difference: first for the cluster, then for hosts and port rules. */
export function wlbsChanges(before: WlbsPolicy, after: WlbsPolicy): string[] {
  return [
    ...clusterLines(before, after),
    ...vipLines(before.vips, after.vips),
    ...compare(
      byName(before.hosts, ({ node }) => node),
      byName(after.hosts, ({ node }) => node),
      {
        added: (host) => `host ${host.node} joins with ID ${host.hostId} at ${host.dedicatedIp}`,
        removed: (host) => `host ${host.node} (ID ${host.hostId}) leaves`,
        changed: hostLines,
      },
    ),
    ...compare(
      byName(before.rules, ({ name }) => name),
      byName(after.rules, ({ name }) => name),
      {
        added: (rule) => `port rule ${serviceId(after.cluster, rule.name)} is added: ${ruleText(rule)}`,
        removed: (rule) =>
          `port rule ${serviceId(after.cluster, rule.name)} is removed: ${isCovered(rule, after.rules, after.vips) ? "other rules cover its ports" : "its traffic goes to the default host"}`,
        changed: (old, rule) => ruleChanges(old, rule, after),
      },
    ),
  ];
}

function clusterLines(before: WlbsPolicy, after: WlbsPolicy): string[] {
  const changed = (what: string, text: (policy: WlbsPolicy) => string): string[] =>
    changedValue(what, text(before), text(after));
  return [
    ...fieldChanges(policyFields(clusterFields, "heartbeat"), { before, after }),
    ...changed("cluster name", ({ cluster }) => cluster),
    ...changed("cluster MAC", ({ clusterMac }) => clusterMac ?? "none"),
    ...fieldChanges(onlyFields(clusterFields, "heartbeat"), { before, after }),
    ...changed("heartbeat group", (policy) => `${policy.heartbeatGroup} port ${policy.heartbeatPort}`),
    ...changed("seed of the bucket hash", ({ hashSeed }) => String(hashSeed)),
  ];
}

function vipLines(before: readonly Vip[], after: readonly Vip[]): string[] {
  const primary = changedValue(
    "primary virtual IP",
    before[0]?.address ?? "none",
    after[0]?.address ?? "none",
  );
  const rest = compare(
    byName(before, ({ address }) => address),
    byName(after, ({ address }) => address),
    {
      added: ({ address, prefixLength }) => `virtual IP ${address}/${prefixLength} is added`,
      removed: ({ address }) => `virtual IP ${address} is removed: its connections end`,
      changed: (old, vip) =>
        changedValue(`prefix of virtual IP ${vip.address}`, `/${old.prefixLength}`, `/${vip.prefixLength}`),
    },
  );
  if (primary.length > 0 || rest.length > 0) return [...primary, ...rest];
  return isSameJson(before, after) ? [] : ["the virtual IPs are listed in another order"];
}

function hostLines(before: ClusterHost, after: ClusterHost): string[] {
  const texts: [string, (host: ClusterHost) => string][] = [
    ["host ID", ({ hostId }) => String(hostId)],
    ["interface", (host) => host.interface],
    ["dedicated IP", ({ dedicatedIp, prefixLength }) => `${dedicatedIp}/${prefixLength}`],
  ];
  const of = (what: string) => `${what} of host ${after.node}`;
  return [
    ...texts.flatMap(([what, text]) => changedValue(of(what), text(before), text(after))),
    ...fieldChanges(hostFields, { before, after }, of),
  ];
}

interface Describer<T> {
  added(item: T): string;
  removed(item: T): string;
  changed(before: T, after: T): string[];
}

function byName<T>(items: readonly T[], nameOf: (item: T) => string): Map<string, T> {
  return new Map(items.map((item) => [nameOf(item), item]));
}

function compare<T>(before: Map<string, T>, after: Map<string, T>, words: Describer<T>): string[] {
  const removed = [...before].filter(([name]) => !after.has(name)).map(([, item]) => words.removed(item));
  const others = [...after].flatMap(([name, item]) => {
    const old = before.get(name);
    return old === undefined ? [words.added(item)] : words.changed(old, item);
  });
  return [...removed, ...others];
}
