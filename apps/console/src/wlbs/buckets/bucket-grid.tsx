/** Draws the buckets as a grid colored by owner. Hover or use the arrow keys to inspect a bucket. */

import type { WlbsCluster, WlbsRule } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { count, percent } from "@bulkhead/core/format";
import { cn } from "@bulkhead/ui/cn.ts";
import { type KeyboardEvent, type PointerEvent, useEffect, useMemo, useRef, useState } from "react";
import { usePaintVersion } from "../../shell/theme.ts";
import { hostNameLookup } from "../cluster-model.ts";
import { ruleShares } from "../rules/rule-shares.ts";
import { bucketCount, decodeOwners, drainingHosts, movedBuckets, type Share } from "./bucket-model.ts";
import { type GridModel, gridSide, paintGrid } from "./bucket-paint.ts";
import { HostSwatch } from "./share-bar.tsx";
import { ruleTables, type TableHistory } from "./table-history.ts";

const maxSidePx = 448;
/** A legend with more entries than this is shown in columns below the grid. */
const maxSideLegendEntries = 12;

export interface BucketGridProps {
  cluster: WlbsCluster;
  rule: WlbsRule;
  memory: TableHistory;
  /** The bucket to highlight for a client lookup. */
  highlightedBucket: number | null;
}

/** Renders one rule's grid, the details of the hovered bucket, and the legend. */
export function BucketGrid({ cluster, rule, memory, highlightedBucket }: BucketGridProps) {
  const [hovered, setHovered] = useState<number | null>(null);
  const [highlightedHost, setHighlightedHost] = useState<number | null>(null);
  const table = ruleTables(memory, rule.name);
  const draining = [...drainingHosts(cluster, rule.name)].join();
  // Repaint only when the grid changes, not on every report.
  const model = useMemo(
    () => gridModel(table.now, table.before, draining),
    [table.now, table.before, draining],
  );
  if (!model)
    return (
      <p className="min-h-[448px] py-6 text-muted">
        {cluster.tablesKey === null
          ? "No bucket table yet. It appears after the cluster converges for the first time."
          : "Loading the bucket table."}
      </p>
    );
  const { moved } = model;
  return (
    <div className="flex flex-wrap gap-x-6 gap-y-4">
      <div className="w-full max-w-[448px] min-w-0 flex-[1_1_280px]">
        <GridCanvas
          model={model}
          label={gridLabel(cluster, rule)}
          highlightedBucket={hovered ?? highlightedBucket}
          highlightedHost={highlightedHost}
          onPoint={setHovered}
        />
        <p aria-live="polite" className="mt-1.5 min-h-5 text-dense text-muted">
          {hovered === null
            ? moved.size > 0
              ? `The last change moved ${count(moved.size)} buckets. Their inner color shows the previous owner.`
              : "Hover over a bucket to see its owner."
            : bucketText(cluster, model, hovered)}
        </p>
      </div>
      <Legend shares={ruleShares(cluster, rule)} onPoint={setHighlightedHost} />
    </div>
  );
}

/** Returns null if there is no table. `draining` is comma-separated host IDs, so it compares by value. */
function gridModel(now: string | null, before: string | null, draining: string): GridModel | null {
  const owners = decodeOwners(now);
  if (!owners) return null;
  const former = decodeOwners(before);
  const ids = draining === "" ? [] : draining.split(",").map(Number);
  return {
    owners,
    moved: former ? movedBuckets(former, owners) : new Map<number, number>(),
    draining: new Set(ids),
  };
}

function gridLabel(cluster: WlbsCluster, rule: WlbsRule): string {
  const shares = ruleShares(cluster, rule).map(
    (share) => `${share.node} ${percent(share.owned, bucketCount)}`,
  );
  return `Owners of the ${count(bucketCount)} buckets of ${serviceId(cluster.name, rule.name)}: ${shares.join(", ")}`;
}

