/**
 * The items that a cluster adds to an interface: the VIPs, routes to their subnets, and a way to receive the cluster MAC.
 * Computes the desired items and the `ip` and `bridge` commands that add or remove them. Pure.
 */
import { networkOf } from "@bulkhead/core/fleet";
import type { DataPlane } from "@bulkhead/core/wlbs";
import { igmpGroup, isIpv6 } from "../ruleset/facts.ts";

/** One item on an interface. Its note is the record of it that we store in the kernel. */
export interface PresenceItem {
  /** `address`: a VIP. `route`: its subnet. `multicast` and `unicast`: an additional MAC for the NIC. `group`: an IGMP membership. */
  kind: "address" | "route" | "multicast" | "unicast" | "group";
  value: string;
  interface: string;
}

/** An interface as reported by `ip` and `bridge`. */
export interface InterfaceState {
  mac: string;
  addresses: { address: string; prefixLength: number }[];
  /** Additional MACs that the NIC receives, in lowercase. */
  macs: string[];
  /** The networks of our routes. Read only if some are wanted. */
  routes?: string[];
}

/** Marks our routes, and lets any route that the admin has configured win. */
export const routeMetric = 2504;

export function wantedItems(plane: DataPlane): PresenceItem[] {
  const item = (kind: PresenceItem["kind"], value: string): PresenceItem => ({
    kind,
    value,
    interface: plane.interface,
  });
  return [
    ...macItems(plane).map(({ kind, value }) => item(kind, value)),
    ...plane.vips.map((vip) => item("address", vip.address)),
    ...outsideSubnets(plane).map((subnet) => item("route", subnet)),
  ];
}

/** A VIP is added as a /32, so replies to clients in its subnet need a route unless that is also the dedicated IP's subnet. */
function outsideSubnets({ outsideVips = [] }: DataPlane): string[] {
  const subnets = outsideVips
    .filter(({ prefixLength }) => prefixLength > 0 && prefixLength < 32)
    .map(networkOf);
  return [...new Set(subnets.map(({ address, prefixLength }) => `${address}/${prefixLength}`))];
}

/** In IGMP mode, a MAC that maps to no multicast group is added like any other multicast MAC. */
function macItems({ mode, clusterMac }: DataPlane): Pick<PresenceItem, "kind" | "value">[] {
  if (clusterMac === null) return [];
  const group = mode === "igmp" ? igmpGroup(clusterMac) : null;
  if (group !== null) return [{ kind: "group", value: group }];
  return [{ kind: mode === "unicast" ? "unicast" : "multicast", value: clusterMac.toLowerCase() }];
}

export function isPresent(item: PresenceItem, state: InterfaceState): boolean {
  if (item.kind === "address" || item.kind === "group") {
    return state.addresses.some(({ address }) => address === item.value);
  }
  return (item.kind === "route" ? (state.routes ?? []) : state.macs).includes(item.value);
}

export const sameItem = (a: PresenceItem, b: PresenceItem): boolean => noteOf(a) === noteOf(b);

export function noteOf({ kind, value, interface: name }: PresenceItem): string {
  return `${kind} ${value} ${name}`;
}

/** Returns null if the note is not one of ours. */
export function readNote(note: string): PresenceItem | null {
  const match = /^(address|route|multicast|unicast|group) (\S+) (\S+)$/.exec(note);
  const [, kind, value, name] = match ?? [];
  if (!kind || !value || !name) return null;
  return { kind: kind as PresenceItem["kind"], value, interface: name };
}

export interface ToolCall {
  tool: "ip" | "bridge";
  /** The arguments, formatted as a line of `-batch` input. */
  line: string;
}

/**
 * Keeps the VIP from becoming the source of the host's own traffic: IPv4 is added as a /32 after the subnet address,
 * and IPv6 as deprecated. Duplicate address detection is disabled, because every host has the VIP.
 */
export function addCalls({ kind, value, interface: dev }: PresenceItem): ToolCall[] {
  switch (kind) {
    case "address": {
      const flags = isIpv6(value) ? "/128 nodad preferred_lft 0" : "/32";
      const [prefix = "", ...rest] = flags.split(" ");
      return [{ tool: "ip", line: ["addr add", `${value}${prefix}`, "dev", dev, ...rest].join(" ") }];
    }
    case "route":
      return [{ tool: "ip", line: `route add ${value} dev ${dev} metric ${routeMetric}` }];
    case "multicast":
      return [{ tool: "ip", line: `maddr add ${value} dev ${dev}` }];
    case "unicast":
      return [{ tool: "bridge", line: `fdb add ${value} dev ${dev} self permanent` }];
    case "group":
      // The kernel joins the group, so membership survives the agent. Deleting the route lets datagrams to it leave.
      return [
        { tool: "ip", line: `addr add ${value}/32 dev ${dev} autojoin` },
        { tool: "ip", line: `route del local ${value} dev ${dev} table local` },
      ];
  }
}

export function removeCalls({ kind, value, interface: dev }: PresenceItem): ToolCall[] {
  switch (kind) {
    case "address":
      return [{ tool: "ip", line: `addr del ${value}/${isIpv6(value) ? 128 : 32} dev ${dev}` }];
    case "route":
      return [{ tool: "ip", line: `route del ${value} dev ${dev} metric ${routeMetric}` }];
    case "multicast":
      return [{ tool: "ip", line: `maddr del ${value} dev ${dev}` }];
    case "unicast":
      return [{ tool: "bridge", line: `fdb del ${value} dev ${dev} self permanent` }];
    case "group":
      return [{ tool: "ip", line: `addr del ${value}/32 dev ${dev}` }];
  }
}

/**
 * Lines for `ip -batch` that make the kernel send an ARP or neighbor request for one of its own VIPs. The first line
 * sends the request. The second removes the neighbor cache entry, which would suppress the next request.
 */
export function neighborRequestLines(interfaceName: string, vips: readonly string[]): string[] {
  return vips.flatMap((vip) => [
    `neigh replace ${vip} dev ${interfaceName} use`,
    `neigh del ${vip} dev ${interfaceName}`,
  ]);
}
