/**
 * The binary encoding of the shared records. A page has the form of a page of drains with version 0, which no real one has, and with a
 * digest that matches no policy. An agent of 0.6.0 stores such a page without using it, whereas an unknown type would count as packet loss.
 */
import { BUCKET_COUNT, type Drains, PAGE_RECORDS, type Records } from "@bulkhead/core/wlbs";
import { Reader, Writer } from "./bytes.ts";
import { SLOTS_MAX } from "./wire-format.ts";

const MARK = "0000000000000000";

export function recordsAsDrains({ kind: _kind, page, pages, records, ...envelope }: Records): Drains {
  const out = new Writer().u8(page).u8(pages).u8(records.length);
  for (const { key, stamp, value } of records) out.digest(key).u48(stamp).u48(value);
  const bitmap = new Uint8Array(BUCKET_COUNT / 8);
  bitmap.set(out.done());
  return { kind: "drains", ...envelope, slotsDigest: MARK, version: 0, page: 0, pages: 1, slots: 0, bitmap };
}

/** Returns a real page of drains unchanged, and null for invalid records. */
export function recordsOrDrains(drains: Drains): Records | Drains | null {
  const { cluster, hostId, incarnation, seq, slotsDigest, version, bitmap } = drains;
  if (version !== 0 || slotsDigest !== MARK) return drains;
  const input = new Reader(bitmap);
  const [page, pages, count] = [input.u8(), input.u8(), input.u8()];
  if (page >= pages || pages > SLOTS_MAX || count > PAGE_RECORDS) return null;
  const records = Array.from({ length: count }, () => ({
    key: input.digest(),
    stamp: input.u48(),
    value: input.u48(),
  }));
  return { kind: "records", cluster, hostId, incarnation, seq, page, pages, records };
}
