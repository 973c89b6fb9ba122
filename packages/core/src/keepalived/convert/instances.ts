/** Reads VRRP instances, and combines those that fail over together into units. */
import { type Cidr, canonicalAddress, formatList } from "../../fleet/index.ts";
import { whyUnusable } from "../../plan/checks/usable-address.ts";
import { ImportError, importLimits } from "../parser/source.ts";
import {
  entriesOf,
  findAll,
  findLast,
  numberOf,
  optionOf,
  type Statement,
  settingOf,
} from "../parser/statements.ts";
import { vipEntriesOf, vipOf } from "../parser/virtual-ips.ts";
import { distinct, groupByShared } from "./groups.ts";
import type { HostConfig } from "./host-configs.ts";
import type { Report } from "./report.ts";

/** The priority of an address's owner in VRRP. It always preempts, and weights do not change it. */
export const ownerPriority = 255;

export interface Vip extends Cidr {
  statement: Statement;
  interface: string | undefined;
}

/** A real server that is the host itself. */
interface OwnServer {
  virtualServer: Statement;
  statement: Statement;
  address: string;
  port: number;
}

export interface Instance {
  config: HostConfig;
  statement: Statement;
  syncGroup: Statement | undefined;
  vips: Vip[];
  priority: number;
  isMaster: boolean;
  /** Whether it takes the addresses from a host with a lower priority. */
  preempts: boolean;
  /** The address that it sends from. */
  source: string | null;
  peers: string[];
  ownServers: OwnServer[];
}

/** The instances of all hosts that share virtual IPs or a sync group. */
export interface Unit {
  name: string;
  instances: Instance[];
  vips: Vip[];
}

/** @param balanced the virtual IPs that go to real servers, whatever the directors' interface */
export function toUnits(
  instances: readonly Instance[],
  balanced: ReadonlySet<string>,
  report: Report,
): Unit[] {
  const all = groupByShared(instances, ({ config }) => [config]).flatMap((own) =>
    onOneInterface(own, balanced, report),
  );
  const keysOf = ({ vips, syncGroup, statement }: Instance) => [
    syncGroup ?? statement,
    ...vips.map(({ address }) => address),
  ];
  return groupByShared(all, keysOf).flatMap((instances) => {
    const vips = instances.flatMap((instance) => instance.vips);
    const [first] = instances;
    if (first && vips.length > 0)
      return [{ name: (first.syncGroup ?? first.statement).values[0] ?? "", instances, vips }];
    for (const { statement, syncGroup } of instances) {
      const why =
        vipEntriesOf(statement).length > 0
          ? "None of its virtual IPs can be imported."
          : "It has no virtual IP. If its scripts move an address through a provider's API, stay with keepalived.";
      for (const each of [statement, syncGroup]) report.drop(each, why);
      if (vipEntriesOf(statement).length === 0)
        report.warn(statement, `This instance is not imported. ${why}`);
    }
    return [];
  });
}

export function readInstances(config: HostConfig, report: Report): Instance[] {
  const statements = findAll(config.root, "vrrp_instance");
  if (statements.length + statements.flatMap(vipEntriesOf).length > importLimits.addresses)
    throw new ImportError(
      config.file.path,
      `it has more than ${importLimits.addresses} instances and virtual IPs.`,
    );
  const groups = syncGroups(config, report);
  const names = new Set<string | undefined>([undefined]);
  return statements.flatMap((statement) => {
    const [name] = statement.values;
    if (names.has(name)) {
      report.drop(statement, "Its name is missing or already used, so keepalived ignores it too.");
      return [];
    }
    names.add(name);
    const source = findLast(statement, "unicast_src_ip", "mcast_src_ip");
    const state = settingOf(statement, "state");
    const isOwner = state === "MASTER" && !findLast(statement, "priority");
    const priority = isOwner ? ownerPriority : (numberOf(statement, "priority") ?? 100);
    const isMaster = state === "MASTER" || (state === undefined && priority === ownerPriority);
    return {
      config,
      statement,
      syncGroup: groups.get(name ?? ""),
      vips: readVips(statement, report),
      priority: priority >= 1 && priority <= 255 ? priority : 100,
      isMaster,
      preempts:
        isMaster ||
        priority === ownerPriority ||
        findLast(statement, "nopreempt", "preempt")?.keyword !== "nopreempt",
      source: source ? hostAddress(source, source.values[0], report) : null,
      ownServers: [],
      peers: distinct(
        entriesOf(statement, "unicast_peer").flatMap(
          (entry) => hostAddress(entry, entry.keyword, report) ?? [],
        ),
      ),
    };
  });
}

