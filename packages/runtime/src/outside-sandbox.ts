/**
 * Runs a program to completion outside the agent's sandbox. systemd hides /usr, devices, home directories,
 * raw sockets and other users' processes from the agent, but Pacemaker has no such restrictions. Programs
 * that need that access, or that predict what Pacemaker can do, run in a transient unit instead.
 */
import { createReadStream } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fixedLanguage } from "@bulkhead/core/fleet";
import { defaultTimeoutMs, type Execute, outputLimitBytes } from "./execute.ts";
import { type Execution, type RunCommand, runWithLongTimeout } from "./run-program.ts";
import { serviceDirectory, shellWords, startUnit } from "./transient-unit.ts";

/** True if systemd started this process directly. Otherwise there is no sandbox. */
export const runsAsService = (): boolean => process.env["SYSTEMD_EXEC_PID"] === `${process.pid}`;

/** Wraps `run` to execute outside the sandbox. */
export function unsandboxed(run: Execute, directory: string | null = serviceDirectory()): Execute {
  if (directory === null) return run;
  return (program, args, { timeoutMs = defaultTimeoutMs, ...options } = {}) =>
    runInUnit((file, words) => run(file, words, { timeoutMs }), {
      ...options,
      directory,
      command: [program, ...args],
      timeoutMs,
    });
}

/** For programs that may be missing, like `runWithLongTimeout`. */
export const runOutsideSandbox: RunCommand = async (file, args) => {
  const directory = serviceDirectory();
  if (directory === null) return runWithLongTimeout(file, args);
  // Skip programs that are not installed: each transient unit adds two lines to the journal.
  const versionCheck = await runWithLongTimeout(file, ["--version"]);
  if (versionCheck.code === null) return versionCheck;
  return runInUnit(runWithLongTimeout, { directory, command: [file, ...args], timeoutMs: 60_000 });
};

/** The agent's own cgroup has a high CPU weight and is protected from the OOM killer, so `nice` is not enough. */
const lowPriority = ["CPUWeight=1", "Nice=19", "IOSchedulingClass=idle", "OOMScoreAdjust=1000"];

export const runAtLowPriority: RunCommand = (file, args) => {
  const directory = serviceDirectory();
  if (directory === null) return runWithLongTimeout("nice", ["-n", "19", file, ...args]);
  return runInUnit(runWithLongTimeout, {
    directory,
    command: [file, ...args],
    timeoutMs: 60_000,
    properties: lowPriority,
  });
};

interface HelperProgram {
  /** From `serviceDirectory`. */
  directory: string;
  command: readonly string[];
  timeoutMs: number;
  stdin?: string;
  timeZone?: string;
  properties?: readonly string[];
}

/** The unit opens its own files, because `systemd-run --pipe` sends descriptors over D-Bus, which SELinux denies to a service. */
async function runInUnit(
  run: RunCommand,
  { directory, command, timeoutMs, stdin = "", timeZone, properties = [] }: HelperProgram,
): Promise<Execution> {
  const files = await mkdtemp(join(directory, "helper-"));
  const quoted = (name: string): string => shellWords([join(files, name)]);
  const read = (name: string): Promise<string> =>
    text(createReadStream(join(files, name), { end: outputLimitBytes - 1 }));
  const script = `exec ${shellWords(command)} <${quoted("stdin")} >>${quoted("stdout")} 2>>${quoted("stderr")}\n`;
  try {
    for (const [name, content] of Object.entries({ script, stdin, stdout: "", stderr: "" }))
      await writeFile(join(files, name), content, { mode: 0o600 });
    const result = await startUnit(run, {
      description: "Bulkhead agent helper",
      returns: "exited",
      properties: [
        ...properties,
        // Otherwise systemd logs three lines for every run.
        "LogLevelMax=notice",
        // A unit outlives the process that waits for it.
        `RuntimeMaxSec=${timeoutMs}ms`,
      ],
      environment: { ...fixedLanguage, ...(timeZone && { TZ: timeZone }) },
      command: ["/usr/bin/env", "sh", join(files, "script")],
    });
    const stderr = (await read("stderr")).replaceAll(join(files, "script"), "sh");
    return { ...result, stdout: await read("stdout"), stderr: stderr + result.stderr };
  } finally {
    await rm(files, { recursive: true, force: true });
  }
}
