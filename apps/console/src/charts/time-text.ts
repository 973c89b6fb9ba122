/** Times in charts and histories, in the browser's time zone. */
import { historyRanges, type TimeRange } from "@bulkhead/core/history";

const clock = { hour: "2-digit", minute: "2-digit", hour12: false } as const;
const date = { month: "short", day: "numeric" } as const;
const formats = {
  clock: new Intl.DateTimeFormat("en-GB", clock),
  date: new Intl.DateTimeFormat("en-GB", { ...date, ...clock }),
  exact: new Intl.DateTimeFormat("en-GB", { ...date, ...clock, second: "2-digit" }),
  seconds: new Intl.DateTimeFormat("en", { ...clock, second: "2-digit" }),
};

export const exactTimeText = (at: number): string => formats.exact.format(at);

export const timeOfDayText = (at: number): string => formats.seconds.format(at);

export const dateTimeText = (at: number): string => formats.date.format(at);

/** Includes the date only if the range is longer than about a day. */
export function axisTimeText({ from, to }: TimeRange, at: number): string {
  return formats[to - from > 2 * historyRanges.day ? "date" : "clock"].format(at);
}