function bucketText(cluster: WlbsCluster, model: GridModel, bucket: number): string {
  const name = hostNameLookup(cluster);
  const former = model.moved.get(bucket);
  const was = former === undefined ? "" : `, previously ${name(former)}`;
  const keeps =
    former !== undefined && model.draining.has(former) ? ", which is still serving its open connections" : "";
  return `Bucket ${bucket}: ${name(model.owners[bucket] ?? 0)}${was}${keeps}`;
}

interface GridCanvasProps {
  model: GridModel;
  label: string;
  /** The bucket to highlight. */
  highlightedBucket: number | null;
  /** The host to highlight. */
  highlightedHost: number | null;
  onPoint: (bucket: number | null) => void;
}

const steps: Record<string, number> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  ArrowUp: -gridSide,
  ArrowDown: gridSide,
};

function GridCanvas({ model, label, highlightedBucket, highlightedHost, onPoint }: GridCanvasProps) {
  const ref = useRef<HTMLCanvasElement>(null);
  const [side, setSide] = useState(0);
  const paintVersion = usePaintVersion();
  useEffect(() => {
    const frame = ref.current?.parentElement;
    if (!frame) return;
    const observer = new ResizeObserver(([entry]) =>
      setSide(Math.min(maxSidePx, Math.floor(entry?.contentRect.width ?? 0))),
    );
    observer.observe(frame);
    return () => observer.disconnect();
  }, []);
  // biome-ignore lint/correctness/useExhaustiveDependencies: paintVersion triggers a repaint when the theme changes.
  useEffect(() => {
    if (ref.current && side > 0)
      paintGrid(ref.current, { ...model, highlightedBucket, highlightedHost }, side);
  }, [model, highlightedBucket, highlightedHost, side, paintVersion]);
  const onPointer = (event: PointerEvent<HTMLCanvasElement>) => {
    const box = event.currentTarget.getBoundingClientRect();
    const column = Math.floor(((event.clientX - box.left) / box.width) * gridSide);
    const row = Math.floor(((event.clientY - box.top) / box.height) * gridSide);
    onPoint(column >= 0 && column < gridSide && row >= 0 && row < gridSide ? row * gridSide + column : null);
  };
  const onKey = (event: KeyboardEvent) => {
    const step = steps[event.key];
    if (event.key === "Escape") onPoint(null);
    if (step === undefined) return;
    event.preventDefault();
    onPoint(Math.min(bucketCount - 1, Math.max(0, (highlightedBucket ?? 0) + step)));
  };
  return (
    <canvas
      ref={ref}
      role="img"
      aria-label={`${label}. Use the arrow keys to move between buckets.`}
      tabIndex={0}
      onPointerMove={onPointer}
      onPointerLeave={() => onPoint(null)}
      onKeyDown={onKey}
      onBlur={() => onPoint(null)}
      className="block aspect-square w-full touch-none rounded-[4px]"
    />
  );
}

function Legend({ shares, onPoint }: { shares: readonly Share[]; onPoint: (hostId: number | null) => void }) {
  return (
    <ul
      aria-label="Hosts"
      className={cn(
        "grid auto-rows-min content-start gap-x-3 gap-y-0.5 text-dense",
        shares.length > maxSideLegendEntries
          ? "basis-full grid-cols-[repeat(auto-fill,minmax(220px,1fr))]"
          : "flex-[1_1_215px]",
      )}
    >
      {shares.map((share) => (
        <li
          key={share.hostId}
          onPointerEnter={() => onPoint(share.hostId)}
          onPointerLeave={() => onPoint(null)}
          className="flex h-7 items-center gap-2 rounded-sm px-1.5 hover:bg-sunken"
        >
          <HostSwatch hostId={share.hostId} faded={share.owned === 0} />
          <span className="flex-1 truncate">{share.node}</span>
          <span className="text-right">{count(share.owned)}</span>
          <span className="w-24 text-right whitespace-nowrap text-muted">target {count(share.target)}</span>
        </li>
      ))}
    </ul>
  );
}
