/** Runs SQL with psql, on this node's server or on another one. Passwords, and statements with a user's input, never appear in arguments. */

import type { Execute, Execution } from "@bulkhead/runtime";
import { asPostgres } from "./access.ts";
import type { Layout } from "./layout.ts";

export const literal = (text: string): string => `E'${text.replaceAll(/['\\]/g, "$&$&")}'`;

/** DROP DATABASE and CREATE DATABASE wait 5 s for other sessions, so ours must end sooner. */
const sessionOptions = [
  "statement_timeout=2s",
  "lock_timeout=200ms",
  "search_path=pg_catalog",
  // A database's owner can set a role for it.
  "role=none",
  "standard_conforming_strings=on",
  "default_transaction_isolation=read\\ committed",
  "jit=off",
  "log_statement=none",
  "log_min_duration_statement=-1",
  "pg_stat_statements.track=none",
];

export type LocalServer = Pick<Layout, "programs" | "port" | "socketDirectory">;

/** For the environment of a client. The last value of a setting wins. */
export const optionsVariable = (options: readonly string[]): string =>
  `PGOPTIONS=${options.map((option) => `-c ${option}`).join(" ")}`;

/** The arguments of `env` that start psql. */
export function psqlCommand(
  server: LocalServer,
  database: string,
  options: readonly string[] = [],
): string[] {
  return [
    // Unlike -d, this is never read as a connection string.
    `PGDATABASE=${database}`,
    "PGAPPNAME=bulkhead-agent",
    optionsVariable([...sessionOptions, ...options]),
    `${server.programs}/psql`,
    "-XqAtw",
    "--set=ON_ERROR_STOP=1",
    "-h",
    server.socketDirectory,
    "-p",
    `${server.port}`,
    "-U",
    "postgres",
  ];
}

interface Script {
  sql: string;
  database?: string;
  options?: string[];
  timeoutMs?: number;
  /** Without the agent's usual session settings, such as a safe search_path. */
  hasServerSettings?: boolean;
}

/** The script ends at its first error. The output of earlier statements is still returned. */
export function runLocally(
  run: Execute,
  server: LocalServer,
  { sql, database = "postgres", options = [], timeoutMs = 6000, hasServerSettings = false }: Script,
): Promise<Execution> {
  const words = [
    "PGCLIENTENCODING=UTF8",
    ...psqlCommand(server, database, options).filter(
      (word) => !hasServerSettings || !word.startsWith("PGOPTIONS="),
    ),
  ];
  return asPostgres(run)("env", words, { stdin: sql, timeoutMs });
}

/** `sql` must return one JSON value. */
export async function queryLocally<Row>(
  run: Execute,
  server: LocalServer,
  script: string | Script,
): Promise<Row> {
  const result = await runLocally(run, server, typeof script === "string" ? { sql: script } : script);
  if (result.code !== 0) throw new Error(`Cannot query PostgreSQL: ${errorOf(result)}`);
  return JSON.parse(result.stdout) as Row;
}

/** For polls. It asks for no conversion to UTF-8, which one invalid name in a SQL_ASCII database would fail. */
export async function queryOrNull<Row>(
  run: Execute,
  server: LocalServer,
  [database, sql]: [string, string],
): Promise<Row | null> {
  const words = [...psqlCommand(server, database), "-c", sql];
  const { code, stdout } = await asPostgres(run)("env", words, { timeoutMs: 4000 });
  return code === 0 ? (JSON.parse(stdout) as Row) : null;
}

export type Connection = Record<string, string | number>;

/** A connection string of libpq. */
export function conninfo(connection: Connection): string {
  return Object.entries(connection)
    .map(([name, value]) => `${name}=${`${value}`.replaceAll(/[\s'\\]/g, "\\$&")}`)
    .join(" ");
}

export interface Login {
  programs: string;
  connection: Connection;
  password: string;
}

/** Logs in as the server's own processes would, with the certificates of the user postgres. */
export function runRemotely(
  run: Execute,
  { programs, connection, password }: Login,
  sql: string,
): Promise<Execution> {
  const script = 'IFS= read -r PGPASSWORD; export PGPASSWORD PGCLIENTENCODING=UTF8; exec "$@"';
  const target = conninfo({ connect_timeout: 3, application_name: "bulkhead-agent", ...connection });
  const psql = [`${programs}/psql`, "-XqAtw", "--set=ON_ERROR_STOP=1", "-d", target];
  if (/[\n\r]/.test(password))
    throw new Error("The password has a line break. Set the secret again without it.");
  return asPostgres(run)("sh", ["-c", script, "sh", ...psql], {
    stdin: `${password}\n${sql}\n`,
    timeoutMs: 8000,
  });
}

/** psql's first error, without a final period. Later lines can quote the statement. */
export function errorOf({ code, stderr }: Execution): string {
  const [first = ""] = stderr.trim().split("\n");
  const text = first.replace(/^psql:(\S+:\d+:)? *(error: )?/, "").replace(/^.*\b(FATAL|ERROR): +/, "");
  return text.replace(/\.$/, "").slice(0, 500) || (code === null ? "no answer in time" : `exit code ${code}`);
}
