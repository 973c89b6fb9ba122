/** Reads a process's entry in /proc. See proc_pid_stat(5). */
import { readFileSync } from "node:fs";

/** Linux truncates process names to 15 characters. */
export const nameLimit = 15;

interface ProcessStat {
  name: string;
  /** The kernel's letter, such as Z for a zombie, or T for a process that a signal has stopped. */
  state: string;
  session: number;
  /** Clock ticks since the boot. */
  startTicks: number;
}

/** Null if the process is gone. */
export function processStat(pid: number | string): ProcessStat | null {
  try {
    // /proc involves no disk I/O, and an asynchronous read through the thread pool costs several times as much.
    return parseStat(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return null;
  }
}

function parseStat(stat: string): ProcessStat {
  // The name is in parentheses, and can contain any character.
  const end = stat.lastIndexOf(")");
  const fields = stat.slice(end + 2).split(" ", 20);
  return {
    name: stat.slice(stat.indexOf("(") + 1, end),
    state: fields[0] ?? "",
    session: Number(fields[3]),
    startTicks: Number(fields[19]),
  };
}
