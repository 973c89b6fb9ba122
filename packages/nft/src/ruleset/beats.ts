/**
 * Heartbeats as they reach the card, before a firewall of this host may drop them. Those to the group are noted, which tells a deaf host
 * from the last one; those to this host alone are let in a second time below the firewall. Pure.
 */
import { type BeatWord, type DataPlane, inletOf, wordPort } from "@bulkhead/core/wlbs";
import type { Ground } from "./ground.ts";
import { loopbackHook } from "./renewals.ts";

/** Elements are an address and the port to which it sent last: of heartbeats, or of a word beside them. */
export const beatsSet = "beats";
/** Longer than any host waits for another. */
export const beatsKeptMs = 60_000;

/** What somebody says who sends to that port; undefined = it is another's. */
export function wordAt(heartbeatPort: number, port: number): BeatWord | null | undefined {
  if (port === heartbeatPort) return null;
  return (["deaf", "closed"] as const).find((word) => wordPort(heartbeatPort, word) === port);
}

/** Lines of the ingress chain, without a verdict. */
export function beatLines(ground: Ground): string[] {
  const { netdev, plane } = ground;
  const { heartbeatGroup: group, heartbeatPort: port } = plane;
  const spec = `{ type ipv4_addr . inet_service; size 256; flags dynamic,timeout; timeout ${beatsKeptMs / 1000}s; }`;
  netdev.set({ kind: "set", name: beatsSet, spec, elements: null });
  const ports = [port, wordPort(port, "deaf"), wordPort(port, "closed")].join(", ");
  const note = `ip daddr ${group} udp dport { ${ports} } update @${beatsSet} { ip saddr . udp dport }`;
  return [note, ...inletLines(ground)];
}

function inletLines({ netdev, plane, facts }: Ground): string[] {
  if (!facts.hasInlet) return [];
  const { copied, readdressed } = inletTexts(plane);
  netdev.chain("lo", [readdressed], loopbackHook);
  return [copied];
}

/**
 * A copy goes to loopback, which firewalls leave open. Under strict reverse path filtering the kernel would drop it there for its sender:
 * only datagrams without one, to a group of the segment, are not asked. So the last two bytes of the sender's address travel as its port, and
 * those whose first two are not this host's stay outside.
 */
export function inletTexts({
  dedicatedIp,
  heartbeatPort,
}: Pick<DataPlane, "dedicatedIp" | "heartbeatPort">): { copied: string; readdressed: string } {
  const { group, port } = inletOf(heartbeatPort);
  const isBeat = `ip daddr ${dedicatedIp} udp dport ${heartbeatPort}`;
  // nft 1.1 refuses raw bytes as the value of a port, so both ports are written at once. That breaks the UDP checksum; 0 means none.
  const changes = `@th,0,32 set @nh,112,32 ip saddr set 0.0.0.0 ip daddr set ${group} udp dport set ${port} @th,48,16 set 0`;
  const near = `${dedicatedIp.split(".").slice(0, 2).join(".")}.0.0/16`;
  return {
    copied: `${isBeat} ip saddr ${near} dup to "lo"`,
    readdressed: `${isBeat} meta pkttype other meta pkttype set host ${changes}`,
  };
}
