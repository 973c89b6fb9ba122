/**
 * Keeps a former holder of the claim out of the database, whatever it believes. Every holder has a term. Each connection that it works
 * with first takes a shared lock and then checks the term; the next holder first stores its term and then ends all that have the lock.
 * So a connection is either refused or ended.
 */
import pg from "pg";
import { openClient } from "./connection/connect.ts";

const termSetting = "controller.term";
/** Any number serves; this one is no other program's. */
const workersLock = 72_707_372;
const endWithinMs = 5_000;

export const takenMessage = "Another controller has taken the database; nothing was changed.";

/** For `from`: the sessions of this database that have the advisory lock `$1`. */
export const lockHolders = `pg_locks join pg_stat_activity using (pid)
  where locktype = 'advisory' and granted and classid = 0 and objid = $1 and objsubid = 1
    and database = (select oid from pg_database where datname = current_database())`;

/** Null = the database has no tables yet. */
export async function withTables<T>(answer: Promise<T>): Promise<T | null> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof pg.DatabaseError && error.code === "42P01") return null;
    throw error;
  }
}

/** False = there is no table for it yet. */
export async function storeTerm(client: pg.ClientBase, term: string): Promise<boolean> {
  const text = `insert into "Setting" values ($1, $2) on conflict ("key") do update set "value" = $2`;
  return (await withTables(client.query(text, [termSetting, term]))) !== null;
}

export async function isTerm(client: pg.ClientBase, term: string): Promise<boolean> {
  const text = `select from "Setting" where "key" = $1 and "value" = $2`;
  return (await client.query(text, [termSetting, term])).rowCount === 1;
}

/** The first thing that a new connection does. */
export async function enterTerm(client: pg.ClientBase, term: string): Promise<void> {
  await client.query("select pg_advisory_lock_shared($1)", [workersLock]);
  if (!(await isTerm(client, term))) throw new Error(takenMessage);
}

/** Also rolls back what they have begun, and frees its locks. Only a role itself is sure to have the right to end its sessions. */
export async function endFormerWorkers(owner: pg.ClientBase, urlOf: (role: string) => string): Promise<void> {
  const end = `select pg_terminate_backend(pid, ${endWithinMs}) from ${lockHolders} and usename = current_user`;
  await owner.query(end, [workersLock]);
  const { rows } = await owner.query<{ role: string }>(
    `select distinct usename as role from ${lockHolders} and usename <> current_user`,
    [workersLock],
  );
  for (const { role } of rows) {
    const client = await openClient(urlOf(role));
    try {
      await client.query(end, [workersLock]);
    } finally {
      await client.end();
    }
  }
}
