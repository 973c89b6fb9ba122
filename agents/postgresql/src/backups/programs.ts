/** Runs pgBackRest and other programs as PostgreSQL's user, who owns everything that they touch. */

import { join } from "node:path";
import type { Execute, ExecuteOptions, Execution } from "@bulkhead/runtime";
import { asPostgres } from "../server/access.ts";
import type { MachinePaths } from "../server/machine.ts";

/** Copying a large database can take days. The controller stops a task that it no longer waits for. */
export const untimed: ExecuteOptions = { timeoutMs: 14 * 86_400_000 };

export interface Stanza {
  run: Execute;
  paths: MachinePaths;
  stanza: string;
}

/** Records what a long task is doing. */
export type Progress = (message: string) => Promise<void>;

export const configFile = ({ config }: MachinePaths): string => join(config, "pgbackrest.conf");
/** It also names the nodes. A restore refuses to run with those, so they have their own file. */
export const backupConfigFile = ({ config }: MachinePaths): string => join(config, "backup.conf");

export function outputOf(program: string, { code, stdout, stderr }: Execution): string {
  if (code === 0) return stdout;
  const output = stderr.trim().replaceAll(/\s+/g, " ").slice(0, 1_000);
  const ending = code === null ? "timed out or was killed" : `exited with ${code}`;
  throw new Error(`${program} ${ending}: ${output || "no output"}`);
}

/** Resolves with the output, and rejects with the error output. */
export async function asOwner(
  run: Execute,
  [program, ...args]: readonly [string, ...string[]],
  options: ExecuteOptions = untimed,
): Promise<string> {
  return outputOf(program, await asPostgres(run)(program, args, options));
}

export async function exists(run: Execute, path: string): Promise<boolean> {
  const result = await run("test", ["-e", path]);
  if (result.code !== 1) outputOf("test", result);
  return result.code === 0;
}

/** Root never writes into a directory of postgres, where a link could lead it elsewhere. */
export async function writeAsOwner(run: Execute, path: string, text: string): Promise<void> {
  const script = 'umask 077; cat >"$1.new" && sync "$1.new" && mv "$1.new" "$1" && sync "${1%/*}"';
  await asOwner(run, ["sh", "-c", script, "sh", path], { ...untimed, stdin: text });
}

export async function emptyDirectory(run: Execute, path: string): Promise<void> {
  if (await exists(run, path)) await asOwner(run, ["find", path, "-mindepth", "1", "-delete"]);
}

export function pgBackRestOptions({ paths, stanza }: Stanza, file = configFile(paths)): string[] {
  return [`--config=${file}`, `--stanza=${stanza}`, "--log-level-console=off", "--log-level-stderr=error"];
}

/** For the commands that only read. */
export const readingCommand = (stanza: Stanza): [string, ...string[]] => [
  "pgbackrest",
  ...pgBackRestOptions(stanza),
  "--io-timeout=10",
];

export const briefly: ExecuteOptions = { timeoutMs: 60_000 };

export function askPgBackRest(stanza: Stanza, args: readonly string[]): Promise<string> {
  return asOwner(stanza.run, [...readingCommand(stanza), ...args], briefly);
}

/** Reads a line of pg_controldata by its label. */
export async function readControl(
  run: Execute,
  programs: string,
  data: string,
): Promise<(label: string) => string> {
  const lines = (await asOwner(run, [`${programs}/pg_controldata`, data])).split("\n");
  return (label) => {
    const line = lines.find((one) => one.startsWith(`${label}:`));
    if (line === undefined) throw new Error(`pg_controldata has not printed "${label}" for ${data}.`);
    return line.slice(label.length + 1).trim();
  };
}

/** For PGOPTIONS. A limit that is meant for the application's sessions would end a backup or a test. */
export function withoutTimeouts(major: number): string[] {
  const since = { statement: 0, lock: 0, idle_in_transaction_session: 0, idle_session: 14, transaction: 17 };
  return Object.entries(since).flatMap(([name, first]) => (major >= first ? `${name}_timeout=0` : []));
}
