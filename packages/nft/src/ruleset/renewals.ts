/**
 * The lease is a set with one expiring element. To renew it, the agent sends itself a datagram over loopback, and a
 * rule sets the element's timeout to the duration in that datagram (docs/internals/decisions/0011). Pure.
 */
import type { DataPlane } from "@bulkhead/core/wlbs";
import type { RenderContext } from "./context.ts";
import { tableName } from "./table.ts";

/** Identifies a renewal packet. Renewing requires reading our rules, so it is limited to root, like nft itself. */
export interface RenewalEndpoint {
  /** The UDP port on 127.0.0.1. */
  port: number;
  /** 16 hex digits. */
  secret: string;
}

/** The lease set. Its element's key, `meta mark & 0`, is the same for every packet. */
export const leaseSet = "leased";
export const leaseKey = "meta mark & 0";

/**
 * A rule can set only a fixed timeout, so there is one rule per step, and a lease ends early by up to 1/32 of the
 * maximum. More steps would slow down every counter read, for which nft fetches all rules.
 */
const stepCount = 32;

/** The durations in ms that a packet can request, in ascending order and never above the maximum. */
export function renewalSteps({ longestLeaseMs }: Pick<DataPlane, "longestLeaseMs">): number[] {
  const all = Array.from({ length: stepCount }, (_, index) =>
    Math.floor((longestLeaseMs * (index + 1)) / stepCount),
  );
  return [...new Set(all)].filter((ms) => ms >= 1);
}

/** Bit offsets in the datagram. After the UDP header come the secret, the duration in ms and a sequence number. */
const at = { secret: "@th,64,64", duration: "@th,128,32" } as const;

/** The rule overwrites the duration with this value to confirm the renewal. */
export const renewedMark = 0xff_ff_ff_ff;

/** Builds a renewal packet. `number` is its sequence number. */
export function renewalPacket({ secret }: RenewalEndpoint, ms: number, number: number): Uint8Array {
  const bytes = Buffer.alloc(16);
  bytes.write(secret, 0, "hex");
  bytes.writeUInt32BE(ms, 8);
  bytes.writeUInt32BE(number, 12);
  return bytes;
}

/** Returns a looped-back packet's sequence number and whether it renewed the lease; null if it is not ours. */
export function readRenewal(bytes: Uint8Array): { number: number; isRenewed: boolean } | null {
  const packet = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (packet.length !== 16) return null;
  return { number: packet.readUInt32BE(12), isRenewed: packet.readUInt32BE(8) === renewedMark };
}

/** The hook of the `lo` chain, used for lease renewals and for heartbeats that bypass the firewall (`heartbeats.ts`). */
export const loopbackHook = `{ type filter hook ingress device "lo" priority 0; policy accept; }`;

export function renderRenewals({ netdev, plane, facts }: RenderContext): void {
  netdev.set({
    kind: "set",
    name: leaseSet,
    spec: "{ type mark; flags dynamic,timeout; }",
    elements: null,
  });
  const endpoint = facts.renewal;
  if (!endpoint) return;
  const lines = renewalSteps(plane).map(
    (ms) =>
      `${at.duration} ${ms} update @${leaseSet} { ${leaseKey} timeout ${ms}ms } ${at.duration} set ${renewedMark} accept`,
  );
  netdev.chain("renewals", lines);
  netdev.chain(
    "lo",
    [`udp dport ${endpoint.port} ${at.secret} 0x${endpoint.secret} goto renewals`],
    loopbackHook,
  );
}

/**
 * An `nft -i` command for when renewal by packet is unavailable. Sets the lease to expire in `leaseMs`, or immediately
 * if that is not positive. A plain `add` does not update an existing element (nft 1.0.6).
 */
export function renderLease(leaseMs: number): string {
  const set = `netdev ${tableName} ${leaseSet}`;
  if (leaseMs < 1) return `flush set ${set}`;
  const add = `add element ${set} { 0 timeout ${Math.floor(leaseMs)}ms }`;
  return `${add}; delete element ${set} { 0 }; ${add}`;
}
