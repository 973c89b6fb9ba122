/** Verifies the audit chain in the database. */
import {
  type AuditRecord,
  type ChainVerdict,
  checkLink,
  genesisHash,
  serializeEvent,
} from "@bulkhead/core/audit";
import type pg from "pg";
import { toDate } from "../../client.ts";
import { type Head, sha256 } from "./append.ts";
import { type Row, readHead, toRecord } from "./find.ts";

/** Records never change, so the pages form a consistent snapshot without a long transaction. */
const rowsPerPage = 500;

export interface ChainCheck {
  /** Verify only the records after this one. */
  after?: Head | null;
  signal?: AbortSignal;
}

/** Recomputes every hash, and checks that the searchable columns match the body. */
export async function verifyChain(pool: pg.Pool, { after, signal }: ChainCheck = {}): Promise<ChainVerdict> {
  const head = await readHead(pool);
  let previous = after ?? { seq: 0, hash: genesisHash };
  for await (const page of pages(pool, previous.seq, head.seq)) {
    signal?.throwIfAborted();
    for (const row of page) {
      const reason = problemOf(row, previous);
      if (reason) return { ok: false, seq: previous.seq + 1, line: previous.seq + 1, reason };
      previous = { seq: Number(row.seq), hash: row.hash };
    }
  }
  if (previous.seq === head.seq && previous.hash === head.hash)
    return { ok: true, count: head.seq, head: head.hash };
  return {
    ok: false,
    seq: previous.seq + 1,
    line: previous.seq + 1,
    reason: `the tail is missing: the head is record ${head.seq}`,
  };
}

function problemOf(row: FullRow, previous: Head): string | null {
  try {
    const record = toRecord(row);
    const body = serializeEvent(record);
    const isChanged = body !== row.body || !columnsMatch(row, record);
    const reason = checkLink({ ...record, body }, previous, sha256);
    return reason ?? (isChanged ? `record ${row.seq} was changed: its columns do not match its body` : null);
  } catch {
    return `record ${row.seq} was changed: its body is not a valid event`;
  }
}

type FullRow = Row & {
  at: Date;
  actorName: string;
  action: string;
  objectKind: string;
  objectName: string;
  outcome: string;
};

function columnsMatch(row: FullRow, { at, actor, action, object, outcome }: AuditRecord): boolean {
  const columns = [row.at.getTime(), row.actorName, row.action, row.objectKind, row.objectName, row.outcome];
  const wanted = [toDate(at).getTime(), actor.name, action, object.kind, object.name, outcome];
  return columns.every((value, index) => value === wanted[index]);
}

/** Yields the records in sequence order. */
async function* pages(pool: pg.Pool, afterSeq: number, lastSeq: number): AsyncGenerator<FullRow[]> {
  for (let after = String(afterSeq); ;) {
    const found = await pool.query<FullRow>(
      'select * from "AuditEvent" where "seq" > $1 and "seq" <= $2 order by "seq" limit $3',
      [after, lastSeq, rowsPerPage],
    );
    const last = found.rows.at(-1);
    if (!last) return;
    yield found.rows;
    after = last.seq;
  }
}
