/**
 * Verifies an export file offline, in constant memory. Every row must be in canonical form and follow the previous row, and the file
 * must end with a matching seal. The first bad record is reported by line and number.
 */
import {
  type ChainFault,
  type ChainProof,
  type ChainVerdict,
  checkHead,
  checkLink,
  type ExpectedHead,
  genesisHash,
  type Sha256,
} from "./chain.ts";
import type { CheckpointVerifier } from "./checkpoint.ts";
import {
  type ExportFormat,
  type ExportSeal,
  headerRow,
  parseRecordRow,
  parseSealRow,
  rowEnd,
  sealRow,
  storedRow,
} from "./export.ts";
import { HashTree } from "./hash-tree.ts";
import { ocsfRow, ocsfRowPrefix, splitOcsfRow } from "./ocsf.ts";
import {
  addSkippedHashes,
  checkPartRecord,
  checkProof,
  partHeaderRow,
  partRow,
  splitPartRow,
} from "./partial-export.ts";
import { detectResave } from "./resave-detection.ts";
import { RowSplitter } from "./row-splitter.ts";
import type { StoredRecord } from "./types.ts";

export interface VerifyOptions {
  sha256: Sha256;
  /** A head that was recorded elsewhere. Without it, a chain that was truncated or rewritten from some record on looks valid. */
  expectHead?: ExpectedHead;
  /** Checkpoints that serve the same purpose. The caller must have verified their signatures. */
  checkpoints?: CheckpointVerifier;
}

/** The verifier's state. `line` is the last line read, numbered as in an editor. */
interface Progress {
  format: ExportFormat | null;
  line: number;
  /** The line on which the current row ends. A CSV cell may contain line breaks. */
  nextLine: number;
  previous: ExpectedHead;
  /** Null until the seal is read. */
  exportedAt: number | null;
  /** The rows are format 2 NDJSON rows wrapped in OCSF events. */
  isOcsf: boolean;
  /** Null for a full export. */
  part: Part | null;
}

interface Part {
  /** Covers all events before the last record. */
  tree: HashTree;
  /** Number of records read so far. */
  count: number;
  first: { seq: number; prevHash: string } | null;
  last: StoredRecord | null;
}

/** Chunks may be split anywhere. The format is detected from the first row. */
export async function verifyExport(
  chunks: AsyncIterable<string> | Iterable<string>,
  options: VerifyOptions,
): Promise<ChainVerdict> {
  const progress: Progress = {
    format: null,
    line: 0,
    nextLine: 1,
    previous: { seq: 0, hash: genesisHash },
    exportedAt: null,
    isOcsf: false,
    part: null,
  };
  const splitter = new RowSplitter();
  for await (const chunk of chunks) {
    splitter.add(chunk);
    for (let cut = splitter.next(); cut; cut = splitter.next()) {
      const reason =
        "row" in cut
          ? verifyRow(progress, cut.row, options)
          : describeMalformedRow(progress, cut.problem, splitter.rest);
      if (reason) return fault(progress, reason);
    }
  }
  return finish(progress, splitter.rest, options);
}

function describeMalformedRow(progress: Progress, problem: string, text: string): string {
  progress.line = progress.nextLine;
  if (progress.format === null) return detectResave(text) ?? invalidHeaderMessage;
  return `record ${progress.previous.seq + 1} was changed: ${problem}`;
}

/** Returns an error message, or null if the row is valid. */
function verifyRow(progress: Progress, rowWithEnd: string, options: VerifyOptions): string | null {
  progress.line = progress.nextLine;
  progress.nextLine += rowWithEnd.split("\n").length - 1;
  if (progress.exportedAt !== null) return "there is extra data after the seal";
  if (progress.format === null && rowWithEnd.startsWith(ocsfRowPrefix)) {
    progress.isOcsf = true;
    verifyHeader(progress, `${partHeaderRow("ndjson")}\n`, options);
  }
  if (progress.format === null) return verifyHeader(progress, rowWithEnd, options);
  const end = rowEnd(progress.format);
  const row = rowWithEnd.slice(0, -end.length);
  if (!rowWithEnd.endsWith(end) || row.endsWith("\r")) return "the row's line ending was converted";
  if (progress.isOcsf) return verifyOcsfRow(progress, row, options);
  const { row: plain } = progress.part ? splitPartRow(progress.format, row) : { row };
  return parseSealRow(progress.format, plain)
    ? verifySeal(progress, row, options)
    : verifyRecord(progress, row, options);
}

function verifyOcsfRow(progress: Progress, text: string, options: VerifyOptions): string | null {
  const { row, seal } = splitOcsfRow(text);
  if (!isCanonical(() => ocsfRow({ row, seal }), text)) return notCanonical(progress.previous.seq + 1);
  const reason = verifyRecord(progress, row, options);
  return reason ?? (seal === "" ? null : verifySeal(progress, seal, options));
}

