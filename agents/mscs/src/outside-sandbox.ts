/**
 * The only way to run a program outside the agent's sandbox. systemd hides /usr, devices, home directories,
 * raw sockets and other users' processes from the agent, but Pacemaker has no such restrictions. Programs
 * that need that access, or that predict what Pacemaker can do, run in a transient unit instead.
 */
import type { Execute } from "@bulkhead/pacemaker";

/** The same default timeout as `execute`. */
const defaultTimeoutMs = 15_000;

/** True if systemd started this process directly. Otherwise there is no sandbox. */
export const runsAsService = (): boolean => process.env["SYSTEMD_EXEC_PID"] === `${process.pid}`;

/**
 * Wraps `run` to execute outside the sandbox. Stdin is passed as a socket, so a program can read it but
 * cannot open /dev/stdin.
 */
export function unsandboxed(run: Execute, isService = runsAsService()): Execute {
  if (!isService) return run;
  return (program, args, options = {}) => {
    const limitMs = options.timeoutMs ?? defaultTimeoutMs;
    const unit = [
      "--wait",
      "--pipe",
      "--collect",
      "--quiet",
      "--service-type=exec",
      // The default is the command line, and a line break in it would corrupt the unit file.
      "--description=Bulkhead agent helper",
      // A unit outlives the process that waits for it, and gets systemd's environment instead of ours.
      `--property=RuntimeMaxSec=${limitMs}ms`,
      "--setenv=LC_ALL=C",
      ...(options.timeZone === undefined ? [] : [`--setenv=TZ=${options.timeZone}`]),
    ];
    // Escape `$`, because systemd expands variables in a unit's command line.
    const command = [program, ...args].map((word) => word.replaceAll("$", "$$$$"));
    return run("systemd-run", [...unit, "--", ...command], { ...options, timeoutMs: limitMs });
  };
}
