/**
 * Makes export rows out of the bytes that the database sends: `recordRow` of core says how a row is spelled, and this is the same at the
 * speed of copying. What is not plain (a quote in a name, a comma, the start of a formula) goes through `recordRow` itself.
 */
import { type ExportFormat, parseEvent, recordRow, rowEnd } from "@bulkhead/core/audit";

/** What `ExportRows.add` reads, in this order. */
export const exportColumns = '"seq", "prevHash", "hash", "body"';

const chunkLength = 64 * 1024;
const hashLength = 64;
/** Bytes that are copied one by one sooner than a call for it has begun. */
const shortLength = 24;
const [tab, comma, quote, backslash, zero, fullStop, letterZ] = [9, 44, 34, 92, 48, 46, 90] as const;
/** First bytes of a cell that a spreadsheet may run; 0xEF begins the full-width forms. */
const dangerous = new Set([...Buffer.from("'=+-@\t\r\n"), 0xef]);

const bytes = (text: string) => Buffer.from(text);
const json = {
  hash: bytes(',"hash":"'),
  quote: bytes('"'),
  prevHash: bytes(',"prevHash":"'),
  seq: bytes('","seq":'),
  end: bytes("}"),
};
const csvEvent = bytes("event,");
const ends = { csv: bytes(rowEnd("csv")), ndjson: bytes(rowEnd("ndjson")) };
/** What stands before each value of an event's text, up to its detail, and behind that. */
const [beforeAction, beforeId, beforeKind, beforeName, beforeTime, beforeDetail] = [
  '{"action":"',
  '","actor":{"id":"',
  '","kind":"',
  '","name":"',
  '"},"at":',
  ',"detail":',
].map(bytes) as [Buffer, Buffer, Buffer, Buffer, Buffer, Buffer];
const [beforeObject, beforeOutcome] = [',"object":{"kind":"', '"},"outcome":"'].map(bytes) as [
  Buffer,
  Buffer,
];

/** A part of the line that is being read. */
type Span = [from: number, to: number];

interface Line {
  text: Buffer;
  seq: Span;
  prevHash: Span;
  hash: Span;
  /** The event, with doubled backslashes. */
  body: Span;
}

export class ExportRows {
  readonly #format: ExportFormat;
  readonly #isPart: boolean;
  #full: Buffer[] = [];
  #out = Buffer.allocUnsafe(chunkLength);
  #at = 0;
  /** Events of one minute share the beginning of their time. A new buffer for each minute would pile up until a full collection. */
  readonly #minute = { number: -1, text: bytes("1970-01-01T00:00:") };

  /** `isPart`: rows of export format 2. */
  constructor(format: ExportFormat, isPart = false) {
    this.#format = format;
    this.#isPart = isPart;
  }

  /** What has been added since the last call. */
  take(): Buffer[] {
    const chunks = [...this.#full, this.#out.subarray(0, this.#at)];
    this.#full = [];
    this.#out = this.#out.subarray(this.#at);
    this.#at = 0;
    return chunks;
  }

  /** A row of `exportColumns`, as COPY writes it. `skipped`: what stands for the events left out before it. */
  add(text: Buffer, skipped = ""): void {
    // Every byte can double, and hashes and names of fields are added.
    const room = 2 * text.length + skipped.length + 512;
    if (this.#out.length - this.#at < room) {
      this.#full.push(this.#out.subarray(0, this.#at));
      this.#out = Buffer.allocUnsafe(Math.max(chunkLength, room));
      this.#at = 0;
    }
    const line = lineOf(text);
    const start = this.#at;
    if (!(this.#format === "csv" ? this.#addCsv(line) : this.#addJson(line))) {
      this.#at = start;
      this.#at += this.#out.write(rowByCore(this.#format, line), this.#at);
    }
    this.#putEnd(skipped);
  }

  #putEnd(skipped: string): void {
    if (this.#isPart) {
      // `partRow` of core, behind a row that is there already.
      const isJson = this.#format === "ndjson" && skipped !== "";
      if (isJson) this.#at -= 1;
      const end = isJson ? `,"skipped":"${skipped}"}` : this.#format === "csv" ? `,${skipped}` : "";
      this.#at += this.#out.write(end, this.#at);
    }
    this.#put(ends[this.#format]);
  }

  #addJson({ text, seq, prevHash, hash, body: [from, to] }: Line): boolean {
    const objectAt = objectStart(text, [from, to]);
    if (objectAt < 0) return false;
    this.#putText(text, [from, objectAt]);
    this.#put(json.hash);
    this.#put(text, hash);
    this.#put(json.quote);
    this.#putText(text, [objectAt, to - 1]);
    this.#put(json.prevHash);
    this.#put(text, prevHash);
    this.#put(json.seq);
    this.#put(text, seq);
    this.#put(json.end);
    return true;
  }

