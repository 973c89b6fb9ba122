/** Edits of a cluster's hosts and virtual IPs, together with the port rules that name them. */

import { canonicalAddress, isIpv4, isSameName, onlyFields, parseCidr } from "../fleet/index.ts";
import { clusterFields } from "../wlbs/index.ts";
import { addressNextTo, type Machine, type OwnAddress } from "./machines.ts";
import {
  entriesAt,
  listAt,
  mapAt,
  type PlainMap,
  plainAt,
  setAt,
  textAt,
  unlessEmpty,
} from "./plain-data.ts";

export const hostsMax = 32;

/** A cluster without `rules` has the default rule. */
export function rulesOf(cluster: PlainMap): PlainMap {
  return mapAt(plainAt(cluster, "rules") ?? onlyFields(clusterFields, "rules")[0]?.fallback);
}

/** The machine's IPv4 address on the interface that is in the same subnet as `address`. */
export function dedicatedAddress(machine: Machine, address: string): OwnAddress | undefined {
  const neighbor = addressNextTo(machine, address);
  if (neighbor === undefined || isIpv4(neighbor.address)) return neighbor;
  return machine.addresses.find((own) => own.interface === neighbor.interface && isIpv4(own.address));
}

/** The lowest positive number that is not taken. */
export function firstFree(taken: readonly unknown[]): number {
  let free = 1;
  while (taken.map(Number).includes(free)) free += 1;
  return free;
}

/** A rule or worker that lists priorities must have one for every host, so the new host gets the last one. */
export function withNewHost(cluster: PlainMap, name: string, host: PlainMap): PlainMap {
  return withServices(setAt(cluster, ["hosts", name], host), (rule) => {
    const taken = Object.values(mapAt(rule, "priorities")).map(Number);
    if (taken.length === 0) return rule;
    const last = Math.max(...taken) + 1;
    return setAt(rule, ["priorities", name], last <= hostsMax ? last : firstFree(taken));
  });
}

const hostMaps = ["weights", "priorities"];

export function withoutHost(cluster: PlainMap, name: string): PlainMap {
  const withoutName = (rule: PlainMap, field: string) => {
    const entries = Object.entries(mapAt(rule, field));
    const others = entries.filter(([host]) => !isSameName(host, name));
    return others.length === entries.length
      ? rule
      : setAt(rule, [field], unlessEmpty(Object.fromEntries(others)));
  };
  return withServices(setAt(cluster, ["hosts", name], undefined), (rule) =>
    hostMaps.reduce(withoutName, rule),
  );
}

/** The rules that have a weight or priority for the host. */
export function rulesNamingHost(cluster: PlainMap, name: string): string[] {
  return entriesAt(cluster, "rules")
    .filter(([, rule]) =>
      hostMaps.some((field) => Object.keys(mapAt(rule, field)).some((host) => isSameName(host, name))),
    )
    .map(([rule]) => rule);
}

/** The balanced rules in which every host has weight 0. */
export function rulesWithoutWeight(cluster: PlainMap): string[] {
  const hosts = Object.keys(mapAt(cluster, "hosts"));
  return entriesAt(rulesOf(cluster))
    .filter(([, rule]) => (textAt(rule, "mode") || "multiple") === "multiple")
    .filter(([, rule]) => hosts.every((host) => textAt(rule, "weights", host) === "0"))
    .map(([name]) => name);
}

export const addressOf = (vip: string) => parseCidr(vip)?.address ?? vip;

const isForVip = (rule: PlainMap, vip: string) => canonicalAddress(textAt(rule, "vip")) === addressOf(vip);

/** The rules that apply only to this virtual IP. */
export function rulesForVip(cluster: PlainMap, vip: string): string[] {
  return entriesAt(cluster, "rules").flatMap(([name, rule]) => (isForVip(rule, vip) ? [name] : []));
}

/** Adds a virtual IP or, with `old`, replaces one. The old one's rules then apply to the new one. */
export function withVip(cluster: PlainMap, vip: string, old: string | null): PlainMap {
  const vips = listAt(cluster, "vips");
  if (old === null) return setAt(cluster, ["vips"], [...vips, vip]);
  const replaced = setAt(
    cluster,
    ["vips"],
    vips.map((each) => (each === old ? vip : each)),
  );
  if (addressOf(vip) === addressOf(old)) return replaced;
  return withRules(replaced, (rule) => (isForVip(rule, old) ? setAt(rule, ["vip"], addressOf(vip)) : rule));
}

/** Also removes the rules that apply only to this virtual IP. */
export function withoutVip(cluster: PlainMap, vip: string): PlainMap {
  const others = listAt(cluster, "vips").filter((each) => each !== vip);
  return withRules(setAt(cluster, ["vips"], others), (rule) => (isForVip(rule, vip) ? undefined : rule));
}

function withServices(cluster: PlainMap, change: (service: PlainMap) => PlainMap): PlainMap {
  return entriesAt(cluster, "workers").reduce(
    (result, [name, worker]) => setAt(result, ["workers", name], change(worker)),
    withRules(cluster, change),
  );
}

function withRules(cluster: PlainMap, change: (rule: PlainMap) => PlainMap | undefined): PlainMap {
  if (!plainAt(cluster, "rules")) return cluster;
  return entriesAt(cluster, "rules").reduce(
    (result, [name, rule]) => setAt(result, ["rules", name], change(rule)),
    cluster,
  );
}
