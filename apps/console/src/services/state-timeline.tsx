/** A service's states as a bar, with its deployments and incidents above it. */
import type { HistoryMarker, ServicePeriods } from "@bulkhead/api";
import { stateLabels } from "@bulkhead/api/conditions";
import { duration, plural } from "@bulkhead/core/format";
import type { StatePeriod } from "@bulkhead/core/history";
import { clsx } from "clsx";
import { plotInsetPx } from "../charts/chart-layout.ts";
import { axisTimeText, exactTimeText } from "../charts/time-text.ts";
import { Link } from "../link.tsx";
import { MarkerIcon, markerLabel, markerPath } from "./markers.tsx";

/** Height and pattern distinguish the states without color. A short outage is drawn on top, and wide enough to see. */
const barClasses: Record<StatePeriod["state"], string> = {
  up: "h-1/4 bg-ok",
  degraded: "z-10 h-3/5 min-w-0.5 bg-warn",
  down: "z-20 h-full min-w-[3px] bg-bad-fill",
  off: "h-3/5 min-w-0.5 border border-off bg-surface",
  unknown: "hatched-dense h-full opacity-50",
};

const markerRows = [
  ["deployment", "Deployed"],
  ["incident", "Incidents"],
] as const;

export function StateTimeline({
  history,
  markers,
}: {
  history: ServicePeriods;
  markers: readonly HistoryMarker[];
}) {
  const { from, to, periods, outages } = history;
  const missingMs = (periods[0]?.from ?? to) - from;
  const percent = (ms: number) => `${(Math.max(0, ms) / Math.max(1, to - from)) * 100}%`;
  return (
    <div
      className="grid items-center gap-y-1 text-[12px] text-muted"
      style={{ gridTemplateColumns: `${plotInsetPx.left}px minmax(0, 1fr)`, paddingRight: plotInsetPx.right }}
    >
      {markerRows.map(([kind, label]) => (
        <div key={kind} className="contents">
          <span>{label}</span>
          <div className="relative h-6">
            {markers
              .filter((marker) => marker.kind === kind)
              .map((marker) => (
                <MarkerLink key={marker.id} marker={marker} left={percent(marker.at - from)} />
              ))}
          </div>
        </div>
      ))}
      <span>State</span>
      <div
        role="img"
        aria-label={`State over time: ${plural(outages.length, "outage")}`}
        className="relative isolate h-8 bg-sunken"
      >
        {missingMs > 0 ? (
          <span
            title="No data: the history begins when the service first works"
            className="absolute inset-y-0 grid place-items-center overflow-hidden border-b border-dashed border-faint"
            style={{ width: percent(missingMs) }}
          >
            {missingMs > (to - from) / 4 ? "no data" : null}
          </span>
        ) : null}
        {periods.map((period) => (
          <span
            key={period.from}
            title={periodText(period)}
            className={clsx("absolute bottom-0", barClasses[period.state])}
            style={{ left: percent(period.from - from), width: percent(period.to - period.from) }}
          />
        ))}
      </div>
      <div className="col-start-2 flex justify-between">
        <span>{axisTimeText(history, from)}</span>
        <span>{axisTimeText(history, (from + to) / 2)}</span>
        <span>now</span>
      </div>
      <Legend />
    </div>
  );
}

function periodText(period: StatePeriod): string {
  const { reason, from, to } = period;
  return `${stateLabels[period.state].word} for ${duration(to - from)} from ${exactTimeText(from)}: ${reason}`;
}

function MarkerLink({ marker, left }: { marker: HistoryMarker; left: string }) {
  const text = `${markerLabel(marker)}, ${exactTimeText(marker.at)}: ${marker.text}`;
  return (
    <Link
      href={markerPath(marker)}
      title={text}
      aria-label={text}
      className="absolute grid size-6 -translate-x-1/2 place-items-center text-active hover:text-text"
      style={{ left }}
    >
      <MarkerIcon kind={marker.kind} />
    </Link>
  );
}

function Legend() {
  return (
    <ul aria-hidden className="col-start-2 flex flex-wrap gap-x-4 gap-y-1">
      {(["up", "degraded", "down", "off", "unknown"] as const).map((state) => (
        <li key={state} className="flex items-center gap-1.5">
          <span className="flex size-3.5 items-end bg-sunken">
            <span className={clsx("w-full", barClasses[state])} />
          </span>
          {stateLabels[state].word}
        </li>
      ))}
    </ul>
  );
}
