/** Checks for the virtual IPs of a WLBS cluster and its delivery mode: R7, R9, and the virtual IP part of R15. */
import {
  type Cidr,
  getOwn,
  inSubnet,
  isIpv4,
  manualMacProblem,
  parseCidr,
  type Refusal,
} from "../../fleet/index.ts";
import { hasUnicastHeartbeats, needsGroup } from "../../wlbs/index.ts";
import { bareAddress, nodeNamed, virtualIps } from "../intent-queries.ts";
import { refusal, warning } from "../refusals.ts";
import type { Intent, Inventory, WlbsIntent } from "../types.ts";
import { deliveryOf } from "../wlbs-policy.ts";
import { whyUnusable } from "./usable-address.ts";

export const vipsMax = 32;

/** R7: a virtual IP is listed once, in one cluster. */
export function checkR7(intent: Intent): Refusal[] {
  const owners = new Map<string, string>();
  return virtualIps(intent).flatMap(({ address, cluster }) => {
    const other = owners.get(address);
    owners.set(address, cluster);
    if (other === undefined) return [];
    const isTwice = other === cluster;
    return [
      refusal("R7", [["address", address], ...clusters(isTwice ? [cluster] : [cluster, other])], {
        message: isTwice
          ? `Virtual IP ${address} is listed twice in WLBS cluster ${cluster}`
          : `Virtual IP ${address} is in WLBS clusters ${other} and ${cluster}`,
        reason: "Two clusters with the same address would answer each other's clients (KB 193598).",
        cure: isTwice
          ? "Remove the duplicate."
          : "Keep the virtual IP in the cluster that serves it now, and choose a free one for the other.",
      }),
    ];
  });
}

/** A cluster has 1 to 32 virtual IPs, and each must be a valid host address. */
export function checkVips(intent: Intent): Refusal[] {
  return eachCluster(intent, (cluster, { vips }) => {
    const count = vips.length >= 1 && vips.length <= vipsMax ? [] : [countRefusal(cluster, vips.length)];
    const unusable = vips.flatMap((text) => {
      const because = whyUnusable(text);
      if (because === null) return [];
      return [
        refusal("B-address", [["address", text], ...clusters([cluster])], {
          message: `Virtual IP ${text} of ${cluster} is ${because}`,
          reason: "Clients cannot connect to such an address.",
          cure: `Choose a free address in the subnet of ${cluster}, with that subnet's prefix length.`,
        }),
      ];
    });
    return [...count, ...unusable];
  });
}

function countRefusal(cluster: string, count: number): Refusal {
  return refusal("B-vip-count", clusters([cluster]), {
    about: [`${count}`],
    message: `WLBS cluster ${cluster} has ${count} virtual IPs`,
    reason: `A cluster has 1 to ${vipsMax} virtual IPs. The first is the primary.`,
    cure: count === 0 ? `Add one under wlbs.${cluster}.vips.` : "Split the cluster.",
  });
}

/** R9: the cluster MAC can be derived, or the manual one suits the mode. No two clusters have the same MAC. */
export function checkR9(intent: Intent): Refusal[] {
  const owners = new Map<string, string>();
  return eachCluster(intent, (cluster, wlbs) => {
    const primary = bareAddress(wlbs.vips[0] ?? "");
    if (wlbs.mode === "igmp" && !isIpv4(primary)) return [igmpNeedsIpv4(cluster, primary)];
    const problem = wlbs.clusterMac === null ? null : manualMacProblem(wlbs.mode, wlbs.clusterMac);
    if (problem !== null)
      return [wrongMac(cluster, { mac: wlbs.clusterMac ?? "", mode: wlbs.mode, problem })];
    const mac = deliveryOf(wlbs, primary).clusterMac;
    const other = mac === null ? undefined : owners.get(mac);
    if (mac !== null) owners.set(mac, cluster);
    // Equal derived MACs are reported elsewhere: by R7 for equal addresses, and by checkHeartbeatGroups in igmp mode.
    if (other === undefined || (!wlbs.clusterMac && !getOwn(intent.wlbs, other)?.clusterMac)) return [];
    return [sharedMac(mac ?? "", [other, cluster])];
  });
}

function igmpNeedsIpv4(cluster: string, primary: string): Refusal {
  return refusal("R9", [["address", primary], ...clusters([cluster])], {
    message: `WLBS cluster ${cluster} is in igmp mode, but its primary virtual IP ${primary} is not IPv4`,
    reason: "In igmp mode hosts join the multicast group 239.255.y.z, which is derived from an IPv4 address.",
    cure: "Put an IPv4 address first under vips, or use multicast or direct mode.",
  });
}

function wrongMac(cluster: string, at: { mac: string; mode: string; problem: string }): Refusal {
  return refusal("R9", clusters([cluster]), {
    about: [at.mac, at.mode],
    message: `Cluster MAC ${at.mac} of ${cluster} is not valid in ${at.mode} mode: ${at.problem}`,
    reason: "Hosts and switches use one bit of the MAC to distinguish unicast from multicast frames.",
    cure: "Correct clusterMac, or remove it to derive the MAC from the primary virtual IP.",
  });
}

