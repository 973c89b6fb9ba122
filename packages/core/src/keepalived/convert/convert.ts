/** Converts the keepalived configurations of several hosts to front clusters, and reports what became of every statement. */
import { type Cidr, formatList, inSubnet, isIpv4, nameProblem, shellWord } from "../../fleet/index.ts";
import { secretsUsedBy } from "../../secrets/index.ts";
import { ImportError } from "../parser/source.ts";
import { entriesOf, findAll, findLast, type Statement } from "../parser/statements.ts";
import { distinct, groupByShared } from "./groups.ts";
import { type HostConfig, isSameHost, readHostConfigs } from "./host-configs.ts";
import { hostEntries, isSubnet, matchRemaining, ownAddresses } from "./host-entries.ts";
import { type Host, Hosts } from "./hosts.ts";
import { readInstances, toUnits, type Unit, type Vip } from "./instances.ts";
import { commonStem, toName, uniqueName } from "./names.ts";
import { findOwnServers } from "./own-servers.ts";
import { failbackDelayOf } from "./preemption.ts";
import { Report } from "./report.ts";
import {
  dropDirector,
  finishRules,
  hostOfServer,
  lvsDrafts,
  ranked,
  type VrrpService,
  vrrpDrafts,
  warnOfSplitPriorities,
} from "./rules.ts";
import type { Conversion, ImportedCluster, ImportRequest } from "./types.ts";
import { readVirtualServers, type VirtualServer } from "./virtual-servers.ts";

/** The most virtual IPs, hosts and rules that a cluster can have. */
const clusterMax = 32;

/** The services of hosts that are connected by virtual IPs. */
interface Members {
  vrrp: VrrpService[];
  servers: VirtualServer[];
  hosts: Host[];
}

interface Context {
  request: ImportRequest;
  units: Unit[];
  hosts: Hosts;
  /** The machines that the user named, and that are not hosts yet. */
  named: string[];
  clusterNames: Set<string>;
  hostNames: Set<string>;
  usedTrackers: Set<Statement>;
  report: Report;
}

/** Throws an ImportError if the files cannot be read. */
export function convertKeepalived(request: ImportRequest): Conversion {
  checkNames(request);
  const configs = readHostConfigs(request.files);
  const report = new Report(configs);
  const instances = configs.flatMap((config) => readInstances(config, report));
  findOwnServers(instances, report);
  const servers = withoutOverlaps(readVirtualServers(configs, instances, report), report);
  const units = toUnits(
    instances,
    new Set(servers.flatMap(({ targets }) => targets.map(({ vip }) => vip))),
    report,
  );
  const machines = request.machines ?? [];
  const hosts = new Hosts(configs, units, machines);
  const groups = groupServices({ units, servers, hosts }, report);
  const named = distinct(request.hosts ?? []).filter(
    (name) => !hosts.all.some((host) => isSameHost(name, host.name)),
  );
  const lower = (names: readonly (string | null)[]) =>
    new Set(names.flatMap((name) => name?.toLowerCase() ?? []));
  const context: Context = {
    request,
    units,
    hosts,
    named,
    clusterNames: lower([...(request.takenNames ?? []), ...machines.map(({ cluster }) => cluster)]),
    hostNames: lower([...named, ...[...machines, ...hosts.all].map(({ name }) => name)]),
    usedTrackers: new Set(),
    report,
  };
  const clusters = groups.map((members, at) =>
    toCluster(members, at === 0 ? request.name : undefined, context),
  );
  for (const config of configs) reportRest(config, context);
  const items = report.items();
  return { clusters, missing: [...report.missing], warnings: [...report.warnings], items };
}

function checkNames({ name, hosts = [], files }: ImportRequest): void {
  const problem = [
    name === undefined ? null : nameProblem("cluster", name),
    ...[...hosts, ...files.flatMap(({ host }) => host ?? [])].map((host) => nameProblem("node", host)),
  ].find(Boolean);
  if (problem) throw new ImportError(null, `${problem.message}. ${problem.fix}`);
}

const addressesOf = (units: readonly Unit[]): string[] =>
  distinct(units.flatMap(({ vips }) => vips.map(({ address }) => address)));

