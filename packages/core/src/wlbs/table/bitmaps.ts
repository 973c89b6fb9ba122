/** Sets of buckets with one bit each, lowest first. An empty array is an empty set. */
import { BUCKET_COUNT } from "../types.ts";

/** The buckets that have this mark or owner. */
export function bitmapOf(table: Uint8Array, value: number): Uint8Array {
  if (!table.includes(value)) return new Uint8Array(0);
  const bitmap = new Uint8Array(BUCKET_COUNT / 8);
  for (let bucket = 0; bucket < BUCKET_COUNT; bucket += 1)
    if (table[bucket] === value) bitmap[bucket >> 3] = (bitmap[bucket >> 3] ?? 0) | (1 << (bucket & 7));
  return bitmap;
}

export function union(bitmaps: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(BUCKET_COUNT / 8);
  for (const bitmap of bitmaps)
    for (let at = 0; at < bitmap.length; at += 1) all[at] = (all[at] ?? 0) | (bitmap[at] ?? 0);
  return all;
}

export function intersection(a: Uint8Array, b: Uint8Array): Uint8Array {
  return a.map((byte, at) => byte & (b[at] ?? 0));
}

/** In ascending order. */
export function bucketsIn(bitmap: Uint8Array): number[] {
  const buckets: number[] = [];
  for (let bucket = 0; bucket < 8 * bitmap.length; bucket += 1)
    if ((bitmap[bucket >> 3] ?? 0) & (1 << (bucket & 7))) buckets.push(bucket);
  return buckets;
}
