/**
 * Runs a program to completion, without a shell, and with limits on time and output. Never pass a secret as an argument,
 * because arguments are visible to every user on the machine.
 */
import { spawn } from "node:child_process";
import type { Readable } from "node:stream";
import { fixedLanguage } from "@bulkhead/core/fleet";

export interface Execution {
  /** The exit code. Null if the program timed out or was killed by a signal. */
  code: number | null;
  stdout: string;
  stderr: string;
}

export interface ProgramOptions {
  env: NodeJS.ProcessEnv;
  timeoutMs: number;
  /** For each of stdout and stderr. */
  outputLimitBytes: number;
  /**
   * `kill` sends SIGKILL at the timeout, waits until the output closes, and drops output beyond the limit. `abandon` sends
   * SIGTERM at either limit and closes the output, so that it does not wait for the program's children.
   */
  atLimit: "kill" | "abandon";
  stdin?: string;
  /** The output is a file, of any size. Each character of `stdout` is one of its bytes. */
  isFile?: boolean;
  /** Interrupts the program with SIGINT, and still waits for it to exit. */
  signal?: AbortSignal;
}

/** Rejects only if the program cannot be started. */
export function runProgram(
  command: string,
  args: readonly string[],
  options: ProgramOptions,
): Promise<Execution> {
  const { env, stdin, signal, atLimit, isFile = false } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      env,
      stdio: [stdin === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    });
    child.on("error", reject);
    if (child.pid === undefined) return;
    let isIncomplete = false;
    const abandon = (): void => {
      // If this process was stalled, the timeout can discard the output of a program that has succeeded.
      isIncomplete ||= !child.stdout?.readableEnded;
      child.stdout?.destroy();
      child.stderr?.destroy();
      child.kill("SIGTERM");
    };
    const overflow = (): void => {
      if (atLimit === "kill") return;
      isIncomplete = true;
      abandon();
    };
    const timer = setTimeout(atLimit === "kill" ? () => child.kill("SIGKILL") : abandon, options.timeoutMs);
    const stdout = collect(child.stdout, isFile ? Infinity : options.outputLimitBytes, overflow);
    const stderr = collect(child.stderr, options.outputLimitBytes, overflow);
    const interrupt = (): void => void child.kill("SIGINT");
    signal?.addEventListener("abort", interrupt);
    child.on("close", (code) => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", interrupt);
      resolve({
        code: isIncomplete ? null : code,
        stdout: Buffer.concat(stdout).toString(isFile ? "latin1" : "utf8"),
        stderr: Buffer.concat(stderr).toString(),
      });
    });
    // A program may close stdin without reading it. Its exit code reports any real error.
    child.stdin?.on("error", () => {}).end(stdin);
  });
}

function collect(stream: Readable | null, limitBytes: number, onOverflow: () => void): Buffer[] {
  const chunks: Buffer[] = [];
  let size = 0;
  stream?.on("data", (chunk: Buffer) => {
    if (size < limitBytes) chunks.push(chunk.subarray(0, limitBytes - size));
    size += chunk.length;
    if (size > limitBytes) onOverflow();
  });
  return chunks;
}

/** Unlike `Execute`, it gives a null exit code for a program that is missing. */
export type RunCommand = (file: string, args: readonly string[]) => Promise<Execution>;

/** This process's environment, in the language that Bulkhead parses. */
export const programEnvironment = (): NodeJS.ProcessEnv => ({ ...process.env, ...fixedLanguage });

function commandRunner(limits: { timeoutMs: number; outputLimitBytes: number }): RunCommand {
  return (file, args) =>
    runProgram(file, args, { ...limits, env: programEnvironment(), atLimit: "abandon" }).catch(
      (error: NodeJS.ErrnoException) => {
        // Only errors about the program, such as ENOENT and EACCES, have its path.
        if (error.path === undefined) throw error;
        return { code: null, stdout: "", stderr: "" };
      },
    );
}

/** For programs that may be missing. Limited to 5 s and 1 MiB of output. */
export const runCommand = commandRunner({ timeoutMs: 5_000, outputLimitBytes: 1024 * 1024 });

/** The same with generous limits. For example, firewalld and ufw can take seconds to start, and rulesets can be large. */
export const runWithLongTimeout = commandRunner({ timeoutMs: 60_000, outputLimitBytes: 64 * 1024 * 1024 });
