/** Interprets what systemd reports about a worker's timer. */
import type { TimerSettings } from "@bulkhead/core/wlbs";
import { activityOf, isWorking, type Properties } from "./unit-facts.ts";

const unitsMs = new Map([
  ["y", 31_557_600_000],
  ["month", 2_629_800_000],
  ["w", 604_800_000],
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["min", 60_000],
  ["s", 1_000],
  ["ms", 1],
]);

/** For example "1d 2h 30.500000s". */
function spanMs(text: string): number {
  const parts = [...text.matchAll(/([\d.]+)([a-z]+)/g)];
  return parts.reduce((sum, [, count, unit = ""]) => sum + Number(count) * (unitsMs.get(unit) ?? 0), 0);
}

/** Each trigger has a line such as `{ OnBootUSec=15min ; next_elapse=0 }`. */
function triggers({ TimersMonotonic = "", TimersCalendar = "" }: Properties, kinds: string): string[] {
  const pattern = new RegExp(`\\{ On(?:${kinds})(?:U?Sec)?=(.+?) ;`, "g");
  return [...`${TimersMonotonic}\n${TimersCalendar}`.matchAll(pattern)].map(([, value = ""]) => value);
}

export function timerSettings(timer: Properties): TimerSettings {
  const shortest = (kinds: string): number | null => {
    const spans = triggers(timer, kinds).filter((text) => text !== "infinity");
    return spans.length === 0 ? null : Math.min(...spans.map(spanMs));
  };
  return {
    isPersistent: timer["Persistent"] === "yes",
    calendars: triggers(timer, "Calendar"),
    afterBootMs: shortest("Boot|Startup"),
    afterStartMs: shortest("Active"),
    intervalMs: shortest("UnitActive|UnitInactive"),
  };
}

/** How long ago the service last began, or ended if the timer counts from there. Null if systemd knows of no run. */
export function ranMsAgo(timer: Properties, service: Properties, monotonicMs: number): number | null {
  const countsFromEnd = triggers(timer, "UnitInactive").length > 0;
  // Once its timer has stopped, systemd forgets a service as soon as it ends.
  if (countsFromEnd && activityOf(timer) === "inactive" && isWorking(service)) return 0;
  const { InactiveExitTimestampMonotonic: began = "0", InactiveEnterTimestampMonotonic: ended = "0" } =
    service;
  const atUs = Math.max(Number(began), countsFromEnd ? Number(ended) : 0);
  return atUs > 0 ? monotonicMs - atUs / 1_000 : null;
}

/** The earliest time in the output of `systemd-analyze calendar`, in epoch ms. Null if the calendars never elapse again. */
export function nextElapse(output: string): number | null {
  const times = [...output.matchAll(/(?:Next elapse|\(in UTC\)): \S+ (\S+) (\S+) UTC$/gm)];
  return times.length === 0 ? null : Math.min(...times.map(([, day, time]) => Date.parse(`${day}T${time}Z`)));
}
