/** A pair's Networks tab. Each network is drawn as a line between the nodes that shows its state. */

import { plural } from "@bulkhead/core/format";
import { cn } from "@bulkhead/ui/cn.ts";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { EmptyState, Section } from "@bulkhead/ui/page.tsx";
import { State, StateIcon } from "@bulkhead/ui/state.tsx";
import { NodeLink } from "../../node-link.tsx";
import { LastReport } from "../last-report.tsx";
import type { PairViewProps } from "../pair-view-props.ts";
import {
  countLinks,
  interfaceConditions,
  type NetworkRow,
  networkRows,
  roleLabels,
} from "./network-model.ts";

export function NetworksView({ cluster }: PairViewProps) {
  const rows = networkRows(cluster);
  return (
    <Section
      title="Networks"
      note={
        cluster.tokenMs
          ? `A node is considered down after ${cluster.tokenMs} ms without a heartbeat on any link.`
          : null
      }
      actions={<LastReport cluster={cluster} onlyOld />}
    >
      {rows.length === 0 ? (
        <EmptyState title="No networks defined">
          Define the pair's networks in the fleet file. Networks with the role "internal" or "both" carry
          heartbeats.
        </EmptyState>
      ) : (
        <div className="grid gap-3">
          <LinkSummary rows={rows} />
          <ul aria-label={`Networks of ${cluster.name}`} className="grid grid-cols-[minmax(0,1fr)] gap-3">
            {rows.map((row) => (
              <Network key={row.name} row={row} />
            ))}
          </ul>
        </div>
      )}
    </Section>
  );
}

function LinkSummary({ rows }: { rows: readonly NetworkRow[] }) {
  const { all, up, isKnown } = countLinks(rows);
  if (!isKnown && up === 0 && rows.some(({ condition }) => condition.isOneEndOnly))
    return <p className="text-muted">One node is missing, so no link is carrying heartbeats.</p>;
  if (!isKnown) return <p className="text-muted">Neither node is reporting its link status.</p>;
  if (up === 0)
    return (
      <p className="font-medium text-bad">All heartbeat links are down. The nodes cannot reach each other.</p>
    );
  if (all === 1)
    return (
      <p className="flex gap-2">
        <StateIcon role="warn" className="mt-0.75" />
        Only one link carries heartbeats. If it fails, the pair loses a node even though both are healthy. Add
        a second network.
      </p>
    );
  return (
    <p className={cn(up < all && "font-medium text-warn")}>
      {up === all
        ? `${plural(all, "link")} carry heartbeats, so the pair can survive the loss of one.`
        : `Only ${up} of ${all} links is carrying heartbeats. If it also fails, the pair loses a node.`}
    </p>
  );
}

function Network({ row }: { row: NetworkRow }) {
  const [left, right] = row.ends;
  const isBroken = row.condition.role === "bad";
  const isUnknown = row.condition.role === "unknown";
  return (
    <li className="rounded-md border bg-surface px-4 py-3">
      <p className="flex flex-wrap items-baseline gap-x-3">
        <span className="font-semibold">{row.name}</span>
        <State role={row.condition.role} word={row.condition.word} />
        {row.subnet ? <CopyValue value={row.subnet} /> : null}
        <span className="text-dense text-muted">
          {row.link === null ? "" : `link ${row.link}, `}
          {roleLabels[row.role]}
        </span>
      </p>
      {row.condition.why ? <p className="text-dense">{row.condition.why}</p> : null}
      <div className="mt-3 grid grid-cols-[minmax(0,auto)_minmax(24px,1fr)_minmax(0,auto)] items-center gap-3">
        <Endpoint end={left} />
        <span
          aria-hidden
          className={cn(
            "h-px w-full",
            isBroken
              ? "bg-[repeating-linear-gradient(90deg,var(--color-bad)_0_5px,transparent_5px_11px)]"
              : isUnknown
                ? "bg-[repeating-linear-gradient(90deg,var(--color-off)_0_2px,transparent_2px_6px)]"
                : row.link === null
                  ? "bg-line-strong"
                  : "h-0.5 bg-back",
          )}
        />
        <Endpoint end={right} />
      </div>
    </li>
  );
}

function Endpoint({ end }: { end: NetworkRow["ends"][number] | undefined }) {
  if (!end) return <span />;
  const { role, word, why } = interfaceConditions[end.state];
  return (
    <div className="min-w-0 text-dense" title={why ?? undefined}>
      <p className="flex flex-wrap items-baseline gap-x-2">
        <NodeLink name={end.node} className="font-medium" />
        <State role={role} word={word} />
      </p>
      {end.address ? <CopyValue value={end.address} /> : <span className="text-muted">address unknown</span>}
    </div>
  );
}
