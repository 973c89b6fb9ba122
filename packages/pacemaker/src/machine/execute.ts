/**
 * Runs external programs without a shell, with a fixed PATH and locale, and with limits on time and output.
 * XML is always passed on stdin, never in arguments.
 */

import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { fixedLanguage } from "@bulkhead/core/fleet";
import { MissingToolError, PacemakerError } from "../errors.ts";

export interface Execution {
  /** Null if the process timed out or was killed by a signal. */
  code: number | null;
  stdout: string;
  stderr: string;
}

export interface ExecuteOptions {
  stdin?: string;
  /** The process is killed after this time. Defaults to 15 s. */
  timeoutMs?: number;
  /** For tools that print times without a zone. Defaults to the machine's time zone. */
  timeZone?: "UTC";
  /** The output is a file, of any size. Each character of `stdout` is one of its bytes. */
  isFile?: boolean;
  /** Interrupts the process with SIGINT, and still waits for it to exit. */
  signal?: AbortSignal;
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
const outputLimitBytes = 8 * 1024 * 1024;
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

let turn: Promise<void> = Promise.resolve();

/**
 * Starting a program blocks the event loop, so only one starts per turn. On a slow machine, dozens in a row would
 * make the controller drop the link.
 */
export const execute: Execute = async (command, args, options) => {
  await (turn = turn.then(() => nextTurn()));
  return await start(command, args, options);
};

const start: Execute = (command, args, options = {}) =>
  new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      env: options.timeZone === undefined ? environment : { ...environment, TZ: options.timeZone },
      stdio: ["pipe", "pipe", "pipe"],
      timeout: options.timeoutMs ?? 15_000,
      killSignal: "SIGKILL",
    });
    const stdout = collect(child.stdout, options.isFile);
    const stderr = collect(child.stderr);
    child.on("error", (error: NodeJS.ErrnoException) =>
      reject(error.code === "ENOENT" ? new MissingToolError(command) : error),
    );
    const interrupt = (): void => void child.kill("SIGINT");
    options.signal?.addEventListener("abort", interrupt);
    child.on("close", (code) => {
      options.signal?.removeEventListener("abort", interrupt);
      resolve({ code, stdout: stdout(), stderr: stderr() });
    });
    // A tool may close stdin without reading it. Its exit code reports any real error.
    child.stdin.on("error", () => {});
    child.stdin.end(options.stdin ?? "");
  });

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
  throw new PacemakerError(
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

function collect(stream: NodeJS.ReadableStream, isFile = false): () => string {
  const chunks: Buffer[] = [];
  let size = 0;
  stream.on("data", (chunk: Buffer) => {
    size += chunk.length;
    if (isFile || size <= outputLimitBytes) chunks.push(chunk);
  });
  return () => Buffer.concat(chunks).toString(isFile ? "latin1" : "utf8");
}
