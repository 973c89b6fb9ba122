/**
 * Checks every second whether the Pacemaker and Corosync daemons are running. A known process costs one small
 * read from /proc. All processes are scanned only when a daemon is missing.
 */
import { readFileSync } from "node:fs";
import { processesNamed } from "./daemons.ts";

export interface DaemonState {
  name: string;
  running: boolean;
}

export type DaemonCheck = (names: readonly string[]) => Promise<DaemonState[]>;

/** Minimum time between scans for missing daemons. On a large machine, a scan reads thousands of files. */
const scanIntervalMs = 3_000;

/** `nowMs` must be monotonic. `onFound` is called once for each process, so it also reveals a restart between two checks. */
export function createDaemonWatch(nowMs: () => number, onFound?: (name: string) => void): DaemonCheck {
  const pids = new Map<string, string>();
  let searchedAt = Number.NEGATIVE_INFINITY;

  return async (names) => {
    for (const name of names) {
      const pid = pids.get(name);
      if (pid !== undefined && !isStillRunning(pid, name)) pids.delete(name);
    }
    const missing = names.filter((name) => !pids.has(name));
    if (missing.length > 0 && nowMs() - searchedAt >= scanIntervalMs) {
      searchedAt = nowMs();
      for (const [name, pid] of await processesNamed(missing)) {
        pids.set(name, pid);
        onFound?.(name);
      }
    }
    return names.map((name) => ({ name, running: pids.has(name) }));
  };
}

/** A zombie (state Z) does not count as running. */
function isStillRunning(pid: string, name: string): boolean {
  try {
    // /proc involves no disk I/O, and an asynchronous read through the thread pool costs several times as
    // much.
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    return stat.includes(`(${name.slice(0, 15)})`) && !/\) Z /.test(stat);
  } catch {
    return false;
  }
}
