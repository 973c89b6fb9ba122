/** Checks for the virtual IPs of a WLBS cluster and its delivery mode: R7, R9, and the virtual IP part of R15. */
import {
  type Cidr,
  defineMessages,
  getOwn,
  inSubnet,
  isIpv4,
  manualMacProblem,
  parseCidr,
} from "../../fleet/index.ts";
import { hasUnicastHeartbeats, needsGroup } from "../../wlbs/index.ts";
import { bareAddress, nodeNamed, virtualIps } from "../intent-queries.ts";
import { named, type Objects, type RefusalMessage, refusal, warning } from "../refusals.ts";
import type { Intent, Inventory, WlbsIntent } from "../types.ts";
import { deliveryOf } from "../wlbs-policy.ts";
import { eachCluster, type Repeated, repeatedValues } from "./iteration.ts";
import { whyUnusable } from "./usable-address.ts";

export const vipsMax = 32;

function vipObjects(address: string, ...clusters: string[]): Objects {
  return [["address", address], ...named("wlbs-cluster", ...clusters)];
}

const say = defineMessages({
  "repeated-vip": ({ value: address, name: cluster, other }: Repeated<string>) =>
    refusal("R7", vipObjects(address, ...new Set([cluster, other])), {
      message:
        other === cluster
          ? `Virtual IP ${address} is listed twice in WLBS cluster ${cluster}`
          : `Virtual IP ${address} is in WLBS clusters ${other} and ${cluster}`,
      reason: "Two clusters with the same address would answer each other's clients (KB 193598).",
      fix:
        other === cluster
          ? "Remove the duplicate."
          : "Keep the virtual IP in the cluster that serves it now, and choose a free one for the other.",
    }),
  "vip-count": (cluster: string, count: number) =>
    refusal("B-vip-count", [["wlbs-cluster", cluster]], {
      about: [`${count}`],
      message: `WLBS cluster ${cluster} has ${count} virtual IPs`,
      reason: `A cluster has 1 to ${vipsMax} virtual IPs. The first is the primary.`,
      fix: count === 0 ? `Add one under wlbs.${cluster}.vips.` : "Split the cluster.",
    }),
  "unusable-vip": (cluster: string, vip: string) =>
    refusal("B-address", vipObjects(vip, cluster), {
      message: `Virtual IP ${vip} of ${cluster} is ${whyUnusable(vip)}`,
      reason: "Clients cannot connect to such an address.",
      fix: `Choose a free address in the subnet of ${cluster}, with that subnet's prefix length.`,
    }),
  "igmp-without-ipv4": (cluster: string, primary: string) =>
    refusal("R9", vipObjects(primary, cluster), {
      message: `WLBS cluster ${cluster} is in igmp mode, but its primary virtual IP ${primary} is not IPv4`,
      reason:
        "In igmp mode hosts join the multicast group 239.255.y.z, which is derived from an IPv4 address.",
      fix: "Put an IPv4 address first under vips, or use multicast or direct mode.",
    }),
  "wrong-mac": (cluster: string, mode: WlbsIntent["mode"], mac: string) =>
    refusal("R9", [["wlbs-cluster", cluster]], {
      about: [mac, mode],
      message: `Cluster MAC ${mac} of ${cluster} is not valid in ${mode} mode: ${manualMacProblem(mode, mac)}`,
      reason: "Hosts and switches use one bit of the MAC to distinguish unicast from multicast frames.",
      fix: "Correct clusterMac, or remove it to derive the MAC from the primary virtual IP.",
    }),
  "same-mac": (clusters: string[], mac: string) =>
    refusal("R9", named("wlbs-cluster", ...clusters), {
      about: [mac],
      message: `WLBS clusters ${clusters.join(" and ")} have the same cluster MAC ${mac}`,
      reason: "On a shared segment, the hosts of each cluster would receive the other cluster's frames.",
      fix: "Change or remove clusterMac in the cluster that you added or changed.",
    }),
  "outside-subnet": (cluster: string, vip: Cidr, nodes: string[]) =>
    warning("R15", vipObjects(vip.address, cluster), {
      about: nodes,
      message: `Virtual IP ${vip.address} of ${cluster} is outside the subnet of the dedicated IPs of ${nodes.join(", ")}`,
      reason:
        "Only clients on the hosts' segment can reach it, and clients behind a router that has a route for it to that segment.",
      fix: `If that is intended, give the router an on-link route for ${vip.address}. Otherwise correct the virtual IP, or the prefix length of the dedicated IPs.`,
    }),
  "no-ipv6-route": (cluster: string, vip: Cidr, nodes: string[]) =>
    warning("R15", vipObjects(vip.address, cluster), {
      message: `The cluster interface of ${nodes.join(", ")} has no address in the subnet of virtual IP ${vip.address}/${vip.prefixLength}`,
      reason: "Without one, the host has no route to that subnet, and replies may not reach clients.",
      fix: `Configure an IPv6 address in that subnet on ${nodes.join(", ")}.`,
    }),
  "same-heartbeat-group": (other: string, cluster: string, group: string) =>
    warning("B-heartbeat-group", named("wlbs-cluster", other, cluster), {
      message: `WLBS clusters ${other} and ${cluster} have the same heartbeat group ${group}`,
      reason:
        "The group is derived from the last two bytes of the primary virtual IP. On a shared segment, each host would receive and drop the other cluster's heartbeats, and in igmp mode its traffic too.",
      fix: "This does not matter on different segments. Otherwise give a new cluster a primary virtual IP that differs in the last two bytes.",
    }),
  "needs-multicast": (cluster: string, mode: WlbsIntent["mode"]) =>
    warning("B-multicast", [["wlbs-cluster", cluster]], {
      message: `WLBS cluster ${cluster} has unicast heartbeats, but ${mode} mode still needs multicast`,
      reason: "If the network drops frames to a multicast MAC, clients reach no host.",
      fix: "On a network without multicast, set mode: direct.",
    }),
});

