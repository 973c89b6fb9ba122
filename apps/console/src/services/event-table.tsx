/** Lists the periods in which a service was not up, and its deployments and incidents, newest first. */
import type { HistoryMarker } from "@bulkhead/api";
import { stateLabels } from "@bulkhead/api/conditions";
import { count, duration, instant } from "@bulkhead/core/format";
import type { StatePeriod } from "@bulkhead/core/history";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { exactTimeText } from "../charts/time-text.ts";
import { TextLink } from "../text-link.tsx";
import { MarkerIcon, markerLabel, markerPath } from "./markers.tsx";

const rowsMax = 200;

type Row = StatePeriod | HistoryMarker;

const startOf = (row: Row): number => ("kind" in row ? row.at : row.from);

const columns: Column<Row>[] = [
  {
    header: "Time",
    className: "whitespace-nowrap",
    value: (row) => new Date(startOf(row)).toISOString(),
    cell: (row) => <span title={instant(startOf(row))}>{exactTimeText(startOf(row))}</span>,
  },
  {
    header: "Event",
    value: (row) => ("kind" in row ? markerLabel(row) : stateLabels[row.state].word),
    cell: (row) =>
      "kind" in row ? (
        <TextLink href={markerPath(row)} className="inline-flex items-center gap-1.5">
          <MarkerIcon kind={row.kind} />
          {markerLabel(row)}
        </TextLink>
      ) : (
        <State {...stateLabels[row.state]} />
      ),
  },
  {
    header: "Duration",
    align: "right",
    className: "whitespace-nowrap",
    value: (row) => ("kind" in row ? null : (row.to - row.from) / 1000),
    cell: (row) => ("kind" in row ? "" : duration(row.to - row.from)),
  },
  { header: "Details", className: "min-w-64", value: (row) => ("kind" in row ? row.text : row.reason) },
];

export function EventTable(props: { periods: readonly StatePeriod[]; markers: readonly HistoryMarker[] }) {
  const rows = [...props.periods.filter(({ state }) => state !== "up"), ...props.markers].sort(
    (a, b) => startOf(b) - startOf(a),
  );
  return (
    <Section
      title="Events"
      note={rows.length > rowsMax ? `The newest ${rowsMax} of ${count(rows.length)}` : null}
    >
      <DataTable
        label="Events"
        columns={columns}
        rows={rows.slice(0, rowsMax)}
        rowKey={(row) => ("kind" in row ? `${row.kind} ${row.id}` : `${row.from}`)}
        empty="No outages, deployments or incidents in this period."
        exportable
      />
    </Section>
  );
}
