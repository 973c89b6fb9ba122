/** Identifies processes by PID and start time, so that a reused PID is never mistaken for the old process. */
import fs from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

export interface ProcessMark {
  pid: number;
  /** Clock ticks since boot; null if the process or /proc does not exist. */
  startTime: string | null;
}

export function processMark(pid: number): ProcessMark {
  return { pid, startTime: statOf(pid)?.[19] ?? null };
}

/** A zombie counts as dead. */
export function isAlive({ pid, startTime }: ProcessMark): boolean {
  if (process.platform === "linux") {
    const stat = statOf(pid);
    return stat !== null && stat[0] !== "Z" && startTime !== null && stat[19] === startTime;
  }
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

/** The fields after the process name, which can contain spaces and parentheses. The state is at index 0, the start time at 19. */
function statOf(pid: number): string[] | null {
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, "utf8");
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  } catch {
    return null;
  }
}

/** Waits `graceMs` for the processes to exit, then sends SIGTERM, then SIGKILL. */
export async function stopProcesses(marks: ProcessMark[], graceMs: number): Promise<void> {
  const waits = [
    [null, graceMs],
    ["SIGTERM", 10_000],
    ["SIGKILL", 5_000],
  ] as const;
  for (const [signal, waitMs] of waits) {
    for (const { pid } of marks.filter(isAlive)) if (signal) trySignal(pid, signal);
    for (let waitedMs = 0; waitedMs < waitMs && marks.some(isAlive); waitedMs += 100) await pause(100);
    if (!marks.some(isAlive)) return;
  }
}

function trySignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has already exited.
  }
}
