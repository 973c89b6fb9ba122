/** A timeline with one lane per node. Groups are bars in their owner's lane; failovers are clickable marks. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { compareNames, serviceId } from "@bulkhead/core/fleet";
import { instant } from "@bulkhead/core/format";
import { cn } from "@bulkhead/ui/cn.ts";
import { dateTimeText } from "../../charts/time-text.ts";
import { causeLabels, isUnplanned, outageText, type Span } from "./history-model.ts";

interface OwnershipChartProps {
  cluster: MscsCluster;
  spans: readonly Span[];
  /** The start and end of the time range, in epoch milliseconds. */
  window: readonly [number, number];
  chosen: string | null;
  onChoose: (id: string) => void;
}

const barPx = 14;
const gapPx = 4;

export function OwnershipChart({
  cluster,
  spans,
  window: [from, to],
  chosen,
  onChoose,
}: OwnershipChartProps) {
  const groups = [...new Set(spans.map(({ group }) => group))].sort(compareNames);
  const at = (time: number) => ((time - from) / Math.max(1, to - from)) * 100;
  const lanes = [...cluster.nodes.map(({ name }) => name), null];
  const shown = lanes.filter((lane) => lane !== null || spans.some(({ kind }) => kind === "nowhere"));
  return (
    <div className="grid grid-cols-[minmax(56px,auto)_minmax(0,1fr)] gap-x-3 gap-y-1 rounded-md border bg-surface px-3 py-3">
      {shown.map((lane) => (
        <div key={lane ?? "nowhere"} className="contents">
          <span className="self-center truncate text-dense font-medium">{lane ?? "offline"}</span>
          <div
            className="relative rounded-sm bg-sunken"
            style={{ height: `${groups.length * (barPx + gapPx) + gapPx}px` }}
          >
            {spans
              .filter((span) => span.node === lane && (span.kind !== "nowhere" || lane === null))
              .map((span) => (
                <Bar
                  key={`${span.group} ${span.kind} ${span.from}`}
                  span={span}
                  id={serviceId(cluster.name, span.group)}
                  top={gapPx + groups.indexOf(span.group) * (barPx + gapPx)}
                  left={at(span.from)}
                  width={at(span.to) - at(span.from)}
                  isChosen={span.record !== null && span.record.id === chosen}
                  onChoose={onChoose}
                />
              ))}
          </div>
        </div>
      ))}
      <span />
      <Axis from={from} to={to} />
    </div>
  );
}

interface BarProps {
  span: Span;
  id: string;
  top: number;
  left: number;
  width: number;
  isChosen: boolean;
  onChoose: (id: string) => void;
}

function Bar({ span, id, top, left, width, isChosen, onChoose }: BarProps) {
  const style = { top: `${top}px`, left: `${left}%`, height: `${barPx}px`, width: `max(${width}%, 3px)` };
  const { record } = span;
  // Padding would make a short bar wider than its duration.
  const hasRoom = width > 6;
  if (record === null)
    return (
      <span
        className={cn(
          "absolute truncate rounded-sm text-[10px] leading-[14px]",
          hasRoom && "pr-1 pl-2",
          span.kind === "nowhere"
            ? "border border-dashed border-line-strong text-muted"
            : "bg-back-line text-text",
        )}
        style={style}
        title={`${id} ${span.node === null ? "offline" : `on ${span.node}`}`}
      >
        {hasRoom ? id : ""}
      </span>
    );
  const outage = outageText(record);
  return (
    <button
      type="button"
      onClick={() => onChoose(record.id)}
      aria-pressed={isChosen}
      title={`${id}: ${causeLabels[record.cause]}${outage === null ? "" : `, down for ${outage}`}\n${instant(record.startedAt)}`}
      aria-label={`${id}: ${causeLabels[record.cause]}, ${new Date(record.startedAt).toLocaleString()}`}
      className={cn(
        "absolute z-10 min-w-1.5 rounded-sm outline-offset-1 before:absolute before:-inset-1.5 before:content-['']",
        isUnplanned(record.cause) ? "bg-bad-fill" : "bg-active",
        isChosen && "outline-2 outline-text",
      )}
      style={style}
    />
  );
}

function Axis({ from, to }: { from: number; to: number }) {
  const ticks = [0, 1 / 3, 2 / 3, 1];
  return (
    <div className="flex justify-between text-[11px] text-muted">
      {ticks.map((tick, i) => (
        <span key={tick} className={cn((i === 1 || i === 2) && "max-sm:hidden")}>
          {tick === 1 ? "now" : dateTimeText(from + (to - from) * tick)}
        </span>
      ))}
    </div>
  );
}
