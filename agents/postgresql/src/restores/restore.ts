/**
 * Restores a database beside a node's data, so that the service keeps running for most of a restore and no data is overwritten.
 *
 * 1. `prepareRestore` copies a backup into the staging directory, and replays the WAL to the target on a private server. That server
 *    stops while it is still in recovery, and the file `prepared` records how far it got.
 * 2. The controller takes the service offline.
 * 3. `finishRestore` replays what was archived since, if the end of the archive was asked for. It then ends the recovery on a new
 *    timeline, checks the copy, and writes the file `finished`.
 * 4. `replaceData` (staging.ts) renames the two directories.
 *
 * A step can be killed at any point, and then runs again. Each file is written last, so a copy without it is never trusted. Core chooses
 * the backup and the last record to replay (docs/internals/decisions/0030).
 */

import { dirname, join } from "node:path";
import { errorText, formatList, render } from "@bulkhead/core/fleet";
import {
  historyName,
  historyWithin,
  lsnOf,
  positionOf,
  type StoredBackup,
  shutdownNote,
  type TaskState,
  timelineOf,
} from "@bulkhead/core/mscs";
import {
  findEnd,
  judgeStagedCopy,
  type RecoveryTarget,
  type RestoreChoice,
  type RestoreEnd,
  type RestoreRequest,
  type StagedCopy,
  targetOf,
} from "@bulkhead/core/mscs/database-agent";
import {
  asOwner,
  exists,
  type Progress,
  readControl,
  type Stanza,
  writeAsOwner,
} from "../backups/programs.ts";
import { Repository } from "../backups/repository.ts";
import { checkRoom, sizeOfData, whileRoom } from "../backups/room.ts";
import type { Installation } from "../server/layout.ts";
import {
  controlOf,
  dataOf,
  fetchCommand,
  promoteAt,
  provideHistory,
  type Query,
  type ReplayCopy,
  replayTo,
  restoreFiles,
  roomForPrepared,
  type Settings,
  savedOverridesOf,
  walOf,
} from "./replay.ts";
import { choose, hasTablespaces, tablespacesError } from "./restore-plan.ts";
import { clearStaging, finishedFile, preparedFile, requireStopped, stagingOf } from "./staging.ts";

export type TaskResult = Omit<TaskState, "state">;

/** Written once the staged copy has reached its target. */
interface Prepared {
  request: RestoreRequest;
  backup: StoredBackup;
  /** The first transaction that began after the backup. */
  backupXid: string;
  end: RestoreEnd;
  target: RecoveryTarget;
  lastTimeline: number;
  bytes: number;
}

export const copyOf = (stanza: Stanza, { data, programs, major }: Installation): ReplayCopy => ({
  ...stanza,
  directory: stagingOf(data),
  programs,
  major: Number(major),
});

function settingsOf({ timeline, position }: RecoveryTarget): Settings {
  const stop =
    position === null ? { recovery_target: "immediate" } : { recovery_target_lsn: lsnOf(position) };
  return { ...stop, recovery_target_timeline: `${timeline}` };
}

function resultOf({ end: { lastCommitAt }, bytes }: Prepared, message: string): TaskResult {
  return { message, restored: { lastCommitAt: lastCommitAt && Math.floor(lastCommitAt), bytes } };
}

/** The status file keeps the restored database from archiving the borrowed segment. */
const borrowScript = `size=$(stat -c %s "$1") && truncate -s "$2" "$1" && truncate -s "$size" "$1" && touch "\${1%/*}/archive_status/\${1##*/}.done"`;

async function replay(
  copy: ReplayCopy,
  choice: RestoreChoice,
  from: Pick<Prepared, "end" | "backup">,
): Promise<Pick<Prepared, "target" | "lastTimeline">> {
  const { archive, timeline } = choice.era;
  const target = targetOf(choice, from.end, from.backup);
  await provideHistory(copy, {
    id: target.timeline,
    history: historyWithin(timeline.history, target.timeline) ?? timeline.history,
  });
  if (target.borrowed) {
    const { source, name, bytes } = target.borrowed;
    await asOwner(copy.run, ["rm", "-f", walOf(copy, name)]);
    await asOwner(copy.run, [...fetchCommand(copy), source, walOf(copy, name)]);
    await asOwner(copy.run, ["sh", "-c", borrowScript, "sh", walOf(copy, name), `${bytes}`]);
  }
  await replayTo(copy, settingsOf(target)).catch((error: unknown) => {
    throw new Error(
      `The WAL doesn't lead from the backup ${from.backup.label} to the target. A WAL segment may be damaged, so choose an earlier time. ${errorText(error)}`,
    );
  });
  return {
    target,
    lastTimeline: Math.max(
      ...archive.histories.map(({ id }) => id),
      ...archive.runs.map(([first]) => timelineOf(first)),
    ),
  };
}

