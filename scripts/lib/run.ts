/** Runs a command to completion, without a shell, and keeps its output for error messages. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { killOnInterrupt, throwIfInterrupted } from "./interrupt.ts";
import { UserError } from "./steps.ts";

export interface RunOptions {
  cwd?: string;
  /** Added to this process's environment. */
  env?: NodeJS.ProcessEnv;
  /** Shows the output instead of capturing it. */
  inherit?: boolean;
  /** Appended to the error message. */
  fix?: string;
  /** Neither the terminal's Ctrl-C nor a signal to this process kills the command. */
  ignoreInterrupt?: boolean;
  onStart?: (pid: number) => void;
  /** Called for each line of standard output and standard error. */
  onLine?: (line: string) => void;
}

export interface RunResult {
  /** The exit code, or the signal that killed the command; 127 if it was not found. */
  code: number | NodeJS.Signals | null;
  stdout: string;
  /** Standard output and standard error, interleaved. */
  output: string;
}

/** Returns standard output. If the command fails, throws a UserError with its last lines of output. */
export async function run(file: string, args: string[], options: RunOptions = {}): Promise<string> {
  const { code, stdout, output } = await attempt(file, args, options);
  if (code === 0) return stdout;
  if (!options.ignoreInterrupt) throwIfInterrupted();
  const tail = output.trim().split("\n").slice(-25).join("\n");
  throw new UserError(`${file} ${args.slice(0, 4).join(" ")} failed (${code}).\n${tail}\n`, options.fix);
}

/** Like `run`, but returns a failure instead of throwing it. */
export function attempt(file: string, args: string[], options: RunOptions = {}): Promise<RunResult> {
  return new Promise((resolve) => {
    if (!options.ignoreInterrupt) throwIfInterrupted();
    let stdout = "";
    let output = "";
    const child = spawn(file, args, {
      cwd: options.cwd,
      env: { ...process.env, ...options.env },
      stdio: ["pipe", options.inherit ? "inherit" : "pipe", options.inherit ? "inherit" : "pipe"],
      detached: options.ignoreInterrupt ?? false,
    });
    if (!options.ignoreInterrupt) killOnInterrupt(child);
    if (child.pid) options.onStart?.(child.pid);
    child.stdin?.on("error", () => {}).end();
    child.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
      stdout += chunk;
      output += chunk;
    });
    child.stderr?.setEncoding("utf8").on("data", (chunk: string) => {
      output += chunk;
    });
    for (const input of [child.stdout, child.stderr])
      if (input && options.onLine) createInterface({ input }).on("line", options.onLine);
    child.on("error", (error) => resolve({ code: 127, stdout, output: String(error) }));
    child.on("close", (code, signal) => resolve({ code: code ?? signal, stdout, output }));
  });
}
