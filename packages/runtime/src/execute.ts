/**
 * Runs the programs that a node requires, such as the tools of Pacemaker and PostgreSQL, with a fixed PATH and locale.
 * A missing program is an error that names its package.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { access, constants } from "node:fs/promises";
import type { Readable, Writable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { fixedLanguage, installCommand } from "@bulkhead/core/fleet";
import { createSerialQueue } from "./queue.ts";
import { type Execution, type ProgramOptions, runProgram } from "./run-program.ts";
import { thisDistribution } from "./this-distribution.ts";

export interface ExecuteOptions extends Pick<ProgramOptions, "stdin" | "isFile" | "signal"> {
  /** The process is killed after this time. Defaults to 15 s. */
  timeoutMs?: number;
  /** For tools that print times without a zone. Defaults to the machine's time zone. */
  timeZone?: "UTC";
}

/** Runs a program to completion and returns its result. Rejects only if the program could not be started. */
export type Execute = (
  command: string,
  args: readonly string[],
  options?: ExecuteOptions,
) => Promise<Execution>;

/**
 * Far larger than any pair's CIB (11 kB measured). Keeps a runaway tool from exhausting the agent's memory.
 */
export const outputLimitBytes = 8 * 1024 * 1024;
/** The PATH for all programs, regardless of the caller's environment. */
export const searchPath: readonly string[] = [
  "/usr/local/sbin",
  "/usr/local/bin",
  "/usr/sbin",
  "/usr/bin",
  "/sbin",
  "/bin",
];
const environment = { PATH: searchPath.join(":"), ...fixedLanguage };

export const defaultTimeoutMs = 15_000;
const turns = createSerialQueue();

/**
 * Starting a program blocks the event loop, so only one starts per turn. On a slow machine, dozens in a row would
 * make the controller drop the link.
 */
export const execute: Execute = async (command, args, options = {}) => {
  await turns.run(() => nextTurn());
  const { timeoutMs = defaultTimeoutMs, stdin = "", timeZone, ...rest } = options;
  const env = timeZone === undefined ? environment : { ...environment, TZ: timeZone };
  return await runProgram(command, args, {
    ...rest,
    env,
    stdin,
    timeoutMs,
    outputLimitBytes,
    atLimit: "kill",
  }).catch((error: NodeJS.ErrnoException) => {
    throw error.code === "ENOENT" ? new MissingToolError(command) : error;
  });
};

export type Dialog = ChildProcessByStdio<Writable, Readable, null>;

/** Starts a program that answers on stdout for as long as its stdin is open. The caller limits its time. */
export function startDialog(command: string, args: readonly string[]): Dialog {
  return spawn(command, args, { env: environment, stdio: ["pipe", "pipe", "ignore"] });
}

/** Like `execute`, but rejects with the tool's error output on a nonzero exit code. */
export async function executeOk(
  run: Execute,
  [command, ...args]: readonly [string, ...string[]],
  options: ExecuteOptions = {},
): Promise<string> {
  const done = await run(command, args, options);
  if (done.code === 0) return done.stdout;
  // The output of a killed program is an incomplete result, not an error message.
  const output = errorLines(done.code === null ? { ...done, stdout: "" } : done)
    .join("; ")
    .slice(0, 500);
  throw new ProgramError(
    `${command} ${args[0] ?? ""}: ${output || "no message"} (${done.code === null ? "timed out or killed" : `exit ${done.code}`})`,
    done.code,
  );
}

/** The `<error>` elements of XML output, or else the last lines of output. */
function errorLines({ stdout, stderr }: { stdout: string; stderr: string }): string[] {
  const named = [...stdout.matchAll(/<error>([^<]*)<\/error>/g)].map(([, text = ""]) => text);
  if (named.length > 0) return named.slice(-3);
  return (stderr.trim() || stdout.trim()).split("\n").slice(-3);
}

/** A program is not installed. */
export class MissingToolError extends Error {
  constructor(command: string) {
    const need = command.includes("qnetd") ? "witness" : "pair";
    super(
      command === "systemctl"
        ? "systemctl was not found. Bulkhead starts Pacemaker and Corosync through systemd, so use a host that runs it"
        : `${command} is not installed. Run: ${installCommand(thisDistribution(), [need])}`,
    );
    this.name = "MissingToolError";
  }
}

/**
 * A tool exited with an error. `code` is its exit code, or null if it was killed by a signal or timed out.
 */
export class ProgramError extends Error {
  readonly code: number | null;

  constructor(message: string, code: number | null) {
    super(message);
    this.name = "ProgramError";
    this.code = code;
  }
}

/** Returns the programs that are not in the search path. Absolute paths are checked directly. */
export async function missingPrograms(programs: readonly string[]): Promise<string[]> {
  const found = await Promise.all(programs.map(isInstalled));
  return programs.filter((_, index) => found[index] !== true);
}

async function isInstalled(program: string): Promise<boolean> {
  const directories = program.startsWith("/")
    ? [program]
    : searchPath.map((directory) => `${directory}/${program}`);
  const results = await Promise.all(
    directories.map((path) =>
      access(path, constants.X_OK).then(
        () => true,
        () => false,
      ),
    ),
  );
  return results.includes(true);
}
