/**
 * The only way to run a program outside the agent's sandbox. systemd hides /usr, devices, home directories,
 * raw sockets and other users' processes from the agent, but Pacemaker has no such restrictions. Programs
 * that need that access, or that predict what Pacemaker can do, run in a transient unit instead.
 */
import { defaultTimeoutMs, type Execute } from "./execute.ts";
import { type RunCommand, runWithLongTimeout } from "./run-program.ts";
import { runInTransientUnit, serviceDirectory } from "./transient-unit.ts";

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

export const runOutsideSandbox: RunCommand = async (file, args) => {
  const directory = serviceDirectory();
  if (directory === null) return runWithLongTimeout(file, args);
  // Skip programs that are not installed: each transient unit adds two lines to the journal.
  const versionCheck = await runWithLongTimeout(file, ["--version"]);
  if (versionCheck.code === null) return versionCheck;
  return runInTransientUnit({ directory, command: [file, ...args], timeoutMs: 60_000 }, (words) =>
    runWithLongTimeout("systemd-run", words),
  );
};

/** The agent's own cgroup has a high CPU weight and is protected from the OOM killer, so `nice` is not enough. */
const lowPriority = ["CPUWeight=1", "Nice=19", "IOSchedulingClass=idle", "OOMScoreAdjust=1000"];

export const runAtLowPriority: RunCommand = (file, args) => {
  const directory = serviceDirectory();
  if (directory === null) return runWithLongTimeout("nice", ["-n", "19", file, ...args]);
  return runInTransientUnit({ directory, command: [file, ...args], timeoutMs: 60_000 }, (words) =>
    runWithLongTimeout("systemd-run", [...lowPriority.map((each) => `--property=${each}`), ...words]),
  );
};
