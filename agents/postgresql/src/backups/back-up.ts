/** Takes a backup, on request or for a timer, and records whether it has failed. */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText, escapeControls, type Repository } from "@bulkhead/core/fleet";
import { type Execute, type Execution, replaceFile } from "@bulkhead/runtime";
import { asPostgres } from "../server/access.ts";
import type { BackupContext } from "./context.ts";
import {
  asOwner,
  backupConfigFile,
  outputOf,
  type Progress,
  pgBackRestOptions,
  type Stanza,
  untimed,
} from "./programs.ts";
import { readStanza } from "./repository.ts";
import { NoRoomError, whileRoom } from "./room.ts";

/** Exit codes of pgBackRest. */
const [otherDatabase, locked, otherTimeline] = [28, 50, 58];
const lockRetryMs = 5_000;
const lockWaitMs = 12 * 3_600_000;

export interface BackupPlace {
  /** The repository's directory. Null for S3. */
  repository: string | null;
  /** It has the error of the last backup, and is empty if that has succeeded. */
  resultFile: string;
}

interface Backup extends BackupPlace {
  type: "full" | "diff";
  adopts: boolean;
}

export type ScheduledBackup = Omit<Backup, "adopts"> & Omit<Stanza, "run">;

export const resultsDirectory = ({ stateDir }: BackupContext): string => join(stateDir, "backup-results");

export function backupPlaceOf(host: BackupContext, { stanza, s3, directory }: Repository): BackupPlace {
  return { repository: s3 ? null : directory, resultFile: join(resultsDirectory(host), stanza) };
}

export async function backUp(stanza: Stanza, backup: Backup, report: Progress): Promise<string> {
  const record = (error: string): Promise<void> =>
    replaceFile(backup.resultFile, escapeControls(error), { mode: 0o600, isDurable: true });
  await takeBackup(stanza, backup, report).catch(async (error: unknown) => {
    await record(errorText(error)).catch(() => {});
    throw error;
  });
  await record("");
  return `Took the backup ${(await readStanza(stanza)).at(-1)?.backups.at(-1)?.label}.`;
}

async function takeBackup(
  stanza: Stanza,
  { type, adopts, repository }: Backup,
  report: Progress,
): Promise<void> {
  const deadline = performance.now() + lockWaitMs;
  const options = pgBackRestOptions(stanza, backupConfigFile(stanza.paths));

  // pgBackRest's own lock ends with its process, before the unfinished files can be removed.
  const lock = join(stanza.paths.work, `${stanza.stanza}.writing`);

  async function attempt(command: string[], run = stanza.run): Promise<Execution> {
    for (;;) {
      const words = ["--shared", "--no-fork", lock, "pgbackrest", ...options, ...command];
      const result = await asPostgres(run)("flock", words, untimed);
      if (result.code !== locked || performance.now() > deadline) return result;
      await report("Waiting for a running backup.");
      await sleep(lockRetryMs);
    }
  }
  const pgBackRest = async (command: string[]): Promise<string> =>
    outputOf("pgBackRest", await attempt(command));

  await report(`Taking a ${type === "full" ? "full" : "differential"} backup.`);
  const created = await attempt(["stanza-create"]);
  if (created.code !== otherDatabase) outputOf("pgBackRest", created);
  else if (adopts) await pgBackRest(["stanza-upgrade"]);
  else
    outputOf(
      `The stanza ${stanza.stanza} may hold the backups of another database. Restore them, or set a new backup.stanza for this database. pgBackRest`,
      created,
    );
  // pgBackRest expires only after a backup has succeeded, so a full disk would stay full.
  await pgBackRest(["expire"]);
  async function copy(run: Execute): Promise<void> {
    const command = [`--type=${type}`, "backup"];
    const result = await attempt(command, run);
    // After a promotion, the control file has the former timeline until a checkpoint. pgBackRest reads it before the one that it forces.
    outputOf("pgBackRest", result.code === otherTimeline ? await attempt(command, run) : result);
  }
  if (repository === null) return copy(stanza.run);
  try {
    await whileRoom(stanza.run, repository, copy);
  } catch (error) {
    const backups = join(repository, "backup", stanza.stanza);
    // Another backup may have begun, or resumed this one. It then removes the files itself if it must.
    const unlessInUse = ["flock", "--exclusive", "--timeout=5", "--conflict-exit-code=0", lock] as const;
    if (error instanceof NoRoomError)
      await asOwner(stanza.run, [...unlessInUse, "sh", "-c", removeUnfinished, "sh", backups]);
    throw error;
  }
}

/** pgBackRest would keep it to resume it, and the WAL would have no room until then. It writes the manifest last. */
const removeUnfinished = `for backup in "$1"/[0-9]*-[0-9]*[FD]; do [ -e "$backup/backup.manifest" ] || rm -rf -- "$backup"; done`;
