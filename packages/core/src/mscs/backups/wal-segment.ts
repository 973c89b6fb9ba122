/**
 * Finds the records that have a time in a WAL segment. The layout is that of PostgreSQL's xlogrecord.h and xlog_internal.h, for versions
 * 13 to 18 on little-endian machines. pg_waldump omits the time of a checkpoint, and prints users' text unescaped between its lines.
 */

export interface Stamp {
  /** `two-phase` prepares a transaction, or rolls a prepared one back. `promotion` ends a standby's recovery. */
  kind: "commit" | "two-phase" | "restore-point" | "promotion" | "shutdown";
  /** Where the record begins. */
  position: number;
  /** Epoch milliseconds, with a fraction. That of a `shutdown` is rounded down to seconds. */
  at: number;
}

export interface Segment {
  bytes: number;
  stamps: Stamp[];
  /** The beginning of a record that continues in the next segment, if it may have a time. */
  open: { position: number; head: Uint8Array } | null;
  /** The first bytes that continue such a record. Null if a crash has left that record unfinished. */
  lead: Uint8Array | null;
}

export const longPageHeaderBytes = 40;
const [shortPageHeaderBytes, recordHeaderBytes] = [24, 24];
/** Enough for a record's headers and its time. */
const headBytes = 128;
const continuesRecord = 0x0001;
const [xlog, transaction] = [0, 1];
const checkpointBytes = 88;
const postgresEpochMs = 946_684_800_000;

/** By resource manager and operation: the kind, and where the time is in the record's data. */
const timed = new Map<number, [kind: Stamp["kind"], offset: number]>([
  [(xlog << 8) | 0x00, ["shutdown", 64]],
  [(xlog << 8) | 0x70, ["restore-point", 0]],
  [(xlog << 8) | 0x90, ["promotion", 0]],
  [(transaction << 8) | 0x00, ["commit", 0]],
  [(transaction << 8) | 0x10, ["two-phase", 16]],
  [(transaction << 8) | 0x30, ["commit", 0]],
  [(transaction << 8) | 0x40, ["two-phase", 0]],
]);

/** The length of each header that can precede a record's data, by its first byte. The last two announce the data. */
const dataHeaders = new Map([
  [252, 5],
  [253, 3],
  [254, 5],
  [255, 2],
]);

const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);

function timedAs(head: Uint8Array): [Stamp["kind"], number] | undefined {
  const [info = 0, manager = 0] = head.subarray(16, 18);
  return timed.get((manager << 8) | (info & (manager === transaction ? 0x70 : 0xf0)));
}

function stampOf(head: Uint8Array, position: number): Stamp | null {
  const [kind, offset = 0] = timedAs(head) ?? [];
  let [data, id] = [recordHeaderBytes, 0];
  while (kind && id < 254) {
    id = head[data] ?? 0;
    data += dataHeaders.get(id) ?? head.length;
    if (data + offset + 8 > head.length) return null;
  }
  if (!kind) return null;
  const view = viewOf(head);
  const time = view.getBigInt64(data + offset, true);
  if (kind !== "shutdown") return { kind, position, at: postgresEpochMs + Number(time) / 1_000 };
  return view.getUint32(0, true) - data === checkpointBytes
    ? { kind, position, at: Number(time) * 1_000 }
    : null;
}

/** The record that begins in one segment and ends in the next. */
export function stampAcross({ open }: Segment, { lead }: Segment): Stamp | null {
  return open && lead && stampOf(Uint8Array.of(...open.head, ...lead), open.position);
}

/** Throws if it is no segment. It doesn't verify checksums, because PostgreSQL does when it replays the records. */
export function parseSegment(file: Uint8Array): Segment {
  const view = viewOf(file);
  const isSegment = file.length >= 1 << 20 && view.getUint32(32, true) === file.length;
  const pageBytes = isSegment ? view.getUint32(36, true) : 0;
  if (pageBytes < 1_024 || file.length % pageBytes !== 0) throw new Error("It is not a WAL segment.");
  const start = Number(view.getBigUint64(8, true));
  const continues = (page: number): boolean => (view.getUint16(page + 2, true) & continuesRecord) !== 0;

  /** `next` is where the following record begins. `isWhole` is false if the segment ends first, or a crash has cut the record off. */
  function read(from: number, length: number): { head: Uint8Array; next: number; isWhole: boolean } {
    let head = file.subarray(0, 0);
    for (let [at, left] = [from, length]; ; at += shortPageHeaderBytes) {
      const size = Math.min(left, pageBytes - (at % pageBytes));
      const part = file.subarray(at, at + Math.min(size, headBytes - head.length));
      head = head.length === 0 ? part : part.length === 0 ? head : Uint8Array.of(...head, ...part);
      [at, left] = [at + size, left - size];
      if (left === 0 || at === file.length || !continues(at))
        return { head, next: Math.ceil(at / 8) * 8, isWhole: left === 0 };
    }
  }

  const first = read(longPageHeaderBytes, continues(0) ? view.getUint32(16, true) : 0);
  // Copies, because a view would keep the whole file in memory.
  const segment: Segment = {
    bytes: file.length,
    stamps: [],
    open: null,
    lead: continues(0) ? Uint8Array.from(first.head) : null,
  };
  for (let at = first.next; at < file.length;) {
    if (at % pageBytes === 0) at += shortPageHeaderBytes;
    const length = view.getUint32(at, true);
    if (length < recordHeaderBytes) break;
    const { head, next, isWhole } = read(at, length);
    const stamp = isWhole && stampOf(head, start + at);
    if (stamp) segment.stamps.push(stamp);
    if (!isWhole && next === file.length && (head.length < recordHeaderBytes || timedAs(head)))
      segment.open = { position: start + at, head: Uint8Array.from(head) };
    const isSwitch = isWhole && head[17] === xlog && ((head[16] ?? 0) & 0xf0) === 0x40;
    at = isSwitch ? file.length : next;
  }
  return segment;
}
