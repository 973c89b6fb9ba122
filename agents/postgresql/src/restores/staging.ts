/** The directory beside a node's data in which a restore is staged, the files that say how far it is, and the switch to it. */

import { lchown, mkdir, rename, rmdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Execute, executeOk } from "@bulkhead/runtime";
import { asOwner, emptyDirectory, exists, untimed } from "../backups/programs.ts";
import { asPostgres } from "../server/access.ts";
import type { Installation } from "../server/layout.ts";
import { postgresAccount } from "../server/machine.ts";
import { dataOf } from "./replay.ts";

export const stagingOf = (data: string): string => `${data}.bulkhead-restore`;

export const preparedFile = (data: string): string => join(stagingOf(data), "prepared");
export const finishedFile = (data: string): string => join(stagingOf(data), "finished");

/** The markers go first, so that a partly removed copy never counts as staged. */
export async function clearStaging(run: Execute, data: string): Promise<void> {
  await asOwner(run, ["rm", "-f", finishedFile(data), preparedFile(data)]);
  await emptyDirectory(run, stagingOf(data));
}

export async function discardRestore(run: Execute, data: string): Promise<string> {
  await clearStaging(run, data);
  if (await exists(run, stagingOf(data))) await rmdir(stagingOf(data));
  return "Removed the staged restore.";
}

export async function requireStopped(run: Execute, { data, programs }: Installation): Promise<void> {
  if (!(await exists(run, join(data, "postmaster.pid")))) return;
  const notRunning = 3;
  if ((await asPostgres(run)(`${programs}/pg_ctl`, ["-D", data, "status"])).code !== notRunning)
    throw new Error(`PostgreSQL is still running in ${data}. Take the service offline first.`);
}

/** Sets the node's data aside, and puts the staged restore in its place. It can begin again after an interruption, and deletes no data. */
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
  const { uid, gid } = await postgresAccount(run);
  await lchown(directory, uid, gid);
  await run("chcon", ["-h", `--reference=${model}`, directory]);
}
