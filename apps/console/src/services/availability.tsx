/** A service's availability as a percentage, and its last day as a strip. */

import { type ServiceAvailability } from "@bulkhead/api";
import { duration } from "@bulkhead/core/format";
import { type Availability, availabilityText, historyRanges } from "@bulkhead/core/history";

/** Height and pattern distinguish the states without color. */
const stripClasses = {
  up: "h-1/2 bg-ok",
  degraded: "h-3/4 bg-warn",
  down: "h-full bg-bad-fill",
  off: "h-1/4 bg-off",
  unknown: "hatched-dense h-full",
};

/** A shorter gap has no room for its label. */
const labeledMarksMin = 16;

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
      {range === "day" ? <DayStrip halfHours={past.halfHours} /> : null}
      <span className="block text-[12px] leading-4">
        {availabilityText(past[range])}{" "}
        <span className="text-muted">{breakdown(past[range], historyRanges[range])}</span>
      </span>
    </>
  );
}

/** One mark for each half hour, so that the same time is in the same place in every row. */
function DayStrip({ halfHours }: Pick<ServiceAvailability, "halfHours">) {
  const missing = halfHours.filter((state) => state === null).length;
  return (
    <span
      aria-hidden
      data-strip
      className="mb-1 grid h-4 min-w-36 items-end gap-x-px"
      style={{ gridTemplateColumns: `repeat(${halfHours.length}, minmax(0, 1fr))` }}
    >
      {missing > 0 ? (
        <span
          title="No data: the history begins when the service first works"
          className="h-full overflow-hidden border-b border-dashed border-faint text-center text-[11px] leading-[14px] text-muted"
          style={{ gridColumn: `span ${missing}` }}
        >
          {missing >= labeledMarksMin ? "no data" : null}
        </span>
      ) : null}
      {[...halfHours.entries()].map(([part, state]) =>
        state === null ? null : <span key={part} className={stripClasses[state]} />,
      )}
    </span>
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
