/**
 * Handles Ctrl-C and other stop signals: kills running setup commands, waits for uninterruptible work and refuses new work.
 * Then it calls the script's own stop function and exits.
 */
import type { ChildProcess } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { Canceled, print } from "./steps.ts";

const exitCodes = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 };
const programs = new Set<ChildProcess>();
const protectedWork = new Set<{ what: string; done: Promise<unknown> }>();
let isStopping = false;
let canceled: Promise<void> | null = null;

export function interrupted(): boolean {
  return isStopping;
}

/** Call before starting new work. Throws after a stop signal or `cancelWork`. Scripts print no errors after a stop signal. */
export function throwIfInterrupted(): void {
  if (canceled !== null) throw new Canceled("Interrupted.");
}

export function killOnInterrupt(child: ChildProcess): void {
  programs.add(child);
  const forget = () => programs.delete(child);
  child.once("close", forget).once("error", forget);
}

/** A stop signal waits for `work` to finish. `what` names it in the message. */
export async function uninterruptible<T>(what: string, work: () => Promise<T>): Promise<T> {
  const entry = { what, done: work() };
  protectedWork.add(entry);
  try {
    return await entry.done;
  } finally {
    protectedWork.delete(entry);
  }
}

/** Calls `stop` and exits on SIGINT, SIGTERM or SIGHUP; with `lifeline`, also when standard input closes. */
export function stopOnSignals(stop: () => Promise<void>, { lifeline = false } = {}): void {
  // Writes fail after the terminal is closed.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});
  const request = (exitCode: number) => {
    if (isStopping) return;
    isStopping = true;
    void cancelWork()
      .then(stop)
      .finally(() => process.exit(exitCode));
  };
  for (const [signal, exitCode] of Object.entries(exitCodes)) process.on(signal, () => request(exitCode));
  if (lifeline) process.stdin.on("end", () => request(exitCodes.SIGTERM)).resume();
}

/** Kills running commands, waits for uninterruptible work and refuses new work. */
export function cancelWork(): Promise<void> {
  canceled ??= stopPrograms();
  return canceled;
}

async function stopPrograms(): Promise<void> {
  for (const { what } of protectedWork)
    print(`\n  Waiting for ${what} to finish: interrupting it is not safe.`);
  for (const child of programs) child.kill("SIGTERM");
  await Promise.allSettled([...protectedWork].map(({ done }) => done));
  await programsExited(5_000);
  for (const child of programs) child.kill("SIGKILL");
  await programsExited(2_000);
}

/** The extra pause lets the callers of those programs release their locks. */
async function programsExited(limitMs: number): Promise<void> {
  for (let waitedMs = 0; programs.size > 0 && waitedMs < limitMs; waitedMs += 50) await pause(50);
  await pause(50);
}
