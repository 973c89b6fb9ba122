/** Identifies the current boot of this machine or container. */

import { readFileSync } from "node:fs";
import { uptime } from "node:os";
import { assert } from "@bulkhead/core/fleet";
import { processStat } from "./process-stat.ts";

/** Both values use the start time of PID 1, because a container shares the kernel's boot ID and uptime. */
export function thisBoot(): { bootId: string; ageMs: number } {
  const kernel = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  const ticks = processStat(1)?.startTicks;
  assert(ticks !== undefined, "Process 1 is not visible in /proc.");
  return { bootId: `${kernel} ${ticks}`, ageMs: Math.round(uptime() * 1000 - ticks * 10) };
}
