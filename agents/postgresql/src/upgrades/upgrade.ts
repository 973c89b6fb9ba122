/**
 * A node's part of a major upgrade. Every step can be killed at any point, and then runs again.
 *
 * 1. `prepareUpgrade` copies the settings for the new version.
 * 2. `rehearse` upgrades a copy of the primary, and removes it.
 * 3. While the service is offline, `convert` upgrades the primary's data into the staging directory.
 * 4. `switchVersion` renames the data and the settings, first on the replica.
 * 5. `finishUpgrade` removes the primary's old data, whose files now belong to the new version.
 *
 * `undoUpgrade` returns from any point at which the new version has never run.
 */
import { rename, rmdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type Execute, executeOk } from "@bulkhead/runtime";
import { asOwner, exists, type Progress, readControl, untimed, writeAsOwner } from "../backups/programs.ts";
import { checkRoom, sizeOfData, whileRoom } from "../backups/room.ts";
import { dataOf } from "../restores/replay.ts";
import {
  clearStaging,
  discardRestore,
  finishedFile,
  replaceData,
  requireStopped,
  stagingOf,
} from "../restores/staging.ts";
import { asPostgres } from "../server/access.ts";
import { queryLocally } from "../server/psql.ts";
import { initdbOptionsSql, pgUpgrade, settle } from "./pg-upgrade.ts";
import { keptDataOf, notesOf, pendingConfigOf, retiredConfigOf, type UpgradePlace } from "./upgrade-place.ts";

const controlFileIn = (data: string): string => join(data, "global/pg_control");

async function renameIfThere(run: Execute, from: string, to: string): Promise<void> {
  if (!(await exists(run, from))) return;
  await rename(from, to);
  await executeOk(run, ["sync", dirname(from), dirname(to)], untimed);
}

/** Debian's postgresql.conf names the version in its paths. Version 15 has dropped the directory for statistics. */
export function adaptConfig(text: string, { from, to }: Pick<UpgradePlace, "from" | "to">): string {
  const name = basename(dirname(from.config));
  const renamed = (line: string): string =>
    line
      .replaceAll(`${from.major}/${name}`, `${to.major}/${name}`)
      .replaceAll(`${from.major}-${name}`, `${to.major}-${name}`);
  const dataLine = `data_directory = '${to.data.replaceAll(/['\\]/g, "$&$&")}'`;
  return text
    .replaceAll(
      /^[ \t]*(hba_file|ident_file|external_pid_file|cluster_name|stats_temp_directory|include\w*)\b.*/gm,
      renamed,
    )
    .replaceAll(/^[ \t]*data_directory\b.*/gm, () => dataLine)
    .replaceAll(/^[ \t]*stats_temp_directory\b/gm, Number(to.major) >= 15 ? "#$&" : "$&");
}

export async function prepareUpgrade(run: Execute, place: UpgradePlace): Promise<string> {
  const { from, to } = place;
  if (await exists(run, to.config))
    throw new Error(`${to.config} exists. Remove that cluster with pg_dropcluster --stop.`);
  const copy = `umask 022; mkdir -p "$2" && find "$1" -mindepth 1 -maxdepth 1 ! -name 'postgresql.conf*' -exec cp -dR --preserve=mode -t "$2" {} + && sync -f "$2"`;
  await asOwner(run, ["sh", "-c", copy, "sh", dirname(from.config), dirname(to.config)]);
  await writeAsOwner(
    run,
    pendingConfigOf(place),
    adaptConfig(await asOwner(run, ["cat", from.config]), place),
  );
  await asOwner(run, ["chmod", `--reference=${from.config}`, pendingConfigOf(place)]);
  return `The settings of PostgreSQL ${to.major} are in ${dirname(to.config)}.`;
}

async function emptyStaging(run: Execute, data: string): Promise<void> {
  await clearStaging(run, data);
  await executeOk(run, ["install", "-d", "-m", "700", "-o", "postgres", "-g", "postgres", stagingOf(data)]);
}

export async function rehearse(run: Execute, place: UpgradePlace, report: Progress): Promise<string> {
  const { from, server } = place;
  const copy = join(stagingOf(from.data), "copy");
  await writeAsOwner(
    run,
    notesOf(place).initdb,
    JSON.stringify(await queryLocally(run, server, initdbOptionsSql)),
  );
  await emptyStaging(run, from.data);
  await checkRoom(dirname(from.data), await sizeOfData(run, from.data));
  try {
    await whileRoom(run, dirname(from.data), async (guarded) => {
      await report("Copying the data.");
      const address = ["-h", server.socketDirectory, "-p", `${server.port}`, "-U", "postgres"];
      await asOwner(guarded, [
        `${from.programs}/pg_basebackup`,
        ...address,
        "-w",
        "--checkpoint=fast",
        "--no-sync",
        "--no-manifest",
        "-D",
        copy,
      ]);
      await asOwner(guarded, ["rm", "-f", join(copy, "standby.signal")]);
      await settle(guarded, place, copy);
      await report("Upgrading the copy.");
      await pgUpgrade(guarded, place, copy);
    });
  } finally {
    await discardRestore(run, from.data);
  }
  return `A copy was upgraded to PostgreSQL ${place.to.major}, and removed.`;
}