/** An older backup and more WAL give the same data. */
async function restoreAnyBackup(
  copy: ReplayCopy,
  { data, backups }: { data: string; backups: StoredBackup[] },
  report: Progress,
): Promise<StoredBackup> {
  const failures: string[] = [];
  for (const backup of backups) {
    if (await hasTablespaces(copy, data, backup)) throw tablespacesError();
    await clearStaging(copy.run, data);
    await checkRoom(dirname(data), backup.bytes);
    await report(`Restoring the backup ${backup.label}.`);
    const failure = await restoreFiles(copy, backup).then(() => null, errorText);
    if (failure === null) return backup;
    failures.push(failure);
  }
  throw new Error(failures[0]);
}

async function stage(
  copy: ReplayCopy,
  { data, major, request }: Installation & { request: RestoreRequest },
  report: Progress,
): Promise<Prepared> {
  const repository = new Repository(copy);
  const choice = await choose(repository, { ...request, major });
  const end = await repository.read(findEnd(choice));
  const backup = await restoreAnyBackup(copy, { data, backups: choice.backups }, report);
  const backupXid = (await controlOf(copy))("Latest checkpoint's NextXID").replace(/^.*:/, "");
  await report("Replaying the WAL.");
  const replayed = await replay(copy, choice, { end, backup });
  return { request, backup, backupXid, end, ...replayed, bytes: await sizeOfData(copy.run, dataOf(copy)) };
}

export async function prepareRestore(
  stanza: Stanza,
  { at, backup, ...installation }: Installation & RestoreRequest,
  report: Progress,
): Promise<TaskResult> {
  const { run } = stanza;
  const { data } = installation;
  await clearStaging(run, data);
  const prepared = await whileRoom(run, dirname(data), (guarded) =>
    stage(
      copyOf({ ...stanza, run: guarded }, installation),
      { ...installation, request: { at, backup } },
      report,
    ),
  ).catch(async (error: unknown) => {
    await clearStaging(run, data);
    throw error;
  });
  await writeAsOwner(run, preparedFile(data), JSON.stringify(prepared));
  return resultOf(
    prepared,
    `Restored the backup ${prepared.backup.label} beside the data, and replayed its WAL.`,
  );
}

/** The service has run while the restore was prepared. */
async function catchUp(copy: ReplayCopy, prepared: Prepared): Promise<Prepared> {
  const { backup } = prepared;
  const repository = new Repository(copy);
  const choice = await choose(repository, { at: null, backup: backup.label, major: `${copy.major}` });
  const end = await repository.read(findEnd(choice));
  if (end.last?.position === prepared.end.last?.position) return prepared;
  return { ...prepared, end, ...(await replay(copy, choice, { end, backup })) };
}

/** The timeline of the node's own data, and where it was shut down as the primary. Null if that is another database, or none. */
async function previousEnd(
  copy: ReplayCopy,
  data: string,
): Promise<{ timeline: number; shutdown: number | null } | null> {
  const [own, staged] = [
    await readControl(copy.run, copy.programs, data).catch(() => null),
    await controlOf(copy),
  ];
  if (own?.("Database system identifier") !== staged("Database system identifier")) return null;
  return {
    timeline: Math.max(
      ...["Latest checkpoint's TimeLineID", "Min recovery ending loc's timeline"].map((label) =>
        Number(own(label)),
      ),
    ),
    shutdown:
      own("Database cluster state") === "shut down" ? positionOf(own("Latest checkpoint location")) : null,
  };
}

/** DROP DATABASE first marks a database as invalid with a connection limit of -2, and then removes its files. Neither is rolled back. */
const stagedCopySql = (
  backupXid: number,
): string => `SELECT json_build_object('replayed', pg_last_wal_replay_lsn(), 'dropping', ARRAY(
  SELECT json_build_object('oid', oid::text, 'name', datname, 'hasFiles', size IS NOT NULL)
  FROM pg_database, pg_stat_file('base/' || oid || '/PG_VERSION', true)
  WHERE CASE WHEN datconnlimit = -2 THEN xmax = 0 OR age(xmax) <= age('${backupXid}'::xid) ELSE size IS NULL END));`;

