/**
 * Probe frames: datagrams that the agent sends to the heartbeat group leave in frames to the cluster MAC, which shows
 * whether the network carries such frames to every host. Pure.
 */
import { probePort } from "@bulkhead/core/wlbs";
import type { Ground } from "./ground.ts";

const remember = "{ type ipv4_addr; size 64; flags dynamic,timeout; timeout 10s; }";

function matchText({ plane }: Ground): string {
  return `ip daddr ${plane.heartbeatGroup} udp dport ${probePort(plane.heartbeatPort)}`;
}

/** Whether this host can take part. */
export function canProbe({ plane, facts }: Pick<Ground, "plane" | "facts">): boolean {
  return plane.clusterMac !== null && facts.hasEgress;
}

/** Ingress: keeps who was heard, and ends the frame. A frame that its sender could not readdress counts too: it shows no fault. */
export function probeLines(ground: Ground): string[] {
  if (!canProbe(ground)) return [];
  ground.netdev.set({ kind: "set", name: "reached", spec: remember, elements: null });
  // In igmp mode the host is in the group, so the kernel loops its own frame back.
  return [`${matchText(ground)} ip saddr != ${ground.plane.dedicatedIp} update @reached { ip saddr } drop`];
}

/**
 * Egress: readdresses the frame. A bridge discards what it sends to a unicast MAC of its own, so there the frame goes straight to
 * the uplink, or keeps its address if that is unknown.
 */
export function probeSendLines(ground: Ground): string[] {
  const uplink = ground.facts.bridge?.uplink;
  if (!canProbe(ground) || uplink === null) return [];
  const readdressed = `${matchText(ground)} ether daddr set ${ground.plane.clusterMac}`;
  return [uplink === undefined ? readdressed : `${readdressed} fwd to ${uplink}`];
}