function sharedMac(mac: string, both: string[]): Refusal {
  return refusal("R9", clusters(both), {
    about: [mac],
    message: `WLBS clusters ${both.join(" and ")} have the same cluster MAC ${mac}`,
    reason: "On a shared segment, the hosts of each cluster would receive the other cluster's frames.",
    cure: "Change or remove clusterMac in the cluster that you added or changed.",
  });
}

/** R15 for virtual IPs: warns about one outside the subnet of the dedicated IPs of the same address family. */
export function checkVipSubnet(intent: Intent, inventory: Inventory): Refusal[] {
  return eachCluster(intent, (cluster, { vips, hosts }) =>
    vips.flatMap((text) => {
      const vip = parseCidr(text);
      if (vip === null) return [];
      const outside = Object.entries(hosts).filter(([, { dedicatedIp }]) => {
        const dip = parseCidr(dedicatedIp);
        return dip !== null && isIpv4(dip.address) === isIpv4(vip.address) && !inSubnet(vip.address, dip);
      });
      if (outside.length > 0)
        return [
          outsideSubnet(
            cluster,
            vip,
            outside.map(([node]) => node),
          ),
        ];
      return isIpv4(vip.address) ? [] : withoutIpv6({ cluster, vip, hosts }, inventory);
    }),
  );
}

function outsideSubnet(cluster: string, vip: Cidr, nodes: string[]): Refusal {
  return warning("R15", [["address", vip.address], ...clusters([cluster])], {
    about: nodes,
    message: `Virtual IP ${vip.address} of ${cluster} is outside the subnet of the dedicated IPs of ${nodes.join(", ")}`,
    reason:
      "Only clients on the hosts' segment can reach it, and clients behind a router that has a route for it to that segment.",
    cure: `If that is intended, give the router an on-link route for ${vip.address}. Otherwise correct the virtual IP, or the prefix length of the dedicated IPs.`,
  });
}

/** With an IPv6 virtual IP and IPv4 dedicated IPs, the interface also needs an address in the IPv6 subnet to route replies. */
function withoutIpv6(
  { cluster, vip, hosts }: { cluster: string; vip: Cidr; hosts: WlbsIntent["hosts"] },
  inventory: Inventory,
): Refusal[] {
  const lacking = Object.entries(hosts).filter(([node, host]) => {
    const known = nodeNamed(inventory, node);
    return (
      known !== undefined &&
      !known.addresses.some(
        (at) => at.interface === host.interface && at.prefixLength < 128 && inSubnet(at.address, vip),
      )
    );
  });
  if (lacking.length === 0) return [];
  const names = lacking.map(([node]) => node).join(", ");
  return [
    warning("R15", [["address", vip.address], ...clusters([cluster])], {
      message: `The cluster interface of ${names} has no address in the subnet of virtual IP ${vip.address}/${vip.prefixLength}`,
      reason: "Without one, the host has no route to that subnet, and replies may not reach clients.",
      cure: `Configure an IPv6 address in that subnet on ${names}.`,
    }),
  ];
}

/** Clusters that share a heartbeat group ignore each other's heartbeats, but still spend CPU time on them. */
export function checkHeartbeatGroups(intent: Intent): Refusal[] {
  const owners = new Map<string, string>();
  return eachCluster(intent, (cluster, wlbs) => {
    const primary = parseCidr(wlbs.vips[0] ?? "");
    if (primary === null) return [];
    const { heartbeatGroup } = deliveryOf(wlbs, primary.address);
    const other = owners.get(heartbeatGroup);
    owners.set(heartbeatGroup, other ?? cluster);
    if (other === undefined || ![wlbs, getOwn(intent.wlbs, other) ?? wlbs].some(needsGroup)) return [];
    return [
      warning("B-heartbeat-group", clusters([other, cluster]), {
        message: `WLBS clusters ${other} and ${cluster} have the same heartbeat group ${heartbeatGroup}`,
        reason:
          "The group is derived from the last two bytes of the primary virtual IP. On a shared segment, each host would receive and drop the other cluster's heartbeats, and in igmp mode its traffic too.",
        cure: "This does not matter on different segments. Otherwise give a new cluster a primary virtual IP that differs in the last two bytes.",
      }),
    ];
  });
}

/** Unicast heartbeats are meant for networks without multicast, where two of the delivery modes cannot work either. */
export function checkMulticastNeeds(intent: Intent): Refusal[] {
  return eachCluster(intent, (cluster, wlbs) => {
    if (!hasUnicastHeartbeats(wlbs) || (wlbs.mode !== "multicast" && wlbs.mode !== "igmp")) return [];
    return [
      warning("B-multicast", clusters([cluster]), {
        message: `WLBS cluster ${cluster} has unicast heartbeats, but ${wlbs.mode} mode still needs multicast`,
        reason: "If the network drops frames to a multicast MAC, clients reach no host.",
        cure: "On a network without multicast, set mode: direct.",
      }),
    ];
  });
}

function eachCluster(intent: Intent, check: (cluster: string, wlbs: WlbsIntent) => Refusal[]): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, wlbs]) => check(cluster, wlbs));
}

function clusters(names: readonly string[]): ["wlbs-cluster", string][] {
  return names.map((name) => ["wlbs-cluster", name]);
}
