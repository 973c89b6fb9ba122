/**
 * Gives the agent CPU priority over the host's services. If a heartbeat or a renewal has to wait for a busy web
 * server, the host loses its lease and then its buckets.
 */
import { readdirSync, writeFileSync } from "node:fs";
import { setPriority } from "node:os";
import { type Logger, processStat, type RunCommand } from "@bulkhead/runtime";

/** Comparable to the kernel's own helper threads. -20 is left for emergency use. */
const niceness = -15;

/**
 * Affects every thread of this process and any child that it starts later (nft). Without CAP_SYS_NICE the agent
 * still works, but with less headroom.
 */
export function raiseProcessPriority(): void {
  for (const thread of readdirSync("/proc/self/task"))
    ignoreErrors(() => setPriority(Number(thread), niceness));
  // Linux schedules whole sessions against each other (sched(7), "The autogroup feature"), and nice values apply
  // only within a session. Raising a shared session would favor its other processes too.
  if (processStat("self")?.session === process.pid)
    ignoreErrors(() => writeFileSync("/proc/self/autogroup", `${niceness}`));
}

/** The lowest real-time priority: ahead of every ordinary process, behind the kernel's helper threads. */
const realTimePriority = "1";

/**
 * Gives one thread, and the nft that it starts, real-time priority (SCHED_RR, sched(7)). It cannot starve the machine:
 * the kernel reserves 5 % of CPU time for others (sched_rt_runtime_us, left unchanged), and an unresponsive thread is
 * terminated. Falls back to nice without the capability, chrt (util-linux) or `--single-threaded`.
 */
export async function raiseThreadPriority(
  tid: number,
  { run, log }: { run: RunCommand; log: Logger },
): Promise<void> {
  const logFallback = (why: string): void =>
    log.info({ why }, "real-time priority is unavailable for heartbeats; using nice instead");
  // Otherwise the thread can wait for V8's helper threads while starving them, for a second or more.
  if (!process.execArgv.includes("--single-threaded"))
    return logFallback("Node.js was started without --single-threaded");
  const { code, stderr } = await run("chrt", ["--rr", "-p", realTimePriority, String(tid)]);
  if (code !== 0) logFallback(code === null ? "chrt is not installed" : stderr.trim());
}

/** Ignores failures: the user may be unprivileged, a thread may have exited, or the kernel may lack autogroups. */
function ignoreErrors(attempt: () => void): void {
  try {
    attempt();
  } catch {
    // The only effect is less headroom.
  }
}
