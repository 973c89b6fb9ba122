/** The commands `bulkhead server backup FILE` and `bulkhead server restore FILE`. */

import { closeSync, ftruncateSync, openSync } from "node:fs";
import { dirname } from "node:path";
import { nightlyBackupDirectory } from "@bulkhead/core/doctor";
import { createLogger, systemClock } from "@bulkhead/runtime";
import { readLimitedBytes } from "@bulkhead/runtime/user-input";
import { UnreadableBackup } from "../base/backup/age.ts";
import { StartupError } from "../base/startup-error.ts";
import { explainSystemError } from "../base/system-errors.ts";
import { explainDatabaseError } from "../server/database.ts";
import { backUp } from "./backup/backup.ts";
import { restore } from "./backup/restore.ts";
import type { Settings } from "./setting-fields.ts";
import { switchToOwnerOf } from "./system.ts";

/** Interactive prompts. */
export interface Terminal {
  isInteractive(): boolean;
  prompt(...questions: { question: string; isSecret?: boolean }[]): Promise<string[]>;
}

interface BackupArguments {
  file: string;
  passphraseFile?: string;
  settings: Settings;
  terminal: Terminal;
}

/** The same minimum as for passwords, because the file holds all of the fleet's keys and can be attacked offline. */
const passphraseMin = 12;

export async function backupTo({ file, settings, ...order }: BackupArguments): Promise<void> {
  const passphrase = await passphraseOf(order, true);
  if (passphrase.length < passphraseMin)
    throw new StartupError(`The passphrase is too short. Use at least ${passphraseMin} characters.`, 2);
  const descriptor = openFile(file, "wx");
  switchToOwnerOf(settings.data);
  try {
    const isNightly = dirname(file) === nightlyBackupDirectory && file.endsWith(".backup.partial");
    const nodes = await backUp({ ...optionsOf(settings), isNightly }, { descriptor, passphrase });
    process.stdout.write(
      `Saved the database and keys of ${nodes === 1 ? "one node" : `${nodes} nodes`} to ${file}. Keep the passphrase: the backup cannot be opened without it.\n`,
    );
  } catch (error) {
    // After dropping privileges we may be unable to delete the file. An empty file cannot be mistaken for a backup.
    ftruncateSync(descriptor);
    if (!isDiskFull(error)) throw explainDatabaseError(error);
    throw new StartupError(`${file} cannot be written: the disk is full. Choose a file on another disk.`);
  } finally {
    closeSync(descriptor);
  }
}

export async function restoreFrom({ file, settings, ...order }: BackupArguments): Promise<void> {
  const descriptor = openFile(file, "r");
  const passphrase = await passphraseOf(order, false);
  switchToOwnerOf(settings.data);
  try {
    const head = await restore(optionsOf(settings), { descriptor, passphrase });
    process.stdout.write(nextSteps(head, settings));
  } catch (error) {
    throw error instanceof UnreadableBackup
      ? new StartupError(`${file} cannot be opened. ${error.message}`)
      : explainSystemError(explainDatabaseError(error), settings.data);
  } finally {
    closeSync(descriptor);
  }
}

function nextSteps(
  { at, nodes, publicUrl }: { at: string; nodes: number; publicUrl: string | null },
  settings: Settings,
): string {
  const host = publicUrl === null ? null : new URL(publicUrl).hostname;
  const lead =
    host === null
      ? "Point the address that the nodes use at this machine."
      : `Point ${host} at this machine. Nodes use that name to reach the controller.`;
  const steps = [
    ...(publicUrl === null || publicUrl === settings.publicUrl
      ? []
      : [`Add publicUrl: ${publicUrl} to the settings.`]),
    "Start the controller: systemctl start bulkhead, or bulkhead server.",
    lead,
    "Run bulkhead jobs. Jobs that were unfinished in the backup are held until you resume or cancel them.",
  ];
  return [
    `Restored the backup from ${at.slice(0, 16).replace("T", " ")} UTC, with ${nodes === 1 ? "one node" : `${nodes} nodes`}.`,
    "",
    ...steps.map((step, index) => `${index + 1}. ${step}`),
    "",
    "The nodes keep serving with their current policies. Changes deployed after the backup appear as drift (bulkhead nodes).",
    "",
  ].join("\n");
}

const openErrors: Partial<Record<string, string>> = {
  EEXIST: "the file already exists, and backups never overwrite files",
  ENOENT: "no such file or directory",
  EACCES: "permission denied",
  EROFS: "the file system is read-only",
  ENOSPC: "the disk is full",
};

function openFile(file: string, flags: "wx" | "r"): number {
  try {
    return openSync(file, flags, 0o600);
  } catch (error) {
    const { code = "error" } = error as NodeJS.ErrnoException;
    const why = openErrors[code] ?? code;
    throw new StartupError(`${file} cannot be ${flags === "r" ? "read" : "written"}: ${why}.`, 2);
  }
}

export async function passphraseOf(
  { passphraseFile, terminal }: Pick<BackupArguments, "passphraseFile" | "terminal">,
  isNew: boolean,
): Promise<string> {
  if (passphraseFile !== undefined) {
    const descriptor = openFile(passphraseFile, "r");
    // The file can be random bytes, and must give the same passphrase as when the backup was made.
    const text = readLimitedBytes(descriptor, passphraseFile).toString().trim();
    closeSync(descriptor);
    return text;
  }
  if (!terminal.isInteractive())
    throw new StartupError(
      "There is no terminal to prompt for the passphrase. Save it in a file with mode 0600 and pass --passphrase-file FILE.",
      2,
    );
  const question = { question: "Backup passphrase:", isSecret: true };
  const again = { question: "Repeat the passphrase:", isSecret: true };
  const [first = "", second] = await terminal.prompt(question, ...(isNew ? [again] : []));
  if (!isNew || first === second) return first;
  throw new StartupError("The passphrases do not match. Nothing was written.", 2);
}

function optionsOf({ data, database, publicUrl }: Settings) {
  return {
    dataDir: data,
    databaseUrl: database,
    publicUrl,
    nowMs: () => systemClock.nowMs(),
    log: createLogger({ name: "controller", level: "warn" }),
    onDatabaseLost: () => {},
  };
}

function isDiskFull(error: unknown): boolean {
  return error instanceof Error && "code" in error && (error.code === "ENOSPC" || error.code === "EDQUOT");
}
