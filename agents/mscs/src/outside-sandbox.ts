/**
 * The one way out of the agent's own service. systemd keeps /usr, the devices, the home directories, raw sockets and other
 * users' processes from it; Pacemaker runs without such walls. So what has to write there, and what foretells whether Pacemaker can
 * do something, runs in a passing unit beside the service.
 */
import type { Execute } from "@bulkhead/pacemaker";

/** As long as `execute` gives a program that names no limit. */
const usualLimitMs = 15_000;

/**
 * `run`, beyond the walls. Input goes along as a socket: a program may read it, but cannot open it as /dev/stdin. `isService`: this
 * process was started by systemd itself, which tells a service its process id; elsewhere there is no wall.
 */
export function outside(
  run: Execute,
  isService = process.env["SYSTEMD_EXEC_PID"] === `${process.pid}`,
): Execute {
  if (!isService) return run;
  return (program, args, options = {}) => {
    const limitMs = options.timeoutMs ?? usualLimitMs;
    const unit = [
      "--wait",
      "--pipe",
      "--collect",
      "--quiet",
      "--service-type=exec",
      // A unit outlives the one who waits for it, and has systemd's environment instead of ours.
      `--property=RuntimeMaxSec=${limitMs}ms`,
      "--setenv=LC_ALL=C",
      ...(options.timeZone === undefined ? [] : [`--setenv=TZ=${options.timeZone}`]),
    ];
    // systemd puts variables into the command line of a unit.
    const command = [program, ...args].map((word) => word.replaceAll("$", "$$$$"));
    return run("systemd-run", [...unit, "--", ...command], { ...options, timeoutMs: limitMs });
  };
}
