/** Runs a program in a transient systemd unit, which is outside the agent's sandbox. */

import { createReadStream } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fixedLanguage } from "@bulkhead/core/fleet";

const outputLimitBytes = 8 * 1024 * 1024;

/** The service's private directory under /run. Null unless this process is the service, which alone has a sandbox. */
export function serviceDirectory(): string | null {
  const { SYSTEMD_EXEC_PID, RUNTIME_DIRECTORY = null } = process.env;
  return SYSTEMD_EXEC_PID === String(process.pid) ? RUNTIME_DIRECTORY : null;
}

/**
 * Quotes words for a shell script. A unit's own command line cannot carry arbitrary words: systemd expands variables in
 * it, and version 252 adds backslashes before `$` and `;` at a daemon-reload.
 */
export function shellWords(words: readonly string[]): string {
  return words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
}

export interface UnitCommand {
  /** From `serviceDirectory`. */
  directory: string;
  command: readonly string[];
  timeoutMs: number;
  stdin?: string;
  timeZone?: string;
}

/**
 * Resolves with the result of `systemdRun`, which has the program's exit code, and with the program's output. The unit
 * opens its own files, because `systemd-run --pipe` sends descriptors over D-Bus, which SELinux denies to a service.
 */
export async function runInTransientUnit<Result extends { stdout: string; stderr: string }>(
  { directory, command, timeoutMs, stdin = "", timeZone }: UnitCommand,
  systemdRun: (args: string[]) => Promise<Result>,
): Promise<Result> {
  const files = await mkdtemp(join(directory, "helper-"));
  const quoted = (name: string): string => shellWords([join(files, name)]);
  const read = (name: string): Promise<string> =>
    text(createReadStream(join(files, name), { end: outputLimitBytes - 1 }));
  const script = `exec ${shellWords(command)} <${quoted("stdin")} >>${quoted("stdout")} 2>>${quoted("stderr")}\n`;
  try {
    for (const [name, content] of Object.entries({ script, stdin, stdout: "", stderr: "" }))
      await writeFile(join(files, name), content, { mode: 0o600 });
    const result = await systemdRun([
      "--wait",
      "--collect",
      "--quiet",
      "--service-type=exec",
      "--description=Bulkhead agent helper",
      // Otherwise systemd logs three lines for every run.
      "--property=LogLevelMax=notice",
      // A unit outlives the process that waits for it, and gets systemd's environment instead of ours.
      `--property=RuntimeMaxSec=${timeoutMs}ms`,
      ...Object.entries(fixedLanguage).map(([name, value]) => `--setenv=${name}=${value}`),
      ...(timeZone === undefined ? [] : [`--setenv=TZ=${timeZone}`]),
      "--",
      // SELinux takes a unit that starts with a shell for an init script, and confines the programs that it runs.
      "/usr/bin/env",
      "sh",
      join(files, "script"),
    ]);
    const stderr = (await read("stderr")).replaceAll(join(files, "script"), "sh");
    return { ...result, stdout: await read("stdout"), stderr: stderr + result.stderr };
  } finally {
    await rm(files, { recursive: true, force: true });
  }
}
