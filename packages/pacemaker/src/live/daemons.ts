/**
 * Finds running daemons through /proc, which is cheaper than
 * querying systemd every few seconds.
 */

import { writeFileSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { getPriority, setPriority } from "node:os";
import { setImmediate } from "node:timers/promises";
import { nameLimit, processStat } from "@bulkhead/runtime/machine";

export interface Daemon {
  name: string;
  running: boolean;
  /** Null if the daemon is not running. */
  pid: number | null;
}

/** Reports whether a process with each name is running in this PID namespace. */
export async function runningDaemons(names: readonly string[]): Promise<Daemon[]> {
  const present = await processesNamed(names);
  return names.map((name) => {
    const pid = present.get(name);
    return { name, running: pid !== undefined, pid: pid === undefined ? null : Number(pid) };
  });
}

/** A `nice` value: -20 is the highest priority, and 0 is the default. */
const daemonNiceness = -15;

/**
 * Raises a daemon's scheduling priority. Corosync runs with real-time priority, but qdevice and qnetd are
 * ordinary processes. On a heavily overloaded machine their one-second heartbeats arrive late, and the vote
 * is lost. Permission errors are ignored.
 */
export function raiseDaemonPriority({ pid }: Daemon): void {
  try {
    if (pid === null || getPriority(pid) <= daemonNiceness) return;
    setPriority(pid, daemonNiceness);
    // With autogroups (see sched(7)), Linux schedules sessions against each other, and niceness applies only
    // within a session.
    if (processStat(pid)?.session === pid) writeFileSync(`/proc/${pid}/autogroup`, String(daemonNiceness));
  } catch {
    // The process has exited, the container lacks the privilege, or the kernel has no autogroups.
  }
}

const lastPids = new Map<string, string>();

/** Maps names to the PIDs of running processes in this PID namespace. Scans all processes, unless the last ones still run. */
export async function processesNamed(names: readonly string[]): Promise<Map<string, string>> {
  const known = new Map<string, string>();
  for (const name of names) {
    const pid = lastPids.get(name);
    if (pid !== undefined && processName(pid) === name.slice(0, nameLimit)) known.set(name, pid);
  }
  const found = known.size === names.length ? known : await scanProcesses(names);
  for (const [name, pid] of found) lastPids.set(name, pid);
  return found;
}

/** Reading this many processes blocks the event loop for a few milliseconds. */
const batchSize = 200;

async function scanProcesses(names: readonly string[]): Promise<Map<string, string>> {
  const pids = (await readdir("/proc")).filter((entry) => /^\d+$/.test(entry));
  const present = new Map<string, string>();
  for (const [index, pid] of pids.entries()) {
    if (index % batchSize === batchSize - 1) await setImmediate();
    present.set(processName(pid), pid);
  }
  return new Map(
    names.flatMap((name) => {
      const pid = present.get(name.slice(0, nameLimit));
      return pid === undefined ? [] : [[name, pid] as const];
    }),
  );
}

/** Returns an empty string if the process has exited or is a zombie. */
function processName(pid: string): string {
  const stat = processStat(pid);
  return stat === null || stat.state === "Z" ? "" : stat.name;
}
