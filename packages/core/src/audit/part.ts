/**
 * Export format 2: a part of the log that proves itself. Its rows are those of format 1, each with the hashes that stand for the events left
 * out before it. Its last row is the event of the export itself, which holds the root of the tree over all events before it. So whoever knows
 * that event, from the console or from a later export, knows that every row belongs to the same log.
 */
import { parseEvent, recordText, type Sha256 } from "./chain.ts";
import { type ExportFormat, headerRow } from "./export.ts";
import { coverOf, type HashTree } from "./hash-tree.ts";
import type { StoredRecord } from "./types.ts";

/** By the byte-order mark Excel knows that accents are UTF-8. */
export function partHeaderRow(format: ExportFormat): string {
  return format === "csv" ? `\uFEFF${headerRow(format)},skipped` : '{"bulkheadAudit":2}';
}

/** `row`: as format 1 has it. `skipped`: what `skippedText` gives; empty = nothing was left out before it. */
export function partRow(format: ExportFormat, row: string, skipped: string): string {
  if (format === "csv") return `${row},${skipped}`;
  return skipped === "" ? row : `${row.slice(0, -1)},"skipped":"${skipped}"}`;
}

const jsonEnd = /,"skipped":"([0-9a-f ]+)"\}$/;

/** Undoes `partRow`. */
export function splitPartRow(format: ExportFormat, text: string): { row: string; skipped: string } {
  if (format === "csv") {
    const at = text.lastIndexOf(",");
    return at < 0 ? { row: text, skipped: "" } : { row: text.slice(0, at), skipped: text.slice(at + 1) };
  }
  const [end = "", skipped = ""] = jsonEnd.exec(text) ?? [];
  return end === "" ? { row: text, skipped } : { row: `${text.slice(0, -end.length)}}`, skipped };
}

interface Gap {
  from: number;
  to: number;
}

/** Hashes of `coverOf(from, to)`, and one over all of them, so that a damaged row is known as such. Parted by spaces. */
export function skippedText({ from, to }: Gap, hashes: readonly string[], sha256: Sha256): string {
  return [...hashes, sha256([from, to, ...hashes].join("\n"))].join(" ");
}

/** Adds to the tree what was left out between two records; or says what is wrong with it. */
export function takeSkipped(
  tree: HashTree,
  { from, to, text }: Gap & { text: string },
  sha256: Sha256,
): string | null {
  const missing = from === to ? `record ${from} is` : `records ${from} to ${to} are`;
  if (from > to) return text === "" ? null : `something was added to record ${to + 1}`;
  if (text === "") return `${missing} missing or out of order`;
  const hashes = text.split(" ").slice(0, -1);
  const cover = coverOf(from, to);
  if (hashes.length !== cover.length || skippedText({ from, to }, hashes, sha256) !== text)
    return `${missing} not what was left out here: a record was removed, or its row was changed`;
  hashes.forEach((hash, index) => tree.add(hash, cover[index]?.level));
  return null;
}

/** What is wrong with a record of a part, apart from what was left out before it. */
export function checkPartRecord(
  record: StoredRecord,
  previous: { seq: number; hash: string },
  sha256: Sha256,
): string | null {
  if (record.seq <= previous.seq) return `record ${record.seq} is out of order`;
  if (sha256(recordText(record)) !== record.hash)
    return `record ${record.seq} was changed: its hash does not fit its content`;
  if (record.seq === previous.seq + 1 && record.prevHash !== previous.hash)
    return `record ${record.seq} does not follow record ${previous.seq}: one of the two was replaced`;
  return null;
}

/** The last record must be that of the export, and hold the root of everything before it. */
export function checkProof(last: StoredRecord | null, root: string): string | null {
  const event = last && parseEvent(last.body);
  if (!last || event?.action !== "audit.export")
    return "the event of the export itself is missing: the file was cut off";
  const { root: proof } = event.detail;
  return proof === root
    ? null
    : `the records do not belong to the log that record ${last.seq} speaks of: one was replaced together with its hash`;
}
