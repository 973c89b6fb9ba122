/** Condenses a service's history into an availability strip. */
import { type ServiceState, worstState } from "../services/index.ts";
import type { StatePeriod, TimeRange } from "./periods.ts";

const parts = 48;

/** The worst state in each equal part of the range, so that a short outage stays visible. */
export function stripOf(periods: readonly StatePeriod[], { from, to }: TimeRange): ServiceState[] {
  if (from >= to) return [];
  const recent = periods.filter((period) => period.to > from);
  const startOf = (part: number): number => from + ((to - from) * part) / parts;
  return Array.from(
    { length: parts },
    (_, part) =>
      worstState(recent.filter((period) => period.to > startOf(part) && period.from < startOf(part + 1))) ??
      "unknown",
  );
}

/** Like `stripOf`, but null for the parts before `startedAt`, so that the strips of old and new services share one time axis. */
export function alignedStripOf(
  periods: readonly StatePeriod[],
  range: TimeRange,
  startedAt: number,
): (ServiceState | null)[] {
  const partMs = (range.to - range.from) / parts;
  const counted = periods
    .filter(({ to }) => to > Math.max(startedAt, range.from))
    .map((period) => (period.from < startedAt ? { ...period, from: startedAt } : period));
  return stripOf(counted, range).map((state, part) =>
    range.from + partMs * (part + 1) <= startedAt ? null : state,
  );
}
