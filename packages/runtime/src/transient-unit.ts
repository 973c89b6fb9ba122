/** Starts transient systemd units, which are outside the agent's sandbox and outlive the agent. */
import type { Execution, RunCommand } from "./run-program.ts";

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

/** Quotes a path for a unit's property. */
export const unitPath = (path: string): string => `"${path.replaceAll(/["\\]/g, "\\$&")}"`;

export interface TransientUnit {
  /** By default, systemd makes one up. */
  name?: string;
  description?: string;
  /** Such as `Nice=10`. */
  properties?: readonly string[];
  /** A unit gets systemd's environment instead of ours. */
  environment?: Readonly<Record<string, string>>;
  /** Start a shell through `/usr/bin/env`, or SELinux takes the unit for an init script, and confines the programs that it runs. */
  command: readonly string[];
  /** When `systemd-run` returns. The default is `started`. With `exited`, it has the program's exit code. */
  returns?: keyof typeof waitFlags;
  /** A failed unit stays loaded until `systemctl reset-failed`, so that its result can be read. */
  keepsFailure?: boolean;
}

const waitFlags = { queued: ["--no-block"], started: [], exited: ["--wait", "--service-type=exec"] };

/** The command line that starts the unit. */
export function systemdRun(unit: TransientUnit): [program: string, ...args: string[]] {
  const { name, description, properties = [], environment = {}, returns = "started" } = unit;
  return [
    "systemd-run",
    "--quiet",
    ...(unit.keepsFailure ? [] : ["--collect"]),
    ...waitFlags[returns],
    ...(name === undefined ? [] : [`--unit=${name}`]),
    ...(description === undefined ? [] : [`--description=${description}`]),
    ...properties.map((property) => `--property=${property}`),
    ...Object.entries(environment).map(([variable, value]) => `--setenv=${variable}=${value}`),
    "--",
    ...unit.command,
  ];
}

/** Without an exit code, the unit may have started all the same. */
export function startUnit(run: RunCommand, unit: TransientUnit): Promise<Execution> {
  const [program, ...args] = systemdRun(unit);
  return run(program, args);
}
