/** Waits for the fleet's state to give an answer. */
import { outsideVerdictMaxMs } from "@bulkhead/core/services";
import type { MscsServiceOptions } from "./pairs.ts";

/** The first result other than null. Null after the time limit, or when the controller stops. */
export async function firstOf<T>(
  { feed, clock, stopping }: MscsServiceOptions,
  read: () => T | null,
  limitMs = outsideVerdictMaxMs,
): Promise<T | null> {
  const limit = new AbortController();
  const cancel = clock.after(limitMs, () => limit.abort());
  try {
    for await (const _ of feed.ticks(AbortSignal.any([limit.signal, stopping]), 20)) {
      const result = read();
      if (result !== null) return result;
    }
    return null;
  } finally {
    cancel();
  }
}
