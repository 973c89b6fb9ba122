/** Watches for local file systems whose writes wait, while their device completes none. It spawns nothing and writes nothing. */

import { rmdir } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "@bulkhead/runtime";
import { orNull, textOf } from "../base/system-files.ts";
import { statFilesOf } from "./block-devices.ts";

/** Just below two periods of the inventory. */
const stalledMs = 9_000;

/** The counters of each device below a mount point, in the kernel's format. */
const deviceStats = (path: string): string[] => statFilesOf(path).map(textOf);

export function stalledDiskReader(
  clock: Pick<Clock, "monotonicMs">,
  mounts: () => string[],
  statsOf = deviceStats,
): () => string[] {
  let waiting = new Map<string, { path: string; completed: string; since: number }>();
  let tested: { path: string; since: number } | null = null;

  /**
   * A frozen file system sends its device nothing. But even the removal of a missing directory waits for it, also through the sandbox's
   * read-only mounts. Only one waits at a time, because it takes one of Node's threads.
   */
  async function test(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      tested = { path, since: clock.monotonicMs() };
      await rmdir(join(path, ".bulkhead-check")).catch(() => undefined);
    }
    tested = null;
  }

  return () => {
    const [now, paths] = [clock.monotonicMs(), orNull(mounts) ?? []];
    const before = waiting;
    waiting = new Map();
    for (const path of paths) {
      const frozenSince = tested?.path === path ? tested.since : null;
      const [first = "", ...others] = statsOf(path);
      for (const [index, stats] of [first, ...others].entries()) {
        const { 0: reads, 4: writes, 8: inFlight = "0", 11: discards } = stats.trim().split(/\s+/);
        if (frozenSince === null && inFlight === "0") continue;
        const completed = frozenSince === null ? `${reads} ${writes} ${discards}` : `${writes}`;
        const key = `${index} ${path}`;
        const last = before.get(key);
        waiting.set(
          key,
          last?.completed === completed
            ? last
            : { path, completed, since: last ? now : (frozenSince ?? now) },
        );
      }
    }
    if (tested === null) void test(paths);
    const stalled = [...waiting.values()].filter(({ since }) => now - since >= stalledMs);
    return [...new Set(stalled.map(({ path }) => path))];
  };
}
