/** Formats the times and durations of incidents. */

import { duration } from "@bulkhead/core/format";
import type { Incident, IncidentProblem } from "@bulkhead/core/incidents";
import type { StateRole } from "@bulkhead/ui/state.tsx";

const day = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric", month: "short" });
const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });

export const clockText = (at: number): string => clock.format(at);

/** For example, "Tue 22 Dec, 02:13:05 to 02:19:10 (open for 6 min)". The end date is shown only if it differs. */
export function spanText({ beganAt, endedAt }: Pick<Incident, "beganAt" | "endedAt">, now: number): string {
  const began = `${day.format(beganAt).replace(",", "")}, ${clock.format(beganAt)}`;
  if (endedAt === null) return `since ${began} (open for ${duration(now - beganAt)})`;
  const isSameDay = day.format(beganAt) === day.format(endedAt);
  const end = `${isSameDay ? "" : `${day.format(endedAt).replace(",", "")}, `}${clock.format(endedAt)}`;
  return `${began} to ${end} (open for ${duration(endedAt - beganAt)})`;
}

/** Resolved problems are shown as healthy. */
export function problemRole({ severity, endedAt }: Pick<IncidentProblem, "severity" | "endedAt">): StateRole {
  if (endedAt !== null) return "ok";
  return severity === "error" ? "bad" : "warn";
}

/** Returns the incidents that are still open or were resolved in the last 24 hours. */
export function fromLast24Hours(incidents: readonly Incident[], now: number): Incident[] {
  return incidents.filter(({ endedAt }) => endedAt === null || now - endedAt < 24 * 3_600_000);
}