/** LVS prefers a virtual server for one port to one for all ports. Port rules cannot overlap. */
function withoutOverlaps(servers: readonly VirtualServer[], report: Report): VirtualServer[] {
  return servers.filter((server) => {
    const wide = new Set(server.targets.filter(({ port }) => port === 0).map(({ vip }) => vip));
    const overlaps = (other: VirtualServer) =>
      other !== server &&
      other.protocol === server.protocol &&
      other.targets.some(({ vip }) => wide.has(vip));
    if (wide.size === 0 || !servers.some(overlaps)) return true;
    report.drop(
      server.statement,
      "It covers all ports, and would overlap another rule. Add a rule with a list of the other ports.",
    );
    report.warn(
      server.statement,
      "The ports that no other virtual server covers would go to one host. Add a rule for them.",
    );
    return false;
  });
}

/** A machine and a virtual IP can each be in only one cluster. Directors whose addresses all go to real servers are in none. */
function groupServices(
  all: { units: Unit[]; servers: VirtualServer[]; hosts: Hosts },
  report: Report,
): Members[] {
  const { units, servers, hosts } = all;
  const lvs = servers.map((server) => ({
    vrrp: [],
    servers: [server],
    hosts: server.servers.map(({ address }) => hostOfServer(address, server, hosts)),
    vips: server.targets.map(({ vip }) => vip),
  }));
  const balanced = new Set(lvs.flatMap(({ vips }) => vips));
  const realServers = new Set(lvs.flatMap((each) => each.hosts));
  const vrrp = units.flatMap((unit) => {
    const members = hosts.membersOf(unit);
    if (members.some((host) => realServers.has(host)))
      return [{ vrrp: [{ unit, members }], servers: [], hosts: members, vips: addressesOf([unit]) }];
    const vips = unit.vips.filter(({ address }) => !balanced.has(address));
    if (vips.length > 0) {
      const own = { ...unit, vips };
      return [{ vrrp: [{ unit: own, members }], servers: [], hosts: members, vips: addressesOf([own]) }];
    }
    if (unit.instances[0])
      report.warn(
        unit.instances[0].statement,
        "The directors are not hosts of the cluster. Enroll them anyway, so that the switch can stop their keepalived.",
      );
    dropDirector(unit, "It ran on the directors, which are no longer needed.", report);
    for (const { statement } of unit.instances) {
      report.differs(statement, "The real servers hold the address, so the directors are no longer needed.");
      for (const each of findAll(
        statement,
        "state",
        "priority",
        "interface",
        "unicast_peer",
        "unicast_src_ip",
        "mcast_src_ip",
      ))
        report.drop(each, "It applies to the directors.");
    }
    return [];
  });
  return groupByShared([...vrrp, ...lvs], (part) => [...part.hosts, ...part.vips]).map((parts) => ({
    vrrp: parts.flatMap((part) => part.vrrp),
    servers: parts.flatMap((part) => part.servers),
    hosts: distinct(parts.flatMap((part) => part.hosts)),
  }));
}

