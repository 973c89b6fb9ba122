/**
 * Dumps a consistent snapshot of the whole database as JSON rows, and restores it into an empty database. It
 * needs no PostgreSQL tools, and works across PostgreSQL and Bulkhead versions because the dump lists its
 * migrations.
 */
import pg from "pg";
import { openClient, withClient } from "./connection/connect.ts";
import { migrate, refuseNewer } from "./migrate.ts";

export interface CopiedRows {
  table: string;
  /** A JSON array, kept as text so that numbers lose no precision. */
  rows: string;
}

/** A setting that is "true" from a restore until a controller has noticed it. Every version has the table. */
export const restoredSetting = "restored";

/** A stored plan of a large fleet takes megabytes, while most other rows take a few hundred bytes. */
const batchBytes = 2_000_000;
const maxBatchRows = 2_000;

/**
 * Returns the names of the applied migrations, and the rows. The controller can keep running while they are
 * read.
 */
export async function readCopy(
  url: string,
): Promise<{ migrations: string[]; rows: AsyncGenerator<CopiedRows> }> {
  const client = await openClient(url, { isReadOnly: true });
  try {
    await client.query("begin transaction isolation level repeatable read read only");
    const { rows } = await client.query<{ name: string }>(
      "select migration_name as name from _prisma_migrations where finished_at is not null and rolled_back_at is null order by 1",
    );
    return { migrations: rows.map(({ name }) => name), rows: allRows(client) };
  } catch (error) {
    await client.end();
    throw error;
  }
}

async function* allRows(client: pg.Client): AsyncGenerator<CopiedRows> {
  try {
    for (const table of await tablesOf(client)) {
      const name = pg.escapeIdentifier(table);
      await client.query(
        `declare copy no scroll cursor for select row_to_json(t)::text as row from ${name} t`,
      );
      for (let atOnce = 5; ;) {
        const { rows } = await client.query<{ row: string }>(`fetch ${atOnce} from copy`);
        if (rows.length === 0) break;
        const text = `[${rows.map(({ row }) => row).join(",")}]`;
        yield { table, rows: text };
        atOnce = Math.ceil(Math.min(maxBatchRows, (batchBytes * rows.length) / text.length));
      }
      await client.query("close copy");
    }
  } finally {
    await client.end();
  }
}

/**
 * Replaces the entire contents of the database. The caller must hold the claim (`claimDatabase`). After a
 * failure, the database is empty and can be used again.
 */
export async function writeCopy(
  url: string,
  migrations: readonly string[],
  rows: AsyncIterable<CopiedRows>,
): Promise<void> {
  refuseNewer(migrations);
  await withClient(url, async (client) => {
    const empty = () => client.query("drop schema if exists public cascade; create schema public");
    await empty();
    await migrate(url, migrations);
    await fill(client, rows).catch(async (error: unknown) => {
      await client.query("rollback");
      await empty();
      throw error;
    });
  });
}

/**
 * Foreign keys and triggers would reject the rows in dump order, so they are disabled during the load and
 * restored afterward.
 */
async function fill(client: pg.Client, rows: AsyncIterable<CopiedRows>): Promise<void> {
  await client.query("begin");
  const tables = (await tablesOf(client)).map((table) => pg.escapeIdentifier(table));
  const references = await client.query<{ drop: string; add: string }>(
    `select format('alter table %s drop constraint %I', conrelid::regclass, conname) as drop,
       format('alter table %s add constraint %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid)) as add
     from pg_constraint where contype = 'f' and connamespace = 'public'::regnamespace`,
  );
  for (const { drop } of references.rows) await client.query(drop);
  for (const table of tables)
    await client.query(`alter table ${table} disable trigger user; delete from ${table}`);
  for await (const { table, rows: text } of rows) {
    const name = pg.escapeIdentifier(table);
    await client.query(`insert into ${name} select * from json_populate_recordset(null::${name}, $1::json)`, [
      text,
    ]);
  }
  for (const table of tables) await client.query(`alter table ${table} enable trigger user`);
  for (const { add } of references.rows) await client.query(add);
  await client.query(
    `insert into "Setting" values ($1, 'true') on conflict ("key") do update set "value" = 'true'`,
    [restoredSetting],
  );
  await client.query("commit");
}

async function tablesOf(client: pg.Client): Promise<string[]> {
  const { rows } = await client.query<{ name: string }>(
    `select relname as name from pg_class where relnamespace = 'public'::regnamespace and relkind = 'r'
       and relname <> '_prisma_migrations' order by 1`,
  );
  return rows.map(({ name }) => name);
}
