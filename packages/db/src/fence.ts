/**
 * Locks a previous holder of the claim out of the database, even if it still believes that it is active. Each
 * holder has a term. Its connections first take a shared lock and then check the term. A new holder first
 * stores its term and then terminates every session that holds the lock. Every old connection is therefore
 * either rejected or terminated.
 */
import pg from "pg";
import { withClient } from "./connection/connect.ts";

const termSetting = "controller.term";
/** An arbitrary number that no other program uses. */
const workersLock = 72_707_372;
const terminateTimeoutMs = 5_000;

export const takenOverMessage = "Another controller has taken over the database; nothing was changed.";

/** A `from` clause that selects this database's sessions that hold advisory lock `$1`. */
export const lockHolders = `pg_locks join pg_stat_activity using (pid)
  where locktype = 'advisory' and granted and classid = 0 and objid = $1 and objsubid = 1
    and database = (select oid from pg_database where datname = current_database())`;

/** Returns null if the database has no tables yet. */
export async function ifTablesExist<T>(answer: Promise<T>): Promise<T | null> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof pg.DatabaseError && error.code === "42P01") return null;
    throw error;
  }
}

/** Returns false if the table does not exist yet. */
export async function storeTerm(client: pg.ClientBase, term: string): Promise<boolean> {
  const text = `insert into "Setting" values ($1, $2) on conflict ("key") do update set "value" = $2`;
  return (await ifTablesExist(client.query(text, [termSetting, term]))) !== null;
}

export async function isTerm(client: pg.ClientBase, term: string): Promise<boolean> {
  const text = `select from "Setting" where "key" = $1 and "value" = $2`;
  return (await client.query(text, [termSetting, term])).rowCount === 1;
}

/** Every new connection runs this first. */
export async function enterTerm(client: pg.ClientBase, term: string): Promise<void> {
  await client.query("select pg_advisory_lock_shared($1)", [workersLock]);
  if (!(await isTerm(client, term))) throw new Error(takenOverMessage);
}

/**
 * This also rolls back their transactions and releases their locks. It connects as each role, because only a
 * role itself is guaranteed permission to terminate its sessions.
 */
export async function terminateFormerSessions(
  owner: pg.ClientBase,
  urlOf: (role: string) => string,
): Promise<void> {
  const end = `select pg_terminate_backend(pid, ${terminateTimeoutMs}) from ${lockHolders} and usename = current_user`;
  await owner.query(end, [workersLock]);
  const { rows } = await owner.query<{ role: string }>(
    `select distinct usename as role from ${lockHolders} and usename <> current_user`,
    [workersLock],
  );
  for (const { role } of rows) await withClient(urlOf(role), (client) => client.query(end, [workersLock]));
}
