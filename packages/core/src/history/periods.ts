/** A service's states over time. */
import type { ServiceState } from "../services/index.ts";

/** Epoch milliseconds. `to` is exclusive. */
export interface TimeRange {
  from: number;
  to: number;
}

/** A stretch of time in one state. An ongoing period ends at the time of the latest evidence. */
export interface StatePeriod extends TimeRange {
  state: ServiceState;
  /** Always true if down. If degraded, it means a partial outage: some clients failed. */
  affectsClients: boolean;
  reason: string;
}

const noRecord = {
  state: "unknown",
  affectsClients: false,
  reason: "the controller was not running, or the service was not deployed",
} as const;

/**
 * Covers the range exactly once, oldest first. Time without a record is `unknown`. Where records overlap, the one that began later
 * applies, and of two that began together, the later one in the list.
 */
export function periodsWithin(recorded: readonly StatePeriod[], range: TimeRange): StatePeriod[] {
  const periods: StatePeriod[] = [];
  let covered = range.from;
  const fillUntil = (to: number): void => {
    if (to > covered) periods.push({ ...noRecord, from: covered, to });
  };
  forEachWithin(recorded, range, ({ state, affectsClients, reason }, from, to) => {
    fillUntil(from);
    const last = periods.at(-1);
    // Without a moment of service between them, two outages are one.
    if (state === "down" && last?.state === "down") last.to = to;
    else periods.push({ state, affectsClients, reason, from, to });
    covered = to;
  });
  fillUntil(range.to);
  return periods;
}

/** Visits the part of each record that applies in the range, oldest first. It copies no record, because there can be very many. */
export function forEachWithin(
  recorded: readonly StatePeriod[],
  range: TimeRange,
  visit: (period: StatePeriod, from: number, to: number) => void,
): void {
  recorded
    .toSorted((a, b) => a.from - b.from)
    .forEach((period, index, sorted) => {
      const from = Math.max(period.from, range.from);
      const to = Math.min(period.to, sorted[index + 1]?.from ?? range.to, range.to);
      if (to > from) visit(period, from, to);
    });
}

/** The periods in which no client was served. */
export function outagesOf(periods: readonly StatePeriod[]): StatePeriod[] {
  return periods.filter(({ state }) => state === "down");
}

/** A node's clock dates a failover, and may differ a little from the controller's. */
const clockSlackMs = 2_000;

/** The outage that overlaps most with the range, such as that of a failover. */
export function outageDuring(periods: readonly StatePeriod[], range: TimeRange): StatePeriod | undefined {
  const overlapMs = ({ from, to }: TimeRange): number => Math.min(to, range.to) - Math.max(from, range.from);
  return periods
    .filter((period) => period.state === "down" && overlapMs(period) > -clockSlackMs)
    .sort((a, b) => overlapMs(b) - overlapMs(a))[0];
}
