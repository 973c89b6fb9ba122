/** The witness's terms, on its disk. */
import { randomBytes } from "node:crypto";
import {
  answerTermRequest,
  type TermRecord,
  type TermRequest,
  withReportedWal,
} from "@bulkhead/core/mscs/replication";
import { parsed, unreadable } from "@bulkhead/protocol";
import { type Clock, createStateFile } from "@bulkhead/runtime";

/** A witness that could not store a claim must stop answering before a failover depends on it. */
const writeTestMs = 10_000;

/** Returns `ANSWER CURRENT-TERM [POSITION]` once the record is durable, and throws if it cannot be stored. */
export type AnswerTerm = (pair: string, request: TermRequest) => string;

export function openTermStore(path: string, clock: Pick<Clock, "monotonicMs">): AnswerTerm {
  const file = createStateFile<[string, TermRecord][]>(path, (plain) =>
    Array.isArray(plain) ? parsed(plain as [string, TermRecord][]) : unreadable("not a list of terms"),
  );
  const found = file.read();
  // The previous copy of a corrupt file has a term that a node may have won since. New terms are always safe.
  let records = new Map(found.kind === "good" ? found.value : []);
  // The file may be only in the page cache, so the first answer writes it again.
  let writtenAt = Number.NEGATIVE_INFINITY;

  return (pair, request) => {
    const key = `${pair} ${request.resource}`;
    const stored = records.get(key);
    const { record: decided, answer } = answerTermRequest(stored, request, randomBytes(12).toString("hex"));
    const record = withReportedWal(decided, request);
    if (record !== stored || clock.monotonicMs() - writtenAt >= writeTestMs) {
      const next = new Map(records).set(key, record);
      writtenAt = Number.NEGATIVE_INFINITY;
      file.write([...next]);
      records = next;
      writtenAt = clock.monotonicMs();
    }
    // A node that asks only about its term compares the whole line.
    return `${answer} ${record.term}${request.wal === undefined ? "" : ` ${record.wal ?? "-"}`}`;
  };
}
