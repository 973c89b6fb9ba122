/** Watches for local file systems whose writes wait, while their device completes none. It spawns nothing and writes nothing. */
import { statSync } from "node:fs";
import { rmdir } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "@bulkhead/runtime";
import { orNull, textOf } from "../base/system-files.ts";

/** Just below two periods of the inventory. */
const stalledMs = 9_000;

/** Empty for a file system without a single device, such as ZFS. */
function deviceStats(path: string): string[] {
  const number = orNull(() => statSync(path).dev) ?? 0;
  const device = `${(number >>> 8) & 0xfff}:${(number & 0xff) | ((number >>> 12) & 0xfff00)}`;
  return textOf(`/sys/dev/block/${device}/stat`).trim().split(/\s+/);
}

export function stalledDiskReader(clock: Pick<Clock, "monotonicMs">, mounts: () => string[]): () => string[] {
  let waiting = new Map<string, { completed: string; since: number }>();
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
    waiting = new Map(
      paths.flatMap((path) => {
        const { 0: reads, 4: writes, 8: inFlight = "0" } = deviceStats(path);
        const since = tested?.path === path ? tested.since : inFlight === "0" ? null : now;
        const completed = tested?.path === path ? `${writes}` : `${reads} ${writes}`;
        const before = waiting.get(path);
        return since === null
          ? []
          : [[path, before?.completed === completed ? before : { completed, since: before ? now : since }]];
      }),
    );
    if (tested === null) void test(paths);
    return [...waiting].flatMap(([path, { since }]) => (now - since >= stalledMs ? path : []));
  };
}
