/**
 * Finds what a plan removes: anything that clients use now and cannot reach afterward. Removals are shown before all other changes,
 * and the admin must confirm them by name.
 */

import { formatList, serviceId } from "../../fleet/index.ts";
import type { MscsGroup, MscsPolicy } from "../../mscs/index.ts";
import type { Vip, WlbsPolicy } from "../../wlbs/index.ts";
import { clustersOf, type Policies, pairsOf } from "../clusters.ts";
import type { Removal } from "../types.ts";
import { missingFrom } from "./compare.ts";
import { isCovered } from "./port-coverage.ts";
import { portsText } from "./rule-text.ts";

/** Lists whole clusters and pairs first. The parts of a removed cluster are not listed separately. */
export function removalsBetween(before: Policies, after: Policies): Removal[] {
  const [fronts, newFronts] = [clustersOf(before), clustersOf(after)];
  const [pairs, newPairs] = [pairsOf(before), pairsOf(after)];
  const gone = [
    ...[...fronts.values()].flatMap((old) =>
      newFronts.has(old.cluster) ? [] : [clusterRemoval(old, newFronts)],
    ),
    ...[...pairs.values()].flatMap((old) => (newPairs.has(old.cluster) ? [] : [pairRemoval(old)])),
  ];
  const parts = [
    ...matched(fronts, newFronts).flatMap(([old, present]) => [
      ...removedHosts(old, present),
      ...removedVips(old, present, newFronts),
      ...removedRules(old, present),
    ]),
    ...matched(pairs, newPairs).flatMap(([old, present]) => [
      ...removedNodes(old, present),
      ...removedGroups(old, present),
    ]),
  ];
  return [...gone, ...parts];
}

type ByName<T> = ReadonlyMap<string, T>;

function matched<T>(before: ByName<T>, after: ByName<T>): [T, T][] {
  return [...before].flatMap(([name, old]): [T, T][] => {
    const present = after.get(name);
    return present === undefined ? [] : [[old, present]];
  });
}

function clusterRemoval({ cluster, vips, hosts }: WlbsPolicy, present: ByName<WlbsPolicy>): Removal {
  const what = `WLBS cluster ${cluster}`;
  const lost = vips.filter((vip) => ownerOf(vip, present) === null);
  const newOwners = new Set(vips.map((vip) => ownerOf(vip, present)).filter((heir) => heir !== null));
  const then =
    lost.length > 0
      ? `${withVerb(
          hosts.map(({ node }) => node),
          "stop",
        )} serving ${addresses(lost)}`
      : `${formatList([...newOwners])} takes over ${addresses(vips)}`;
  return {
    object: { kind: "wlbs-cluster", name: cluster },
    cluster,
    what,
    text: `${what} is not in this file: ${then}`,
  };
}

/** An adopted pair keeps running without Bulkhead. */
function pairRemoval({ cluster, engine, groups, nodes }: MscsPolicy): Removal {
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
  return {
    object: { kind: "mscs-cluster", name: cluster },
    cluster,
    what,
    text: `${what} is not in this file: ${then}`,
  };
}

function removedHosts({ cluster, hosts }: WlbsPolicy, present: WlbsPolicy): Removal[] {
  return missingFrom(present.hosts, hosts, "node").map(({ node }) => ({
    object: { kind: "wlbs-host", name: node },
    cluster,
    what: `host ${node} of ${cluster}`,
    text: `host ${node} leaves WLBS cluster ${cluster}: its connections are closed`,
  }));
}

function removedVips({ cluster, vips }: WlbsPolicy, present: WlbsPolicy, all: ByName<WlbsPolicy>): Removal[] {
  return missingFrom(present.vips, vips, "address").map((vip) => {
    const newOwner = ownerOf(vip, all);
    const then =
      newOwner === null
        ? "it becomes unreachable"
        : `it moves to ${newOwner}, and its connections are closed`;
    return {
      object: { kind: "address", name: vip.address },
      cluster,
      what: `virtual IP ${vip.address}`,
      text: `virtual IP ${vip.address} leaves WLBS cluster ${cluster}: ${then}`,
    };
  });
}

/** A rule counts as removed when the active rules no longer cover its ports, regardless of their names. */
function removedRules({ cluster, rules }: WlbsPolicy, present: WlbsPolicy): Removal[] {
  const serving = present.rules.filter(({ mode }) => mode !== "disabled");
  return rules
    .filter((rule) => rule.mode !== "disabled" && !isCovered(rule, serving, present.vips))
    .map((rule) => {
      const isBlocked = isCovered(rule, present.rules, present.vips);
      const then = isBlocked ? "is blocked" : "goes only to the default host";
      return {
        object: { kind: "port-rule", name: rule.name },
        cluster,
        what: `port rule ${serviceId(cluster, rule.name)}`,
        text: `port rule ${serviceId(cluster, rule.name)} no longer applies: ${portsText(rule)} ${then}`,
      };
    });
}

function removedNodes({ cluster, nodes }: MscsPolicy, present: MscsPolicy): Removal[] {
  return missingFrom(present.nodes, nodes, "node").map(({ node }) => ({
    object: { kind: "node", name: node },
    cluster,
    what: `node ${node} of pair ${cluster}`,
    text: `node ${node} leaves pair ${cluster}: the groups that run on it stop there`,
  }));
}

function removedGroups({ cluster, groups }: MscsPolicy, present: MscsPolicy): Removal[] {
  return groups.flatMap((group) => {
    const now = present.groups.find(({ name }) => name === group.name);
    return now === undefined ? [groupRemoval(cluster, group)] : removedResources(cluster, group, now);
  });
}

function groupRemoval(cluster: string, { name, resources }: MscsGroup): Removal {
  const what = `group ${serviceId(cluster, name)}`;
  const names = resources.map((resource) => resource.name);
  const then = names.length === 0 ? "it was empty" : withVerb(names, "stop");
  return { object: { kind: "group", name }, cluster, what, text: `${what} is not in this file: ${then}` };
}

function removedResources(cluster: string, { name, resources }: MscsGroup, present: MscsGroup): Removal[] {
  return missingFrom(present.resources, resources, "name").map((resource) => ({
    object: { kind: "resource", name: resource.name },
    cluster,
    what: `resource ${resource.name} of ${serviceId(cluster, name)}`,
    text: `resource ${resource.name} of ${serviceId(cluster, name)} is not in this file and stops`,
  }));
}

/** The cluster that has this virtual IP, or null. */
function ownerOf({ address }: Vip, clusters: ByName<WlbsPolicy>): string | null {
  const owner = [...clusters.values()].find(({ vips }) => vips.some((vip) => vip.address === address));
  return owner?.cluster ?? null;
}

const withVerb = (names: readonly string[], verb: string) =>
  `${formatList(names)} ${verb}${names.length === 1 ? "s" : ""}`;

const addresses = (vips: readonly Vip[]) => formatList(vips.map(({ address }) => address));
