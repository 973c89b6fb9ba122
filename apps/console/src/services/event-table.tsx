/** Lists the periods in which a service was not up, and its deployments and incidents, newest first. */
import type { HistoryMarker } from "@bulkhead/api";
import { stateLabels } from "@bulkhead/api/conditions";
import { count, duration, instant } from "@bulkhead/core/format";
import type { StatePeriod } from "@bulkhead/core/history";
import { periodSentence } from "@bulkhead/core/incidents";
import type { Service } from "@bulkhead/core/services";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { exactTimeText } from "../charts/time-text.ts";
import { TextLink } from "../text-link.tsx";
import { MarkerIcon, markerLabel, markerPath } from "./markers.tsx";

const rowsMax = 200;

type Row = StatePeriod | HistoryMarker;

const startOf = (row: Row): number => ("kind" in row ? row.at : row.from);

const columnsFor = (sentenceOf: (row: Row) => string): Column<Row>[] => [
  {
    header: "Time",
    className: "whitespace-nowrap",
    value: (row) => new Date(startOf(row)).toISOString(),
    cell: (row) => <span title={instant(startOf(row))}>{exactTimeText(startOf(row))}</span>,
  },
  {
    header: "Type",
    csvHeader: "Event",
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
  {
    header: "Event",
    csvHeader: "Details",
    className: "w-full min-w-64",
    isSentence: true,
    value: sentenceOf,
  },
];

interface EventTableProps {
  service: Service;
  periods: readonly StatePeriod[];
  markers: readonly HistoryMarker[];
}

export function EventTable({ service, periods, markers }: EventTableProps) {
  const sentenceOf = (row: Row): string =>
    "kind" in row
      ? row.text
      : periodSentence(service.id, row, row === periods.at(-1) && row.state === service.state);
  const rows = [...periods.filter(({ state }) => state !== "up"), ...markers].sort(
    (a, b) => startOf(b) - startOf(a),
  );
  return (
    <Section
      title="Events"
      note={rows.length > rowsMax ? `The newest ${rowsMax} of ${count(rows.length)}` : null}
    >
      <DataTable
        label="Events"
        columns={columnsFor(sentenceOf)}
        rows={rows.slice(0, rowsMax)}
        rowKey={(row) => ("kind" in row ? `${row.kind} ${row.id}` : `${row.from}`)}
        empty="No outages, deployments or incidents in this period."
        exportable
      />
    </Section>
  );
}
