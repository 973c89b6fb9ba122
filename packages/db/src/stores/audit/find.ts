/** Queries the audit log with a filter, newest first. */
import { type AuditFilter, type AuditRecord, genesisHash, parseEvent } from "@bulkhead/core/audit";
import type pg from "pg";
import type { Head } from "./append.ts";
import { conditionOf } from "./filter.ts";

export interface AuditQuery extends AuditFilter {
  beforeSeq?: number | undefined;
  /** Full actions to leave out. */
  except?: readonly string[];
  limit: number;
}

/** Each list is sorted by descending count. */
export type AuditSummary = Record<"person" | "object" | "action", { value: string; count: number }[]>;

export interface Row {
  seq: string;
  prevHash: string;
  hash: string;
  body: string;
}

export async function readHead(pool: pg.Pool): Promise<Head> {
  const found = await pool.query<{ seq: string; hash: string }>(
    'select "seq", "hash" from "AuditHead" where "id" = 1',
  );
  const row = found.rows[0];
  return row ? { seq: Number(row.seq), hash: row.hash } : { seq: 0, hash: genesisHash };
}

/** Returns null if the record does not exist. */
export async function readHash(pool: pg.Pool, seq: number): Promise<string | null> {
  if (seq === 0) return genesisHash;
  const found = await pool.query<{ hash: string }>('select "hash" from "AuditEvent" where "seq" = $1', [seq]);
  return found.rows[0]?.hash ?? null;
}

/** Newest first. */
export async function listRecords(pool: pg.Pool, query: AuditQuery): Promise<AuditRecord[]> {
  const rows = await newestRows<Row>(pool, { ...query, columns: '"seq", "prevHash", "hash", "body"' });
  return rows.map(toRecord);
}

/** Oldest first. */
export async function recordsAfter(pool: pg.Pool, seq: number, limit: number): Promise<AuditRecord[]> {
  const { rows } = await pool.query<Row>(
    'select "seq", "prevHash", "hash", "body" from "AuditEvent" where "seq" > $1 order by "seq" limit $2',
    [seq, limit],
  );
  return rows.map(toRecord);
}

/** A summary covers at most this many of the newest events. */
const summaryMax = 10_000;
const valuesMax = 12;

/** The people, objects and actions that match the filter, most frequent first. */
export async function summarize(pool: pg.Pool, filter: AuditFilter): Promise<AuditSummary> {
  const columns = '"actorName" as "person", "objectName" as "object", "action"';
  const rows = await newestRows<Record<keyof AuditSummary, string>>(pool, {
    ...filter,
    limit: summaryMax,
    columns,
  });
  const valuesOf = (column: keyof AuditSummary) => {
    const counts = new Map<string, number>();
    for (const { [column]: value } of rows) counts.set(value, (counts.get(value) ?? 0) + 1);
    return [...counts]
      .map(([value, count]) => ({ value, count }))
      .sort((a, b) => b.count - a.count || (a.value < b.value ? -1 : 1))
      .slice(0, valuesMax);
  };
  return { person: valuesOf("person"), object: valuesOf("object"), action: valuesOf("action") };
}

async function newestRows<T extends pg.QueryResultRow>(
  pool: pg.Pool,
  { columns, limit, beforeSeq, except = [], ...filter }: AuditQuery & { columns: string },
): Promise<T[]> {
  const { sql, values } = await conditionOf(pool, filter);
  const before = `$${values.length + 1}::bigint`;
  const { rows } = await pool.query<T>(
    `select ${columns} from "AuditEvent" where (${before} is null or "seq" < ${before}) and "action" <> all($${values.length + 2}::text[]) and ${sql} order by "seq" desc limit ${limit}`,
    [...values, beforeSeq ?? null, except],
  );
  return rows;
}

export function toRecord(row: Row): AuditRecord {
  return { ...parseEvent(row.body), seq: Number(row.seq), prevHash: row.prevHash, hash: row.hash };
}