/** R7: a virtual IP is listed once, in one cluster. */
export function checkR7(intent: Intent): RefusalMessage[] {
  const repeated = repeatedValues(virtualIps(intent).map(({ cluster, address }) => [cluster, address]));
  return repeated.map((vip) => say("repeated-vip", vip));
}

/** A cluster has 1 to 32 virtual IPs, and each must be a valid host address. */
export function checkVips(intent: Intent): RefusalMessage[] {
  return eachCluster(intent, (cluster, { vips }) => [
    ...(vips.length >= 1 && vips.length <= vipsMax ? [] : [say("vip-count", cluster, vips.length)]),
    ...vips.filter((vip) => whyUnusable(vip) !== null).map((vip) => say("unusable-vip", cluster, vip)),
  ]);
}

/** R9: the cluster MAC can be derived, or the manual one suits the mode. No two clusters have the same MAC. */
export function checkR9(intent: Intent): RefusalMessage[] {
  const owners = new Map<string, string>();
  return eachCluster(intent, (cluster, wlbs) => {
    const primary = bareAddress(wlbs.vips[0] ?? "");
    if (wlbs.mode === "igmp" && !isIpv4(primary)) return say("igmp-without-ipv4", cluster, primary);
    if (wlbs.clusterMac !== null && manualMacProblem(wlbs.mode, wlbs.clusterMac) !== null)
      return say("wrong-mac", cluster, wlbs.mode, wlbs.clusterMac);
    const mac = deliveryOf(wlbs, primary).clusterMac;
    if (mac === null) return [];
    const other = owners.get(mac);
    owners.set(mac, cluster);
    // Equal derived MACs are reported elsewhere: by R7 for equal addresses, and by checkHeartbeatGroups in igmp mode.
    if (other === undefined || (!wlbs.clusterMac && !getOwn(intent.wlbs, other)?.clusterMac)) return [];
    return say("same-mac", [other, cluster], mac);
  });
}

/** R15 for virtual IPs: warns about one outside the subnet of the dedicated IPs of the same address family. */
export function checkVipSubnet(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return eachCluster(intent, (cluster, { vips, hosts }) =>
    vips.flatMap((text) => {
      const vip = parseCidr(text);
      if (vip === null) return [];
      const outside = Object.entries(hosts).flatMap(([node, { dedicatedIp }]) => {
        const dip = parseCidr(dedicatedIp);
        return dip && isIpv4(dip.address) === isIpv4(vip.address) && !inSubnet(vip.address, dip) ? node : [];
      });
      if (outside.length > 0) return say("outside-subnet", cluster, vip, outside);
      const lacking = isIpv4(vip.address) ? [] : hostsWithoutRoute(vip, hosts, inventory);
      return lacking.length > 0 ? say("no-ipv6-route", cluster, vip, lacking) : [];
    }),
  );
}

/** With an IPv6 virtual IP and IPv4 dedicated IPs, the interface also needs an address in the IPv6 subnet to route replies. */
function hostsWithoutRoute(vip: Cidr, hosts: WlbsIntent["hosts"], inventory: Inventory): string[] {
  return Object.entries(hosts).flatMap(([node, host]) => {
    const hasRoute = nodeNamed(inventory, node)?.addresses.some(
      (at) => at.interface === host.interface && at.prefixLength < 128 && inSubnet(at.address, vip),
    );
    return hasRoute === false ? node : [];
  });
}

/** Clusters that share a heartbeat group ignore each other's heartbeats, but still spend CPU time on them. */
export function checkHeartbeatGroups(intent: Intent): RefusalMessage[] {
  const owners = new Map<string, string>();
  return eachCluster(intent, (cluster, wlbs) => {
    const primary = parseCidr(wlbs.vips[0] ?? "");
    if (primary === null) return [];
    const { heartbeatGroup } = deliveryOf(wlbs, primary.address);
    const other = owners.get(heartbeatGroup);
    owners.set(heartbeatGroup, other ?? cluster);
    if (other === undefined || ![wlbs, getOwn(intent.wlbs, other) ?? wlbs].some(needsGroup)) return [];
    return say("same-heartbeat-group", other, cluster, heartbeatGroup);
  });
}

/** Unicast heartbeats are meant for networks without multicast, where two of the delivery modes cannot work either. */
export function checkMulticastNeeds(intent: Intent): RefusalMessage[] {
  return eachCluster(intent, (cluster, wlbs) => {
    if (!hasUnicastHeartbeats(wlbs) || (wlbs.mode !== "multicast" && wlbs.mode !== "igmp")) return [];
    return say("needs-multicast", cluster, wlbs.mode);
  });
}
