/** Checks for the hosts of a WLBS cluster: their identity (R6, R8) and their network configuration (R15, R16, R18). */
import { type Cidr, defineMessages, getOwn, inSubnet, isIpv4, parseCidr } from "../../fleet/index.ts";
import { dedicatedIps, nodeNamed, virtualIps } from "../intent-queries.ts";
import { describeInterfaces } from "../interfaces.ts";
import { named, type Objects, type RefusalMessage, refs, refusal, warning } from "../refusals.ts";
import type { HostIntent, Intent, Inventory, InventoryNode } from "../types.ts";
import { eachCluster, type Found, hostObjects, type Repeated, repeatedValues } from "./iteration.ts";
import { whyUnusable } from "./usable-address.ts";

export const hostsMax = 32;

type ReportedAddress = InventoryNode["addresses"][number];

const say = defineMessages({
  "dedicated-ip-taken": (
    { address, node }: { address: string; node: string },
    kind: "wlbs-cluster" | "wlbs-host",
    other: string,
  ) =>
    refusal("R6", [["address", address], ...named("wlbs-host", node)], {
      message: `Dedicated IP ${address} of ${node} ${kind === "wlbs-cluster" ? `equals the virtual IP of ${other}` : `is also the dedicated IP of ${other}`}`,
      reason: "A dedicated IP belongs to one host and is never load balanced.",
      fix: `Set the dedicatedIp of each host to the address that the machine has, and choose virtual IPs that no host has.`,
      mentions: refs(kind, [other]),
    }),
  "host-count": (cluster: string, count: number) =>
    refusal("R8", [["wlbs-cluster", cluster]], {
      about: [`${count}`],
      message: `WLBS cluster ${cluster} has ${count} hosts`,
      reason: `A cluster has 1 to ${hostsMax} hosts.`,
      fix: count === 0 ? `Add a host under wlbs.${cluster}.hosts.` : "Split the cluster.",
    }),
  "majority-of-two": (cluster: string, first: string) =>
    refusal(
      "B-partition",
      [
        ["fleet", `wlbs.${cluster}.partition`],
        ["wlbs-cluster", cluster],
      ],
      {
        message: `WLBS cluster ${cluster} would be down whenever ${first} fails, because it has two hosts and "partition: majority"`,
        reason: "One host of two is no majority, and only the host with the lower ID wins the tie.",
        fix: 'Add a third host, or remove "partition".',
      },
    ),
  "same-host-id": (cluster: string, { value: id, name, other }: Repeated<number>) =>
    refusal("R8", [["wlbs-cluster", cluster], ...named("wlbs-host", name, other)], {
      about: [`${id}`],
      message: `Host ID ${id} of ${cluster} is used by both ${other} and ${name}`,
      reason: "Each host in a cluster is identified by its host ID.",
      fix: `Give the host that you added or changed a free ID from 1 to ${hostsMax}.`,
    }),
  "unusable-dedicated-ip": (at: HostContext) =>
    refusal("B-address", objectsOf(at), {
      about: [at.host.dedicatedIp],
      message: `Dedicated IP ${at.host.dedicatedIp} of ${at.node} is ${whyUnusable(at.host.dedicatedIp)}`,
      reason: "Other hosts cannot reach such an address.",
      fix: `Use the address that ${at.node} has on ${at.host.interface ?? "the cluster's segment"}, with its prefix length.`,
    }),
  "dedicated-ipv6": (at: HostContext) =>
    refusal("B-dedicated-ipv4", objectsOf(at), {
      message: `Dedicated IP ${at.dip.address} of ${at.node} is not an IPv4 address`,
      reason: "Hosts send their heartbeats to an IPv4 multicast group, from the dedicated IP.",
      fix: `Give ${at.node} an IPv4 address on the cluster's segment. Virtual IPs can still be IPv6.`,
    }),
  "other-subnet": (at: HostContext, other: string, subnet: Cidr) =>
    refusal("R15", objectsOf(at), {
      message: `${at.node} (${at.dip.address}) is not in the same subnet as ${other} (${subnet.address}/${subnet.prefixLength}), although both are in cluster ${at.cluster}`,
      reason: "Every host must see every packet, so all hosts must be on the same segment (KB 232711).",
      fix: "Correct the dedicatedIp of the host that you added or changed. If that machine is on another segment, it needs a cluster of its own.",
    }),
  "not-on-interface": (at: HostContext, known: InventoryNode) =>
    refusal("R15", objectsOf(at), {
      message: `Dedicated IP ${at.dip.address} is not on ${at.host.interface} of ${at.node}, which has ${describeInterfaces(known)}`,
      reason:
        "The hosts of a cluster communicate over the cluster interface, using their dedicated IPs (KB 232711).",
      fix: known.addresses.some(({ address }) => address === at.dip.address)
        ? `Remove the interface field from ${at.node}. Bulkhead then uses the interface that has the dedicated IP.`
        : `Configure ${at.dip.address} on ${at.node}, or correct dedicatedIp in the fleet file.`,
    }),
  "other-prefix": (at: HostContext, { address, prefixLength, interface: nic }: ReportedAddress) =>
    warning("R15", objectsOf(at), {
      message: `Dedicated IP ${address} is /${prefixLength} on ${nic} of ${at.node}, but /${at.dip.prefixLength} in the fleet file`,
      reason: "Bulkhead does not configure dedicated IPs, so the prefix length on the machine applies.",
      fix: `Set dedicatedIp: ${address}/${prefixLength}, or correct the address on the machine.`,
    }),
  "dynamic-address": (at: HostContext) =>
    warning("R16", objectsOf(at), {
      message: `Dedicated IP ${at.dip.address} of ${at.node} was assigned by DHCP on ${at.host.interface}`,
      reason: "If the DHCP lease expires, the host drops out of the cluster (KB 170771).",
      fix: `Configure ${at.dip.address} statically on ${at.node}, or reserve it and stop DHCP on ${at.host.interface}.`,
    }),
  "vip-on-machine": (at: HostContext, { address, prefixLength }: Cidr) =>
    warning("R18", objectsOf(at, address), {
      message: `Virtual IP ${address}/${prefixLength} is configured directly on ${at.host.interface} of ${at.node}`,
      reason:
        "The kernel may use it as the source address of outgoing connections, and the replies would be load balanced to other hosts (KB 198888).",
      fix: `Remove ${address} from the network configuration of ${at.node}. The agent adds it automatically.`,
    }),
});

