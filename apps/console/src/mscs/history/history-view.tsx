/** A pair's History tab: the ownership chart, the failover table and a replay of the selected failover. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { duration, plural } from "@bulkhead/core/format";
import { Button } from "@bulkhead/ui/button.tsx";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { LoadingSkeleton, Section } from "@bulkhead/ui/page.tsx";
import { useInfiniteQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPCClient } from "../../api/trpc.ts";
import type { PairViewProps } from "../pair-view-props.ts";
import { FailoverDetail } from "./failover-detail.tsx";
import { FailoverTable } from "./failover-table.tsx";
import {
  defaultTimeRange,
  mergedHistory,
  ownershipSpans,
  summarizeFailovers,
  timeRanges,
} from "./history-model.ts";
import { OwnershipChart } from "./ownership-chart.tsx";

const pageSize = 50;
const refreshMs = 3_000;

/** Loads failovers page by page, newest first. The controller keeps them indefinitely. */
function useHistory(cluster: MscsCluster, group: string | null) {
  const client = useTRPCClient();
  return useInfiniteQuery({
    queryKey: ["mscs.history", cluster.name, group],
    queryFn: ({ pageParam }) =>
      client.mscs.history.query({ cluster: cluster.name, group, before: pageParam, limit: pageSize }),
    refetchInterval: refreshMs,
    initialPageParam: null as number | null,
    getNextPageParam: (last) => (last.length < pageSize ? undefined : (last.at(-1)?.startedAt ?? undefined)),
  });
}

export function HistoryView({ cluster, now }: PairViewProps) {
  const [group, setGroup] = useState<string | null>(null);
  const [lengthMs, setLengthMs] = useState(() => defaultTimeRange(cluster.failovers, now));
  const [chosen, setChosen] = useState<string | null>(null);
  const history = useHistory(cluster, group);
  const live = cluster.failovers.filter((record) => group === null || record.group === group);
  const rows = mergedHistory(live, history.data?.pages.flat() ?? []);
  const edges = [now - lengthMs, now] as const;
  const open = rows.find(({ id }) => id === chosen) ?? null;
  return (
    <>
      <Section
        title="Ownership"
        note="Which node ran each group. Red marks are unplanned failovers."
        actions={
          <HistoryFilters
            cluster={cluster}
            group={group}
            onGroup={setGroup}
            lengthMs={lengthMs}
            onLength={setLengthMs}
          />
        }
      >
        <OwnershipChart
          cluster={cluster}
          spans={ownershipSpans(cluster, rows, edges).filter(
            (span) => group === null || span.group === group,
          )}
          window={edges}
          chosen={chosen}
          onChoose={setChosen}
        />
      </Section>
      <Section title="Failovers" note={<Summary rows={rows} />}>
        <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
          <ErrorNotice error={history.error} />
          {history.isPending && rows.length === 0 ? <LoadingSkeleton label="Loading history" /> : null}
          {open ? <FailoverDetail cluster={cluster} record={open} onClose={() => setChosen(null)} /> : null}
          <FailoverTable cluster={cluster} rows={rows} chosen={chosen} onChoose={setChosen} />
          {history.hasNextPage ? (
            <Button onClick={() => void history.fetchNextPage()} disabled={history.isFetchingNextPage}>
              {history.isFetchingNextPage ? "Loading" : "Show older failovers"}
            </Button>
          ) : null}
        </div>
      </Section>
    </>
  );
}

function Summary({ rows }: { rows: Parameters<typeof summarizeFailovers>[0] }) {
  const { all, unasked, medianMs } = summarizeFailovers(rows);
  if (all === 0) return null;
  return `${plural(all, "move")} shown, ${unasked} unplanned${medianMs === null ? "" : `; median outage ${duration(medianMs)}`}`;
}

interface HistoryFiltersProps {
  cluster: MscsCluster;
  group: string | null;
  onGroup: (group: string | null) => void;
  lengthMs: number;
  onLength: (ms: number) => void;
}

function HistoryFilters({ cluster, group, onGroup, lengthMs, onLength }: HistoryFiltersProps) {
  return (
    <span className="flex flex-wrap gap-3">
      <SelectField
        label="Group"
        value={group ?? ""}
        onChange={(event) => onGroup(event.target.value || null)}
      >
        <option value="">all</option>
        {cluster.groups.map(({ name }) => (
          <option key={name} value={name}>
            {serviceId(cluster.name, name)}
          </option>
        ))}
      </SelectField>
      <SelectField label="Last" value={lengthMs} onChange={(event) => onLength(Number(event.target.value))}>
        {timeRanges.map(({ ms, label }) => (
          <option key={ms} value={ms}>
            {label}
          </option>
        ))}
      </SelectField>
    </span>
  );
}
