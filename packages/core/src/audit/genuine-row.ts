/**
 * The quick yes: is the next row, byte for byte, the record that follows? The text of the event is cut out of the row instead of being
 * read and written again. A row that gets no yes here may still be good, or is wrong: `verify.ts` looks closer and says what.
 *
 * A yes is safe: the hash fits only the event's genuine text, and every other byte of the row is compared with the one spelling it has.
 */
import type { Sha256 } from "./chain.ts";
import type { ExportFormat } from "./export.ts";

interface Head {
  seq: number;
  hash: string;
}

interface GenuineRow {
  hash: string;
  /** Where the next row begins. */
  end: number;
}

const hashLength = 64;

/**
 * `previous`: the record before. `csvEnd`: what stands behind the hash in CSV. Null = no quick yes, or the row is not complete yet.
 */
export function genuineRow(
  format: ExportFormat,
  { text, from, previous, csvEnd }: { text: string; from: number; previous: Head; csvEnd: "\r" | ",\r" },
  sha256: Sha256,
): GenuineRow | null {
  const lineFeed = text.indexOf("\n", from);
  if (lineFeed < 0) return null;
  const row = { text, from, previous, to: format === "csv" ? lineFeed - csvEnd.length : lineFeed };
  if (format === "csv" && !text.startsWith(csvEnd, row.to)) return null;
  const found = format === "csv" ? eventOfCsv(row) : eventOfJson(row);
  if (!found) return null;
  const digest = sha256(`${previous.seq + 1}\n${previous.hash}\n${found.event}`);
  return digest === found.hash ? { hash: digest, end: lineFeed + 1 } : null;
}

interface Row {
  text: string;
  from: number;
  to: number;
  previous: Head;
}

interface Claimed {
  /** As it was hashed, if the row is genuine. */
  event: string;
  hash: string;
}

/** Inside a JSON text quotes are escaped, so the last such place is the event's own object, which stands behind its detail. */
const objectStart = ',"object":{"kind":';
const hashStart = ',"hash":"';

function eventOfJson({ text, from, to, previous }: Row): Claimed | null {
  const end = `,"prevHash":"${previous.hash}","seq":${previous.seq + 1}}`;
  const endAt = to - end.length;
  if (!text.startsWith(end, endAt)) return null;
  const objectAt = text.lastIndexOf(objectStart, endAt);
  const hashAt = objectAt - 1 - hashLength;
  const detailEnd = hashAt - hashStart.length;
  if (detailEnd < from || !text.startsWith(hashStart, detailEnd) || text[objectAt - 1] !== '"') return null;
  const event = `${text.slice(from, detailEnd)}${text.slice(objectAt, endAt)}}`;
  return { event, hash: text.slice(hashAt, objectAt - 1) };
}

/** A cell that stands as it is, in CSV and in JSON: nothing quoted, nothing escaped, nothing that a spreadsheet would run. */
const cell = /(?!['=+\-@\uFF1D\uFF0B\uFF0D\uFF20])([ !#-+\--[\]-\uFFFF]*),/.source;
const time = /(.{14})([0-5]\d):([0-5]\d)\.(\d{3})Z,/.source;
const cellsBeforeDetail = new RegExp(`event,([1-9]\\d*),${time}${cell.repeat(7)}`, "y");

function eventOfCsv({ text, from, to, previous }: Row): Claimed | null {
  const hashAt = to - hashLength;
  const endAt = hashAt - hashLength - 2;
  cellsBeforeDetail.lastIndex = from;
  const cells = cellsBeforeDetail.exec(text);
  const detailAt = cellsBeforeDetail.lastIndex;
  if (!cells || detailAt >= endAt || text.slice(endAt, hashAt) !== `,${previous.hash},`) return null;
  const detail = plainDetail(text.slice(detailAt, endAt));
  const [, seq, hour = "", minutes, seconds, ms, kind, id, name, action, objectKind, objectName, outcome] =
    cells;
  const at = hourAt(hour) + Number(minutes) * 60_000 + Number(seconds) * 1_000 + Number(ms);
  if (detail === null || Number.isNaN(at) || Number(seq) !== previous.seq + 1) return null;
  const event = `{"action":"${action}","actor":{"id":"${id}","kind":"${kind}","name":"${name}"},"at":${at},"detail":${detail},"object":{"kind":"${objectKind}","name":"${objectName}"},"outcome":"${outcome}"}`;
  return { event, hash: text.slice(hashAt, to) };
}

/** Many events share an hour, and the calendar is slow. */
let lastHour = { text: "", at: Number.NaN };

/** NaN = not spelled as a time is written. */
function hourAt(text: string): number {
  if (text !== lastHour.text) {
    const whole = `${text}00:00.000Z`;
    const date = new Date(whole);
    lastHour = { text, at: date.toJSON() === whole ? date.getTime() : Number.NaN };
  }
  return lastHour.at;
}

/** A detail with anything in it has quotes, and so is quoted, with its own quotes doubled. */
const quotedDetail = /^"\{[^"]*(?:""[^"]*)+\}"$/;

function plainDetail(text: string): string | null {
  if (text === "{}") return text;
  return quotedDetail.test(text) ? text.slice(1, -1).replace(/""/g, '"') : null;
}
