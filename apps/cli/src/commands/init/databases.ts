/** Adds the application's database and backups to a new PostgreSQL service in `bulkhead init`. */

import type { CreatedDatabase, DatabaseTarget, JobView } from "@bulkhead/api";
import { databasePath, withBackups, witnessOf } from "@bulkhead/core/draft/database-edits";
import { entriesAt, type PlainMap } from "@bulkhead/core/draft/plain-data";
import { databaseNameHint, databaseNamePattern } from "@bulkhead/core/fields";
import { shellLine, shellWord } from "@bulkhead/core/fleet";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import type { Api } from "../../connect.ts";
import { Failure, toFailure } from "../../failure.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { type BackupKey, backupKeyFor } from "../database/backup-key.ts";
import { createDatabase } from "../database/create.ts";
import { idOf, targetOf } from "../database/find.ts";
import { followFirstBackup, waitForPrimary } from "../database/waiting.ts";
import type { Dialog } from "./dialog.ts";

export interface DatabaseFlags {
  database?: string;
  backup?: boolean;
}

export interface NewDatabase extends DatabaseTarget {
  /** The application's database and user. */
  name: string | null;
  /** Null without backups. */
  key: BackupKey | null;
}

interface Tools {
  api: Api;
  dialog: Dialog;
  /** False for piped answers, whose order must not change. */
  canAsk: boolean;
}

const usageError = (message: string): Failure => new Failure(message, { exitCode: 2, wantsHint: false });

export function checkFlags({ database }: DatabaseFlags): void {
  if (database !== undefined && !databaseNamePattern.test(database))
    throw usageError(`--database: ${databaseNameHint}`);
}

function databasesIn(file: PlainMap): DatabaseTarget[] {
  return entriesAt(file, "mscs")
    .flatMap(([cluster, pair]) => entriesAt(pair, "groups").map(([group]) => ({ cluster, group })))
    .filter((target) => databasePath(file, target) !== null);
}

/** Returns the proposed fleet file with the backups that were chosen. */
export async function askAboutDatabases(
  { api, dialog, canAsk }: Tools,
  { deployed, proposed }: { deployed: string; proposed: string },
  flags: DatabaseFlags,
): Promise<{ yaml: string; databases: NewDatabase[] }> {
  const before = readFleetData(deployed);
  let file = readFleetData(proposed);
  const added = databasesIn(file).filter((target) => databasePath(before, target) === null);
  if (added.length === 0 && (flags.database ?? flags.backup))
    throw usageError(
      "--database and --backup need a new PostgreSQL service. For an existing one, see bulkhead database --help.",
    );
  const databases: NewDatabase[] = [];
  for (const target of added) {
    const name = flags.database ?? (canAsk ? await askForName(dialog, target) : null);
    const machine = witnessOf(file, target);
    const question = `Back up ${idOf(target)} to ${machine} every night?`;
    const wantsBackup = flags.backup ?? (!canAsk || (await dialog.confirm(question, true)));
    const key = wantsBackup ? await backupKeyFor(api, target) : null;
    if (key) file = withBackups(file, target, { machine, keySecret: key.name });
    databases.push({ ...target, name, key });
  }
  return { yaml: withFleetData(proposed, file), databases };
}

async function askForName(dialog: Dialog, target: DatabaseTarget): Promise<string | null> {
  for (;;) {
    const name = await dialog.ask(
      `\nName of your application's database and user in ${idOf(target)}, or "none":`,
      "app",
    );
    if (/^(none|no|n)$/i.test(name)) return null;
    if (databaseNamePattern.test(name)) return name;
    dialog.object(databaseNameHint);
  }
}

export const createCommand = (database: NewDatabase): string =>
  `bulkhead database create ${shellLine([idOf(database), database.name ?? "NAME"])}`;

export interface DatabaseResult extends DatabaseTarget {
  backupJobs: JobView[];
  created: CreatedDatabase | null;
}

/** The connection string comes last, where the admin sees it. `since` is the deployment's start. */
export async function finishDatabase(
  session: Session,
  database: NewDatabase,
  since: number,
): Promise<DatabaseResult> {
  const target = targetOf(database);
  const backupJobs = database.key ? await followFirstBackup(session, target, since) : [];
  if (!database.key)
    writeLine(`To back up ${idOf(target)}: bulkhead database backup ${shellWord(idOf(target))}`, "stderr");
  const result = { ...target, backupJobs, created: null };
  try {
    if (database.name !== null) {
      await waitForPrimary(session, target);
      const request = { ...target, name: database.name, isForReplication: false };
      return { ...result, created: await createDatabase(session, request) };
    }
  } catch (error) {
    process.exitCode = 1;
    const { message } = toFailure(error, session.contactedUrl());
    writeLine(`${idOf(target)} is deployed, but ${database.name} was not created. ${message}`, "stderr");
  }
  writeLine(`To create a user and its database: ${createCommand(database)}`, "stderr");
  return result;
}
