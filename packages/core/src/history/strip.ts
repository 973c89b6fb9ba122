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
