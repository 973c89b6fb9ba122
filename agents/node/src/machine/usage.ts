/** Answers `node.usage`. Nothing is sent until the controller asks, so an unwatched fleet has no traffic for it. */
import type { DiskUsage } from "@bulkhead/core/fleet";
import type { UsageReport } from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import { orNull } from "../base/system-files.ts";
import { type CpuTime, readCpuTime, readMemory } from "./cpu-memory.ts";
import { type UpdateCounterOptions, updateCounter } from "./pending-updates.ts";

/** CPU usage is the average since a sample that is between these two ages, or a little older. */
const sampleAgeMs = { min: 5_000, max: 30_000 };
const updatesEveryMs = 3_600_000;
/** These are memory. They still raise a problem when they fill up. */
const hiddenMounts = ["/run", "/dev/shm"];

export interface UsageOptions extends UpdateCounterOptions {
  clock: Pick<Clock, "nowMs" | "monotonicMs" | "after">;
  readDisks(): DiskUsage[];
}

type Sample = CpuTime & { atMs: number };

/** Runs until the process exits. */
export function watchUsage(options: UsageOptions): (skipsUpdates?: boolean) => UsageReport {
  const { root, clock, readDisks } = options;
  const updates = updateCounter(options);
  const sample = (): Sample => ({ ...readCpuTime(root), atMs: clock.monotonicMs() });
  let older = sample();
  let newer = older;
  const cpu = (): UsageReport["cpu"] => {
    const now = sample();
    if (now.atMs - newer.atMs >= sampleAgeMs.min) [older, newer] = [newer, now];
    const share = (now.busyMs - older.busyMs) / (Math.max(1, now.atMs - older.atMs) * now.cores);
    return { percent: Math.round(100 * Math.min(1, Math.max(0, share))), cores: now.cores };
  };
  const repeat = (periodMs: number, task: () => unknown): void =>
    void clock.after(periodMs, () => {
      orNull(task);
      repeat(periodMs, task);
    });
  repeat(sampleAgeMs.max, cpu);
  // Keeps the count ready for the first request after the daily download of the lists.
  repeat(updatesEveryMs, () => updates(false));
  return (skipsUpdates = false) => ({
    cpu: cpu(),
    memory: readMemory(root),
    disks: readDisks()
      .filter(({ path }) => !hiddenMounts.includes(path))
      .map(({ path, totalBytes, freeBytes }) => ({ path, usedBytes: totalBytes - freeBytes, totalBytes })),
    // The samples for charts must not keep the package manager busy.
    updates: skipsUpdates ? { state: "counting" } : updates(true),
  });
}
