/**
 * Most frames that a host sees belong to other hosts. For the usual few TCP ports, the first rule that sees such a frame drops it, and the
 * host's own frames skip three chains. Those chains would decide and count the same, so the sieve can be left out. Pure.
 */
import { parseIpv4 } from "@bulkhead/core/fleet";
import { BUCKET_COUNT, type DataPlane } from "@bulkhead/core/wlbs";
import { dropText, isPlain, keptLines } from "./flow-chains.ts";
import { bucketText, type Flow, type Ground, hashText, type Target } from "./ground.ts";
import { declareTable, keptBuckets } from "./marks.ts";
import { type PortRange, portRanges, portText } from "./ports.ts";

/** Pairs of address and port range. Every other frame is compared with them all. */
const matchesMax = 4;

/** A host that keeps no more than these drops nearly all that it sees. */
const fewBucketsMax = BUCKET_COUNT / 8;

interface SievedRange extends PortRange {
  address: string;
  table: number;
}

/**
 * For a key of 16 bits the kernel takes a bitmap, its fastest set. It reads the first two bytes of the hash, which on x86-64 and arm64 are
 * the low ones. The time to fill it grows with the square of its elements, so it is only for hosts that keep few buckets.
 */
const bitmapSpec = "{ typeof ct zone; }";

/** `ip saddr` and the port, without the call by which nft would check the frame's protocol once more. */
const rawClient = { single: "@nh,96,32", none: "@nh,96,32 . th sport" } as const;

/** For `nft -c`: what of the sieve an nft may not know. */
export const sieveProbe = {
  set: `set few ${bitmapSpec}`,
  rule: `${hashText(rawClient.none, 1)} != @few drop`,
} as const;

/** The first pairs of address and TCP port range whose bucket alone decides. */
function sievedRanges(plane: DataPlane, targets: readonly Target[]): SievedRange[] {
  // In direct mode a host gets hardly any frames but its own.
  if (plane.mode === "direct") return [];
  const all = targets.slice(0, matchesMax).flatMap((target) =>
    portRanges(plane, target, "tcp").flatMap((range) => {
      const table = range.flow.rule?.table ?? null;
      if (table === null || !isPlain(plane, range.flow)) return [];
      return target.addresses.map((address) => ({ ...range, table, address }));
    }),
  );
  return all.slice(0, matchesMax);
}

export function sieveLines(ground: Ground, targets: readonly Target[]): string[] {
  if (!ground.facts.hasSieve) return [];
  const [drops, others]: [string[], string[]] = [[], []];
  for (const range of sievedRanges(ground.plane, targets)) {
    const { flow, table } = range;
    const match = matchText(range.address, portText(range));
    const shape = declareTable(ground, table);
    const isForeign = shape.kept === "some" ? `${foreignText(ground, flow, table)} ` : "";
    if (shape.kept !== "all") drops.push(`${match} ${isForeign}${dropText(ground, flow)}`);
    if (shape.kept !== "none")
      others.push(...keptLines(ground, flow, shape).map((line) => `${match} ${line}`));
  }
  return [...drops, ...others];
}

/**
 * For IPv4 only aligned loads, which the kernel does without a call: destination, TCP, port, and "don't fragment" at offset 0, as nearly all
 * TCP has it. No check of the frame's protocol: `th` matches only in IP, and in IPv6 these bytes would mean next header 64 and hop limit 0.
 */
function matchText(address: string, ports: string): string {
  const ipv4 = parseIpv4(address);
  if (ipv4 === null) return `ip6 daddr ${address} th dport ${ports} @nh,48,8 6`;
  const destination = Buffer.from(ipv4).toString("hex");
  return `@nh,128,32 0x${destination} @nh,72,8 6 th dport ${ports} @nh,48,16 0x4000`;
}

function foreignText(ground: Ground, flow: Flow, table: number): string {
  const affinity = flow.rule?.affinity ?? "single";
  const bucket =
    flow.isIpv6 || affinity === "network"
      ? bucketText(ground, flow)
      : hashText(rawClient[affinity], ground.plane.hashSeed);
  const kept = keptBuckets(ground, table);
  if (kept.length > fewBucketsMax) return `${bucket} != @kept${table}`;
  ground.netdev.set({ kind: "set", name: `few${table}`, spec: bitmapSpec, elements: kept.map(String) });
  return `${bucket} != @few${table}`;
}
