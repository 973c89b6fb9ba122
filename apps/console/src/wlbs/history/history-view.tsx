/** A cluster's History tab: its convergences, newest first. */
import { duration, instant } from "@bulkhead/core/format";
import { convergenceSentence } from "@bulkhead/core/incidents";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { TwoLines } from "@bulkhead/ui/two-lines.tsx";
import { formatList } from "../../actions/effect.ts";
import { timeOfDayText } from "../../charts/time-text.ts";
import { HostSwatch } from "../buckets/share-bar.tsx";
import { hostNameLookup, type NameOf } from "../cluster-model.ts";
import type { ViewProps } from "../view-props.ts";
import { causeLabels, durationWidth, type HistoryRow, historyRows, isUnplanned } from "./history-model.ts";

function columnsFor(cluster: string, nameOf: NameOf): Column<HistoryRow>[] {
  return [
    {
      header: "Time",
      value: ({ record }) => new Date(record.startedAt).toISOString(),
      cell: ({ record }) => (
        <TwoLines
          first={<TimeAgo at={record.startedAt} />}
          second={timeOfDayText(record.startedAt)}
          title={instant(record.startedAt)}
        />
      ),
      className: "min-w-24",
    },
    {
      header: "Event",
      csvHeader: null,
      isSentence: true,
      value: ({ record, isSuperseded, durationMs }) =>
        convergenceSentence(
          cluster,
          record.text,
          isSuperseded ? "superseded" : durationMs === null ? "running" : "done",
        ),
      className: "min-w-56",
    },
    {
      header: "Cause",
      value: ({ record }) => causeLabels[record.cause],
      cell: ({ record: { cause } }) =>
        isUnplanned(cause) ? <State role="warn" word={causeLabels[cause]} /> : causeLabels[cause],
    },
    {
      header: "Host",
      csvHeader: "Started by",
      value: ({ record }) => (record.initiator === 0 ? null : nameOf(record.initiator)),
      cell: ({ record }) => <Initiator hostId={record.initiator} nameOf={nameOf} />,
    },
    {
      header: "Duration",
      value: ({ durationMs }) => (durationMs === null ? null : durationMs / 1000),
      cell: (row) => <DurationBar row={row} />,
      className: "min-w-36",
    },
    {
      header: "Members",
      value: ({ record }) => record.members.map(nameOf).join(" "),
      cell: (row) => <Members row={row} nameOf={nameOf} />,
      className: "min-w-40",
    },
    {
      header: "Epoch",
      value: ({ record }) => record.epoch,
      cell: ({ record }) => <span className="font-mono text-[0.93em]">{record.epoch}</span>,
      align: "right",
    },
  ];
}

function Initiator({ hostId, nameOf }: { hostId: number; nameOf: NameOf }) {
  if (hostId === 0) return <span className="text-muted">unknown</span>;
  return (
    <span className="flex items-center gap-2 whitespace-nowrap">
      <HostSwatch hostId={hostId} /> {nameOf(hostId)}
    </span>
  );
}

/** The bar uses a logarithmic scale, so both 0.2 s and 5 s are visible. */
function DurationBar({ row }: { row: HistoryRow }) {
  if (row.isSuperseded) return <span className="text-muted">superseded</span>;
  if (row.durationMs === null) return <State role="active" word="in progress" />;
  return (
    <span className="flex items-center gap-2">
      <span aria-hidden className="block h-1.5 w-20 rounded-full bg-line/60">
        <span
          className="block h-full rounded-full bg-front"
          style={{ width: `${durationWidth(row.durationMs)}%` }}
        />
      </span>
      <span className="whitespace-nowrap">
        {row.durationMs < 10_000 ? `${(row.durationMs / 1000).toFixed(2)} s` : duration(row.durationMs)}
      </span>
    </span>
  );
}

function Members({ row, nameOf }: { row: HistoryRow; nameOf: NameOf }) {
  const change = [
    ...(row.joined.length > 0 ? [`+ ${formatList(row.joined.map(nameOf))}`] : []),
    ...(row.left.length > 0 ? [`− ${formatList(row.left.map(nameOf))}`] : []),
  ].join(" · ");
  return (
    <TwoLines
      first={formatList(row.record.members.map(nameOf)) || "none"}
      second={change}
      title={row.record.members.map(nameOf).join(", ")}
    />
  );
}

export function HistoryView({ cluster }: ViewProps) {
  return (
    <Section title="Convergences" note="The last 32, as recorded by the hosts.">
      <DataTable
        label={`Convergences of ${cluster.name}`}
        columns={columnsFor(cluster.name, hostNameLookup(cluster))}
        rows={historyRows(cluster.history)}
        rowKey={({ record }) => `${record.epoch} ${record.startedAt}`}
        empty="No convergences yet. The first one appears when a host starts."
        exportable
      />
    </Section>
  );
}
