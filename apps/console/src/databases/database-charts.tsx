/** A replicated database's connections, transactions and size over time. */
import type { DatabaseSamples } from "@bulkhead/api";
import { bytes, duration, rate } from "@bulkhead/core/format";
import { historyRanges } from "@bulkhead/core/history";
import type { Service } from "@bulkhead/core/services";
import { Section } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPCClient } from "../api/trpc.ts";
import type { ChartLayout } from "../charts/chart-layout.ts";
import { HostPlot } from "../charts/host-plot.tsx";
import { useRange } from "../charts/range-tabs.tsx";
import { axisTimeText } from "../charts/time-text.ts";

type Metric = Exclude<keyof DatabaseSamples, "stepMs" | "times">;

interface Chart extends Pick<ChartLayout, "minAxisMax" | "valueText"> {
  title: string;
  lines: [label: string, metric: Metric][];
}

const charts: Chart[] = [
  {
    title: "Connections",
    lines: [
      ["Open", "connections"],
      ["Limit", "connectionLimit"],
    ],
    minAxisMax: 5,
    valueText: rate,
  },
  { title: "Transactions", lines: [["Per second", "transactionsPerSecond"]], minAxisMax: 5, valueText: rate },
  {
    title: "Oldest transaction",
    lines: [["Age", "oldestTransactionS"]],
    minAxisMax: 10,
    valueText: (seconds) => duration(seconds * 1000),
  },
  { title: "Size", lines: [["All databases", "bytes"]], minAxisMax: 1_000_000, valueText: bytes },
  {
    title: "Data disk",
    lines: [["Used", "disk"]],
    minAxisMax: 100,
    valueText: (used) => `${Math.round(used)} %`,
  },
];

/** The lag between the nodes is among the machines' charts. */
const sourceLag: Chart = {
  title: "Lag behind the source",
  lines: [["Lag", "lagBytes"]],
  minAxisMax: 1_000,
  valueText: bytes,
};

interface DatabaseChartsProps {
  service: Service;
  /** The time on the controller. */
  now: number;
  markers: number[];
}

export function DatabaseCharts({ service, now, markers }: DatabaseChartsProps): ReactNode {
  const [{ databases }, rangeMs] = [useTRPCClient(), historyRanges[useRange()]];
  const range = { from: Math.round(now - rangeMs), to: now };
  const { data, error } = useQuery({
    queryKey: ["database-samples", service.id, rangeMs],
    queryFn: () =>
      databases.samples.query({ cluster: service.cluster, group: service.name, from: range.from }),
    refetchInterval: 30_000,
  });
  if (!data) return <ErrorNotice error={error} />;
  const shown = [...charts, ...(service.cause === "following" ? [sourceLag] : [])].filter(({ lines }) =>
    lines.some(([, metric]) => data[metric].some((value) => value !== null)),
  );
  if (shown.length === 0) return null;
  const layout = { heightPx: 150, canZoom: false, timeText: (at: number) => axisTimeText(range, at) };
  return (
    <div key={rangeMs} className="grid grid-cols-1 gap-x-6 gap-y-2 lg:grid-cols-3">
      {shown.map(({ title, lines, ...axis }) => (
        <Section key={title} title={title} note={`in steps of ${duration(data.stepMs)}`}>
          <HostPlot
            label={`${title} over time. The current value is above.`}
            layout={{
              ...layout,
              ...axis,
              hosts: lines.map(([node], index) => ({ node, hostId: 33 + index })),
            }}
            data={{ times: data.times, values: lines.map(([, metric]) => data[metric]), range, markers }}
          />
        </Section>
      ))}
    </div>
  );
}
