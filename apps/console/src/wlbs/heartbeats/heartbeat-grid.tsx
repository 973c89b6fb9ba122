/** The heartbeat matrix, with receivers as rows and senders as columns. Hover or focus shows details. */
import { duration } from "@bulkhead/core/format";
import { cn } from "@bulkhead/ui/cn.ts";
import { type KeyboardEvent, memo, useRef, useState } from "react";
import { HostSwatch } from "../buckets/share-bar.tsx";
import type { NameOf } from "../cluster-model.ts";
import {
  classifyJitter,
  type HeartbeatLink,
  type HeartbeatMatrix,
  idleJitterMs,
  lossText,
  type Timing,
  timingText,
} from "./heartbeat-model.ts";

/** Up to this many hosts, cells show metrics. Larger clusters get a compact symbol per cell. */
const maxHostsWithMetrics = 8;

interface GridProps {
  matrix: HeartbeatMatrix;
  nameOf: NameOf;
  label: string;
  /** The heartbeat period, which jitter is judged against. */
  periodMs: number;
}

const steps: Record<string, [number, number]> = {
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
};

export function HeartbeatGrid({ matrix, nameOf, label, periodMs }: GridProps) {
  const [at, setAt] = useState<[number, number] | null>(null);
  const table = useRef<HTMLTableElement>(null);
  const size = matrix.order.length;
  const onKey = (event: KeyboardEvent) => {
    const step = steps[event.key];
    if (!step) return;
    event.preventDefault();
    const move = (from: number, by: number) => Math.min(size - 1, Math.max(0, from + by));
    const next: [number, number] = [move(at?.[0] ?? 0, step[0]), move(at?.[1] ?? 0, step[1])];
    setAt(next);
    table.current?.querySelector<HTMLElement>(`[data-cell="${next.join()}"]`)?.focus();
  };
  const hovered = at ? matrix.rows[at[0]]?.[at[1]] : undefined;
  return (
    <div>
      <div className="overflow-x-auto pb-1">
        <table
          ref={table}
          role="grid"
          aria-label={`${label}. Rows are receivers and columns are senders. Use the arrow keys to move between cells.`}
          onKeyDown={onKey}
          onPointerLeave={() => setAt(null)}
          className="border-separate border-spacing-px text-dense"
        >
          <SenderHeaders order={matrix.order} nameOf={nameOf} />
          <tbody>
            {matrix.rows.map((row, y) => (
              <tr key={matrix.order[y]}>
                <ReceiverHeader hostId={matrix.order[y] ?? 0} nameOf={nameOf} />
                {row.map((cell, x) => (
                  <Cell
                    key={cell.speaker}
                    cell={cell}
                    showsMetrics={size <= maxHostsWithMetrics}
                    text={pairText(cell, nameOf)}
                    y={y}
                    x={x}
                    isTabStop={at ? at[0] === y && at[1] === x : x === 0 && y === 0}
                    startsPart={startsPartition(matrix, x)}
                    periodMs={periodMs}
                    onPoint={setAt}
                  />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p aria-live="polite" className="mt-1.5 min-h-10 text-dense text-muted">
        {hovered
          ? `${pairText(hovered, nameOf)}${lastReceivedText(hovered)}`
          : "Hover over a cell for details."}
      </p>
      <Legend periodMs={periodMs} />
    </div>
  );
}

/** Whether this host starts a partition other than the first, and so gets a gap before it. */
function startsPartition({ order, hasBlocks, parts }: HeartbeatMatrix, index: number): boolean {
  return hasBlocks && parts.slice(1).some((part) => part[0] === order[index]);
}

function SenderHeaders({ order, nameOf }: { order: readonly number[]; nameOf: NameOf }) {
  const isNarrow = order.length > maxHostsWithMetrics;
  return (
    <thead>
      <tr>
        <th scope="col" className="px-2 py-1 text-left align-bottom text-[12px] font-normal text-muted">
          receiver
        </th>
        {order.map((id) => (
          <th key={id} scope="col" className="px-0.5 py-1 align-bottom text-[12px] font-medium">
            <span title={nameOf(id)} className="flex flex-col items-center gap-1">
              <span className={cn("max-w-28 truncate", isNarrow && "max-h-24 [writing-mode:vertical-rl]")}>
                {nameOf(id)}
              </span>
              <HostSwatch hostId={id} />
            </span>
          </th>
        ))}
      </tr>
    </thead>
  );
}

function ReceiverHeader({ hostId, nameOf }: { hostId: number; nameOf: NameOf }) {
  return (
    <th
      scope="row"
      className="sticky left-0 bg-bg py-0 pr-3 text-left text-[12px] font-medium whitespace-nowrap"
    >
      <span className="flex items-center gap-1.5">
        <HostSwatch hostId={hostId} /> {nameOf(hostId)}
      </span>
    </th>
  );
}

/** Describes one cell in a sentence. */
function pairText(cell: HeartbeatLink, nameOf: NameOf): string {
  const [receiver, sender] = [nameOf(cell.listener), nameOf(cell.speaker)];
  if (cell.state === "self") return `${receiver} itself`;
  if (cell.state === "unknown")
    return `${receiver} and ${sender}: unknown, because one of them is stopped or not reporting`;
  if (cell.state === "deaf") return `${receiver} receives no heartbeats from ${sender}`;
  const jitter = cell.jitterMs === null ? "" : `, jitter ${cell.jitterMs.toFixed(1)} ms`;
  return `${receiver} receives heartbeats from ${sender}; ${lossText(cell)} of the last 100 lost${jitter}${frameText(cell)}`;
}

/** Kept separate from `pairText`, because it changes with every report. */
function lastReceivedText({ lastHeardMsAgo }: HeartbeatLink): string {
  return lastHeardMsAgo === null ? "" : `; last received ${duration(lastHeardMsAgo)} ago`;
}

function frameText({ probeHeard }: HeartbeatLink): string {
  if (probeHeard === null) return "";
  return probeHeard ? "; frames to the cluster MAC arrive" : "; frames to the cluster MAC do not arrive";
}

interface CellProps {
  cell: HeartbeatLink;
  showsMetrics: boolean;
  text: string;
  /** The row and column. */
  y: number;
  x: number;
  /** Whether this cell is the grid's single tab stop. */
  isTabStop: boolean;
  startsPart: boolean;
  periodMs: number;
  onPoint: (place: [number, number]) => void;
}

const roleStyles: Record<HeartbeatLink["state"], string> = {
  self: "bg-transparent",
  heard: "bg-[color-mix(in_oklch,var(--color-ok)_14%,var(--color-surface))]",
  lossy: "bg-[color-mix(in_oklch,var(--color-warn)_34%,var(--color-surface))] text-text",
  deaf: "bg-bad-fill text-white",
  unknown: "hatched bg-surface",
};

/** Higher jitter gets a stronger color. */
const timingStyles: Record<Timing, string | undefined> = {
  "on time": undefined,
  irregular: "bg-[color-mix(in_oklch,var(--color-ok)_30%,var(--color-surface))]",
  "very irregular": "bg-[color-mix(in_oklch,var(--color-ok)_50%,var(--color-surface))]",
};

/** Memoized because 32 hosts produce about a thousand cells, and most reports change none of them. */
const Cell = memo(PairCell, (before, after) => {
  return (
    before.text === after.text &&
    before.cell.state === after.cell.state &&
    before.isTabStop === after.isTabStop &&
    before.showsMetrics === after.showsMetrics &&
    before.startsPart === after.startsPart &&
    before.periodMs === after.periodMs &&
    before.y === after.y &&
    before.x === after.x
  );
});

function PairCell({
  cell,
  showsMetrics,
  text,
  y,
  x,
  isTabStop,
  startsPart: startsPartition,
  periodMs,
  onPoint,
}: CellProps) {
  const isFrameLost = cell.probeHeard === false;
  return (
    <td
      data-cell={`${y},${x}`}
      data-state={cell.state}
      tabIndex={isTabStop ? 0 : -1}
      aria-label={text}
      onPointerEnter={() => onPoint([y, x])}
      onFocus={() => onPoint([y, x])}
      className={cn(
        "rounded-[3px] text-center align-middle whitespace-nowrap",
        showsMetrics ? "h-11 w-28 min-w-28 px-1" : "size-5.5 min-w-5.5 text-[11px] leading-none",
        roleStyles[cell.state],
        cell.state === "heard" && timingStyles[classifyJitter(cell.jitterMs, periodMs)],
        startsPartition && "border-l-4 border-l-bg",
        isFrameLost && "shadow-[inset_0_0_0_2px_var(--color-bad)]",
      )}
    >
      <span aria-hidden>
        {showsMetrics ? <CellMetrics cell={cell} periodMs={periodMs} /> : cellSymbol(cell)}
      </span>
    </td>
  );
}

/** Returns a symbol, so that state is never conveyed by color alone. */
function cellSymbol(cell: HeartbeatLink): string {
  if (cell.state === "deaf") return "✕";
  if (cell.state === "self") return "·";
  if (cell.probeHeard === false) return "M";
  return cell.state === "lossy" ? String(Math.round(cell.lostPercent ?? 0)) : "";
}

function CellMetrics({ cell, periodMs }: { cell: HeartbeatLink; periodMs: number }) {
  if (cell.state === "self") return <span className="text-muted">–</span>;
  if (cell.state === "deaf") return <span className="font-medium">not received</span>;
  if (cell.state === "unknown") return <span className="text-muted">unknown</span>;
  return (
    <span className="grid leading-4">
      <span>{lossText(cell)} lost</span>
      <span className="text-[12px] text-muted">
        {cell.probeHeard === false ? "MAC frames lost" : timingText(cell.jitterMs, periodMs)}
      </span>
    </span>
  );
}

function Legend({ periodMs }: { periodMs: number }) {
  const allowed = idleJitterMs(periodMs);
  return (
    <ul aria-label="Legend" className="flex flex-wrap gap-x-5 gap-y-1 text-[12px] text-muted">
      <LegendItem swatch={roleStyles.heard} mark="" text="on time" />
      <LegendItem
        swatch={timingStyles["very irregular"] ?? ""}
        mark=""
        text={`irregular: average jitter above ${Math.round(allowed)} ms`}
      />
      <LegendItem swatch={roleStyles.lossy} mark="7" text="% of heartbeats lost" />
      <LegendItem swatch={roleStyles.deaf} mark="✕" text="not received" />
      <LegendItem
        swatch={`${roleStyles.heard} shadow-[inset_0_0_0_2px_var(--color-bad)]`}
        mark="M"
        text="frames to the cluster MAC lost"
      />
      <LegendItem swatch={roleStyles.unknown} mark="" text="unknown" />
    </ul>
  );
}

function LegendItem({ swatch, mark, text }: { swatch: string; mark: string; text: string }) {
  return (
    <li className="flex items-center gap-1.5">
      <span aria-hidden className={cn("grid size-4.5 place-items-center rounded-[3px] text-[10px]", swatch)}>
        {mark}
      </span>
      {text}
    </li>
  );
}