/** See docs/internals/decisions/0021. */
async function standingOf(run: Execute, { node, from }: UpgradePlace): Promise<string> {
  const [owner, standing = "none"] = (await asOwner(run, ["cat", join(from.data, "bulkhead.state")])).split(
    " ",
  );
  return owner === node ? standing : "none";
}

/** pg_upgrade renames the old control file before it links the data. */
const enableOld = (run: Execute, { from }: UpgradePlace): Promise<void> =>
  renameIfThere(run, `${controlFileIn(from.data)}.old`, controlFileIn(from.data));

export async function convert(run: Execute, place: UpgradePlace): Promise<string> {
  const { node, from, to } = place;
  await requireStopped(run, from);
  await emptyStaging(run, from.data);
  await enableOld(run, place);
  const isClean =
    (await readControl(run, from.programs, from.data))("Database cluster state") === "shut down";
  if (!isClean || !["sole", "forced", "shared"].includes(await standingOf(run, place)))
    throw new Error(`${node} was not shut down cleanly as the primary, so it may lack commits.`);
  await asOwner(run, ["rm", "-f", join(from.data, "standby.signal")]);
  await pgUpgrade(run, place, from.data);
  const staged = dataOf({ directory: stagingOf(from.data) });
  await asOwner(run, ["cp", controlFileIn(staged), notesOf(place).control]);
  await asOwner(run, ["sync", notesOf(place).control, dirname(to.config)]);
  await writeAsOwner(run, finishedFile(from.data), "{}");
  return `The data is converted to PostgreSQL ${to.major}.`;
}

export async function switchVersion(run: Execute, place: UpgradePlace, isPrimary: boolean): Promise<string> {
  const { node, from, to, suffix } = place;
  // A replica becomes `sole` before it takes a write. So this proves that the converted data has every commit.
  if (!isPrimary && !(await exists(run, keptDataOf(place))) && (await standingOf(run, place)) !== "replica")
    throw new Error(
      `${node} is no longer the replica, so it may have newer commits than the converted data.`,
    );
  if (to.data === from.data || !(await exists(run, to.data))) {
    await replaceData(run, from, { suffix, hasRestore: isPrimary });
    if (!(await exists(run, dirname(to.data))))
      await executeOk(run, ["install", "-d", "-o", "postgres", "-g", "postgres", dirname(to.data)]);
    await renameIfThere(run, from.data, to.data);
  }
  await renameIfThere(run, from.config, retiredConfigOf(place));
  await renameIfThere(run, pendingConfigOf(place), to.config);
  return isPrimary ? `The data is in ${to.data}.` : `The old data is in ${keptDataOf(place)}.`;
}

/** Any start changes the control file. After that, the files that both versions share are no longer the old one's. */
async function removeNewData(run: Execute, place: UpgradePlace, isPrimary: boolean): Promise<void> {
  const { from, to } = place;
  for (const data of new Set([to.data, from.data])) {
    if (!(await exists(run, data))) continue;
    if (!isPrimary) {
      await rmdir(data);
      continue;
    }
    if ((await asPostgres(run)("cmp", ["-s", controlFileIn(data), notesOf(place).control])).code !== 0)
      throw new Error(`PostgreSQL ${to.major} has already run on the data.`);
    await emptyStaging(run, from.data);
    await renameIfThere(run, data, join(stagingOf(from.data), "unused"));
  }
}

export async function undoUpgrade(run: Execute, place: UpgradePlace, isPrimary: boolean): Promise<string> {
  const { from, to } = place;
  if (await exists(run, keptDataOf(place))) {
    await removeNewData(run, place, isPrimary);
    await renameIfThere(run, to.config, pendingConfigOf(place));
    await renameIfThere(run, `${keptDataOf(place)}.unarchived`, `${from.data}.unarchived`);
    await renameIfThere(run, keptDataOf(place), from.data);
  }
  await renameIfThere(run, retiredConfigOf(place), from.config);
  await discardRestore(run, from.data);
  await enableOld(run, place);
  // With this file, a server that is started outside the pair is read-only.
  if (isPrimary) await asOwner(run, ["touch", "-a", join(from.data, "standby.signal")]);
  if (await exists(run, pendingConfigOf(place))) await asOwner(run, ["rm", "-r", dirname(to.config)]);
  return `${place.node} has PostgreSQL ${from.major} again.`;
}

export async function finishUpgrade(run: Execute, place: UpgradePlace): Promise<string> {
  await executeOk(
    run,
    ["rm", "-rf", "--one-file-system", keptDataOf(place), ...Object.values(notesOf(place))],
    untimed,
  );
  return `Removed what was left of PostgreSQL ${place.from.major}'s data.`;
}
