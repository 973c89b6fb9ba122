/** Helpers for the checks: they iterate over clusters, pairs, groups and resources, and name them in refusals. */
import type { MscsResource } from "../../mscs/index.ts";
import { named, type Objects, type RefusalMessage } from "../refusals.ts";
import type { Intent, MscsIntent, WlbsIntent } from "../types.ts";

/** One refusal, or any number of them. */
export type Found = RefusalMessage | RefusalMessage[];

export function eachCluster(intent: Intent, check: (cluster: string, wlbs: WlbsIntent) => Found) {
  return Object.entries(intent.wlbs).flatMap(([cluster, wlbs]) => check(cluster, wlbs));
}

export function eachPair(intent: Intent, check: (cluster: string, pair: MscsIntent) => Found) {
  return Object.entries(intent.mscs).flatMap(([cluster, pair]) => check(cluster, pair));
}

/** A group together with its name and its pair. */
export interface GroupContext {
  cluster: string;
  pair: MscsIntent;
  name: string;
  group: MscsIntent["groups"][string];
}

export function groupsOf(cluster: string, pair: MscsIntent): GroupContext[] {
  return Object.entries(pair.groups).map(([name, group]) => ({ cluster, pair, name, group }));
}

export function eachGroup(intent: Intent, check: (at: GroupContext) => Found) {
  return eachPair(intent, (cluster, pair) => groupsOf(cluster, pair).flatMap(check));
}

export function eachResource(intent: Intent, check: (resource: MscsResource, at: GroupContext) => Found) {
  return eachGroup(intent, (at) => at.group.resources.flatMap((resource) => check(resource, at)));
}

export type Repeated<Value> = { value: Value; name: string; other: string };

/** Each entry whose value has occurred before, with the name of the last entry that had it. */
export function repeatedValues<Value>(entries: [name: string, value: Value][]): Repeated<Value>[] {
  const owners = new Map<Value, string>();
  return entries.flatMap(([name, value]) => {
    const other = owners.get(value);
    owners.set(value, name);
    return other === undefined ? [] : { value, name, other };
  });
}

export function hostObjects(cluster: string, node: string, ...addresses: string[]): Objects {
  return [["wlbs-cluster", cluster], ["wlbs-host", node], ...named("address", ...addresses)];
}

export function pairObjects(cluster: string, ...nodes: string[]): Objects {
  return [["mscs-cluster", cluster], ...named("node", ...nodes)];
}

export function groupObjects({ cluster, name }: { cluster: string; name: string }): Objects {
  return [...pairObjects(cluster), ["group", name]];
}

export function resourceObjects(group: { cluster: string; name: string }, resource: string): Objects {
  return [...groupObjects(group), ["resource", resource]];
}
