/** Writes a restore point on the primary, and waits until it is in the archive. */

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Repository } from "@bulkhead/core/fleet";
import { type Mark, timelineOf } from "@bulkhead/core/mscs";
import type { Installation } from "../server/layout.ts";
import { queryLocally } from "../server/psql.ts";
import type { BackupContext } from "./context.ts";

const archiveWaitMs = 20_000;

/** Its time proves that the archive has every earlier commit. Its name has its position, for `backupToTest`. */
const markScript = (
  token: string,
): string => `SELECT 'bulkhead-' || replace(pg_current_wal_insert_lsn()::text, '/', '-') || '-${token}' AS point \\gset
SELECT pg_walfile_name(pg_create_restore_point(:'point')) AS segment \\gset
SELECT pg_switch_wal() AS switched \\gset
SELECT json_build_object('point', :'point', 'segment', :'segment',
  'systemId', (SELECT system_identifier::text FROM pg_control_system()),
  'history', coalesce(pg_read_file('pg_wal/' || left(:'segment', 8) || '.history', 0, 1000000, true), ''),
  'locales', ARRAY(SELECT DISTINCT unnest(ARRAY[datcollate::text, datctype::text]) FROM pg_database));`;

type Written = Pick<Mark, "point" | "systemId" | "history" | "locales"> & { segment: string };

export async function writeMark(
  { run, paths }: BackupContext,
  { port }: Repository,
  { programs, major }: Installation,
): Promise<Mark> {
  const server = { programs, port, socketDirectory: paths.sockets };
  const ask = <Row>(sql: string): Promise<Row> =>
    queryLocally(run, server, { sql, options: ["statement_timeout=10s"], timeoutMs: 60_000 });
  const { segment, ...mark } = await ask<Written>(markScript(randomBytes(4).toString("hex")));
  // A checkpoint can remove the status file, and the last archived file can be a history file.
  const archived = `SELECT to_json(((pg_stat_file('pg_wal/archive_status/${segment}.done', true)).size IS NOT NULL
    OR (SELECT last_archived_wal ~ '^[0-9A-F]{24}$' AND last_archived_wal >= '${segment}' FROM pg_stat_archiver)) IS TRUE);`;
  const deadline = performance.now() + archiveWaitMs;
  let isArchived = false;
  while (!isArchived && performance.now() < deadline) {
    await sleep(100);
    isArchived = await ask<boolean>(archived);
  }
  return { ...mark, major, timeline: timelineOf(segment), isArchived };
}
