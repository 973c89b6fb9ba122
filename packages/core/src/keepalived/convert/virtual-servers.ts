/** Reads LVS virtual servers. With direct routing, the real servers can share the virtual IP without a director. */
import { canonicalAddress, formatList, parseIpv4 } from "../../fleet/index.ts";
import { whyUnusable } from "../../plan/checks/usable-address.ts";
import { checks } from "../parser/grammar.ts";
import { ImportError, importLimits } from "../parser/source.ts";
import { findAll, findLast, numberOf, type Statement, settingOf } from "../parser/statements.ts";
import { noDispatcher } from "./default-notes.ts";
import { distinct } from "./groups.ts";
import type { HostConfig } from "./host-configs.ts";
import type { Instance } from "./instances.ts";
import { serverProbes } from "./lvs-checks.ts";
import { mergeHosts } from "./per-host.ts";
import { isPort, probeFields } from "./probes.ts";
import { placeOf, type Report } from "./report.ts";
import { probesMax } from "./trackers.ts";
import type { Written } from "./types.ts";

interface Target {
  vip: string;
  /** 0 is all ports. Null is unknown. */
  port: number | null;
}

export interface VirtualServer {
  config: HostConfig;
  statement: Statement;
  targets: Target[];
  protocol: "tcp" | "udp" | "both";
  servers: { address: string; weight: number }[];
  /** Whether only the server with the highest weight gets clients. */
  isFailover: boolean;
  affinity: Written;
  probes: Written;
}

export function readVirtualServers(
  configs: readonly HostConfig[],
  instances: readonly Instance[],
  report: Report,
): VirtualServer[] {
  const accepted: VirtualServer[] = [];
  const byTarget = new Map<string, VirtualServer>();
  for (const config of configs) {
    for (const server of virtualServersOf(config, instances, report)) {
      const keys = server.targets.flatMap(({ vip, port }) =>
        (server.protocol === "both" ? ["tcp", "udp"] : [server.protocol]).map(
          (protocol) => `${vip} ${protocol} ${port ?? server.statement.values.join()}`,
        ),
      );
      const earlier = keys.map((key) => byTarget.get(key)).find(Boolean);
      if (earlier === undefined) {
        accepted.push(server);
        for (const key of keys) byTarget.set(key, server);
      } else if (summaryOf(earlier) !== summaryOf(server)) {
        const why = `It differs from ${placeOf(earlier.statement)} for the same address and port, which is used instead.`;
        report.drop(server.statement, why);
        report.warn(server.statement, `This virtual server is left out. ${why}`);
      }
    }
    if (byTarget.size > 2 * importLimits.addresses) throw tooMany(config.file.path);
  }
  return accepted;
}

const tooMany = (at: Statement | string) =>
  new ImportError(at, `the virtual servers have more than ${importLimits.addresses} addresses and ports.`);

const summaryOf = ({ targets, protocol, servers, isFailover, affinity, probes }: VirtualServer): string =>
  JSON.stringify([
    targets,
    protocol,
    isFailover,
    affinity,
    probes,
    servers.toSorted((a, b) => (a.address < b.address ? -1 : 1)),
  ]);

function virtualServersOf(
  config: HostConfig,
  instances: readonly Instance[],
  report: Report,
): VirtualServer[] {
  const vrrpVips = distinct(instances.flatMap(({ vips }) => vips.map(({ address }) => address)));
  const own = new Set(
    instances.flatMap(({ ownServers }) => ownServers.map(({ virtualServer }) => virtualServer)),
  );
  const usedGroups = new Set<Statement | undefined>();
  const groups = findAll(config.root, "virtual_server_group");
  let count = 0;
  const direct = findAll(config.root, "virtual_server").flatMap((statement) => {
    if (own.has(statement)) return [];
    const [first = "", ...rest] = statement.values;
    const group = first === "group" ? groups.find(({ values }) => values[0] === rest[0]) : undefined;
    const lines =
      first === "group" ? (group?.children ?? []) : [{ ...statement, keyword: first, values: rest }];
    const targets = lines.flatMap((line) => {
      const found = targetsOf(line, report);
      count += found.length;
      if (count > importLimits.addresses) throw tooMany(line);
      return found;
    });
    const marks = lines.filter(({ keyword }) => keyword === "fwmark").length;
    const why = targets.length + marks === 0 ? "It has no usable address." : whyNotDirect(statement);
    if (why !== null) return leaveOut(statement, { targets, why }, report);
    usedGroups.add(group);
    return [{ statement, targets, marks }];
  });
  for (const group of groups)
    if (!usedGroups.has(group)) report.drop(group, "No imported virtual server uses it.");
  const named = new Set(direct.flatMap(({ targets }) => targets.map(({ vip }) => vip)));
  return direct.flatMap(({ statement, targets, marks }) => {
    if (marks === 0) return convert({ config, statement, targets }, report);
    const familyOf = (block: Statement) => settingOf(block, "real_server")?.includes(":");
    const vips = vrrpVips.filter((vip) => !named.has(vip) && vip.includes(":") === familyOf(statement));
    const why = "The firewall decides which addresses and ports have this mark. Add a rule for them.";
    if (vips.length + targets.length === 0) return leaveOut(statement, { targets, why }, report);
    const isOnly =
      direct.filter((other) => other.marks > 0 && familyOf(other.statement) === familyOf(statement))
        .length === 1;
    const scope = `The firewall's marks are not in this file, so the rule covers ${isOnly ? "all ports" : "the ports that you fill in"} of ${formatList(vips) || "no other address"}.`;
    report.differs(statement, scope);
    report.warn(statement, `${scope} Compare it with the firewall's rules.`);
    return convert(
      { config, statement, targets: [...targets, ...vips.map((vip) => ({ vip, port: isOnly ? 0 : null }))] },
      report,
    );
  });
}

