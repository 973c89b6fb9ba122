/** Sets a node's data aside, and puts a staged restore in its place. It can begin again after an interruption, and deletes no data. */

import { lchown, mkdir, rename, rmdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Execute, executeOk } from "@bulkhead/runtime";
import type { Installation } from "../backups/context.ts";
import { exists, untimed } from "../backups/programs.ts";
import { asPostgres } from "../server/access.ts";
import { dataOf } from "./replay.ts";
import { discardRestore, finishedFile, stagingOf } from "./staging.ts";

export async function requireStopped(run: Execute, { data, programs }: Installation): Promise<void> {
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
