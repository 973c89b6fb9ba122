/** Lists pairs that agents detected but Bulkhead did not set up. They are read-only until adopted. */

import type { ForeignPairRow } from "@bulkhead/api";
import { mscsNodeCondition } from "@bulkhead/api/conditions";
import { placeOf } from "@bulkhead/core/mscs";
import { deployFleetWide } from "@bulkhead/core/problems";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { ActionLink } from "../../actions/action-link.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { adoptPath } from "../../paths.ts";
import { asCluster } from "./foreign-model.ts";

const refreshMs = 5_000;

/** Polls, so newly detected pairs appear automatically. */
export function useForeignPairs() {
  const trpc = useTRPC();
  return useQuery(trpc.mscs.foreign.queryOptions(undefined, { refetchInterval: refreshMs }));
}

const columns: Column<ForeignPairRow>[] = [
  {
    header: "Pair",
    value: ({ cluster }) => cluster,
    cell: ({ cluster }) => (
      <span className="grid leading-4">
        <span className="font-medium">{cluster}</span>
        <span className="text-[12px] text-muted">monitored, read-only</span>
      </span>
    ),
  },
  {
    header: "Quorum",
    value: ({ pair: { view } }) => (view && !view.engineBlind ? (view.hasQuorum ? "yes" : "no") : "unknown"),
  },
  { header: "Nodes", value: ({ nodes }) => nodes.join(" "), cell: (row) => <Nodes row={row} /> },
  { header: "Groups", cell: (row) => <Groups row={row} /> },
  {
    header: "Last report",
    value: ({ at }) => at,
    cell: ({ at }) => <TimeAgo at={at} className="text-muted" />,
  },
  {
    header: "",
    cell: ({ nodes }) => (
      <ActionLink needs={deployFleetWide} href={adoptPath(nodes[0] ?? "")} size="sm">
        Preview adoption
      </ActionLink>
    ),
    align: "right",
  },
];

export function Nodes({ row }: { row: ForeignPairRow }) {
  const cluster = asCluster(row);
  return (
    <ul className="flex flex-wrap gap-x-4">
      {cluster.nodes.map(({ name }) => (
        <li key={name} className="inline-flex items-center gap-1.5">
          <StateIcon role={mscsNodeCondition(cluster, name).role} /> {name}{" "}
          <span className="text-muted">{mscsNodeCondition(cluster, name).word.toLowerCase()}</span>
        </li>
      ))}
    </ul>
  );
}

export function Groups({ row }: { row: ForeignPairRow }) {
  const cluster = asCluster(row);
  const groups = cluster.view?.groups ?? [];
  if (groups.length === 0) return <span className="text-muted">none</span>;
  return (
    <ul className="flex flex-wrap gap-x-4">
      {groups.map((group) => (
        <li key={group.name} className="inline-flex items-center gap-1.5">
          <span className="font-medium">{group.name}</span>{" "}
          <span className="text-muted">
            {group.state}
            {placeOf(group) ? ` on ${placeOf(group)}` : ""}
          </span>
        </li>
      ))}
    </ul>
  );
}

/** Renders nothing if there are no unmanaged pairs. */
export function ForeignPairs() {
  const foreign = useForeignPairs();
  const rows = foreign.data ?? [];
  if (rows.length === 0) return null;
  return (
    <Section title="Unmanaged pairs" note="Detected on enrolled nodes. Read-only until you adopt them.">
      <DataTable
        label="Unmanaged pairs"
        columns={columns}
        rows={rows}
        rowKey={({ cluster, nodes }) => `${cluster} ${nodes.join()}`}
      />
    </Section>
  );
}
