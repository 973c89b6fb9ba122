/** Checks for the hosts of a WLBS cluster: their identity (R6, R8) and their network configuration (R15, R16, R18). */
import { type Cidr, getOwn, inSubnet, isIpv4, parseCidr, type Refusal } from "../../fleet/index.ts";
import { dedicatedIps, nodeNamed, virtualIps } from "../intent-queries.ts";
import { describeInterfaces } from "../interfaces.ts";
import { mentioning, type Objects, refusal, warning } from "../refusals.ts";
import type { HostIntent, Intent, Inventory, InventoryNode } from "../types.ts";
import { whyUnusable } from "./usable-address.ts";

export const hostsMax = 32;

/** R6: dedicated IPs are pairwise distinct and none is a virtual IP. */
export function checkR6(intent: Intent): Refusal[] {
  const vips = new Map(virtualIps(intent).map(({ address, cluster }) => [address, cluster]));
  const owners = new Map<string, string>();
  return dedicatedIps(intent).flatMap(({ address, node }) => {
    const cluster = vips.get(address);
    const other = owners.get(address);
    owners.set(address, node);
    if (cluster !== undefined)
      return [
        mentioning(dedicatedIpConflict({ address, node }, `equals the virtual IP of ${cluster}`), [
          ["wlbs-cluster", cluster],
        ]),
      ];
    return other === undefined
      ? []
      : [
          mentioning(dedicatedIpConflict({ address, node }, `is also the dedicated IP of ${other}`), [
            ["wlbs-host", other],
          ]),
        ];
  });
}

function dedicatedIpConflict({ address, node }: { address: string; node: string }, clash: string): Refusal {
  const objects: Objects = [
    ["address", address],
    ["wlbs-host", node],
  ];
  return refusal("R6", objects, {
    message: `Dedicated IP ${address} of ${node} ${clash}`,
    reason: "A dedicated IP belongs to one host and is never load balanced.",
    cure: `Set the dedicatedIp of each host to the address that the machine has, and choose virtual IPs that no host has.`,
  });
}

/** R8: 1 to 32 hosts with distinct host IDs; gaps are allowed. The parser checks the range of each ID. */
export function checkR8(intent: Intent): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { hosts }]) => {
    const count = Object.keys(hosts).length;
    const size = count >= 1 && count <= hostsMax ? [] : [sizeRefusal(cluster, count)];
    const owners = new Map<number, string>();
    const duplicates = Object.entries(hosts).flatMap(([node, { id }]) => {
      const other = owners.get(id);
      owners.set(id, node);
      return other === undefined ? [] : [duplicateId(cluster, { id, node, other })];
    });
    return [...size, ...duplicates];
  });
}

function sizeRefusal(cluster: string, count: number): Refusal {
  return refusal("R8", [["wlbs-cluster", cluster]], {
    about: [`${count}`],
    message: `WLBS cluster ${cluster} has ${count} hosts`,
    reason: `A cluster has 1 to ${hostsMax} hosts.`,
    cure: count === 0 ? `Add a host under wlbs.${cluster}.hosts.` : "Split the cluster.",
  });
}

function duplicateId(cluster: string, clash: { id: number; node: string; other: string }): Refusal {
  const objects: Objects = [
    ["wlbs-cluster", cluster],
    ["wlbs-host", clash.node],
    ["wlbs-host", clash.other],
  ];
  return refusal("R8", objects, {
    about: [`${clash.id}`],
    message: `Host ID ${clash.id} of ${cluster} is used by both ${clash.other} and ${clash.node}`,
    reason: "Each host in a cluster is identified by its host ID.",
    cure: `Give the host that you added or changed a free ID from 1 to ${hostsMax}.`,
  });
}

/** A dedicated IP must be a valid IPv4 host address, because heartbeats are sent from it by IPv4 multicast. */
export function checkDedicatedIps(intent: Intent): Refusal[] {
  return eachHost(intent, ({ cluster, node, host, dip }) => {
    const because = whyUnusable(host.dedicatedIp);
    if (because !== null)
      return [
        refusal("B-address", objectsOf(cluster, node, dip.address), {
          about: [host.dedicatedIp],
          message: `Dedicated IP ${host.dedicatedIp} of ${node} is ${because}`,
          reason: "Other hosts cannot reach such an address.",
          cure: `Use the address that ${node} has on ${host.interface ?? "the cluster's segment"}, with its prefix length.`,
        }),
      ];
    if (isIpv4(dip.address)) return [];
    return [
      refusal("B-dedicated-ipv4", objectsOf(cluster, node, dip.address), {
        message: `Dedicated IP ${dip.address} of ${node} is not an IPv4 address`,
        reason: "Hosts send their heartbeats to an IPv4 multicast group, from the dedicated IP.",
        cure: `Give ${node} an IPv4 address on the cluster's segment. Virtual IPs can still be IPv6.`,
      }),
    ];
  });
}

