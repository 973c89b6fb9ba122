/**
 * Rules for heartbeats at the NIC, before the host's firewall can drop them. Heartbeats are recorded, to
 * distinguish a deaf host from the last survivor. Unicast heartbeats are redelivered past the firewall. Pure.
 */
import {
  type DataPlane,
  type HeartbeatSignal,
  loopbackEndpoint,
  rollCall,
  signalPort,
} from "@bulkhead/core/wlbs";
import type { RenderContext } from "./context.ts";
import { loopbackHook } from "./renewals.ts";

/** Each element is a sender's address and a destination port: the heartbeat port or one of the signal ports. */
export const beatsSet = "beats";
/** Longer than any host waits for a peer. */
export const beatsKeptMs = 60_000;

/** The signal that a destination port encodes: null for the heartbeat port, undefined for an unrelated port. */
export function signalAt(heartbeatPort: number, port: number): HeartbeatSignal | null | undefined {
  if (port === heartbeatPort) return null;
  return (["deaf", "closed"] as const).find((word) => signalPort(heartbeatPort, word) === port);
}

/** Ingress chain rules that issue no verdict, except for a roll call. */
export function beatLines(context: RenderContext): string[] {
  const { netdev, plane, facts } = context;
  const { heartbeatGroup: group, heartbeatPort: port } = plane;
  const spec = `{ type ipv4_addr . inet_service; size 256; flags dynamic,timeout; timeout ${beatsKeptMs / 1000}s; }`;
  netdev.set({ kind: "set", name: beatsSet, spec, elements: null });
  const ports = [port, signalPort(port, "deaf"), signalPort(port, "closed")].join(", ");
  const to = plane.hasUnicastHeartbeats ? `{ ${group}, ${plane.dedicatedIp} }` : group;
  const note = `ip daddr ${to} udp dport { ${ports} } update @${beatsSet} { ip saddr . udp dport }`;
  // An answer doesn't show that its sender's agent runs.
  const isAnswer = `${toHeartbeatPort(plane)} ${payloadText(rollCall.answer)} accept`;
  const answer = facts.answersRollCall ? [rollCallText(plane, facts.mac)] : [];
  return [...answer, ...firewallBypassLines(context), isAnswer, note];
}

type Endpoint = Pick<DataPlane, "dedicatedIp" | "heartbeatPort">;

const toHeartbeatPort = ({ dedicatedIp, heartbeatPort }: Endpoint): string =>
  `ip daddr ${dedicatedIp} udp dport ${heartbeatPort}`;
const hexOf = (payload: string): string => `0x${Buffer.from(payload, "latin1").toString("hex")}`;
const payloadText = (payload: string): string => `@th,64,128 ${hexOf(payload.slice(0, 16))}`;

/** Returns a roll call to its sender, which then knows that this kernel still has its connections. */
export function rollCallText(plane: Endpoint & Pick<DataPlane, "interface">, mac: string): string {
  const back = `ether daddr set ether saddr ether saddr set ${mac} ip daddr set ip saddr ip saddr set ${plane.dedicatedIp}`;
  const answer = `@th,176,32 set ${hexOf(rollCall.answer.slice(14))}`;
  return `${toHeartbeatPort(plane)} ${payloadText(rollCall.request)} ${answer} ${back} fwd to "${plane.interface}"`;
}

function firewallBypassLines({ netdev, plane, facts }: RenderContext): string[] {
  if (!facts.hasFirewallBypass) return [];
  const { copied, readdressed } = firewallBypassTexts(plane);
  netdev.chain("lo", [readdressed], loopbackHook);
  return [copied];
}

/**
 * Copies the datagram to loopback, which firewalls leave open. Strict reverse path filtering would drop it there,
 * unless it has no source address and goes to a link-local group. So the last two octets of the sender's address are
 * carried in the source port, and only senders in this host's /16 are copied.
 */
export function firewallBypassTexts({ dedicatedIp, heartbeatPort }: Endpoint): {
  copied: string;
  readdressed: string;
} {
  const { group, port } = loopbackEndpoint(heartbeatPort);
  const isBeat = toHeartbeatPort({ dedicatedIp, heartbeatPort });
  // nft 1.1 rejects raw bytes as a port value, so both ports are written at once. The UDP checksum is then zeroed.
  const changes = `@th,0,32 set @nh,112,32 ip saddr set 0.0.0.0 ip daddr set ${group} udp dport set ${port} @th,48,16 set 0`;
  const near = `${dedicatedIp.split(".").slice(0, 2).join(".")}.0.0/16`;
  return {
    copied: `${isBeat} ip saddr ${near} dup to "lo"`,
    readdressed: `${isBeat} meta pkttype other meta pkttype set host ${changes}`,
  };
}