  #addCsv({ text, seq, prevHash, hash, body: [from, to] }: Line): boolean {
    const action = valueAfter(text, from, beforeAction);
    const id = valueAfter(text, action[1], beforeId);
    const kind = valueAfter(text, id[1], beforeKind);
    const name = valueAfter(text, kind[1], beforeName);
    const time = numberAfter(text, name[1], beforeTime);
    const detailAt = time[1] + beforeDetail.length;
    const objectAt = objectStart(text, [from, to]);
    const objectKind = valueAfter(text, objectAt, beforeObject);
    const objectName = valueAfter(text, objectKind[1], beforeName);
    const outcome = valueAfter(text, objectName[1], beforeOutcome);
    // A value that is not plain has no end, and then none of those behind it has one.
    if (time[1] < 0 || objectAt < detailAt || outcome[1] !== to - 2) return false;
    this.#put(csvEvent);
    this.#putCell(text, seq);
    this.#putTime(numberAt(text, time));
    for (const cell of [kind, id, name, action, objectKind, objectName, outcome]) this.#putCell(text, cell);
    this.#putDetail(text, [detailAt, objectAt]);
    this.#putCell(text, prevHash);
    this.#put(text, hash);
    return true;
  }

  #put(source: Buffer, [from, to]: Span = [0, source.length]): void {
    const out = this.#out;
    let at = this.#at;
    if (to - from > shortLength) {
      source.copy(out, at, from, to);
      at += to - from;
    } else for (let read = from; read < to; read++) out[at++] = source[read] ?? 0;
    this.#at = at;
  }

  #putCell(text: Buffer, cell: Span): void {
    this.#put(text, cell);
    this.#out[this.#at++] = comma;
  }

  /** Takes the doubled backslashes back. */
  #putText(text: Buffer, [from, to]: Span): void {
    const first = text.indexOf(backslash, from);
    if (first < 0 || first >= to) return this.#put(text, [from, to]);
    const out = this.#out;
    let at = this.#at;
    for (let read = from; read < to; read++) {
      if (text[read] === backslash) read++;
      out[at++] = text[read] ?? 0;
    }
    this.#at = at;
  }

  /** As a cell: in quotes, with its own quotes doubled, unless it is empty. */
  #putDetail(text: Buffer, [from, to]: Span): void {
    const out = this.#out;
    let at = this.#at;
    const isEmpty = to - from === 2;
    if (!isEmpty) out[at++] = quote;
    for (let read = from; read < to; read++) {
      if (text[read] === backslash) read++;
      const byte = text[read] ?? 0;
      out[at++] = byte;
      if (byte === quote) out[at++] = quote;
    }
    if (!isEmpty) out[at++] = quote;
    out[at++] = comma;
    this.#at = at;
  }

  #putTime(ms: number): void {
    const number = Math.floor(ms / 60_000);
    if (number !== this.#minute.number) {
      this.#minute.number = number;
      this.#minute.text.write(new Date(number * 60_000).toISOString());
    }
    this.#put(this.#minute.text);
    const rest = ms - number * 60_000;
    const out = this.#out;
    const seconds = Math.floor(rest / 1_000);
    out[this.#at++] = zero + Math.floor(seconds / 10);
    out[this.#at++] = zero + (seconds % 10);
    out[this.#at++] = fullStop;
    for (const unit of [100, 10, 1]) out[this.#at++] = zero + (Math.floor(rest / unit) % 10);
    out[this.#at++] = letterZ;
    out[this.#at++] = comma;
  }
}

function lineOf(text: Buffer): Line {
  const seqEnd = text.indexOf(tab);
  const prevHashEnd = seqEnd + 1 + hashLength;
  const hashEnd = prevHashEnd + 1 + hashLength;
  return {
    text,
    seq: [0, seqEnd],
    prevHash: [seqEnd + 1, prevHashEnd],
    hash: [prevHashEnd + 1, hashEnd],
    body: [hashEnd + 1, text.length - 1],
  };
}

const none: Span = [-1, -1];

/** The text value that stands there as a cell may stand; `none` if it is another. */
function valueAfter(text: Buffer, at: number, before: Buffer): Span {
  const from = at + before.length;
  if (!hasAt(text, at, before) || dangerous.has(text[from] ?? 0)) return none;
  for (let to = from; to < text.length; to++) {
    const byte = text[to];
    if (byte === quote) return [from, to];
    if (byte === backslash || byte === comma) return none;
  }
  return none;
}

function numberAfter(text: Buffer, at: number, before: Buffer): Span {
  const from = at + before.length;
  const to = text.indexOf(comma, from);
  return hasAt(text, at, before) && hasAt(text, to, beforeDetail) ? [from, to] : none;
}

function numberAt(text: Buffer, [from, to]: Span): number {
  let number = 0;
  for (let read = from; read < to; read++) number = number * 10 + (text[read] ?? zero) - zero;
  return number;
}

/** Inside a JSON text quotes are escaped, so the last such place is the event's own object. Near the end: quicker than a search. */
function objectStart(text: Buffer, [from, to]: Span): number {
  for (let at = to - beforeObject.length; at > from; at--)
    if (text[at] === comma && text[at + 2] === beforeObject[2] && hasAt(text, at, beforeObject)) return at;
  return -1;
}

function hasAt(text: Buffer, at: number, part: Buffer): boolean {
  if (at < 0) return false;
  for (let index = 0; index < part.length; index++) if (text[at + index] !== part[index]) return false;
  return true;
}

/** What somebody has put there by hand may be no event: then it stands in the file as it is, for the check to find. */
function rowByCore(format: ExportFormat, { text, seq, prevHash, hash, body }: Line): string {
  const event = text.toString("utf8", ...body).replace(/\\(.)/g, "$1");
  const [seqText = "", prevText = "", hashText = ""] = [seq, prevHash, hash].map((span) =>
    text.toString("latin1", ...span),
  );
  try {
    const record = { ...parseEvent(event), seq: Number(seqText), prevHash: prevText, hash: hashText };
    return recordRow(format, record);
  } catch {
    return event;
  }
}
