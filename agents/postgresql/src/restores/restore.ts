/** Stages a restore beside a node's data, and ends its recovery. Both steps can begin again after an interruption. */
import { dirname, join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import {
  findEnd,
  historyName,
  historyWithin,
  lsnOf,
  positionOf,
  type RecoveryTarget,
  type RestoreChoice,
  type RestoreEnd,
  type RestoreRequest,
  type StoredBackup,
  shutdownNote,
  targetOf,
  timelineOf,
} from "@bulkhead/core/mscs";
import type { Installation } from "../backups/context.ts";
import { asOwner, exists, readControl, type Stanza, writeAsOwner } from "../backups/programs.ts";
import { Repository } from "../backups/repository.ts";
import { checkRoom, sizeOfData, whileRoom } from "../backups/room.ts";
import type { Progress, TaskResult } from "../tasks/task-records.ts";
import { requireStopped } from "./replace-data.ts";
import {
  type Copy,
  controlOf,
  dataOf,
  fetchCommand,
  promoteAt,
  provideHistory,
  replayTo,
  restoreFiles,
  type Settings,
  savedOverridesOf,
  walOf,
} from "./replay.ts";
import { choose, hasTablespaces, tablespacesError } from "./restore-plan.ts";
import { checkStagedCopy } from "./staged-check.ts";
import { clearStaging, finishedFile, preparedFile, stagingOf } from "./staging.ts";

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

const copyOf = (stanza: Stanza, { data, programs, major }: Installation): Copy => ({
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
  copy: Copy,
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
  copy: Copy,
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
  copy: Copy,
  { data, major, request }: Installation & { request: RestoreRequest },
  report: Progress,
): Promise<Prepared> {
  const repository = new Repository(copy);
  const choice = await choose(repository, { ...request, major });
  const end = await repository.read(findEnd(choice));
  const backup = await restoreAnyBackup(copy, { data, backups: choice.backups }, report);
  const backupXid = (await controlOf(copy))("Latest checkpoint's NextXID").split(":").at(-1) ?? "";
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
async function catchUp(copy: Copy, prepared: Prepared): Promise<Prepared> {
  const { backup } = prepared;
  const repository = new Repository(copy);
  const choice = await choose(repository, { at: null, backup: backup.label, major: `${copy.major}` });
  const end = await repository.read(findEnd(choice));
  if (end.last?.position === prepared.end.last?.position) return prepared;
  return { ...prepared, end, ...(await replay(copy, choice, { end, backup })) };
}

/** The timeline of the node's own data, and where it was shut down as the primary. Null if that is another database, or none. */
async function previousEnd(
  copy: Copy,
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

/** Resolves with what the admin must know about the copy. */
async function promote(copy: Copy, data: string, prepared: Prepared): Promise<string> {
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
      const found = await checkStagedCopy(query, { ...prepared, at: prepared.request.at });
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
