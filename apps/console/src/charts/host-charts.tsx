/** Metrics per machine over time, as charts and as a table. */

import { bytes, bytesPerSecond, duration, percent, rate } from "@bulkhead/core/format";
import { historyRanges, type TimeRange } from "@bulkhead/core/history";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPCClient } from "../api/trpc.ts";
import { useFleet } from "../live/live-provider.tsx";
import { HostPlot } from "./host-plot.tsx";
import { useRange } from "./range-tabs.tsx";
import { axisTimeText } from "./time-text.ts";

const milliseconds = (ms: number): string => `${ms < 10 ? Number(ms.toFixed(1)) : Math.round(ms)} ms`;
const usage = { minAxisMax: 100, valueText: (value: number) => `${Math.round(value)} %` };
const charts = {
  responseMs: { title: "Response time", minAxisMax: 2, valueText: milliseconds },
  connections: { title: "Open connections", minAxisMax: 5, valueText: rate },
  bytesPerS: { title: "Traffic from clients", minAxisMax: 100, valueText: bytesPerSecond },
  share: { title: "Share of clients", minAxisMax: 0.05, valueText: (part: number) => percent(part, 1) },
  lagBytes: { title: "Replication lag", minAxisMax: 1_000, valueText: bytes },
  cpu: { title: "CPU", ...usage },
  memory: { title: "Memory", ...usage },
  disk: { title: "Fullest disk", ...usage },
};

type Metric = keyof typeof charts;
type Series = { host: string } & Partial<Record<Metric, (number | null)[]>>;

interface HostChartsProps {
  history: { times: number[]; stepMs: number; hosts: Series[] };
  /** Those without a value get no chart. */
  metrics: Metric[];
  range: TimeRange;
  markers?: number[];
}

export function HostCharts({
  history: { times, stepMs, hosts },
  metrics,
  range,
  markers = [],
}: HostChartsProps) {
  const members = useFleet()?.wlbs.flatMap((cluster) => cluster.hosts);
  const shown = metrics.filter((metric) => hosts.some((host) => average(host[metric]) !== null));
  if (shown.length === 0)
    return <p className="text-muted">No metrics in this period yet. They are stored once a minute.</p>;
  const lines = hosts.map(({ host }, index) => ({
    node: host,
    // Other machines get a color that no host ID has.
    hostId: members?.find(({ node }) => node === host)?.hostId ?? 33 + index,
  }));
  const layout = {
    hosts: lines,
    heightPx: 150,
    canZoom: false,
    timeText: (at: number) => axisTimeText(range, at),
  };
  const columns = [{ header: "Machine", value: ({ host }: Series) => host }, ...shown.map(averageColumn)];
  return (
    <div
      key={stepMs}
      className={`grid grid-cols-1 gap-x-6 gap-y-2 ${shown.length === 4 ? "lg:grid-cols-2" : "lg:grid-cols-3"}`}
    >
      {shown.map((metric) => (
        <Section key={metric} title={charts[metric].title} note={`in steps of ${duration(stepMs)}`}>
          <HostPlot
            label={`${charts[metric].title} over time. The averages are below.`}
            layout={{ ...layout, ...charts[metric] }}
            data={{ times, values: hosts.map((host) => host[metric] ?? []), range, markers }}
          />
        </Section>
      ))}
      <Disclosure summary="Averages" className="col-span-full">
        <DataTable label="Averages" columns={columns} rows={hosts} rowKey={({ host }) => host} exportable />
      </Disclosure>
    </div>
  );
}

/** `name` is a machine or a service, and `now` the time on the controller. */
export function UsageCharts({ name, metrics, now }: { name: string; metrics: Metric[]; now: number }) {
  const [{ history }, rangeMs] = [useTRPCClient(), historyRanges[useRange()]];
  const range = { from: Math.round(now - rangeMs), to: now };
  const { data, error } = useQuery({
    queryKey: ["usage-history", name, rangeMs],
    queryFn: () => history.usage.query({ name, from: range.from }),
    refetchInterval: 30_000,
  });
  return data ? <HostCharts history={data} metrics={metrics} range={range} /> : <ErrorNotice error={error} />;
}

function average(values: readonly (number | null)[] = []): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : known.reduce((sum, value) => sum + value, 0) / known.length;
}

const averageColumn = (metric: Metric): Column<Series> => ({
  header: charts[metric].title,
  align: "right",
  value: (host) => average(host[metric]),
  cell(host) {
    const value = average(host[metric]);
    return value === null ? "–" : charts[metric].valueText(value);
  },
});
