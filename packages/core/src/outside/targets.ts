/** Derives from a plan how each service is checked from outside: its endpoints, its request and its observers. */
import {
  findName,
  fnv1a,
  getOwn,
  httpExpectationOf,
  type Message,
  type OutsideSettings,
  usersOf,
} from "../fleet/index.ts";
import { groupAddresses, type MscsGroup, type MscsResource, serverPorts } from "../mscs/index.ts";
import {
  clustersOf,
  clustersOfNode,
  type DeclaredService,
  linksIn,
  observersOf,
  type Plan,
  pairsOf,
  servicesIn,
} from "../plan/index.ts";
import { probedPorts } from "../probes/index.ts";
import { addressesOf, hasPort, type PortRule, singlePortsOf, type WlbsPolicy } from "../wlbs/index.ts";
import type { Endpoint, OutsideRequest } from "./check.ts";
import { hint } from "./texts.ts";

export interface OutsideTarget {
  service: string;
  /** Null for a group. */
  front: { policy: WlbsPolicy; rule: PortRule } | null;
  endpoints: Endpoint[];
  request: OutsideRequest;
  timeoutMs: number;
  /** In order of preference. */
  candidates: string[];
  /** The admin chose the observers, so all of them check, and real clients elsewhere do not disprove them. */
  hasNamedObservers: boolean;
  /** The admin set a port or a request, and so accepts regular connections to any server. */
  isConfigured: boolean;
  isOff: boolean;
  /** Why it cannot be checked. */
  obstacle: Message | null;
}

/** The most connections that one observer makes to one service in a round. */
const connectionsMax = 64;
const candidatesMax = 8;

export function outsideTargets(plan: Plan): OutsideTarget[] {
  const [clusters, pairs] = [clustersOf(plan.policies), pairsOf(plan.policies)];
  const candidatesOf = candidateFinder(plan);
  return servicesIn(plan.intent).flatMap((service): OutsideTarget | [] => {
    const { id, tier, cluster, name, outsideCheck } = service;
    const settings = outsideCheck || null;
    const policy = tier === "wlbs" ? clusters.get(cluster) : undefined;
    const rule = policy?.rules.find((each) => each.name === name);
    const group = pairs.get(cluster)?.groups.find((each) => each.name === name);
    const front = policy && rule ? { policy, rule } : null;
    const reach = front
      ? ruleReach(front.policy, front.rule, settings)
      : group && groupReach(group, settings);
    if (!reach) return [];
    const request = requestOf(settings);
    const candidates = candidatesOf(service);
    const noObserver = candidates.length === 0 ? hint("no-observer") : null;
    return {
      service: id,
      front,
      endpoints: Array.isArray(reach) ? reach : [],
      request,
      timeoutMs: settings?.timeoutMs ?? (request.kind === "tcp" ? 2_000 : 3_000),
      candidates,
      hasNamedObservers: observersOf(service).length > 0,
      isConfigured: request.kind !== "tcp" || typeof settings?.port === "number",
      isOff: outsideCheck === false,
      obstacle: Array.isArray(reach) ? noObserver : reach,
    };
  });
}

/** The endpoints, or why there are none. */
type Reach = Endpoint[] | Message;

function ruleReach(policy: WlbsPolicy, rule: PortRule, settings: OutsideSettings | null): Reach {
  if (rule.protocol === "udp") return hint("udp");
  if (rule.mode === "multiple" && rule.affinityTimeoutMin > 0) return hint("extended-affinity");
  const probed = probedPorts(rule).filter((port) => hasPort(rule, port));
  const ports = portsFor([...singlePortsOf(rule), ...probed], settings);
  const hostsReached = rule.mode === "multiple" && rule.affinity === "none" ? policy.hosts.length : 1;
  const endpoints = endpointsOf(addressesOf(policy, rule), ports);
  return ports.length === 0 ? hint("no-port") : endpoints.slice(0, Math.floor(connectionsMax / hostsReached));
}

function groupReach(group: MscsGroup, settings: OutsideSettings | null): Reach {
  const addresses = groupAddresses([group]);
  if (addresses.length === 0) return hint("no-address");
  const isLogin = ({ type }: MscsResource) => type === "postgresql" || type === "replicatedPostgresql";
  const servers = settings?.postgresql ? group.resources.filter(isLogin) : group.resources;
  const ports = portsFor(servers.flatMap(serverPorts), settings);
  return ports.length === 0 ? hint("no-port") : endpointsOf(addresses, ports).slice(0, connectionsMax);
}

/** A request goes to one port, because the others may speak another protocol. */
function portsFor(known: readonly number[], settings: OutsideSettings | null): number[] {
  if (typeof settings?.port === "number") return [settings.port];
  if (requestOf(settings).kind === "tcp") return [...new Set(known)];
  const usual = settings?.https ? 443 : 80;
  return known.includes(usual) ? [usual] : known.slice(0, 1);
}

function endpointsOf(addresses: readonly string[], ports: readonly number[]): Endpoint[] {
  return addresses.flatMap((address) => ports.map((port) => ({ address, port })));
}

function requestOf(settings: OutsideSettings | null): OutsideRequest {
  const { http, https, postgresql } = settings ?? {};
  const web = http ?? https;
  if (web) return { kind: "http", ...httpExpectationOf(web) };
  if (!postgresql) return { kind: "tcp" };
  return { kind: "postgresql", ...postgresql, database: postgresql.database ?? postgresql.user };
}

/** Linked clusters come first, because a firewall lets them through. A hash spreads the others over the fleet. */
function candidateFinder({ intent, policies }: Plan): (service: DeclaredService) => string[] {
  const nodes = Object.keys(policies);
  const among = (...roles: string[]) =>
    nodes.filter((node) => roles.includes(getOwn(policies, node)?.service ?? ""));
  const others = { wlbs: among("mscs", "witness"), mscs: among("wlbs") };
  const links = linksIn(intent);
  return (service) => {
    const named = observersOf(service).flatMap((name) => findName(nodes, name) ?? []);
    if (observersOf(service).length > 0) return [...new Set(named)];
    const linked = new Set(
      [...usersOf(links, [service.id]), ...(links.get(service.id) ?? [])].map((id) => id.split("/")[0]),
    );
    const isLinked = (node: string) =>
      clustersOfNode(getOwn(policies, node)).some((cluster) => linked.has(cluster));
    return others[service.tier]
      .map((node) => ({ node, rank: (isLinked(node) ? 0 : 2 ** 32) + fnv1a(`${node} ${service.cluster}`) }))
      .sort((a, b) => a.rank - b.rank)
      .slice(0, candidatesMax)
      .map(({ node }) => node);
  };
}

/** Identifies the path from an observer to an endpoint, with the request. It is stored, so its format must not change. */
export function pathKey({ request }: OutsideTarget, observer: string, { address, port }: Endpoint): string {
  return `${observer} ${address} ${port} ${request.kind === "tcp" ? "tcp" : fnv1a(JSON.stringify(request))}`;
}

export function pathsOf(target: OutsideTarget): string[] {
  const { isOff, candidates, endpoints } = target;
  return isOff
    ? []
    : candidates.flatMap((observer) => endpoints.map((endpoint) => pathKey(target, observer, endpoint)));
}
