/**
 * Computes a client's bucket from the same bytes, in the same order, that nftables passes to `jhash`. Its registers are 32 bits
 * wide, so the port is zero-padded to a full word.
 */
import { canonicalAddress, parseIpv4, parseIpv6 } from "../../fleet/index.ts";
import { type Affinity, BUCKET_COUNT, type PlaneRule } from "../types.ts";
import { jhash, reciprocalScale } from "./jhash.ts";

/** The source of a packet: an IPv4 or IPv6 address, and a port (0-65535). */
export interface Client {
  address: string;
  port: number;
}

/** The bytes of an address, and how many of them form its /24 or /64 network. Throws a RangeError for an invalid address. */
function addressBytes(address: string): { bytes: number[]; networkBytes: number } {
  const v4 = parseIpv4(address);
  if (v4) return { bytes: [...v4], networkBytes: 3 };
  const canonical = canonicalAddress(address);
  if (canonical === null || !canonical.includes(":"))
    throw new RangeError(`"${address}" is not an IP address.`);
  return {
    bytes: (parseIpv6(canonical) ?? []).flatMap((group) => [group >> 8, group & 0xff]),
    networkBytes: 8,
  };
}

function hashedBytes(affinity: Affinity, client: Client): number[] {
  const { bytes, networkBytes } = addressBytes(client.address);
  if (affinity === "none") return [...bytes, client.port >> 8, client.port & 0xff, 0, 0];
  if (affinity === "single") return bytes;
  return bytes.map((byte, i) => (i < networkBytes ? byte : 0));
}

/**
 * A client's bucket, from 0 to BUCKET_COUNT - 1. `none` hashes the address and port, `single` the address, and `network` the /24 or
 * the IPv6 /64 (KB 198496). `seed` is the policy's `hashSeed`. Throws a RangeError for an invalid address.
 */
export function bucketOf(affinity: Affinity, client: Client, seed: number): number {
  return reciprocalScale(jhash(Uint8Array.from(hashedBytes(affinity, client)), seed), BUCKET_COUNT);
}

/** Two connections with the same key are rare, and at worst one of them is not reset. */
export const KEY_COUNT = 2 ** 30;

type KeyedRule = Pick<PlaneRule, "affinity" | "keepsClients"> | null;

/** A client that stays on its host opens new connections there, so one key covers them all. */
export function keyAffinity(rule: KeyedRule): Affinity {
  return rule?.keepsClients ? rule.affinity : "none";
}

/** The number by which hosts tell each other of a connection. `rule` is null for traffic that matches none. */
export function connectionKey(rule: KeyedRule, client: Client, seed: number): number {
  return reciprocalScale(jhash(Uint8Array.from(hashedBytes(keyAffinity(rule), client)), seed), KEY_COUNT);
}

/** A client's affinity key: its canonical address or, with `network` affinity, its network address. */
export function clientOf(affinity: Affinity, address: string): string {
  const bytes = hashedBytes(affinity === "network" ? "network" : "single", { address, port: 0 });
  if (bytes.length === 4) return bytes.join(".");
  const groups = Array.from({ length: 8 }, (_, i) =>
    (((bytes[2 * i] ?? 0) << 8) | (bytes[2 * i + 1] ?? 0)).toString(16),
  );
  return canonicalAddress(groups.join(":")) ?? address;
}
