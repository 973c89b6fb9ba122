/**
 * Brings a table or a database from a copy into production, under a name that is free there. The data arrives under a scratch name, and
 * gets its own in one transaction. So an interrupted attempt shows nothing to the application, and the next one removes its remains.
 */
import { dirname } from "node:path";
import { formatList } from "@bulkhead/core/fleet";
import type { Recovery } from "@bulkhead/core/mscs";
import { copyTls, copyUser } from "@bulkhead/core/mscs/database-agent";
import type { Execute } from "@bulkhead/runtime";
import { outputOf, type Progress, untimed, withoutTimeouts } from "../backups/programs.ts";
import { checkRoom, whileRoom } from "../backups/room.ts";
import { asPostgres } from "../server/access.ts";
import type { Installation } from "../server/layout.ts";
import {
  type Connection,
  conninfo,
  errorOf,
  type LocalServer,
  optionsVariable,
  runLocally,
  runRemotely,
} from "../server/psql.ts";
import * as sql from "./recover-sql.ts";

interface Work extends Recovery, Installation {
  run: Execute;
  server: LocalServer;
  /** Those of the copy. */
  host: string;
  port: number;
  password: string;
}

const optionsOf = ({ major }: Work): string[] => [
  ...withoutTimeouts(Number(major)),
  "default_transaction_read_only=off",
  "client_min_messages=error",
];

const copyConnection = ({ host, port }: Work, dbname: string): Connection => ({
  host,
  port,
  user: copyUser,
  dbname,
  ...copyTls,
  options: "-c default_transaction_read_only=off",
});

async function inCopy(work: Work, script: string, database = work.database): Promise<string> {
  const { run, programs, password, host, port } = work;
  const result = await runRemotely(
    run,
    { programs, password, connection: copyConnection(work, database) },
    script,
  );
  const noConnection = 2;
  if (result.code === noConnection)
    throw new Error(
      `The primary cannot connect to the copy. Allow TCP port ${port} on ${host}. ${errorOf(result)}.`,
    );
  if (result.code !== 0) throw new Error(`The copy reports: ${errorOf(result)}.`);
  return result.stdout;
}

async function inProduction(work: Work, database: string, script: string): Promise<string> {
  const result = await runLocally(work.run, work.server, {
    ...untimed,
    sql: script,
    database,
    options: optionsOf(work),
  });
  if (result.code !== 0) throw new Error(`PostgreSQL reports: ${errorOf(result)}.`);
  return result.stdout;
}

/** The arguments are the programs, the copy and production. */
const preamble = `IFS= read -r PGPASSWORD; export PGPASSWORD; programs=$1 from=$2 to=$3
dump() { "$programs/pg_dump" -Fc -Z0 --no-publications --no-subscriptions --no-tablespaces -d "$from" "$@"; }
load() { "$programs/pg_restore" --exit-on-error --no-tablespaces -d "$to" "$@"; }`;

const wholeDatabase = `${preamble}\ndump | load`;

/** A foreign key would keep the application from deleting the rows that the old data refers to. */
const withoutForeignKeys = `${preamble}
dump --schema=${sql.scratch} --section=pre-data --section=data | load
rest=$(mktemp); trap 'rm -f "$rest"' EXIT
dump --schema=${sql.scratch} --section=post-data >"$rest"
"$programs/pg_restore" -l "$rest" | grep -vE '^[0-9]+; 2606 [0-9]+ FK CONSTRAINT ' | load -L /dev/stdin "$rest"`;

async function transfer(work: Work, script: string, into: string): Promise<void> {
  const { server, programs, password } = work;
  const ends = [
    {
      ...copyConnection(work, work.database),
      connect_timeout: 10,
      keepalives_idle: 10,
      keepalives_interval: 5,
    },
    { host: server.socketDirectory, port: server.port, user: "postgres", dbname: into },
  ].map(conninfo);
  const shell = ["bash", "-eo", "pipefail", "-c", script, "bash", programs, ...ends];
  const result = await whileRoom(work.run, dirname(work.data), (run) =>
    asPostgres(run)("env", [optionsVariable([...optionsOf(work), "role=none"]), ...shell], {
      ...untimed,
      stdin: `${password}\n`,
    }),
  );
  outputOf("The transfer", result);
}

async function recoverTable(work: Work, wanted: string, report: Progress): Promise<string> {
  const { database, as } = work;
  await inCopy(work, sql.moveBack);
  const table = JSON.parse(await inCopy(work, sql.describeTable(wanted))) as sql.CopiedTable | null;
  if (table === null)
    throw new Error(`The copy has no table ${wanted} in ${database}. Check the name, and the copy's time.`);
  if (table.parent !== null)
    throw new Error(`${wanted} is a part of ${table.parent}. Recover that table instead.`);
  const name = `${table.schema}.${as}`;
  const place = JSON.parse(await inProduction(work, database, sql.describePlace(table, as))) as Record<
    string,
    boolean
  >;
  if (!place["hasSchema"])
    throw new Error(
      `${database} no longer has the schema ${table.schema}. Create it, or recover the whole database.`,
    );
  if (place["isTaken"]) throw new Error(`${name} already exists in ${database}. Choose another name.`);
  await checkRoom(dirname(work.data), table.bytes);
  await report(`Transferring ${wanted}.`);
  await inProduction(work, database, sql.dropScratchSchema);
  await inCopy(work, sql.moveAside(table));
  try {
    await transfer(work, withoutForeignKeys, database);
    await inProduction(work, database, sql.publishTable(table, as));
  } finally {
    await Promise.allSettled([
      inCopy(work, sql.moveBack),
      inProduction(work, database, sql.dropScratchSchema),
    ]);
  }
  const left =
    table.foreignKeys.length > 0 ? ` It lacks these foreign keys: ${formatList(table.foreignKeys)}.` : "";
  return `The table is in ${database} as ${name}.${left}`;
}

async function recoverDatabase(work: Work, report: Progress): Promise<string> {
  const { database, as } = work;
  if (JSON.parse(await inProduction(work, "postgres", sql.hasDatabase(as))))
    throw new Error(`The database ${as} already exists. Choose another name.`);
  const { bytes, create, grants } = JSON.parse(await inCopy(work, sql.describeDatabase)) as Record<
    "create" | "grants",
    string
  > & { bytes: number };
  await checkRoom(dirname(work.data), bytes);
  await report(`Transferring ${database}.`);
  try {
    await inProduction(work, "postgres", `${sql.dropScratchDatabase}\n${create}`);
    await transfer(work, wholeDatabase, sql.scratch);
    await inProduction(work, sql.scratch, "ANALYZE;");
    await inProduction(work, "postgres", sql.publishDatabase(grants, as));
  } finally {
    await inProduction(work, "postgres", sql.dropScratchDatabase).catch(() => {});
  }
  return `The database ${database} of the copy is now the database ${as}.`;
}

export async function recover(work: Work, report: Progress): Promise<string> {
  const { database, table } = work;
  if (!JSON.parse(await inCopy(work, sql.hasDatabase(database), "postgres")))
    throw new Error(`The copy has no database ${database}. Check the name, and the copy's time.`);
  return table === null ? recoverDatabase(work, report) : recoverTable(work, table, report);
}
