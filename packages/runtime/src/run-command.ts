/**
 * Runs a system program without a shell, with limits on output and time. Never pass a secret as an argument, because
 * arguments are visible to every user on the machine.
 */

import { execFile } from "node:child_process";
import { fixedLanguage } from "@bulkhead/core/fleet";

export interface CommandOutput {
  /** Null if the program could not be started, was killed, or timed out. */
  exitCode: number | null;
  stdout: string;
  stderr: string;
}

export type RunCommand = (file: string, args: readonly string[]) => Promise<CommandOutput>;

/** This process's environment, in the language that Bulkhead parses. */
export const programEnvironment = (): NodeJS.ProcessEnv => ({ ...process.env, ...fixedLanguage });

function commandRunner(limits: { timeout: number; maxBuffer: number }): RunCommand {
  return (file, args) =>
    new Promise((resolve) => {
      const options = { ...limits, env: programEnvironment() };
      const child = execFile(file, [...args], options, (error, stdout, stderr) => {
        const exitCode = error === null ? 0 : typeof error.code === "number" ? error.code : null;
        // If this process was stalled, the timeout can discard the output of a program that has succeeded.
        resolve({ exitCode: child.stdout?.readableEnded ? exitCode : null, stdout, stderr });
      });
    });
}

/** Never rejects: a missing program gives a null exit code. Limited to 5 s and 1 MiB of output. */
export const runCommand = commandRunner({ timeout: 5_000, maxBuffer: 1024 * 1024 });

/** The same with generous limits. For example, firewalld and ufw can take seconds to start, and rulesets can be large. */
export const runWithLongTimeout = commandRunner({ timeout: 60_000, maxBuffer: 64 * 1024 * 1024 });
