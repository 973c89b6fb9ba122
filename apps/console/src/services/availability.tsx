/** A service's availability as a percentage, and its last day as a strip. */

import { type ServiceAvailability } from "@bulkhead/api";
import { duration } from "@bulkhead/core/format";
import { type Availability, availabilityText, historyRanges } from "@bulkhead/core/history";
import { clsx } from "clsx";

/** Height and pattern distinguish the states without color. */
const stripClasses = {
  up: "h-1/2 bg-ok",
  degraded: "h-3/4 bg-warn",
  down: "h-full bg-bad-fill",
  off: "h-1/4 bg-off",
  unknown: "hatched-dense h-full",
};

export function AvailabilityCell({
  past,
  range,
}: {
  past?: ServiceAvailability | undefined;
  range: "day" | "month";
}) {
  if (!past) return "–";
  return (
    <>
      {range === "day" ? (
        <span aria-hidden className="mb-1 flex h-4 min-w-32 items-end gap-px">
          {[...past.strip.entries()].map(([part, state]) => (
            <span key={part} className={clsx("flex-1", stripClasses[state])} />
          ))}
        </span>
      ) : null}
      <span className="block text-[12px] leading-4">
        {availabilityText(past[range])}{" "}
        <span className="text-muted">{breakdown(past[range], historyRanges[range])}</span>
      </span>
    </>
  );
}

/** Time that is not uptime, and the length of a young history, so that 100 % of a few minutes doesn't pass for a good month. */
function breakdown({ upMs, partialMs, downMs, offMs, unknownMs }: Availability, rangeMs: number): string {
  const parts = Object.entries({ down: downMs, partial: partialMs, off: offMs, unknown: unknownMs })
    .filter(([, ms]) => ms > 0)
    .map(([state, ms]) => `${duration(ms)} ${state}`);
  const totalMs = upMs + partialMs + downMs + offMs + unknownMs;
  const span = totalMs > 0 && Math.round(totalMs) < rangeMs ? ` in ${duration(totalMs)}` : "";
  return `${parts.length > 0 ? "· " : ""}${parts.join(", ")}${span}`;
}
