/** Availability: the part of the measured time in which a service served all its clients. */
import { forEachWithin, type StatePeriod, type TimeRange } from "./periods.ts";

/** The durations add up to the range. */
export interface Availability {
  /** Up, or degraded only by lost redundancy. */
  upMs: number;
  /** Degraded so that some clients failed. */
  partialMs: number;
  downMs: number;
  /** Off on purpose, which is neither uptime nor downtime. */
  offMs: number;
  /** Time without evidence, which is neither uptime nor downtime. */
  unknownMs: number;
  /** Uptime divided by uptime, partial outages and downtime; null if there is none of these. */
  ratio: number | null;
}

/** The total to which time in this state adds. */
export function availabilityKey({
  state,
  affectsClients,
}: Pick<StatePeriod, "state" | "affectsClients">): Exclude<keyof Availability, "ratio"> {
  if (state === "degraded") return affectsClients ? "partialMs" : "upMs";
  return `${state}Ms`;
}

export function availabilityOf(recorded: readonly StatePeriod[], range: TimeRange): Availability {
  const totals = {
    upMs: 0,
    partialMs: 0,
    downMs: 0,
    offMs: 0,
    unknownMs: Math.max(0, range.to - range.from),
  };
  forEachWithin(recorded, range, (period, from, to) => {
    if (period.state === "unknown") return;
    totals.unknownMs -= to - from;
    totals[availabilityKey(period)] += to - from;
  });
  const measuredMs = totals.upMs + totals.partialMs + totals.downMs;
  return { ...totals, ratio: measuredMs === 0 ? null : totals.upMs / measuredMs };
}

/** For example "99.95 %". Rounds down, so that any downtime shows. */
export function availabilityText({ upMs, partialMs, downMs, ratio }: Availability): string {
  if (ratio === null) return "–";
  if (ratio === 1) return "100 %";
  return `${(Math.floor((upMs * 10_000) / (upMs + partialMs + downMs)) / 100).toFixed(2)} %`;
}
