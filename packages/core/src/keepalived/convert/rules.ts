/** Builds the port rules of a cluster: single-host rules from VRRP, and load-balanced ones from LVS. */
import { findAll, findLast, type Statement } from "../parser/statements.ts";
import { distinct, groupByShared } from "./groups.ts";
import { hooksMax, notifyHooks } from "./hooks.ts";
import { type Host, type Hosts, hasAddress } from "./hosts.ts";
import { byHost, type Unit } from "./instances.ts";
import { toName, uniqueName } from "./names.ts";
import { isLoopback } from "./own-servers.ts";
import { hasFailback } from "./preemption.ts";
import type { Report } from "./report.ts";
import { trackerProbes } from "./trackers.ts";
import type { ImportedRule, Written } from "./types.ts";
import type { VirtualServer } from "./virtual-servers.ts";

interface RuleContext {
  hosts: Hosts;
  /** The cluster's hosts and their names, in the order of their IDs. */
  names: ReadonlyMap<Host, string>;
  /** Collects the scripts and processes that became probes. */
  usedTrackers: Set<Statement>;
  report: Report;
}

/** A rule for any number of virtual IPs. */
interface Draft {
  name: string;
  comment: string;
  vips: string[];
  fields: Written;
  hooks: Written[];
}

/** The order in which the hosts get the unit's addresses. The priority of a host without a file has to be guessed. */
export function ranked(unit: Unit, members: readonly Host[]): Host[] {
  const instanceOf = (host: Host) => unit.instances.find(({ config }) => config === host.config);
  const holder = members.find(({ machine }) => unit.vips.some(({ address }) => hasAddress(machine, address)));
  const isFirstKnown =
    byHost(unit).length > 1 ||
    unit.instances.some(({ isMaster }) => isMaster) ||
    (holder ? instanceOf(holder) !== undefined : unit.instances.some(({ priority }) => priority > 100));
  const score = (host: Host) =>
    (instanceOf(host)?.priority ?? (isFirstKnown ? 0 : 256)) + (host === holder ? 0.5 : 0);
  return members.toSorted((a, b) => score(b) - score(a));
}

/** Undefined if the order is that of the host IDs. */
function prioritiesOf(order: readonly Host[], { names }: RuleContext): Written | undefined {
  const all = distinct([...order, ...names.keys()]).map((host) => names.get(host) ?? "");
  if (all.join() === [...names.values()].join()) return undefined;
  return Object.fromEntries(all.map((name, at) => [name, at + 1]));
}

export interface VrrpService {
  unit: Unit;
  members: Host[];
}

/** @param servers the cluster's virtual servers, whose ports the rule leaves out */
export function vrrpDrafts(
  { unit, members }: VrrpService,
  servers: readonly VirtualServer[],
  context: RuleContext,
): Draft[] {
  const { report, names } = context;
  const order = ranked(unit, members);
  const instances = order.flatMap((host) => unit.instances.filter(({ config }) => config === host.config));
  const { fields, definitions } = trackerProbes({ ...unit, instances }, report);
  const hooks = notifyHooks({ ...unit, instances }, report);
  const isGuessed = order.some(({ config }) => !instances.some((instance) => instance.config === config));
  const orderText = `The hosts serve in the order ${order.map((host) => names.get(host)).join(", ")}.`;
  for (const { statement } of instances) {
    report.taken(
      statement,
      "One host serves all ports. If the service works on every host, all of them could serve: set mode: multiple.",
    );
    report.taken(findLast(statement, "state"));
    report.taken(findLast(statement, "interface"), "A host uses the interface that has its dedicated IP.");
    const priority = findLast(statement, "priority");
    if (isGuessed)
      report.differs(priority ?? statement, `${orderText} That is a guess for the hosts without a file.`);
    else report.taken(priority, orderText);
    if (members.length < names.size)
      report.warnDiffers(
        statement,
        "Hosts without this instance can now serve its addresses, if no other host does. To prevent that, add a probe that fails on them, with whenAllFail: stop.",
      );
  }
  const words = new Set(JSON.stringify([fields, hooks]).split(/[^\d.]+/));
  const named = members.flatMap(({ addresses }) => addresses).find((address) => words.has(address));
  if (named !== undefined && instances[0])
    report.warn(
      instances[0].statement,
      `A script has the address ${named} of one host in its arguments, and all hosts run it with the same arguments. Check that this is right on each host.`,
    );
  const failback = hasFailback(instances, isGuessed, report) ? undefined : false;
  const common = {
    mode: "single",
    priorities: prioritiesOf(order, context),
    failback,
    forwardLocal: true,
    ...fields,
  };
  const drafts = distinct(unit.vips.map(({ address }) => address)).flatMap((vip) => {
    const balanced = servers.flatMap(({ targets }) => targets.filter((target) => target.vip === vip));
    // The default host gets the other ports anyway.
    const isNeeded = balanced.length === 0 || hooks.length > 0 || Object.values(fields).some(Boolean);
    const ports = isNeeded ? otherPorts(balanced.map(({ port }) => port)) : [];
    if (balanced.length > 0)
      for (const { statement } of instances)
        report.differs(statement, "It now decides only about the ports that no virtual server covers.");
    return ports.length === 0 ? [] : [{ vip, ports }];
  });
  if (drafts.length === 0)
    dropDirector(unit, "The virtual servers cover its addresses, with their own checks.", report);
  else for (const definition of definitions) context.usedTrackers.add(definition);
  return drafts.map(({ vip, ports }, at) => ({
    name: toName(unit.name, "vrrp"),
    comment: "One host serves. With mode: multiple, all of them would.",
    vips: [vip],
    fields: { ports: ports.length === 1 ? ports[0] : ports, ...common },
    hooks: at === 0 ? hooks : [],
  }));
}

