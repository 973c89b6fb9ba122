/** The datagram by which the agent tells the program what to drop, and which comes back with what it has dropped. Pure. */
import { parseIpv4 } from "@bulkhead/core/fleet";
import { type Affinity, BUCKET_COUNT, jhashStart, MARK } from "@bulkhead/core/wlbs";
import type { Count } from "../readings.ts";
import { matchesMax } from "../ruleset/sieve.ts";

/** TCP to one IPv4 address and port range, and which of its buckets are foreign. */
export interface Match {
  address: string;
  start: number;
  end: number;
  affinity: Affinity;
  seed: number;
  marks: Uint8Array;
}

/** A match: numbers of four bytes. */
export const matchAt = {
  address: 0,
  start: 4,
  end: 8,
  addressMask: 12,
  portMask: 16,
  hashStart: 20,
  place: 24,
} as const;
export const matchBytes = 32;
export const bitmapBytes = BUCKET_COUNT / 8;
/** All matches, and then a bitmap for each. */
export const rulesBytes = matchesMax * (matchBytes + bitmapBytes);
/** Packets and bytes. */
export const countBytes = 16;

/** Little endian, as the program reads it. It fills in `isAnswered` and `counts`. */
export const orderAt = {
  secret: 0,
  number: 8,
  matchCount: 12,
  isAnswered: 16,
  counts: 24,
  rules: 24 + matchesMax * countBytes,
} as const;
export const orderBytes = orderAt.rules + rulesBytes;

/** Numbers have to rise: the program ignores an order that a later one has overtaken. */
export function orderPacket(secret: bigint, number: number, matches: readonly Match[]): Uint8Array {
  const order = Buffer.alloc(orderBytes);
  order.writeBigUInt64LE(secret, orderAt.secret);
  order.writeUInt32LE(number, orderAt.number);
  order.writeUInt32LE(matches.length, orderAt.matchCount);
  for (const [place, match] of matches.entries()) {
    writeMatch(order.subarray(orderAt.rules + place * matchBytes), match);
    order.writeUInt32LE(place, orderAt.rules + place * matchBytes + matchAt.place);
    order.set(foreignBits(match.marks), orderAt.rules + matchesMax * matchBytes + place * bitmapBytes);
  }
  return order;
}

/** The masks and the length make the hash that of `bucketOf`. */
function writeMatch(bytes: Buffer, { address, start, end, affinity, seed }: Match): void {
  bytes.set(parseIpv4(address) ?? [], matchAt.address);
  bytes.writeUInt32LE(start, matchAt.start);
  bytes.writeUInt32LE(end, matchAt.end);
  bytes.writeUInt32BE(affinity === "network" ? 0xff_ff_ff_00 : 0xff_ff_ff_ff, matchAt.addressMask);
  bytes.writeUInt32LE(affinity === "none" ? 0xff_ff : 0, matchAt.portMask);
  bytes.writeUInt32LE(jhashStart(affinity === "none" ? 8 : 4, seed) >>> 0, matchAt.hashStart);
}

/** The same order goes out every second, and a plane's marks never change. */
const bitmaps = new WeakMap<Uint8Array, Uint8Array>();

function foreignBits(marks: Uint8Array): Uint8Array {
  const known = bitmaps.get(marks);
  if (known) return known;
  const bits = new Uint8Array(bitmapBytes).map((_, byte) =>
    marks
      .subarray(8 * byte, 8 * byte + 8)
      .reduce((sum, mark, bit) => sum | (Number(mark === MARK.foreign) << bit), 0),
  );
  bitmaps.set(marks, bits);
  return bits;
}

export interface Answer {
  number: number;
  /** For each place of a match, since the program was loaded. Null: the order came back unread. */
  counts: Count[] | null;
}

/** Null: none of our orders. */
export function readAnswer(secret: bigint, bytes: Uint8Array): Answer | null {
  const answer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (answer.length !== orderBytes || answer.readBigUInt64LE(orderAt.secret) !== secret) return null;
  const counts = Array.from({ length: matchesMax }, (_, place) => {
    const at = orderAt.counts + place * countBytes;
    return { packets: Number(answer.readBigUInt64LE(at)), bytes: Number(answer.readBigUInt64LE(at + 8)) };
  });
  return {
    number: answer.readUInt32LE(orderAt.number),
    counts: answer[orderAt.isAnswered] === 1 ? counts : null,
  };
}
