/** Records a session's changes to PgBouncer before they are made, so that a restarted process can undo them. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { type ConsoleQuery, quoteName, withConsole } from "@bulkhead/net/pgbouncer-console";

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

/** RESUME fails for a database that is not paused. */
export async function resumeDatabases(query: ConsoleQuery, names: readonly string[]): Promise<void> {
  for (const { name, paused } of await query("SHOW DATABASES"))
    if (paused && names.includes(String(name))) await query(`RESUME ${quoteName(String(name))}`);
}

export async function undo(file: string): Promise<void> {
  if (!existsSync(file)) return;
  const { socket, paused, retryS } = JSON.parse(readFileSync(file, "utf8")) as UndoRecord;
  await withConsole(socket, consoleTimeoutMs, async (query) => {
    await resumeDatabases(query, paused);
    if (retryS !== null) await query(`SET server_login_retry = '${retryS}'`);
  }).catch((error: NodeJS.ErrnoException) => {
    // A PgBouncer that has stopped has forgotten both.
    if (error.code !== "ENOENT" && error.code !== "ECONNREFUSED") throw error;
  });
  rmSync(file, { force: true });
}