function toCluster(
  { vrrp, servers, hosts: known }: Members,
  wanted: string | undefined,
  context: Context,
): ImportedCluster {
  const { hosts, report, usedTrackers } = context;
  // Real servers are found by their addresses. A machine that the user names besides them is a director.
  const named = vrrp.length > 0 || context.request.machines === null ? context.named : [];
  const vips = vipsOf({ vrrp, servers }, context.units);
  // With multicast, a file does not list its peers.
  const open = known.filter(({ name }) => name === null).length;
  const missing = Math.max(
    known.length === 1 && servers.length === 0 ? 1 : 0,
    vrrp.length > 0 ? named.length - open : 0,
  );
  const added = Array.from({ length: missing }, () => hosts.add({}));
  const all = [...known, ...added];
  for (const service of vrrp)
    service.members =
      service.members.length === 1 ? distinct([...service.members, ...all]) : [...service.members, ...added];
  const inOrder = () => distinct([...(vrrp[0] ? ranked(vrrp[0].unit, vrrp[0].members) : []), ...all]);
  matchRemaining(inOrder(), { hosts, vips, named });
  const members = inOrder();
  const entries = hostEntries(members, {
    vips,
    hasController: context.request.machines !== null,
    takenNames: context.hostNames,
    report,
  });
  const ruleContext = {
    hosts,
    names: new Map(members.map((host, at) => [host, entries[at]?.name ?? ""])),
    usedTrackers,
    report,
  };
  const drafts = [
    ...servers.flatMap((server) => lvsDrafts(server, ruleContext)),
    ...vrrp.flatMap((service) => vrrpDrafts(service, servers, ruleContext)),
  ];
  warnOfSplitPriorities(vrrp, report);
  const addresses = distinct(vips.map(({ address }) => address));
  const stem = members.every(({ name }) => name !== null)
    ? commonStem(entries.map(({ name }) => name))
    : null;
  if (wanted !== undefined && context.clusterNames.has(wanted.toLowerCase()))
    report.warnings.add(`The fleet already has ${wanted}. Applying the import would replace its settings.`);
  if (wanted !== undefined) context.clusterNames.add(wanted.toLowerCase());
  const cluster = {
    name: wanted ?? uniqueName(stem ?? toName(vrrp[0]?.unit.name ?? "", "front"), context.clusterNames),
    vips: addresses.map((address) =>
      vipText(
        vips.filter((vip) => vip.address === address),
        members,
        report,
      ),
    ),
    failbackDelayS: failbackDelayOf(vrrp, report),
    hosts: entries,
    rules: finishRules(drafts, addresses),
  };
  for (const secret of secretsUsedBy(cluster.rules))
    report.missing.add(
      `Secret ${secret}: run bulkhead secrets set ${shellWord(secret)} --cluster ${shellWord(cluster.name)}. If the value is no secret, write it in its place.`,
    );
  for (const [what, { length }] of [
    ["virtual IPs", addresses],
    ["hosts", entries],
    ["rules", cluster.rules],
  ] as const)
    if (length > clusterMax)
      report.missing.add(
        `Cluster ${cluster.name} has ${length} ${what}, and the limit is ${clusterMax}. Remove some, or split it.`,
      );
  if (servers.length > 0)
    report.warnings.add(
      `The real servers (${formatList(entries.map(({ name }) => name))}) become the hosts, so they need the agent. Remove any arptables rules that hide the virtual IP on them (docs/guides/keepalived-switch.md).`,
    );
  return cluster;
}

function vipsOf({ vrrp, servers }: Omit<Members, "hosts">, units: readonly Unit[]): Vip[] {
  const balanced = servers.flatMap(({ targets, statement }) =>
    targets.map(({ vip }): Vip => {
      const known = units.flatMap(({ vips }) => vips).find(({ address }) => address === vip);
      return known ?? { address: vip, prefixLength: isIpv4(vip) ? 32 : 128, statement, interface: undefined };
    }),
  );
  return distinct([...vrrp.flatMap(({ unit }) => unit.vips), ...balanced]);
}

/** keepalived's addresses often have no prefix length. The hosts' subnet supplies it. */
function vipText(same: readonly Vip[], members: readonly Host[], report: Report): string {
  const [vip] = same;
  if (vip === undefined) return "";
  const subnets: Cidr[] = members.flatMap(({ machine }) => ownAddresses(machine, same)).filter(isSubnet);
  const subnet = subnets.find((own) => inSubnet(vip.address, own));
  if (subnet === undefined && subnets.length > 0)
    for (const { statement } of same)
      report.differs(
        statement,
        "It is outside the hosts' subnets. Clients on the link, or behind a router with a route to it, are served.",
      );
  return `${vip.address}/${isSubnet(vip) ? vip.prefixLength : (subnet ?? vip).prefixLength}`;
}

function reportRest({ root, globals }: HostConfig, { usedTrackers, report }: Context): void {
  for (const definition of findAll(root, "vrrp_script", "vrrp_track_process"))
    if (!usedTrackers.has(definition)) report.drop(definition, "No imported instance uses it.");
  report.taken(findLast(globals, "script_user"), "The user of script probes and hooks.");
  const trackers = findAll(root, "vrrp_instance", "vrrp_sync_group").flatMap((block) =>
    entriesOf(block, "track_file", "track_bfd"),
  );
  for (const entry of trackers)
    report.warn(
      entry,
      "This check is left out. A probe cannot follow a track file or BFD, unless you write a script for it.",
    );
  const routes = findAll(root, "vrrp_instance").flatMap((instance) =>
    findAll(instance, "virtual_routes", "virtual_rules"),
  );
  for (const list of [...findAll(root, "static_ipaddress", "static_routes", "static_rules"), ...routes])
    if (list.children.length > 0)
      report.warn(
        list,
        `keepalived removes its ${list.keyword} when it stops, and Bulkhead does not add them. Set them up another way before the switch.`,
      );
}