function hostAddress(statement: Statement, text: string | undefined, report: Report): string | null {
  const address = canonicalAddress(text ?? "");
  if (address === null) report.drop(statement, "This is not an IP address.");
  else if (statement.kind === "entry" && statement.values.length > 0)
    report.differs(statement, "A host of the cluster. Heartbeats are signed, so their TTL is not checked.");
  else report.taken(statement, "Identifies a host of the cluster.");
  return address;
}

/** By instance name. */
function syncGroups({ root }: HostConfig, report: Report): Map<string, Statement> {
  const instances = new Set(findAll(root, "vrrp_instance").map(({ values }) => values[0]));
  const groups = new Map<string, Statement>();
  for (const group of findAll(root, "vrrp_sync_group")) {
    const size = groups.size;
    for (const entry of entriesOf(group, "group")) {
      const members = [entry.keyword, ...entry.values].filter(
        (name) => instances.has(name) && !groups.has(name),
      );
      for (const name of members) groups.set(name, group);
      if (members.length > 0) report.taken(entry);
      else report.drop(entry, "There is no such instance, or it is already in a group.");
    }
    if (groups.size === size) report.drop(group, "It has no instances.");
    else report.taken(group, "Its addresses share their priorities and probes.");
  }
  return groups;
}

function readVips(instance: Statement, report: Report): Vip[] {
  return vipEntriesOf(instance).flatMap((statement) => {
    const vip = vipOf(statement);
    const why = vip === null ? "not an IP address" : whyUnusable(`${vip.address}/${vip.prefixLength}`);
    if (vip === null || why !== null) {
      report.drop(statement, `This is ${why}.`);
      report.warn(statement, `This virtual IP is left out. It is ${why}.`);
      return [];
    }
    if (statement.values.some((word) => /^(label|peer|scope|use_vmac)$/.test(word)))
      report.differs(statement, "The address is added without a label or other options.");
    else report.taken(statement);
    const name = optionOf(statement, "dev") ?? settingOf(instance, "interface");
    return { ...vip, statement, interface: name?.replace(/:.*/s, "") };
  });
}

/** A host serves on one interface. Keeps the virtual IPs of the one that has the most. */
function onOneInterface(instances: Instance[], balanced: ReadonlySet<string>, report: Report): Instance[] {
  const named = instances
    .flatMap(({ vips }) => vips)
    .filter((vip) => vip.interface !== undefined && !balanced.has(vip.address));
  const [, ...others] = groupByShared(named, (vip) => [vip.interface]).sort((a, b) => b.length - a.length);
  for (const vips of others) {
    for (const { statement } of vips)
      report.drop(statement, "A host serves virtual IPs on only one interface.");
    const addresses = formatList(vips.map(({ address }) => address));
    if (vips[0])
      report.warn(
        vips[0].statement,
        `Clients of ${addresses} would lose service at the switch, because a cluster uses only one interface. For a router or firewall, stay with keepalived.`,
      );
  }
  const left = new Set(others.flat());
  return instances.flatMap((instance) => {
    const vips = instance.vips.filter((vip) => !left.has(vip));
    if (vips.length > 0 || instance.vips.length === 0) return { ...instance, vips };
    report.drop(
      instance.statement,
      "Its addresses are on a second interface, and a host serves virtual IPs on only one.",
    );
    return [];
  });
}

/** The blocks that can have trackers and scripts for one host of a unit. */
export const blocksOf = (instances: readonly Instance[]): Statement[] =>
  distinct(
    instances.flatMap(({ statement, syncGroup }) => (syncGroup ? [statement, syncGroup] : [statement])),
  );

export const byHost = ({ instances }: Unit): Instance[][] =>
  groupByShared(instances, ({ config }) => [config]);
