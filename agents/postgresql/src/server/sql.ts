/** Runs SQL with psql, on this node's server or on another one. Statements and passwords never appear in arguments. */
import type { Execute, Execution } from "@bulkhead/runtime";
import { psqlCommand, type Server } from "../facts/queries.ts";
import { asPostgres } from "./access.ts";

export const literal = (text: string): string => `E'${text.replaceAll(/['\\]/g, "$&$&")}'`;

export const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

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
  server: Server,
  { sql, database = "postgres", options = [], timeoutMs = 6000, hasServerSettings = false }: Script,
): Promise<Execution> {
  const words = [
    "PGCLIENTENCODING=UTF8",
    ...psqlCommand(server, database, options).filter(
      (word) => !hasServerSettings || !word.startsWith("PGOPTIONS="),
    ),
    "--set=ON_ERROR_STOP=1",
  ];
  return asPostgres(run)("env", words, { stdin: sql, timeoutMs });
}

/** `sql` must return one JSON value. */
export async function queryLocally<Row>(run: Execute, server: Server, sql: string): Promise<Row> {
  const result = await runLocally(run, server, { sql });
  if (result.code !== 0) throw new Error(`Cannot query PostgreSQL: ${errorOf(result)}`);
  return JSON.parse(result.stdout) as Row;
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
