/** Writes the times that can be restored. */
import type { TimeRange } from "./restorable.ts";

/** In whole seconds that lie within the ranges, so that an admin can type any of them. */
export function rangesText(ranges: readonly TimeRange[], timeText: (at: number) => string): string[] {
  return ranges.flatMap(({ from, to }) => {
    const [first, last] = [
      Math.ceil(from / 1_000) * 1_000,
      to === null ? null : Math.floor(to / 1_000) * 1_000,
    ];
    return first > (last ?? first) ? [] : `${timeText(first)} to ${last === null ? "now" : timeText(last)}`;
  });
}
