/** Runs a command in a transient unit outside the agent's sandbox, where /run is writable and other users' processes are visible. */
import { type RunCommand, runInTransientUnit, runWithLongTimeout, serviceDirectory } from "@bulkhead/runtime";

export const runOutsideSandbox: RunCommand = async (file, args) => {
  const directory = serviceDirectory();
  if (directory === null) return runWithLongTimeout(file, args);
  // Skip programs that are not installed: each transient unit adds two lines to the journal.
  const versionCheck = await runWithLongTimeout(file, ["--version"]);
  if (versionCheck.exitCode === null) return versionCheck;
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
