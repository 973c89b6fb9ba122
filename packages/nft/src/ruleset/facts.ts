/** Facts about the machine that the ruleset depends on, and helpers that convert addresses to numbers. Pure. */

import type { RenewalEndpoint } from "./renewals.ts";

export interface HostFacts {
  /** The interface's MAC, in lowercase. */
  mac: string;
  /** The interface's link-local IPv6 address; null if IPv6 is disabled. */
  linkLocal: string | null;
  /** An IPv4 address of the interface that is not a virtual IP; null if there is none. */
  ipv4: string | null;
  /** The kernel supports the egress hook (5.16 or newer). */
  hasEgress: boolean;
  /** nft and the kernel can copy heartbeats to loopback. */
  hasFirewallBypass: boolean;
  /** nft accepts the rules of `fast-path.ts`. */
  hasFastPath: boolean;
  /** nft and the kernel can return a roll call. */
  answersRollCall: boolean;
  /** nft and the kernel can find a packet's socket, and send a reset before routing. */
  hasSocketLookup: boolean;
  /** The parameters for lease renewal by packet; null if disabled. */
  renewal: RenewalEndpoint | null;
  /** For unicast mode on a Linux bridge: the index of its single uplink port; null if unknown. */
  bridge?: { uplink: number | null };
}

export const isIpv6 = (address: string): boolean => address.includes(":");

/** Formats a MAC as `0x` and 12 hex digits, for an nft raw payload field. */
export function macNumber(mac: string): string {
  return `0x${mac.replaceAll(":", "").toLowerCase()}`;
}

/** Formats a canonical IPv6 address as `0x` and 32 hex digits. */
export function ipv6Number(address: string): string {
  const [head = "", tail] = address.split("::");
  const groups = (text: string): string[] => (text === "" ? [] : text.split(":"));
  const front = groups(head);
  const back = groups(tail ?? "");
  const zeros = Array<string>(tail === undefined ? 0 : 8 - front.length - back.length).fill("0");
  return `0x${[...front, ...zeros, ...back].map((group) => group.padStart(4, "0")).join("")}`;
}

/**
 * The value for a previously zero 16-bit field that keeps a one's complement checksum valid when the MAC `from` is
 * replaced by `to` (RFC 1624), as `0x` and 4 hex digits. `extra` compensates for other raw writes.
 */
export function checksumDelta(from: string, to: string, extra = 0): string {
  const sum = (wordsOf(from) - wordsOf(to) + extra) % 0xffff;
  return `0x${(sum < 0 ? sum + 0xffff : sum).toString(16).padStart(4, "0")}`;
}

/** The sum of a MAC's three 16-bit words. */
function wordsOf(mac: string): number {
  const hex = mac.replaceAll(":", "");
  return [0, 4, 8].reduce((sum, at) => sum + Number.parseInt(hex.slice(at, at + 4), 16), 0);
}

/** Maps an IGMP mode MAC to its multicast group: 01:00:5e:7f:y:z -> 239.255.y.z. Null for any other MAC. */
export function igmpGroup(clusterMac: string): string | null {
  const match = /^01:00:5e:([0-7][0-9a-f]):([0-9a-f]{2}):([0-9a-f]{2})$/i.exec(clusterMac);
  if (!match) return null;
  const [a = 0, b = 0, c = 0] = match.slice(1).map((byte) => Number.parseInt(byte, 16));
  return `239.${a | 0x80}.${b}.${c}`;
}