/** Instances with different priorities in one file usually have different masters, which that file alone may not show. */
export function warnOfSplitPriorities(services: readonly VrrpService[], report: Report): void {
  const guessed = services.flatMap(({ unit, members }) => {
    const [only, other] = byHost(unit);
    return only && !other && unit.instances[0]
      ? [{ ...unit.instances[0], first: ranked(unit, members)[0] }]
      : [];
  });
  for (const { statement, config, priority, first } of guessed)
    if (
      guessed.some((other) => other.config === config && other.first === first && other.priority > priority)
    )
      report.warn(
        statement,
        "Another instance has a higher priority here, so this one may prefer another host. The import lets the same host serve both. Import the other hosts' files too, or correct the priorities.",
      );
}

/** Reports the checks and scripts of a unit that needs no rule. */
export function dropDirector({ instances }: Unit, why: string, report: Report): void {
  const keywords = [
    "track_script",
    "track_process",
    "track_interface",
    "notify",
    "notify_master",
    "notify_backup",
    "notify_fault",
    "notify_stop",
    "nopreempt",
    "preempt",
    "preempt_delay",
  ];
  for (const { statement, syncGroup } of instances)
    for (const each of [...findAll(statement, ...keywords), ...findAll(syncGroup, ...keywords)])
      if (each.keyword.startsWith("notify"))
        report.warnDropped(each, `This script no longer runs. ${why} If the hosts need it, add a hook.`);
      else report.drop(each, why);
}

/** The ranges around these ports. */
function otherPorts(ports: readonly (number | null)[]): (number | string)[] {
  if (ports.some((port) => !port) || ports.length > 31) return [];
  const limits = [
    -1,
    ...distinct(ports)
      .map(Number)
      .sort((a, b) => a - b),
    65_536,
  ];
  return limits.slice(1).flatMap((next, at) => {
    const [from, to] = [(limits[at] ?? 0) + 1, next - 1];
    return from > to ? [] : from === to ? from : `${from}-${to}`;
  });
}

export const hostOfServer = (address: string, { config }: VirtualServer, hosts: Hosts): Host =>
  isLoopback(address) ? hosts.of(config) : hosts.at(address);

export function lvsDrafts(server: VirtualServer, context: RuleContext): Draft[] {
  const { names, hosts, report } = context;
  const weights = new Map(
    server.servers.map(({ address, weight }) => [hostOfServer(address, server, hosts), weight]),
  );
  const weightOf = (host: Host) => weights.get(host) ?? 0;
  const highest = Math.max(...weights.values());
  const scaled = (weight: number) => Math.ceil(highest > 100 ? (weight * 100) / highest : weight);
  const isEqual = [...names.keys()].every((host) => weightOf(host) === highest);
  if (highest === 0)
    report.warnDiffers(
      server.statement,
      "All weights were 0, so no client was served. The hosts now serve them. To prevent that, set mode: disabled.",
    );
  else if (server.isFailover && [...names.keys()].some((host) => weightOf(host) === 0))
    report.warnDiffers(
      server.statement,
      "Hosts that have weight 0 or are not listed here can now serve, if no other host does. To prevent that, disable the rule on them with bulkhead wlbs disable.",
    );
  const share = server.isFailover
    ? {
        mode: "single",
        priorities: prioritiesOf(
          [...names.keys()].sort((a, b) => weightOf(b) - weightOf(a)),
          context,
        ),
      }
    : {
        ...server.affinity,
        weights: isEqual
          ? undefined
          : Object.fromEntries([...names].map(([host, name]) => [name, scaled(weightOf(host))])),
      };
  return groupByShared(server.targets, ({ vip }) => [vip]).map((targets) => {
    const numbers = distinct(targets.map(({ port }) => port));
    const ports = numbers.includes(null)
      ? null
      : numbers.includes(0)
        ? "0-65535"
        : numbers.length === 1
          ? numbers[0]
          : numbers;
    const [kind, label = ""] = server.statement.values;
    const name =
      kind === "group"
        ? toName(label, "group")
        : kind === "fwmark"
          ? toName(`mark-${label}`, "mark")
          : `${server.protocol}-${numbers[0] || "all"}`;
    if (ports === null) report.missing.add(`Rule ${name}: fill in the ports that the firewall marks.`);
    return {
      name,
      comment: "",
      vips: targets.slice(0, 1).map(({ vip }) => vip),
      fields: {
        ports,
        protocol: server.protocol === "both" ? undefined : server.protocol,
        ...share,
        ...server.probes,
      },
      hooks: [],
    };
  });
}

/** A rule is for one virtual IP or for all, so drafts are combined where they are alike for all addresses. */
export function finishRules(drafts: readonly Draft[], vips: readonly string[]): ImportedRule[] {
  const taken = new Set<string>();
  return groupByShared(drafts, ({ fields, name }) => [
    JSON.stringify(fields) + (fields["ports"] === null ? name : ""),
  ]).flatMap((alike) => {
    const hooks = [
      ...new Map(alike.flatMap((draft) => draft.hooks).map((hook) => [JSON.stringify(hook), hook])).values(),
    ];
    const isForAll =
      distinct(alike.flatMap((draft) => draft.vips)).length === vips.length && hooks.length <= hooksMax;
    return (isForAll ? alike.slice(0, 1).map((draft) => ({ ...draft, vips: [], hooks })) : alike).map(
      (draft) => ({
        name: uniqueName(draft.name, taken),
        comment: draft.comment,
        fields: {
          vip: draft.vips[0],
          ...draft.fields,
          hooks: draft.hooks.length > 0 ? draft.hooks : undefined,
        },
      }),
    );
  });
}
