/** Proves a backup: restores it, replays the archive to the primary's mark, and reads every page. */
import { assert, errorText, render } from "@bulkhead/core/fleet";
import type { Mark, StoredBackup } from "@bulkhead/core/mscs";
import { backupToTest } from "@bulkhead/core/mscs/database-agent";
import { emptyDirectory, type Progress, type Stanza } from "../backups/programs.ts";
import { readStanza } from "../backups/repository.ts";
import { checkRoom, whileRoom } from "../backups/room.ts";
import { findServer } from "../server/programs.ts";
import { provideLocales } from "./locales.ts";
import {
  databasesIn,
  promoteAt,
  provideHistory,
  type Query,
  type ReplayCopy,
  restoreFiles,
  rollBackPrepared,
  roomForPrepared,
} from "./replay.ts";

export async function testRestore(
  stanza: Stanza & { directory: string },
  mark: Mark,
  report: Progress,
): Promise<string> {
  const programs = await findServer(stanza.run, mark.major);
  if (programs === null) throw new Error(`PostgreSQL ${mark.major} is not installed on the backup machine.`);
  const stored = (await readStanza(stanza)).at(-1);
  assert(stored, "the stanza has a database");
  const choice = backupToTest(stored, mark);
  if ("refusal" in choice) throw new Error(render(choice.refusal));
  const { backup } = choice;
  const { run, directory } = stanza;
  await emptyDirectory(run, directory);
  await checkRoom(directory, backup.bytes);
  const copy: ReplayCopy = { ...stanza, programs, major: Number(mark.major) };
  try {
    const pages = await whileRoom(run, directory, (guarded) =>
      checkBackup({ ...copy, run: guarded }, { backup, mark }, report),
    );
    return `Restored the backup ${backup.label}, replayed its WAL to the primary's position, and checked ${pages} pages.`;
  } finally {
    await emptyDirectory(run, directory);
  }
}

/** Resolves with the number of pages. */
async function checkBackup(
  copy: ReplayCopy,
  { backup, mark }: { backup: StoredBackup; mark: Mark },
  report: Progress,
): Promise<number> {
  await report(`Restoring the backup ${backup.label}.`);
  await restoreFiles(copy, backup);
  await provideHistory(copy, { id: mark.timeline, history: mark.history });
  const environment = await provideLocales(copy, mark.locales);
  await report("Replaying the WAL.");
  const settings = {
    ...roomForPrepared,
    archive_mode: "off",
    fsync: "off",
    recovery_target_name: mark.point,
    recovery_target_timeline: `${mark.timeline}`,
  };
  const state = { isReplayed: false };
  return promoteAt({ ...copy, environment }, settings, async (query) => {
    state.isReplayed = true;
    await report("Checking the pages.");
    return checkDatabases(query, copy.major);
  }).catch((error: unknown) => {
    if (state.isReplayed) throw error;
    const cause = mark.isArchived
      ? "A WAL segment may be missing or damaged. Take a new backup."
      : "The primary has not archived its latest WAL. Check the server's log.";
    throw new Error(
      `The WAL doesn't lead from the backup ${backup.label} to the primary's position. ${cause} ${errorText(error)}`,
    );
  });
}

/**
 * Temporary functions work whether and wherever the database has these extensions. Reading a page verifies its header and checksum. An
 * extension's own access method is skipped, because the backup machine may lack its library.
 */
const readPages = `${rollBackPrepared}
CREATE FUNCTION pg_temp.prewarm(regclass, text, text, int8, int8) RETURNS int8 AS '$libdir/pg_prewarm', 'pg_prewarm' LANGUAGE c;
CREATE TEMPORARY VIEW stored AS SELECT oid, relkind FROM pg_class
  WHERE relkind IN ('r', 'm', 't', 'i', 'S') AND relpersistence = 'p' AND relam < 16384;
SELECT sum(pg_temp.prewarm(oid, 'buffer', 'main', NULL, NULL)) FROM stored;
`;

const verifyRows = `CREATE FUNCTION pg_temp.verify(regclass, bool, bool, text, int8, int8, OUT block int8, OUT item int4, OUT attribute int4, OUT msg text)
  RETURNS SETOF record AS '$libdir/amcheck', 'verify_heapam' LANGUAGE c;
SELECT format('%s, block %s: %s', oid::regclass, block, msg)
  FROM (SELECT oid FROM stored WHERE relkind IN ('r', 'm', 't') OFFSET 0) tables, pg_temp.verify(oid, true, false, 'none', NULL, NULL) LIMIT 1;
`;

/** Resolves with the number of pages. */
async function checkDatabases(query: Query, major: number): Promise<number> {
  let total = 0;
  for (const database of await databasesIn(query)) {
    const output = await query(database, readPages + (major >= 14 ? verifyRows : "")).catch(
      (error: unknown) => {
        throw new Error(`The restored database ${database} cannot be read completely. ${errorText(error)}`);
      },
    );
    const [pages, ...damage] = output.split("\n");
    if (damage.length > 0)
      throw new Error(`The restored database ${database} is damaged in ${damage.join(" ")}`);
    total += Number(pages);
  }
  return total;
}
