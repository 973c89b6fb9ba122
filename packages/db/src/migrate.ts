/**
 * Migrates a database to the current schema. It uses the same migrations and bookkeeping as
 * `prisma migrate deploy`, without needing to download Prisma's engine.
 */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import type pg from "pg";
import { withClient } from "./connection/connect.ts";
import { NewerDatabase } from "./errors.ts";

const directory = new URL("../../../prisma/migrations/", import.meta.url);

/** Prisma's own advisory lock, so that its CLI and a controller also exclude each other. */
const migrationLockId = 72_707_369;

/** Prisma's migration table, which earlier versions also used. */
const createMigrationsTable = `create table _prisma_migrations (
  id varchar(36) primary key not null, checksum varchar(64) not null, finished_at timestamptz, migration_name varchar(255) not null,
  logs text, rolled_back_at timestamptz, started_at timestamptz not null default now(), applied_steps_count integer not null default 0)`;

/**
 * Applies the pending migrations and returns their names. An advisory lock makes concurrent calls from
 * several controllers safe. Throws if an earlier migration failed or was edited after it was applied, or if a
 * newer version has migrated the database. `names` restricts it to the migrations of a dump that is being
 * restored.
 */
export async function migrate(url: string, names: readonly string[] = migrationNames()): Promise<string[]> {
  return await withClient(url, async (client) => {
    await client.query("select pg_advisory_lock($1)", [migrationLockId]);
    const applied = await readApplied(client);
    const missing = names.filter((name) => !applied.has(name)).sort();
    for (const name of missing) await apply(client, name);
    return missing;
  });
}

/**
 * Throws `NewerDatabase` for unknown migrations, because this version could corrupt data written by a newer
 * one.
 */
export function refuseNewer(names: readonly string[]): void {
  const known = migrationNames();
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) throw new NewerDatabase(unknown);
}

async function readApplied(client: pg.Client): Promise<Set<string>> {
  const tables = await client.query<{ name: string }>(
    "select relname as name from pg_class where relnamespace = 'public'::regnamespace and relkind in ('r', 'p')",
  );
  const isOurs = tables.rows.some(({ name }) => name === "_prisma_migrations");
  if (!isOurs && tables.rows.length > 0)
    throw new Error("The database contains tables that do not belong to Bulkhead. Use an empty database.");
  if (!isOurs) await client.query(createMigrationsTable);
  const { rows } = await client.query<{ name: string; checksum: string; isFinished: boolean }>(
    `select migration_name as name, checksum, finished_at is not null as "isFinished"
     from _prisma_migrations where rolled_back_at is null`,
  );
  refuseNewer(rows.map(({ name }) => name));
  for (const { name, checksum, isFinished } of rows) {
    if (!isFinished)
      throw new Error(`The database has a failed migration: ${name}. Restore it from a backup.`);
    if (checksum !== checksumOf(name))
      throw new Error(`The migration ${name} was edited after it was applied. Restore its file.`);
  }
  return new Set(rows.map(({ name }) => name));
}

/** Atomic, because the statements of a single query run in one transaction. */
async function apply(client: pg.Client, name: string): Promise<void> {
  const record = `insert into _prisma_migrations (id, checksum, finished_at, migration_name, applied_steps_count)
    values (gen_random_uuid(), '${checksumOf(name)}', now(), '${name}', 1)`;
  await client.query(`${textOf(name)};\n${record}`).catch((error: Error) => {
    throw new Error(`The migration ${name} failed: ${error.message}`, { cause: error });
  });
}

function migrationNames(): string[] {
  const entries = readdirSync(directory, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

function textOf(name: string): string {
  return readFileSync(new URL(`${name}/migration.sql`, directory), "utf8");
}

function checksumOf(name: string): string {
  return createHash("sha256").update(textOf(name)).digest("hex");
}
