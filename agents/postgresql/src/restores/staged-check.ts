/** Checks that a staged copy has what a restore has decided on, before it replaces any data. */
import { formatList } from "@bulkhead/core/fleet";
import { positionOf, type RecoveryTarget, type RestoreEnd } from "@bulkhead/core/mscs";
import type { Query } from "./replay.ts";

interface Expected {
  at: number | null;
  end: RestoreEnd;
  target: RecoveryTarget;
  backupXid: string;
}

interface Found {
  replayed: string;
  /** The databases that a DROP DATABASE has begun to remove since the backup, without committing. */
  dropping: { oid: string; name: string; hasFiles: boolean }[];
}

/** DROP DATABASE first marks a database as invalid with a connection limit of -2, and then removes its files. Neither is rolled back. */
const foundSql = (
  backupXid: number,
): string => `SELECT json_build_object('replayed', pg_last_wal_replay_lsn(), 'dropping', ARRAY(
  SELECT json_build_object('oid', oid::text, 'name', datname, 'hasFiles', size IS NOT NULL)
  FROM pg_database, pg_stat_file('base/' || oid || '/PG_VERSION', true)
  WHERE CASE WHEN datconnlimit = -2 THEN xmax = 0 OR age(xmax) <= age('${backupXid}'::xid) ELSE size IS NULL END));`;

/** Resolves with sentences for the admin, each after a space. */
export async function checkStagedCopy(
  query: Query,
  { at, end, target, backupXid }: Expected,
): Promise<string> {
  const { replayed, dropping } = JSON.parse(await query("postgres", foundSql(Number(backupXid)))) as Found;
  const position = positionOf(replayed);
  if (position <= (target.position ?? 0) || position > (end.limit ?? position))
    throw new Error(
      `The recovery has ended at ${replayed}, which is not the requested time. Start the restore again.`,
    );
  const names = (list: Found["dropping"]): string => formatList(list.map(({ name }) => name));
  const [whole, removed] = [
    dropping.filter(({ hasFiles }) => hasFiles),
    dropping.filter(({ hasFiles }) => !hasFiles),
  ];
  // The end of the archive has no earlier time to turn to.
  if (removed.length > 0 && at !== null)
    throw new Error(
      `At that time, DROP DATABASE had already removed the files of ${names(removed)}. Choose a time from before that statement.`,
    );
  if (whole.length === 0) return "";
  await query(
    "postgres",
    `UPDATE pg_database SET datconnlimit = -1 WHERE oid IN (${whole.map(({ oid }) => Number(oid)).join()});`,
  );
  return ` DROP DATABASE had begun for ${names(whole)}, and is undone. Set any connection limit again.`;
}