function leaveOut(
  statement: Statement,
  { targets, why }: { targets: Target[]; why: string },
  report: Report,
): [] {
  const names =
    formatList(targets.map(({ vip, port }) => (port ? `${vip} port ${port}` : vip))) || "this virtual server";
  report.drop(statement, why);
  report.warn(statement, `Clients of ${names} would no longer be forwarded to the real servers. ${why}`);
  return [];
}

function whyNotDirect(statement: Statement): string | null {
  const servers = findAll(statement, "real_server").filter(({ values }) => canonicalAddress(values[0] ?? ""));
  if (servers.length === 0) return "It has no real server.";
  if (settingOf(statement, "protocol")?.toUpperCase() === "SCTP") return "Port rules cover only TCP and UDP.";
  const usual = settingOf(statement, "lb_kind", "lvs_method");
  const method = servers
    .map((server) => settingOf(server, "lvs_method") ?? usual ?? "")
    .find((each) => each !== "DR");
  if (method === undefined) return null;
  const name =
    method === "TUN" ? "tunneling" : method === "NAT" ? "NAT" : "NAT (the default without lb_kind DR)";
  return `${noDispatcher}, so ${name} is out of scope. Keep keepalived, run a proxy such as HAProxy on the hosts, or make the real servers the hosts.`;
}

/** Reads `ADDRESS [PORT]`. In a group, the address can be a range. */
function targetsOf(line: Statement, report: Report): Target[] {
  if (line.keyword === "fwmark") {
    report.differs(line, "The firewall's marks are not in this file.");
    return [];
  }
  const port = Number(line.values[0] ?? 0);
  const isUsable = (vip: string) => whyUnusable(`${vip}/${vip.includes(":") ? 128 : 32}`) === null;
  const vips = port === 0 || isPort(port) ? addressRange(line).filter(isUsable) : [];
  if (vips.length > 0) report.taken(line);
  else report.drop(line, "This is not a usable address and port.");
  return vips.map((vip) => ({ vip, port }));
}

/** `10.0.0.1`, `10.0.0.1-5`, `10.0.0.250-10.0.1.5`, `10.0.0.8/29` or `fd00::1-5`. */
function addressRange(line: Statement): string[] {
  const [, from = "", sign, to = ""] = /^([^-/]*)([-/])?(.*)$/s.exec(line.keyword) ?? [];
  const first = canonicalAddress(from);
  if (first === null || sign === undefined) return first === null ? [] : [first];
  const numberOfIp = (text: string) => parseIpv4(text)?.reduce((sum, byte) => sum * 256 + byte) ?? Number.NaN;
  const isV6 = first.includes(":");
  const stem = first.replace(/[\da-f]*$/, "");
  const start = isV6 ? Number.parseInt(first.slice(stem.length) || "0", 16) : numberOfIp(first);
  const last = isV6 ? Number(`0x${to.split(":").at(-1)}`) : numberOfIp(to.includes(".") ? to : stem + to);
  const count = sign === "/" ? Math.floor(2 ** ((isV6 ? 128 : 32) - Number(to))) : last - start + 1;
  if (count > importLimits.addresses) throw tooMany(line);
  const textOf = (value: number) =>
    isV6 ? stem + value.toString(16) : [24, 16, 8, 0].map((bits) => (value >>> bits) & 255).join(".");
  return Array.from({ length: count }, (_, index) => canonicalAddress(textOf(start + index)) ?? []).flat();
}

