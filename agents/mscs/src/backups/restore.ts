/** The steps of a restore on a node. Each can begin again after an interruption, and none deletes the node's data. */
import { lchown, mkdir, rename, rmdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { type StoredBackup, timelineOf } from "@bulkhead/core/mscs";
import { type Execute, executeOk } from "@bulkhead/pacemaker";
import { asPostgres } from "../inspector/postgres/access.ts";
import type { Installation } from "./context.ts";
import { asOwner, emptyDirectory, exists, type Stanza, untimed, writeAsOwner } from "./programs.ts";
import {
  type Copy,
  dataOf,
  promoteAt,
  readControl,
  replayTo,
  restoreFiles,
  type Settings,
  savedOverridesOf,
  timelineName,
} from "./replay.ts";
import { planRestore, readStanza, readTimelines, stagingOf } from "./restore-plan.ts";
import type { Progress } from "./task-records.ts";

/** Written once the staged copy has reached its target. */
interface Prepared {
  at: number | null;
  backup: StoredBackup;
  timeline: number;
}

const preparedFile = (data: string): string => join(stagingOf(data), "prepared");
const finishedFile = (data: string): string => join(stagingOf(data), "finished");

const copyOf = (stanza: Stanza, { data, programs }: Installation): Copy => ({
  ...stanza,
  directory: stagingOf(data),
  programs,
});

function timeTarget(at: number, { backup, timeline }: Prepared): Settings {
  return {
    recovery_target_time: new Date(at).toISOString().replace("T", " ").replace("Z", "+00"),
    recovery_target_timeline: timelineName(timeline, backup),
  };
}

/** Without a target, PostgreSQL would take a gap in the archive for its end. So this aims at the archive's last segment. */
async function endTarget(copy: Copy, backup: StoredBackup): Promise<Settings> {
  const content = await readStanza(copy);
  const last = content.lastSegment ?? backup.lastSegment;
  const timeline = Math.max(timelineOf(last), ...(await readTimelines(copy, content)).map(({ id }) => id));
  const recovery_target_timeline = timelineName(timeline, backup);
  // A timeline without a segment can branch off before the last segment of its parent.
  if (timelineOf(last) !== timeline || last.slice(8) <= backup.lastSegment.slice(8))
    return { recovery_target: "immediate", recovery_target_timeline };
  const offset =
    Number.parseInt(last.slice(16), 16) * Number((await readControl(copy))("Bytes per WAL segment"));
  return { recovery_target_lsn: `${last.slice(8, 16)}/${offset.toString(16)}`, recovery_target_timeline };
}

export async function prepareRestore(
  stanza: Stanza,
  { at, ...installation }: Installation & { at: number | null },
  report: Progress,
): Promise<string> {
  const copy = copyOf(stanza, installation);
  await clearStaging(copy.run, installation.data);
  const { backup, timelines } = await planRestore(stanza, installation, at);
  const failures: string[] = [];
  for (const timeline of timelines) {
    await report(`Restoring the backup ${backup.label}.`);
    await restoreFiles(copy, backup, timeline);
    await report("Replaying the WAL.");
    const prepared = { at, backup, timeline };
    const target = at === null ? await endTarget(copy, backup) : timeTarget(at, prepared);
    const failure = await replayTo(copy, target).then(() => null, errorText);
    if (failure === null) {
      await writeAsOwner(copy.run, preparedFile(installation.data), JSON.stringify(prepared));
      return `Restored the backup ${backup.label} beside the data, and replayed its WAL.`;
    }
    failures.push(failure);
  }
  await clearStaging(copy.run, installation.data);
  const cause =
    at === null
      ? "A WAL segment is missing or damaged"
      : "A WAL segment is missing, or the archive has no commit after that time";
  throw new Error(
    `The WAL doesn't lead from the backup ${backup.label} to the target. ${cause}. Check that archiving works, or choose an earlier time. ${failures[0]}`,
  );
}

export async function finishRestore(
  stanza: Stanza,
  installation: Installation,
  report: Progress,
): Promise<string> {
  const { run } = stanza;
  const { data } = installation;
  const copy = copyOf(stanza, installation);
  const done = "The restored database is ready to replace the data.";
  if (await exists(run, finishedFile(data))) return done;
  if (!(await exists(run, preparedFile(data))))
    throw new Error("No restore is prepared on this node. Start the restore again.");
  const read = async (): Promise<Prepared> =>
    JSON.parse(await asOwner(run, ["cat", preparedFile(data)])) as Prepared;
  await requireStopped(run, installation);
  // After an interruption at the very end of recovery, a start could replay past the target.
  if (!(await exists(run, join(dataOf(copy), "recovery.signal"))))
    await prepareRestore(stanza, { ...installation, at: (await read()).at }, report);
  const prepared = await read();
  await report("Ending the recovery.");
  const target =
    prepared.at === null ? await endTarget(copy, prepared.backup) : timeTarget(prepared.at, prepared);
  if (prepared.at === null) await replayTo(copy, target);
  const ending =
    prepared.at === null
      ? { recovery_target_timeline: target["recovery_target_timeline"] ?? "latest" }
      : target;
  // The new timeline's history is marked for the archiver, but only the pair's own server archives it.
  await promoteAt(copy, { ...ending, archive_mode: "on", archive_command: "" }, (query) =>
    query("postgres", "CHECKPOINT;"),
  );
  if ((await readControl(copy))("Database cluster state") !== "shut down")
    throw new Error(
      "The restored database did not shut down cleanly. Check the disk, and start the restore again.",
    );
  await asOwner(run, ["cp", savedOverridesOf(copy), dataOf(copy)]);
  await asOwner(run, ["rm", "-f", join(dataOf(copy), "postmaster.opts")]);
  await asOwner(run, ["sync", "-f", dataOf(copy)]);
  await writeAsOwner(run, finishedFile(data), "");
  return done;
}

async function requireStopped(run: Execute, { data, programs }: Installation): Promise<void> {
  if (!(await exists(run, join(data, "postmaster.pid")))) return;
  const notRunning = 3;
  if ((await asPostgres(run)(`${programs}/pg_ctl`, ["-D", data, "status"])).code !== notRunning)
    throw new Error(`PostgreSQL is still running in ${data}. Take the service offline first.`);
}

export async function replaceData(
  run: Execute,
  installation: Installation,
  { suffix, hasRestore }: { suffix: string; hasRestore: boolean },
): Promise<string> {
  const { data } = installation;
  const [kept, staged] = [`${data}.old-${suffix}`, dataOf({ directory: stagingOf(data) })];
  const isStaged = hasRestore && (await exists(run, finishedFile(data))) && (await exists(run, staged));
  // Once the previous data has its new name, whatever is in the data directory is newer, and stays.
  if (!(await exists(run, kept))) {
    if (hasRestore && !isStaged)
      throw new Error("No finished restore is staged on this node. Start the restore again.");
    await requireStopped(run, installation);
    if (await exists(run, `${data}.rewinding`)) await rmdir(`${data}.rewinding`);
    // The resource agent would keep trying to archive this WAL, which may be of another database.
    if (await exists(run, `${data}.unarchived`)) await rename(`${data}.unarchived`, `${kept}.unarchived`);
    await ((await exists(run, data)) ? rename(data, kept) : mkdir(kept, { mode: 0o700 }));
  }
  // This fails instead of replacing a directory that has files.
  if (isStaged) await rename(staged, data);
  else if (!hasRestore && !(await exists(run, join(data, "PG_VERSION")))) await createLike(run, data, kept);
  await stat(hasRestore ? join(data, "PG_VERSION") : data);
  await executeOk(run, ["sync", dirname(data)], untimed);
  if (hasRestore) await discardRestore(run, data);
  return `The previous data is in ${kept}.`;
}

/** Under SELinux, files inherit the label of their directory, and PostgreSQL can read only its own. */
async function createLike(run: Execute, directory: string, model: string): Promise<void> {
  await mkdir(directory, { mode: 0o700, recursive: true });
  const id = async (option: string): Promise<number> =>
    Number(await executeOk(run, ["id", option, "postgres"]));
  await lchown(directory, await id("-u"), await id("-g"));
  await run("chcon", ["-h", `--reference=${model}`, directory]);
}

/** The markers go first, so that a partly removed copy never counts as staged. */
async function clearStaging(run: Execute, data: string): Promise<void> {
  await asOwner(run, ["rm", "-f", finishedFile(data), preparedFile(data)]);
  await emptyDirectory(run, stagingOf(data));
}

export async function discardRestore(run: Execute, data: string): Promise<string> {
  await clearStaging(run, data);
  if (await exists(run, stagingOf(data))) await rmdir(stagingOf(data));
  return "Removed the staged restore.";
}
