/**
 * Finds what a plan removes: anything that clients use now and cannot reach afterward. Removals are shown before all other changes,
 * and the admin must confirm them by name.
 */

import { defineMessages, formatList, type Message, type ObjectRef, serviceId } from "../../fleet/index.ts";
import type { MscsGroup, MscsPolicy } from "../../mscs/index.ts";
import type { PortRule, Vip, WlbsPolicy } from "../../wlbs/index.ts";
import { clustersOf, type Policies, pairsOf } from "../clusters.ts";
import type { Removal } from "../types.ts";
import { missingFrom } from "./compare.ts";
import { isCovered } from "./port-coverage.ts";
import { portsText } from "./rule-text.ts";

const removal = (
  cluster: string,
  [kind, name]: [ObjectRef["kind"], string],
  words: Pick<Removal, "what" | "text">,
): Removal => ({ object: { kind, name }, cluster, ...words });

const say = defineMessages({
  /** `lost` are the virtual IPs that no other cluster gets, and `heirs` the clusters that get the others. */
  cluster: ({ cluster, vips, hosts }: WlbsPolicy, lost: Vip[], heirs: string[]) => {
    const what = `WLBS cluster ${cluster}`;
    const nodes = hosts.map(({ node }) => node);
    const then =
      lost.length > 0
        ? `${withVerb(nodes, "stop")} serving ${addresses(lost)}`
        : `${formatList(heirs)} takes over ${addresses(vips)}`;
    return removal(cluster, ["wlbs-cluster", cluster], {
      what,
      text: `${what} is not in this file: ${then}`,
    });
  },
  pair: ({ cluster, engine, groups, nodes }: MscsPolicy) => {
    const what = `pair ${cluster}`;
    const nodeNames = formatList(nodes.map(({ node }) => node));
    const names = groups.map(({ name }) => serviceId(cluster, name));
    const stopped =
      names.length === 0
        ? "Pacemaker stops"
        : `its ${names.length === 1 ? "group" : "groups"} ${withVerb(names, "stop")}`;
    const then =
      engine === "adopted"
        ? `Bulkhead stops managing it, and its services keep running on ${nodeNames}`
        : `${stopped} on ${nodeNames}`;
    return removal(cluster, ["mscs-cluster", cluster], {
      what,
      text: `${what} is not in this file: ${then}`,
    });
  },
  host: (cluster: string, node: string) =>
    removal(cluster, ["wlbs-host", node], {
      what: `host ${node} of ${cluster}`,
      text: `host ${node} leaves WLBS cluster ${cluster}: its connections are closed`,
    }),
  vip: (cluster: string, { address }: Vip, heir: string | null) =>
    removal(cluster, ["address", address], {
      what: `virtual IP ${address}`,
      text: `virtual IP ${address} leaves WLBS cluster ${cluster}: ${heir === null ? "it becomes unreachable" : `it moves to ${heir}, and its connections are closed`}`,
    }),
  rule: (cluster: string, rule: PortRule, isBlocked: boolean) =>
    removal(cluster, ["port-rule", rule.name], {
      what: `port rule ${serviceId(cluster, rule.name)}`,
      text: `port rule ${serviceId(cluster, rule.name)} no longer applies: ${portsText(rule)} ${isBlocked ? "is blocked" : "goes only to the default host"}`,
    }),
  node: (cluster: string, node: string) =>
    removal(cluster, ["node", node], {
      what: `node ${node} of pair ${cluster}`,
      text: `node ${node} leaves pair ${cluster}: the groups that run on it stop there`,
    }),
  group: (cluster: string, { name, resources }: MscsGroup) => {
    const what = `group ${serviceId(cluster, name)}`;
    const names = resources.map((resource) => resource.name);
    const then = names.length === 0 ? "it was empty" : withVerb(names, "stop");
    return removal(cluster, ["group", name], { what, text: `${what} is not in this file: ${then}` });
  },
  resource: (cluster: string, group: string, name: string) =>
    removal(cluster, ["resource", name], {
      what: `resource ${name} of ${serviceId(cluster, group)}`,
      text: `resource ${name} of ${serviceId(cluster, group)} is not in this file and stops`,
    }),
});

/** Lists whole clusters and pairs first. The parts of a removed cluster are not listed separately. */
export function removalsBetween(before: Policies, after: Policies): Message<Removal>[] {
  const [fronts, newFronts] = [clustersOf(before), clustersOf(after)];
  const [pairs, newPairs] = [pairsOf(before), pairsOf(after)];
  return [
    ...[...fronts].flatMap(([name, old]) => (newFronts.has(name) ? [] : removedCluster(old, newFronts))),
    ...[...pairs].flatMap(([name, old]) => (newPairs.has(name) ? [] : say("pair", old))),
    ...[...fronts.values()].flatMap((old) => removedFromCluster(old, newFronts)),
    ...[...pairs].flatMap(([name, old]) => removedFromPair(old, newPairs.get(name))),
  ];
}

type Clusters = ReadonlyMap<string, WlbsPolicy>;

function removedCluster(old: WlbsPolicy, clusters: Clusters): Message<Removal> {
  const lost = old.vips.filter((vip) => ownerOf(vip, clusters) === null);
  return say("cluster", old, lost, [...new Set(old.vips.flatMap((vip) => ownerOf(vip, clusters) ?? []))]);
}

function removedFromCluster(
  { cluster, hosts, vips, rules }: WlbsPolicy,
  clusters: Clusters,
): Message<Removal>[] {
  const present = clusters.get(cluster);
  if (!present) return [];
  const serving = present.rules.filter(({ mode }) => mode !== "disabled");
  return [
    ...missingFrom(present.hosts, hosts, "node").map(({ node }) => say("host", cluster, node)),
    ...missingFrom(present.vips, vips, "address").map((vip) =>
      say("vip", cluster, vip, ownerOf(vip, clusters)),
    ),
    // A rule counts as removed when the active rules no longer cover its ports, regardless of their names.
    ...rules
      .filter((rule) => rule.mode !== "disabled" && !isCovered(rule, serving, present.vips))
      .map((rule) => say("rule", cluster, rule, isCovered(rule, present.rules, present.vips))),
  ];
}

function removedFromPair({ cluster, nodes, groups }: MscsPolicy, present?: MscsPolicy): Message<Removal>[] {
  if (!present) return [];
  return [
    ...missingFrom(present.nodes, nodes, "node").map(({ node }) => say("node", cluster, node)),
    ...groups.flatMap((group) => {
      const now = present.groups.find(({ name }) => name === group.name);
      if (!now) return say("group", cluster, group);
      const removed = missingFrom(now.resources, group.resources, "name");
      return removed.map(({ name }) => say("resource", cluster, group.name, name));
    }),
  ];
}

/** The cluster that has this virtual IP, or null. */
function ownerOf({ address }: Vip, clusters: Clusters): string | null {
  const owner = [...clusters.values()].find(({ vips }) => vips.some((vip) => vip.address === address));
  return owner?.cluster ?? null;
}

const withVerb = (names: readonly string[], verb: string) =>
  `${formatList(names)} ${verb}${names.length === 1 ? "s" : ""}`;

const addresses = (vips: readonly Vip[]) => formatList(vips.map(({ address }) => address));
