/**
 * The only way to run a program outside the agent's sandbox. systemd hides /usr, devices, home directories,
 * raw sockets and other users' processes from the agent, but Pacemaker has no such restrictions. Programs
 * that need that access, or that predict what Pacemaker can do, run in a transient unit instead.
 */
import type { Execute } from "@bulkhead/pacemaker";
import { runInTransientUnit, serviceDirectory } from "@bulkhead/runtime";

/** The same default timeout as `execute`. */
const defaultTimeoutMs = 15_000;

/** True if systemd started this process directly. Otherwise there is no sandbox. */
export const runsAsService = (): boolean => process.env["SYSTEMD_EXEC_PID"] === `${process.pid}`;

/** Wraps `run` to execute outside the sandbox. */
export function unsandboxed(run: Execute, directory: string | null = serviceDirectory()): Execute {
  if (directory === null) return run;
  return (program, args, { timeoutMs = defaultTimeoutMs, ...options } = {}) =>
    runInTransientUnit({ ...options, directory, command: [program, ...args], timeoutMs }, (words) =>
      run("systemd-run", words, { timeoutMs }),
    );
}
