/** Takes a backup, on request or for a timer, and records whether it has failed. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText, escapeControls, type Repository } from "@bulkhead/core/fleet";
import { replaceFile } from "../files.ts";
import { asPostgres } from "../inspector/postgres/access.ts";
import type { Host } from "./context.ts";
import { asOwner, backupConfigFile, outputOf, pgBackRestOptions, type Stanza, untimed } from "./programs.ts";
import { readStanza } from "./repository.ts";
import { NoRoomError, whileRoom } from "./room.ts";
import type { BackupPlace, Progress } from "./task-records.ts";

/** Exit codes of pgBackRest. */
const [otherDatabase, locked] = [28, 50];
const lockRetryMs = 5_000;
const lockWaitMs = 12 * 3_600_000;

interface Backup extends BackupPlace {
  type: "full" | "diff";
  adopts: boolean;
}

export type ScheduledBackup = Omit<Backup, "adopts"> & Omit<Stanza, "run">;

export const failuresDirectory = ({ stateDir }: Host): string => join(stateDir, "backup-failures");

export function backupPlaceOf(host: Host, { stanza, s3, directory }: Repository): BackupPlace {
  return { repository: s3 ? null : directory, failureFile: join(failuresDirectory(host), stanza) };
}

export async function backUp(stanza: Stanza, backup: Backup, report: Progress): Promise<string> {
  try {
    await takeBackup(stanza, backup, report);
    await rm(backup.failureFile, { force: true });
    return `Took the backup ${(await readStanza(stanza)).at(-1)?.backups.at(-1)?.label}.`;
  } catch (error) {
    await replaceFile(backup.failureFile, escapeControls(errorText(error)), {
      mode: 0o600,
      isDurable: true,
    }).catch(() => {});
    throw error;
  }
}

async function takeBackup(
  stanza: Stanza,
  { type, adopts, repository }: Backup,
  report: Progress,
): Promise<void> {
  const deadline = performance.now() + lockWaitMs;
  const options = pgBackRestOptions(stanza, backupConfigFile(stanza.paths));

  /** Resolves with false if the stanza belongs to another database, and may be adopted. */
  async function pgBackRest(command: string[], run = stanza.run): Promise<boolean> {
    for (;;) {
      const result = await asPostgres(run)("pgbackrest", [...options, ...command], untimed);
      if (result.code === otherDatabase && adopts && command[0] === "stanza-create") return false;
      if (result.code === otherDatabase)
        outputOf(
          `The stanza ${stanza.stanza} may hold the backups of another database. Restore them, or set a new backup.stanza for this database. pgBackRest`,
          result,
        );
      if (result.code !== locked || performance.now() > deadline)
        return outputOf("pgBackRest", result) !== null;
      await report("Waiting for a running backup.");
      await sleep(lockRetryMs);
    }
  }

  await report(`Taking a ${type === "full" ? "full" : "differential"} backup.`);
  if (!(await pgBackRest(["stanza-create"]))) await pgBackRest(["stanza-upgrade"]);
  // pgBackRest expires only after a backup has succeeded, so a full disk would stay full.
  await pgBackRest(["expire"]);
  const command = [`--type=${type}`, "backup"];
  if (repository === null) return void (await pgBackRest(command));
  await whileRoom(stanza.run, repository, (guarded) => pgBackRest(command, guarded)).catch(
    async (error: unknown) => {
      if (error instanceof NoRoomError)
        await asOwner(stanza.run, [
          "sh",
          "-c",
          removeUnfinished,
          "sh",
          join(repository, "backup", stanza.stanza),
        ]);
      throw error;
    },
  );
}

/** pgBackRest would keep it to resume it, and the WAL would have no room until then. It writes the manifest last. */
const removeUnfinished = `for backup in "$1"/[0-9]*-[0-9]*[FD]; do [ -e "$backup/backup.manifest" ] || rm -rf -- "$backup"; done`;
