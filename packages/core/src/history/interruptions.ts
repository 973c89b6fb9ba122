/** What a stretch of planned work cost a service's clients, from the same records as its availability. */
import { availabilityOf } from "./availability.ts";
import { periodsWithin, type StatePeriod, type TimeRange } from "./periods.ts";

export interface RecordedInterruption {
  service: string;
  longestMs: number;
  /** Downtime and partial outages. */
  totalMs: number;
  /** Its state was unknown for some of the time. */
  hasGaps: boolean;
}

export function interruptionOf(
  service: string,
  recorded: readonly StatePeriod[],
  range: TimeRange,
): RecordedInterruption {
  const { downMs, partialMs, unknownMs } = availabilityOf(recorded, range);
  let [longestMs, stretchMs] = [0, 0];
  for (const { affectsClients, from, to } of periodsWithin(recorded, range)) {
    stretchMs = affectsClients ? stretchMs + to - from : 0;
    longestMs = Math.max(longestMs, stretchMs);
  }
  return { service, longestMs, totalMs: downMs + partialMs, hasGaps: unknownMs > 0 };
}

/** A sentence, or null if no client was affected. */
export function interruptionsText(all: readonly RecordedInterruption[]): string | null {
  const parts = all
    .filter(({ totalMs }) => totalMs > 0)
    .map(({ service, totalMs }) => `${service} for ${(totalMs / 1000).toFixed(1)} s`);
  return parts.length === 0 ? null : `Clients waited or failed: ${parts.join(", ")}.`;
}
