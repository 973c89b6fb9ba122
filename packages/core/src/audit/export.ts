/**
 * The rows of an audit export (docs/reference/audit-format.md). Both formats contain every field of every record, and end with a seal row that has
 * the record count and head hash. A record has exactly one encoding in each format, so any changed byte is detected. Cells that a
 * spreadsheet would evaluate as formulas are prefixed with an apostrophe, which parsing removes (CWE-1236).
 */
import { auditJson } from "./canonical.ts";
import { parseEvent, type Sha256, serializeEvent } from "./chain.ts";
import type { AuditEvent, AuditRecord, StoredRecord } from "./types.ts";

export type ExportFormat = "csv" | "ndjson";

/** The formats that a user can request. An OCSF file is converted from NDJSON (see `ocsf.ts`). */
export const fileFormats = ["csv", "ndjson", "ocsf"] as const;
export type FileFormat = (typeof fileFormats)[number];

/** The contents of the last row of an export. */
export interface ExportSeal {
  /** Epoch milliseconds. */
  exportedAt: number;
  count: number;
  head: string;
  /** Absent for format 1, the full log. Format 2 is defined in `partial-export.ts`. */
  version?: 2;
}

const ndjsonHeader = '{"bulkheadAudit":1}';
const columns =
  "row,seq,at,actorKind,actorId,actorName,action,objectKind,objectName,outcome,detail,prevHash,hash" as const;
const columnCount = columns.split(",").length;

/** The row terminator. RFC 4180 requires CRLF. */
export function rowEnd(format: ExportFormat): string {
  return format === "csv" ? "\r\n" : "\n";
}

/** The header row, without its terminator. */
export function headerRow(format: ExportFormat): string {
  return format === "csv" ? columns : ndjsonHeader;
}

/** The row for one record, without its terminator. */
export function recordRow(format: ExportFormat, record: AuditRecord): string {
  return storedRow(format, { ...record, body: serializeEvent(record) });
}

// Keys are sorted and quotes in strings are escaped, so the first `detailKey` and the last `objectKey` are the event's own.
const detailKey = ',"detail":';
const objectKey = ',"object":{"kind":';

/** The row of a stored record. The body is already canonical, so it is copied, not serialized again. Throws if it is not an event. */
export function storedRow(format: ExportFormat, { seq, prevHash, hash, body }: StoredRecord): string {
  const objectAt = body.lastIndexOf(objectKey);
  if (objectAt < 0) throw new TypeError(`Record ${seq} is not an event.`);
  if (format === "ndjson")
    return `${body.slice(0, objectAt)},"hash":"${hash}"${body.slice(objectAt, -1)},"prevHash":"${prevHash}","seq":${seq}}`;
  const detailAt = body.indexOf(detailKey);
  const detail = body.slice(detailAt + detailKey.length, objectAt);
  const { at, actor, action, object, outcome } = parseEvent(body.slice(0, detailAt) + body.slice(objectAt));
  const cells = [actor.kind, actor.id, actor.name, action, object.kind, object.name, outcome, detail];
  return `event,${seq},${isoTime(at)},${csvRow(cells)},${prevHash},${hash}`;
}

/** The seal row, without its terminator. Its digest also covers the export time, which the chain does not. */
export function sealRow(format: ExportFormat, seal: ExportSeal, sha256: Sha256): string {
  const { exportedAt, count, head, version = 1 } = seal;
  const digest = sha256(`bulkhead-audit-export ${version}\n${format}\n${exportedAt}\n${count}\n${head}`);
  if (format === "ndjson") return auditJson({ seal: digest, exportedAt, count, head });
  return csvRow(["seal", String(count), isoTime(exportedAt), "", "", "", "", "", "", "", "", digest, head]);
}

/**
 * The record of a row, or null if it has none. The caller must compare `storedRow` of the result with the row: `serializeEvent` drops
 * what the hash does not cover (an added field, an overlong name), and the comparison reveals it.
 */
export function parseRecordRow(format: ExportFormat, row: string): StoredRecord | null {
  return format === "csv" ? recordFromCsv(row) : recordFromJson(row);
}

/** Returns null if the row is not a seal. The caller must compare `sealRow` of the result with the row. */
export function parseSealRow(format: ExportFormat, row: string): ExportSeal | null {
  if (format === "ndjson") return sealFromJson(row);
  const cells = parseCsvRow(row);
  if (cells?.length !== columnCount || cells[0] !== "seal") return null;
  return { count: Number(cells[1]), exportedAt: Date.parse(cells[2] ?? ""), head: cells[12] ?? "" };
}

function sealFromJson(row: string): ExportSeal | null {
  const found = parseJson(row) as Partial<ExportSeal & { seal: string }> | null;
  const { seal, exportedAt, count, head } = found ?? {};
  if (
    typeof seal !== "string" ||
    typeof exportedAt !== "number" ||
    typeof count !== "number" ||
    typeof head !== "string"
  )
    return null;
  return { exportedAt, count, head };
}

function recordFromJson(row: string): StoredRecord | null {
  const found = parseJson(row) as Partial<AuditRecord> | null;
  const { seq, prevHash, hash } = found ?? {};
  if (typeof seq !== "number" || typeof hash !== "string" || typeof prevHash !== "string") return null;
  if (!isObject(found?.actor) || !isObject(found?.object)) return null;
  return { seq, prevHash, hash, body: serializeEvent(found as AuditEvent) };
}

function recordFromCsv(row: string): StoredRecord | null {
  const cells = parseCsvRow(row);
  if (cells?.length !== columnCount || cells[0] !== "event") return null;
  const [, seq, at = "", kind, id, name, action, objectKind, objectName, outcome] = cells;
  const [detail = "", prevHash = "", hash = ""] = cells.slice(-3);
  const parsedDetail = parseJson(detail);
  if (!isObject(parsedDetail)) return null;
  const event = {
    at: Date.parse(at),
    actor: { kind, id, name },
    action,
    object: { kind: objectKind, name: objectName },
    outcome,
    detail: parsedDetail,
  };
  return { seq: Number(seq), prevHash, hash, body: serializeEvent(event as AuditEvent) };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** Times outside the years 0 to 9999, from a faulty clock, use the extended ISO format, which also round-trips. */
function isoTime(at: number): string {
  return new Date(at).toISOString();
}

function csvRow(cells: readonly string[]): string {
  return cells.map(csvCell).join(",");
}

/** The characters that start a spreadsheet formula, including their full-width forms, and the apostrophe itself. */
const dangerousStart = /^['=+\-@\t\r\n\uFF1D\uFF0B\uFF0D\uFF20]/;

/** Escapes a cell so that a spreadsheet does not evaluate it. `csvValue` reverses this. */
export function csvCell(value: string): string {
  const inert = dangerousStart.test(value) ? `'${value}` : value;
  return /[",\r\n]/.test(inert) ? `"${inert.replace(/"/g, '""')}"` : inert;
}

function csvValue(inert: string): string {
  return inert.startsWith("'") ? inert.slice(1) : inert;
}

/** Splits a complete row into cells. Returns null if the quoting is invalid. */
export function parseCsvRow(row: string): string[] | null {
  const cells: string[] = [];
  const cell = /(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|$)/y;
  while (cell.lastIndex <= row.length) {
    const found = cell.exec(row);
    if (!found) return null;
    cells.push(csvValue(found[1]?.replaceAll('""', '"') ?? found[2] ?? ""));
    if (found[3] === "") return cell.lastIndex === row.length ? cells : null;
  }
  return null;
}
