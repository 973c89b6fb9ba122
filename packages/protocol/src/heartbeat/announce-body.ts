/** The binary encoding of announcements (drains, exceptions and holdings). A page is at most about 1150 bytes. */
import { canonicalAddress, parseIpv4, parseIpv6 } from "@bulkhead/core/fleet";
import {
  BUCKET_COUNT,
  type Drains,
  type Exceptions,
  type Holdings,
  KEY_COUNT,
  LISTED_MAX,
  PAGE_CLIENTS,
  PAGE_KEYS,
} from "@bulkhead/core/wlbs";
import { Reader, Writer } from "./bytes.ts";
import { type Sender, SLOTS_MAX } from "./wire-format.ts";

const BITMAP_BYTES = BUCKET_COUNT / 8;
const IPV4 = 4;
const IPV6 = 6;

type Head = Pick<Drains, "cluster" | "slotsDigest" | "version" | "page" | "pages">;

function writeHead(page: Head): Writer {
  const out = new Writer().text(page.cluster).digest(page.slotsDigest).u32(page.version);
  return out.u16(page.page).u16(page.pages);
}

function readHead(input: Reader): Head {
  const [cluster, slotsDigest, version] = [input.text(), input.digest(), input.u32()];
  return { cluster, slotsDigest, version, page: input.u16(), pages: input.u16() };
}

export function writeDrains(drains: Drains): Uint8Array {
  return writeHead(drains).u32(drains.slots).u16(drains.bitmap.length).raw(drains.bitmap).done();
}

/** Returns null unless the bytes are exactly one page of drains. */
export function readDrains(bytes: Uint8Array, sender: Sender): Drains | null {
  const input = new Reader(bytes);
  const head = readHead(input);
  const slots = input.u32();
  const length = input.u16();
  if (length !== 0 && length !== BITMAP_BYTES) return null;
  const bitmap = input.raw(length);
  const valid = input.endedExactly() && head.page < head.pages && head.pages <= SLOTS_MAX;
  return valid ? { kind: "drains", ...sender, ...head, slots, bitmap } : null;
}

export function writeAddress(out: Writer, address: string): void {
  const v4 = parseIpv4(address);
  if (v4) {
    out.u8(IPV4).raw(Uint8Array.from(v4));
    return;
  }
  out.u8(IPV6);
  for (const group of parseIpv6(address) ?? []) out.u16(group);
}

/** Returns null if the bytes are not a valid address. */
export function readAddress(input: Reader): string | null {
  const family = input.u8();
  if (family === IPV4) return [input.u8(), input.u8(), input.u8(), input.u8()].join(".");
  if (family !== IPV6) return null;
  return canonicalAddress(Array.from({ length: 8 }, () => input.u16().toString(16)).join(":"));
}

export function writeExceptions(exceptions: Exceptions): Uint8Array {
  const out = writeHead(exceptions).u8(exceptions.slot).u8(exceptions.clients.length);
  for (const client of exceptions.clients) writeAddress(out, client);
  return out.done();
}

/** The most pages that a host can have, at 4096 clients per rule. */
const PAGES_MAX = SLOTS_MAX * Math.ceil(4096 / PAGE_CLIENTS);

/** Returns null unless the bytes are exactly one page of exceptions. */
export function readExceptions(bytes: Uint8Array, sender: Sender): Exceptions | null {
  const input = new Reader(bytes);
  const head = readHead(input);
  const slot = input.u8();
  const count = input.u8();
  if (count > PAGE_CLIENTS || slot >= SLOTS_MAX || head.pages > PAGES_MAX) return null;
  const clients = Array.from({ length: count }, () => readAddress(input));
  const known = clients.filter((client) => client !== null);
  const valid = input.endedExactly() && known.length === count && head.page < head.pages;
  return valid ? { kind: "exceptions", ...sender, ...head, slot, clients: known } : null;
}

const [IS_DEFAULT, IS_LISTED] = [1, 2];

export function writeHoldings(holdings: Holdings): Uint8Array {
  const { epoch, isDefault, isListed, assigned, draining, keys } = holdings;
  const out = writeHead(holdings).u32(epoch.counter).u8(epoch.coordinator);
  out.u8((isDefault ? IS_DEFAULT : 0) | (isListed ? IS_LISTED : 0)).u32(holdings.slots);
  out.u16(assigned.length).raw(assigned).u16(draining.length).raw(draining).u16(keys.length);
  for (const key of keys) out.u32(key);
  return out.done();
}

/** Returns null unless the bytes are exactly one page of holdings. */
export function readHoldings(bytes: Uint8Array, sender: Sender): Holdings | null {
  const input = new Reader(bytes);
  const head = readHead(input);
  const epoch = { counter: input.u32(), coordinator: input.u8() };
  const [flags, slots] = [input.u8(), input.u32()];
  const [assigned, draining] = [input.raw(input.u16()), input.raw(input.u16())];
  const count = input.u16();
  if (count > PAGE_KEYS || head.page >= head.pages || head.pages > SLOTS_MAX + LISTED_MAX / PAGE_KEYS)
    return null;
  const keys = Array.from({ length: count }, () => input.u32());
  const hasBitmaps = [assigned, draining].every(({ length }) => length === 0 || length === BITMAP_BYTES);
  if (!input.endedExactly() || !hasBitmaps || keys.some((key) => key >= KEY_COUNT)) return null;
  const [isDefault, isListed] = [(flags & IS_DEFAULT) !== 0, (flags & IS_LISTED) !== 0];
  return {
    kind: "holdings",
    ...sender,
    ...head,
    epoch,
    isDefault,
    isListed,
    slots,
    assigned,
    draining,
    keys,
  };
}