function verifyHeader(progress: Progress, rowWithEnd: string, { sha256 }: VerifyOptions): string | null {
  const formats: ExportFormat[] = ["csv", "ndjson"];
  const withHeader = (header: (format: ExportFormat) => string) =>
    formats.find((format) => rowWithEnd === header(format) + rowEnd(format)) ?? null;
  const partFormat = withHeader(partHeaderRow);
  if (partFormat) progress.part = { tree: new HashTree(sha256), count: 0, first: null, last: null };
  progress.format = partFormat ?? withHeader(headerRow);
  return progress.format ? null : (detectResave(rowWithEnd) ?? invalidHeaderMessage);
}

const invalidHeaderMessage = "the first row is not the header of an audit export, or it was changed";

function verifyRecord(
  progress: Progress,
  text: string,
  { sha256, checkpoints }: VerifyOptions,
): string | null {
  const { format: known, part, previous } = progress;
  const format = known ?? "ndjson";
  const wanted = previous.seq + 1;
  const { row, skipped } = part ? splitPartRow(format, text) : { row: text, skipped: "" };
  const record = parseRecordRow(format, row);
  if (!record) return `record ${wanted} was changed: the row cannot be parsed`;
  if (!isCanonical(() => storedRow(format, record), row))
    return `${notCanonical(wanted)}${resaveHint(record, row)}`;
  const reason = part
    ? verifyPartRecord({ part, previous, record, skipped }, sha256)
    : checkLink(record, previous, sha256);
  if (reason) return `${reason}${resaveHint(record, row)}`;
  const unsigned = checkpoints?.check(record) ?? null;
  if (unsigned === null) progress.previous = record;
  return unsigned;
}

/** A hint if the row shows signs that another program re-saved the file. */
function resaveHint({ prevHash, hash }: StoredRecord, row: string): string {
  if (row.includes("\uFFFD"))
    return " (characters were lost, which happens when the file is saved in another encoding)";
  const isHash = /^[0-9a-f]{64}$/;
  // The first record follows 64 zeros.
  return isHash.test(prevHash) && isHash.test(hash)
    ? ""
    : " (a hash was turned into a number, which happens when a spreadsheet saves the file)";
}

interface PartRecord {
  part: Part;
  previous: ExpectedHead;
  record: StoredRecord;
  skipped: string;
}

function verifyPartRecord(found: PartRecord, sha256: Sha256): string | null {
  const { part, previous, record, skipped } = found;
  const reason = checkPartRecord(record, previous, sha256);
  if (reason) return reason;
  if (part.first) part.tree.add(previous.hash);
  const gap = { from: previous.seq + 1, to: record.seq - 1, text: skipped };
  part.first ??= { seq: record.seq, prevHash: record.prevHash };
  part.last = record;
  part.count++;
  return addSkippedHashes(part.tree, gap, sha256);
}

function verifySeal(progress: Progress, text: string, { sha256 }: VerifyOptions): string | null {
  const { format: known, part, previous } = progress;
  const format = known ?? "ndjson";
  const seal = parseSealRow(format, part ? splitPartRow(format, text).row : text);
  const renderSeal = (of: ExportSeal) =>
    part ? partRow(format, sealRow(format, { ...of, version: 2 }, sha256), "") : sealRow(format, of, sha256);
  if (!seal || !isCanonical(() => renderSeal(seal), text)) return "the seal was changed";
  progress.exportedAt = seal.exportedAt;
  if (!part) return checkHead(previous, { seq: seal.count, hash: seal.head });
  if (seal.count !== part.count || seal.head !== previous.hash)
    return `the file should have ${seal.count} records, but has ${part.count}`;
  return checkProof(part.last, part.tree.root());
}

const notCanonical = (seq: number): string =>
  `record ${seq} was changed: the row is not in its original form`;

/** Rendering a row from a modified file can itself throw, for example on an invalid date. */
function isCanonical(render: () => string, row: string): boolean {
  try {
    return render() === row;
  } catch {
    return false;
  }
}

function finish(progress: Progress, rest: string, options: VerifyOptions): ChainVerdict {
  progress.line = progress.nextLine;
  if (rest !== "" && progress.format === null)
    return fault(progress, detectResave(rest) ?? invalidHeaderMessage);
  if (rest !== "") return fault(progress, "the last row is incomplete: the file was truncated");
  if (progress.exportedAt === null) return fault(progress, "the seal is missing: the file was truncated");
  const { previous, part } = progress;
  const reason = checkHead(previous, options.expectHead) ?? options.checkpoints?.end(progress.exportedAt);
  if (reason) return fault(progress, reason);
  if (!part?.first) return { ok: true, count: previous.seq, head: previous.hash };
  const { seq: from, prevHash } = part.first;
  return { ok: true, count: part.count, head: previous.hash, part: { from, to: previous.seq, prevHash } };
}

/** Checks that the second of two valid files continues where the first ends. Returns the mismatch, or null. */
export function checkContinuation(first: ChainProof, second: ChainProof): string | null {
  const end = first.part?.to ?? first.count;
  const { from, prevHash } = second.part ?? { from: 1, prevHash: genesisHash };
  if (from !== end + 1) return `it starts with record ${from}, but the previous file ends with record ${end}`;
  return prevHash === first.head
    ? null
    : `it does not follow record ${end} of the previous file: one of the two files was rewritten, or is from another log`;
}

function fault(progress: Progress, reason: string): ChainFault {
  return { ok: false, seq: progress.previous.seq + 1, line: progress.line, reason };
}
