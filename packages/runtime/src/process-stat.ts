/** Reads a process's entry in /proc. See proc_pid_stat(5). */
import { readFileSync } from "node:fs";

/** Linux truncates process names to 15 characters. */
export const nameLimit = 15;

const flags = { forkedWithoutExec: 0x40, kernelThread: 0x20_0000 };

interface ProcessStat {
  name: string;
  /** The kernel's letter, such as Z for a zombie, or T for a process that a signal has stopped. */
  state: string;
  parent: number;
  session: number;
  /** A copy of its parent, which has not started another program. */
  isFork: boolean;
  isKernelThread: boolean;
  threads: number;
  /** Clock ticks since the boot. Distinguishes a process from a later one with the same ID. */
  startTicks: number;
}

/** Null if the process is gone, or hidden from this one. */
export function processStat(pid: number | string, procPath = "/proc"): ProcessStat | null {
  try {
    // /proc involves no disk I/O, and an asynchronous read through the thread pool costs several times as much.
    return parseStat(readFileSync(`${procPath}/${pid}/stat`, "utf8"));
  } catch {
    return null;
  }
}

function parseStat(stat: string): ProcessStat | null {
  // The name is in parentheses, and can contain any character.
  const end = stat.lastIndexOf(")");
  if (end < 0) return null;
  const rest = stat.slice(end + 2).split(" ", 20);
  // Numbered as in the manual page.
  const field = (number: number): number => Number(rest[number - 3]);
  return {
    name: stat.slice(stat.indexOf("(") + 1, end),
    state: stat.charAt(end + 2),
    parent: field(4),
    session: field(6),
    isFork: (field(9) & flags.forkedWithoutExec) !== 0,
    isKernelThread: (field(9) & flags.kernelThread) !== 0,
    threads: field(20),
    startTicks: field(22),
  };
}
