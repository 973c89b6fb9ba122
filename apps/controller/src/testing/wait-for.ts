/** Retries until the check stops throwing. Unlike Vitest's version, it also works in standalone programs. */
import { setTimeout as pause } from "node:timers/promises";
import { totalSkippedMs } from "./test-clock.ts";

/** A check is usually an API call. In a long wait, 20 of them a second would take the CPU from the other tests. */
const pauseAfter = (waitedMs: number): number => Math.min(Math.max(50, waitedMs / 4), 250);

/** Time that is skipped during the wait counts toward its limit. */
export async function waitFor<T>(check: () => T | Promise<T>, limitMs = 45_000): Promise<T> {
  const [begin, skippedBeforeMs] = [performance.now(), totalSkippedMs()];
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() - begin + totalSkippedMs() - skippedBeforeMs > limitMs) throw error;
    }
    await pause(pauseAfter(performance.now() - begin));
  }
}
