/** Records a session's changes to PgBouncer before they are made, so that a restarted process can undo them. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { type ConsoleQuery, isRefusal, quoteName, withConsole } from "@bulkhead/net/pgbouncer-console";

export interface UndoRecord {
  socket: string;
  paused: string[];
  /** The admin's `server_login_retry`, while it is lowered. */
  retryS: number | null;
}

export const consoleTimeoutMs = 3_000;

export function writeRecord(file: string, record: UndoRecord): void {
  writeFileSync(`${file}.new`, JSON.stringify(record));
  renameSync(`${file}.new`, file);
}

/** Tries every database, and then rejects with the first failure. */
export async function resumeDatabases(query: ConsoleQuery, names: readonly string[]): Promise<void> {
  // PgBouncer exits if a PAUSE still waits for a server while all paused databases are hidden. So those with servers come last.
  const busy = (await query("SHOW DATABASES")).filter((row) => row["current_connections"]);
  const rank = (name: string): number => Number(busy.some((row) => row["name"] === name));
  const failures: unknown[] = [];
  for (const name of names.toSorted((a, b) => rank(a) - rank(b)))
    await resumeDatabase(query, name).catch((error: unknown) => failures.push(error));
  if (failures.length > 0) throw failures[0];
}

/** SHOW DATABASES hides an idle database of a wildcard entry even while it is paused, so RESUME is sent in any case. */
async function resumeDatabase(query: ConsoleQuery, name: string): Promise<void> {
  try {
    await query(`RESUME ${quoteName(name)}`);
  } catch (error) {
    // PgBouncer refuses if the database is not paused or no longer exists. Its lookup lists a hidden database again.
    if (!isRefusal(error)) throw error;
    if ((await query("SHOW DATABASES")).some((row) => row["name"] === name && row["paused"])) throw error;
  }
}

export async function undo(file: string): Promise<void> {
  if (!existsSync(file)) return;
  const { socket, paused, retryS } = JSON.parse(readFileSync(file, "utf8")) as UndoRecord;
  await withConsole(socket, consoleTimeoutMs, async (query) => {
    try {
      await resumeDatabases(query, paused);
    } finally {
      if (retryS !== null) await query(`SET server_login_retry = '${retryS}'`);
    }
  }).catch((error: NodeJS.ErrnoException) => {
    // A PgBouncer that has stopped has forgotten both.
    if (error.code !== "ENOENT" && error.code !== "ECONNREFUSED") throw error;
  });
  rmSync(file, { force: true });
}
