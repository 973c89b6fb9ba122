/** Tries again until nothing is thrown. Unlike Vitest's, it also works in a program of its own. */
import { setTimeout as pause } from "node:timers/promises";

export async function waitFor<T>(check: () => T | Promise<T>): Promise<T> {
  for (const until = performance.now() + 45_000; ; await pause(50)) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > until) throw error;
    }
  }
}