/** R6: dedicated IPs are pairwise distinct and none is a virtual IP. */
export function checkR6(intent: Intent): RefusalMessage[] {
  const vips = new Map(virtualIps(intent).map(({ address, cluster }) => [address, cluster]));
  const owners = new Map<string, string>();
  return dedicatedIps(intent).flatMap((dip) => {
    const cluster = vips.get(dip.address);
    const other = owners.get(dip.address);
    owners.set(dip.address, dip.node);
    if (cluster !== undefined) return say("dedicated-ip-taken", dip, "wlbs-cluster", cluster);
    return other === undefined ? [] : say("dedicated-ip-taken", dip, "wlbs-host", other);
  });
}

/** R8: 1 to 32 hosts with distinct host IDs; gaps are allowed. The parser checks the range of each ID. */
export function checkR8(intent: Intent): RefusalMessage[] {
  return eachCluster(intent, (cluster, { hosts }) => {
    const count = Object.keys(hosts).length;
    const repeated = repeatedValues(Object.entries(hosts).map(([node, { id }]) => [node, id]));
    return [
      ...(count >= 1 && count <= hostsMax ? [] : [say("host-count", cluster, count)]),
      ...repeated.map((id) => say("same-host-id", cluster, id)),
    ];
  });
}

export function checkPartition(intent: Intent): RefusalMessage[] {
  return eachCluster(intent, (cluster, { hosts, partition }) => {
    const [first, ...others] = Object.entries(hosts).sort(([, a], [, b]) => a.id - b.id);
    return first && others.length === 1 && partition === "majority"
      ? say("majority-of-two", cluster, first[0])
      : [];
  });
}

/** A dedicated IP must be a valid IPv4 host address, because heartbeats are sent from it by IPv4 multicast. */
export function checkDedicatedIps(intent: Intent): RefusalMessage[] {
  return eachHost(intent, (at) => {
    if (whyUnusable(at.host.dedicatedIp) !== null) return say("unusable-dedicated-ip", at);
    return isIpv4(at.dip.address) ? [] : say("dedicated-ipv6", at);
  });
}

/** R15: all hosts are in one subnet, and the inventory shows each dedicated IP on the named interface. */
export function checkR15(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return eachHost(intent, (at) => {
    const [first] = Object.entries(getOwn(intent.wlbs, at.cluster)?.hosts ?? {});
    const subnet = first && parseCidr(first[1].dedicatedIp);
    if (subnet && !inSubnet(at.dip.address, subnet)) return say("other-subnet", at, first[0], subnet);
    const known = nodeNamed(inventory, at.node);
    // `checkHostInterfaces` reports hosts that have no interface.
    if (known === undefined || at.host.interface === null) return [];
    const reported = reportedAddress(inventory, at);
    if (reported === undefined) return say("not-on-interface", at, known);
    return reported.prefixLength === at.dip.prefixLength ? [] : say("other-prefix", at, reported);
  });
}

/** R16: the dedicated IP should be static. Checked only if the agent reports whether it is. */
export function checkR16(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return eachHost(intent, (at) =>
    reportedAddress(inventory, at)?.isDynamic ? say("dynamic-address", at) : [],
  );
}

/**
 * R18: a host's outgoing connections must use the dedicated IP. The agent adds virtual IPs without a subnet, so the kernel never
 * picks one as the source address. A virtual IP that has a subnet must have been configured on the machine.
 */
export function checkR18(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const vips = new Set(virtualIps(intent).map(({ address }) => address));
  return eachHost(intent, (at) =>
    interfaceAddresses(inventory, at)
      .filter((held) => vips.has(held.address) && hasSubnet(held))
      .map((held) => say("vip-on-machine", at, held)),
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

function eachHost(intent: Intent, check: (at: HostContext) => Found): RefusalMessage[] {
  return eachCluster(intent, (cluster, { hosts }) =>
    Object.entries(hosts).flatMap(([node, host]) => {
      const dip = parseCidr(host.dedicatedIp);
      return dip === null ? [] : check({ cluster, node, host, dip });
    }),
  );
}

function interfaceAddresses(inventory: Inventory, { node, host }: HostContext): ReportedAddress[] {
  return nodeNamed(inventory, node)?.addresses.filter((at) => at.interface === host.interface) ?? [];
}

function reportedAddress(inventory: Inventory, at: HostContext): ReportedAddress | undefined {
  return interfaceAddresses(inventory, at).find(({ address }) => address === at.dip.address);
}

function objectsOf({ cluster, node, dip }: HostContext, address = dip.address): Objects {
  return hostObjects(cluster, node, address);
}
