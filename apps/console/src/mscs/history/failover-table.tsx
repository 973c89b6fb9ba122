/** The table of failovers, newest first. */

import type { FailoverView } from "@bulkhead/api";
import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { instant } from "@bulkhead/core/format";
import { failoverClause } from "@bulkhead/core/incidents";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { TwoLines } from "@bulkhead/ui/two-lines.tsx";
import { timeOfDayText } from "../../charts/time-text.ts";
import { durationWidth } from "../../wlbs/history/history-model.ts";
import { causeLabels, isUnplanned, outageText, outcomeLabels, sourceAndTarget } from "./history-model.ts";

function columnsFor(pair: string, onChoose: (id: string) => void): Column<FailoverView>[] {
  const sentenceOf = (record: FailoverView): string =>
    `${failoverClause(serviceId(pair, record.group), record)}.`;
  return [
    {
      header: "Time",
      value: ({ startedAt }) => new Date(startedAt).toISOString(),
      cell: ({ startedAt }) => (
        <TwoLines
          first={<TimeAgo at={startedAt} />}
          second={timeOfDayText(startedAt)}
          title={instant(startedAt)}
        />
      ),
      className: "min-w-24",
    },
    {
      header: "Event",
      csvHeader: null,
      isSentence: true,
      value: (record) => `${sentenceOf(record)} ${record.detail}`,
      cell: (record) => (
        <TwoLines
          first={
            <button
              type="button"
              onClick={() => onChoose(record.id)}
              className="text-left font-medium text-active hover:underline"
              aria-label={`Show steps: ${sentenceOf(record)}`}
            >
              {sentenceOf(record)}
            </button>
          }
          second={record.detail}
        />
      ),
      className: "min-w-64",
    },
    { header: "Group", value: ({ group }) => group, isHidden: true },
    {
      header: "Cause",
      value: ({ cause }) => causeLabels[cause],
      cell: ({ cause }) =>
        isUnplanned(cause) ? <State role="warn" word={causeLabels[cause]} /> : causeLabels[cause],
    },
    {
      header: "From → to",
      value: (record) => `${sourceAndTarget(record).from} to ${sourceAndTarget(record).to}`,
      isHidden: true,
    },
    {
      header: "Outage",
      value: (record) => (record.outage?.ms ?? 0) / 1000,
      cell: (record) => <DurationBar record={record} />,
      className: "min-w-36",
    },
    {
      header: "Outcome",
      value: ({ outcome }) => outcome,
      cell: ({ outcome }) => <State role={outcomeLabels[outcome].role} word={outcomeLabels[outcome].word} />,
    },
  ];
}

/** The bar uses a logarithmic scale, so both 0.2 s and 45 s are visible. */
function DurationBar({ record }: { record: FailoverView }) {
  if (!record.outage) return "–";
  return (
    <span className="flex items-center gap-2">
      <span aria-hidden className="block h-1.5 w-20 rounded-full bg-line/60">
        <span
          className="block h-full rounded-full bg-back"
          style={{ width: `${durationWidth(record.outage.ms)}%` }}
        />
      </span>
      <span className="whitespace-nowrap">{outageText(record)}</span>
    </span>
  );
}

export function FailoverTable(props: {
  cluster: MscsCluster;
  rows: readonly FailoverView[];
  chosen: string | null;
  onChoose: (id: string) => void;
}) {
  return (
    <DataTable
      label={`Failovers of ${props.cluster.name}`}
      columns={columnsFor(props.cluster.name, props.onChoose)}
      rows={props.rows}
      rowKey={({ id }) => id}
      currentKey={props.chosen}
      empty="No failovers yet. Whenever a group moves between nodes, it is listed here."
      exportable
    />
  );
}