function convert(
  { config, statement, targets }: Pick<VirtualServer, "config" | "statement" | "targets">,
  report: Report,
): VirtualServer {
  const given = settingOf(statement, "protocol")?.toLowerCase();
  const protocol = statement.values[0] === "fwmark" ? "both" : given === "udp" ? "udp" : "tcp";
  const ports = distinct(targets.map(({ port }) => port));
  const rulePort = ports.length === 1 && protocol === "tcp" ? (ports[0] ?? null) : null;
  const servers = findAll(statement, "real_server").flatMap((server) => {
    const address = canonicalAddress(server.values[0] ?? "");
    if (address === null) {
      report.drop(server, "This is not an IP address.");
      return [];
    }
    report.taken(server, "A host of the cluster.");
    for (const each of findAll(server, "weight", "lvs_method")) report.taken(each);
    if (!findLast(server, ...Object.keys(checks)))
      report.warnDiffers(
        server,
        "This server has no check, so keepalived sends it clients even while it is down. Now the other hosts take them. To detect a failed service too, add a probe.",
      );
    const port = Number(server.values[1]) || (ports[0] ?? 0);
    return {
      address,
      weight: Math.max(0, numberOf(server, "weight") ?? numberOf(statement, "weight") ?? 1),
      probes: serverProbes(
        { config, virtualServer: statement, statement: server, address, port, rulePort },
        report,
      ),
    };
  });
  if (servers.length > importLimits.hosts)
    throw new ImportError(
      statement,
      `it has more than ${importLimits.hosts} real servers, the limit for a cluster.`,
    );
  report.differs(statement, "A port rule. The real servers share the address and need no director.");
  for (const keywords of [["lb_kind", "lvs_method"], ["protocol"], ["weight"], ["ip_family"]])
    report.taken(findLast(statement, ...keywords));
  const scheduler = settingOf(statement, "lb_algo", "lvs_sched");
  // These schedulers only ask whether a weight is 0.
  const weightMax = /^(rr|lc)$/.test(scheduler ?? "") ? 1 : Number.POSITIVE_INFINITY;
  return {
    config,
    statement,
    targets,
    protocol,
    servers: servers.map(({ address, weight }) => ({ address, weight: Math.min(weight, weightMax) })),
    isFailover: scheduler === "fo",
    affinity: affinityOf(statement, report),
    probes: probeFields(
      mergeHosts(
        servers.map(({ probes }) => probes),
        probesMax,
        report,
      ).values,
      "stop",
    ),
  };
}

function affinityOf(server: Statement, report: Report): Written {
  const scheduler = findLast(server, "lb_algo", "lvs_sched");
  const name = scheduler?.values[0] ?? "wlc";
  if (name === "fo") {
    report.taken(scheduler, "One host serves, in the order of the weights.");
    return {};
  }
  const isBySource = name === "sh" || name === "mh";
  const byPort = isBySource ? findLast(server, "sh-port", "mh-port") : undefined;
  report.taken(byPort);
  if (isBySource) report.taken(scheduler, "Clients are divided by a hash of their address.");
  else if (name === "rr")
    report.differs(
      scheduler,
      "Clients are divided equally by a hash. As in keepalived, only weight 0 counts.",
    );
  else if (name === "wrr")
    report.differs(scheduler, "Clients are divided by a hash, in proportion to the weights.");
  else {
    const why = `${noDispatcher} that could count connections. Clients are now divided by a hash, whatever a host's load. Give a slower host a lower weight.`;
    if (scheduler) report.warnDropped(scheduler, why);
    else report.warnDiffers(server, why);
  }
  const persistence = findLast(server, "persistence_timeout");
  const seconds = persistence ? (numberOf(server, "persistence_timeout") ?? 360) : 0;
  if (seconds <= 0) {
    report.taken(persistence);
    return { affinity: isBySource && !byPort ? undefined : "none" };
  }
  const minutes = Math.min(240, Math.ceil(seconds / 60));
  if (minutes * 60 === seconds) report.taken(persistence);
  else report.differs(persistence, `A client stays on its host for ${minutes} min after its last packet.`);
  const granularity = findLast(server, "persistence_granularity");
  const mask = granularity?.values[0] ?? "128";
  if (/^(255\.255\.255\.(0|255)|64|128)$/.test(mask)) report.taken(granularity);
  else
    report.warnDiffers(
      granularity,
      "Clients are now grouped by /24, or by /64 for IPv6. If a larger network must reach one host, set mode: single.",
    );
  return {
    affinity: /^(255\.255\.255\.255|128)$/.test(mask) ? undefined : "network",
    affinityTimeoutMin: minutes,
  };
}