/** R15: all hosts are in one subnet, and the inventory shows each dedicated IP on the named interface. */
export function checkR15(intent: Intent, inventory: Inventory): Refusal[] {
  return eachHost(intent, ({ cluster, node, host, dip }) => {
    const first = Object.entries(getOwn(intent.wlbs, cluster)?.hosts ?? {})[0];
    const subnet = parseCidr(first?.[1].dedicatedIp ?? "");
    if (subnet !== null && !inSubnet(dip.address, subnet))
      return [offSegment(cluster, { node, dip, other: first?.[0] ?? "", subnet })];
    const known = nodeNamed(inventory, node);
    // `checkHostInterfaces` reports hosts that have no interface.
    if (known === undefined || host.interface === null) return [];
    const at = reportedAddress(known, host, dip);
    if (at === undefined) return [notOnInterface(cluster, { node: known, nic: host.interface, dip })];
    return at.prefixLength === dip.prefixLength ? [] : [prefixMismatch(cluster, { node, dip, at })];
  });
}

function offSegment(cluster: string, at: { node: string; dip: Cidr; other: string; subnet: Cidr }): Refusal {
  return refusal("R15", objectsOf(cluster, at.node, at.dip.address), {
    message: `${at.node} (${at.dip.address}) is not in the same subnet as ${at.other} (${at.subnet.address}/${at.subnet.prefixLength}), although both are in cluster ${cluster}`,
    reason: "Every host must see every packet, so all hosts must be on the same segment (KB 232711).",
    cure: "Correct the dedicatedIp of the host that you added or changed. If that machine is on another segment, it needs a cluster of its own.",
  });
}

function notOnInterface(cluster: string, at: { node: InventoryNode; nic: string; dip: Cidr }): Refusal {
  const { node, nic, dip } = at;
  return refusal("R15", objectsOf(cluster, node.name, dip.address), {
    message: `Dedicated IP ${dip.address} is not on ${nic} of ${node.name}, which has ${describeInterfaces(node)}`,
    reason:
      "The hosts of a cluster communicate over the cluster interface, using their dedicated IPs (KB 232711).",
    cure: node.addresses.some(({ address }) => address === dip.address)
      ? `Remove the interface field from ${node.name}. Bulkhead then uses the interface that has the dedicated IP.`
      : `Configure ${dip.address} on ${node.name}, or correct dedicatedIp in the fleet file.`,
  });
}

function prefixMismatch(
  cluster: string,
  at: { node: string; dip: Cidr; at: { interface: string; prefixLength: number } },
): Refusal {
  const { address, prefixLength } = at.dip;
  return warning("R15", objectsOf(cluster, at.node, address), {
    message: `Dedicated IP ${address} is /${at.at.prefixLength} on ${at.at.interface} of ${at.node}, but /${prefixLength} in the fleet file`,
    reason: "Bulkhead does not configure dedicated IPs, so the prefix length on the machine applies.",
    cure: `Set dedicatedIp: ${address}/${at.at.prefixLength}, or correct the address on the machine.`,
  });
}

/** R16: the dedicated IP should be static. Checked only if the agent reports whether it is. */
export function checkR16(intent: Intent, inventory: Inventory): Refusal[] {
  return eachHost(intent, ({ cluster, node, host, dip }) => {
    const known = nodeNamed(inventory, node);
    if (known === undefined || reportedAddress(known, host, dip)?.isDynamic !== true) return [];
    return [
      warning("R16", objectsOf(cluster, node, dip.address), {
        message: `Dedicated IP ${dip.address} of ${node} was assigned by DHCP on ${host.interface}`,
        reason: "If the DHCP lease expires, the host drops out of the cluster (KB 170771).",
        cure: `Configure ${dip.address} statically on ${node}, or reserve it and stop DHCP on ${host.interface}.`,
      }),
    ];
  });
}

/**
 * R18: a host's outgoing connections must use the dedicated IP. The agent adds virtual IPs without a subnet, so the kernel never
 * picks one as the source address. A virtual IP that has a subnet must have been configured on the machine.
 */
export function checkR18(intent: Intent, inventory: Inventory): Refusal[] {
  const vips = new Set(virtualIps(intent).map(({ address }) => address));
  return eachHost(intent, ({ cluster, node, host }) =>
    (nodeNamed(inventory, node)?.addresses ?? [])
      .filter((at) => at.interface === host.interface && vips.has(at.address) && hasSubnet(at))
      .map(({ address, prefixLength }) =>
        warning("R18", objectsOf(cluster, node, address), {
          message: `Virtual IP ${address}/${prefixLength} is configured directly on ${host.interface} of ${node}`,
          reason:
            "The kernel may use it as the source address of outgoing connections, and the replies would be load balanced to other hosts (KB 198888).",
          cure: `Remove ${address} from the network configuration of ${node}. The agent adds it automatically.`,
        }),
      ),
  );
}

export function hasSubnet({ address, prefixLength }: { address: string; prefixLength: number }): boolean {
  return prefixLength < (isIpv4(address) ? 32 : 128);
}

interface HostContext {
  cluster: string;
  node: string;
  host: HostIntent;
  dip: Cidr;
}

function eachHost(intent: Intent, check: (at: HostContext) => Refusal[]): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { hosts }]) =>
    Object.entries(hosts).flatMap(([node, host]) => {
      const dip = parseCidr(host.dedicatedIp);
      return dip === null ? [] : check({ cluster, node, host, dip });
    }),
  );
}

function reportedAddress(
  known: InventoryNode,
  host: HostIntent,
  dip: Cidr,
): InventoryNode["addresses"][number] | undefined {
  return known.addresses.find((at) => at.interface === host.interface && at.address === dip.address);
}

function objectsOf(cluster: string, node: string, address: string): Objects {
  return [
    ["wlbs-cluster", cluster],
    ["wlbs-host", node],
    ["address", address],
  ];
}
