/**
 * The binary encoding of the shared records and the connection lists. A page has the form of a page of drains with version 0, which no real
 * one has, and with a digest that matches no policy. An agent of 0.6.0 stores such a page without using it, whereas an unknown type would
 * count as packet loss.
 */
import {
  BUCKET_COUNT,
  CONNECTION_PAGES_MAX,
  type ConnectionList,
  type Drains,
  PAGE_RECORDS,
  type Records,
} from "@bulkhead/core/wlbs";
import { Reader, Writer } from "./bytes.ts";
import { CONNECTION_PAGE_BYTES } from "./connection-pages.ts";
import { type Sender, SLOTS_MAX } from "./wire-format.ts";

const MARKS = { records: "0000000000000000", "connection-list": "0000000000000001" } as const;

type Envelope = Sender & { cluster: string };

function writeContent(message: Records | ConnectionList): Uint8Array {
  const out = new Writer();
  if (message.kind === "connection-list")
    return out.u16(message.page).u16(message.bytes.length).raw(message.bytes).done();
  out.u8(message.page).u8(message.pages).u8(message.records.length);
  for (const { key, stamp, value } of message.records) out.digest(key).u48(stamp).u48(value);
  return out.done();
}

export function extensionAsDrains(message: Records | ConnectionList): Drains {
  const { kind, cluster, hostId, incarnation, seq } = message;
  const bitmap = new Uint8Array(BUCKET_COUNT / 8);
  bitmap.set(writeContent(message));
  const head = { slotsDigest: MARKS[kind], version: 0, page: 0, pages: 1 };
  return { kind: "drains", cluster, hostId, incarnation, seq, ...head, slots: 0, bitmap };
}

function readRecords(input: Reader, envelope: Envelope): Records | null {
  const [page, pages, count] = [input.u8(), input.u8(), input.u8()];
  if (page >= pages || pages > SLOTS_MAX || count > PAGE_RECORDS) return null;
  const records = Array.from({ length: count }, () => ({
    key: input.digest(),
    stamp: input.u48(),
    value: input.u48(),
  }));
  return { kind: "records", ...envelope, page, pages, records };
}

function readConnectionList(input: Reader, envelope: Envelope): ConnectionList | null {
  const [page, length] = [input.u16(), input.u16()];
  if (page >= CONNECTION_PAGES_MAX || length > CONNECTION_PAGE_BYTES) return null;
  return { kind: "connection-list", ...envelope, page, bytes: input.raw(length) };
}

/** Returns a real page of drains unchanged, and null for an invalid extension. */
export function extensionOrDrains(drains: Drains): Records | ConnectionList | Drains | null {
  const { cluster, hostId, incarnation, seq, slotsDigest, version, bitmap } = drains;
  if (version !== 0) return drains;
  const envelope = { cluster, hostId, incarnation, seq };
  if (slotsDigest === MARKS.records) return readRecords(new Reader(bitmap), envelope);
  return slotsDigest === MARKS["connection-list"] ? readConnectionList(new Reader(bitmap), envelope) : drains;
}
