/**
 * Checks every second whether the Pacemaker and Corosync daemons are running. A known process costs one small
 * read from /proc. All processes are scanned only when a daemon is missing.
 */
import { nameLimit, processStat } from "@bulkhead/runtime/machine";
import { processesNamed } from "./daemons.ts";

export interface DaemonState {
  name: string;
  running: boolean;
}

export type DaemonCheck = (names: readonly string[]) => Promise<DaemonState[]>;

/** Minimum time between scans for missing daemons. On a large machine, a scan reads thousands of files. */
const scanIntervalMs = 3_000;

/** pacemakerd starts all its daemons within this many clock ticks, which is a second. */
const togetherTicks = 100;

/**
 * `nowMs` must be monotonic. `onRestart` is called once for each process that has replaced an earlier one, also between two
 * checks. The first one that this watch sees counts unless it started together with `sibling`. `onFrozen` is called in every check
 * for each daemon that a signal has stopped.
 */
export function createDaemonWatch(
  nowMs: () => number,
  watched?: { name: string; sibling: string; onRestart(): void },
  onFrozen?: () => void,
): DaemonCheck {
  const pids = new Map<string, string>();
  let wasSeen = false;
  let searchedAt = Number.NEGATIVE_INFINITY;

  return async (names) => {
    for (const name of names) {
      const pid = pids.get(name);
      const state = pid === undefined ? null : stateOf(pid, name);
      if (state === null || state === "Z") pids.delete(name);
      if (state === "T") onFrozen?.();
    }
    const missing = names.filter((name) => !pids.has(name));
    if (missing.length > 0 && nowMs() - searchedAt >= scanIntervalMs) {
      searchedAt = nowMs();
      const found = new Map(await processesNamed(missing));
      for (const [name, pid] of found) pids.set(name, pid);
      if (watched && found.has(watched.name)) {
        const apart = Math.abs(startTicks(pids.get(watched.name)) - startTicks(pids.get(watched.sibling)));
        if (wasSeen || !(apart <= togetherTicks)) watched.onRestart();
        wasSeen = true;
      }
    }
    return names.map((name) => ({ name, running: pids.has(name) }));
  };
}

/** Null if the process is gone, or its ID belongs to another program now. */
function stateOf(pid: string, name: string): string | null {
  const stat = processStat(pid);
  return stat?.name === name.slice(0, nameLimit) ? stat.state : null;
}

/** NaN if the process is gone. */
function startTicks(pid: string | undefined): number {
  return (pid === undefined ? null : processStat(pid))?.startTicks ?? Number.NaN;
}