/** Resolves with sentences for the admin, each after a space. */
async function checkStagedCopy(query: Query, prepared: Prepared): Promise<string> {
  const staged = JSON.parse(await query("postgres", stagedCopySql(Number(prepared.backupXid)))) as StagedCopy;
  const verdict = judgeStagedCopy(staged, { ...prepared, at: prepared.request.at });
  if ("refusal" in verdict) throw new Error(render(verdict.refusal));
  if (verdict.revived.length === 0) return "";
  const oids = verdict.revived.map(({ oid }) => Number(oid)).join();
  await query("postgres", `UPDATE pg_database SET datconnlimit = -1 WHERE oid IN (${oids});`);
  return ` DROP DATABASE had begun for ${formatList(verdict.revived.map(({ name }) => name))}, and is undone. Set any connection limit again.`;
}

/** Resolves with what the admin must know about the copy. */
async function promote(copy: ReplayCopy, data: string, prepared: Prepared): Promise<string> {
  const { run } = copy;
  const { target, lastTimeline } = prepared;
  const previous = await previousEnd(copy, data);
  // PostgreSQL takes the first number that has no history file, even if the archive has segments of that timeline.
  const last = Math.max(lastTimeline, previous?.timeline ?? 0);
  const taken = Array.from({ length: last - target.timeline }, (_, index) =>
    walOf(copy, historyName(last - index)),
  );
  if (taken.length > 0) await asOwner(run, ["touch", ...taken]);
  // The new timeline's history is marked for the archiver, but only the pair's own server archives it.
  const notes = await promoteAt(
    copy,
    { ...settingsOf(target), archive_mode: "on", archive_command: "" },
    async (query) => {
      const found = await checkStagedCopy(query, prepared);
      // The restore point records when the new timeline began.
      await query("postgres", "SELECT pg_create_restore_point('bulkhead-restored'); CHECKPOINT;");
      return found;
    },
  );
  const control = await controlOf(copy);
  if (control("Database cluster state") !== "shut down")
    throw new Error(
      "The restored database did not shut down cleanly. Check the disk, and start the restore again.",
    );
  await asOwner(run, ["find", walOf(copy, ""), "-maxdepth", "1", "-name", "*.history", "-empty", "-delete"]);
  if (previous?.shutdown) {
    const history = walOf(copy, historyName(Number(control("Latest checkpoint's TimeLineID"))));
    await writeAsOwner(
      run,
      history,
      shutdownNote(previous.timeline, previous.shutdown) + (await asOwner(run, ["cat", history])),
    );
  }
  return notes;
}

/** Ends the recovery of a prepared restore that will never be production's, and calls `use`. Resolves with what the admin must know. */
export async function openRestore(
  copy: ReplayCopy,
  data: string,
  use: (query: Query) => Promise<void>,
): Promise<string> {
  const prepared = JSON.parse(await asOwner(copy.run, ["cat", preparedFile(data)])) as Prepared;
  const settings = { ...roomForPrepared, ...settingsOf(prepared.target), archive_mode: "off", fsync: "off" };
  return promoteAt(copy, settings, async (query) => {
    const notes = await checkStagedCopy(query, prepared);
    await use(query);
    return notes;
  });
}

export async function finishRestore(
  stanza: Stanza,
  installation: Installation,
  report: Progress,
): Promise<TaskResult> {
  const { run } = stanza;
  const { data } = installation;
  const copy = copyOf(stanza, installation);
  const read = async <Content>(file: string): Promise<Content> =>
    JSON.parse(await asOwner(run, ["cat", file])) as Content;
  if (await exists(run, finishedFile(data))) return read<TaskResult>(finishedFile(data));
  if (!(await exists(run, preparedFile(data))))
    throw new Error("No restore is prepared on this node. Start the restore again.");
  await requireStopped(run, installation);
  // After an interruption at the very end of recovery, a start could replay past the target.
  if (!(await exists(run, join(dataOf(copy), "recovery.signal"))))
    await prepareRestore(
      stanza,
      { ...installation, ...(await read<Prepared>(preparedFile(data))).request },
      report,
    );
  await report("Ending the recovery.");
  let prepared = await read<Prepared>(preparedFile(data));
  if (prepared.request.at === null) {
    prepared = await catchUp(copy, prepared);
    await writeAsOwner(run, preparedFile(data), JSON.stringify(prepared));
  }
  const notes = await promote(copy, data, prepared);
  await asOwner(run, ["cp", savedOverridesOf(copy), dataOf(copy)]);
  await asOwner(run, ["rm", "-f", join(dataOf(copy), "postmaster.opts")]);
  await asOwner(run, ["sync", "-f", dataOf(copy)]);
  const result = resultOf(
    prepared,
    `The restored database is checked, and ready to replace the data.${notes}`,
  );
  await writeAsOwner(run, finishedFile(data), JSON.stringify(result));
  return result;
}
