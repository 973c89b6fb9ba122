/** CPU, memory, disk and pending updates, in the table of nodes and on a node's page. */
import type { NodeUsage } from "@bulkhead/api";
import { type Reading, type UsageTerm, usageReading, usageTerms, whyNoUsage } from "@bulkhead/api/usage-text";
import { cn } from "@bulkhead/ui/cn.ts";
import type { Column } from "@bulkhead/ui/data-table.tsx";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTRPC } from "../api/trpc.ts";
import type { FleetNode } from "../states/other-states.ts";

/** Each request asks every agent, so a large fleet is asked less often. */
const refreshMs = { min: 5_000, perNode: 20 };

/** The lookup is undefined while loading. It drops a node's values when the node or the controller goes offline. */
function useUsage(input: { name?: string }): (node: FleetNode) => NodeUsage | undefined {
  const { data, isError } = useQuery({
    ...useTRPC().nodes.usage.queryOptions(input),
    gcTime: 0,
    retry: false,
    refetchInterval: ({ state }) => Math.max(refreshMs.min, refreshMs.perNode * (state.data?.length ?? 0)),
  });
  const byName = useMemo(() => new Map(data?.map((each) => [each.name, each])), [data]);
  return ({ name, online }) => {
    if (!online) return { name, state: "offline", usage: null };
    if (isError) return { name, state: "no-answer", usage: null };
    const usage = byName.get(name);
    return usage?.state === "offline" ? undefined : usage;
  };
}

const loading: Reading = { value: null, text: "…", details: [], needsAttention: false };
const readingOf = (term: UsageTerm, usage: NodeUsage | undefined): Reading =>
  usage ? usageReading(term, usage) : loading;
const colorOf = ({ value, needsAttention }: Reading): string | undefined =>
  needsAttention ? "text-warn" : value === null ? "text-muted" : undefined;

export function useUsageColumns(): Column<FleetNode>[] {
  const usageOf = useUsage({});
  return usageTerms.map((term) => ({
    header: term,
    align: "right",
    value: (node) => readingOf(term, usageOf(node)).value,
    cell: (node) => {
      const reading = readingOf(term, usageOf(node));
      return (
        <span title={reading.details.join("\n")} className={cn("whitespace-nowrap", colorOf(reading))}>
          {reading.text}
        </span>
      );
    },
  }));
}

export function UsageSummary({ node }: { node: FleetNode }) {
  const usage = useUsage({ name: node.name })(node);
  const why = usage && whyNoUsage(usage);
  if (why) return <p className="text-muted">CPU, memory, disk and updates are not reported. {why}</p>;
  return (
    <dl aria-label="Usage" className="grid grid-cols-2 gap-3 lg:grid-cols-4">
      {usageTerms.map((term) => {
        const reading = readingOf(term, usage);
        return (
          <div key={term} className="min-h-24 min-w-0 rounded-md border bg-surface px-4 py-3">
            <dt className="text-dense text-muted">{term}</dt>
            <dd className={cn("text-[15px] leading-7 font-semibold sm:text-[17px]", colorOf(reading))}>
              {reading.text}
            </dd>
            {reading.details.map((line) => (
              <dd key={line} className="text-[12px] leading-5 text-muted wrap-anywhere">
                {line}
              </dd>
            ))}
          </div>
        );
      })}
    </dl>
  );
}
