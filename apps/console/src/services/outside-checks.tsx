/** The latest outside checks of a service: which node checked it, when, and how fast it answered. */
import type { OutsideAttempt } from "@bulkhead/api";
import { ago } from "@bulkhead/core/format";
import type { Service } from "@bulkhead/core/services";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { State, type StateRole } from "@bulkhead/ui/state.tsx";
import { useQuery } from "@tanstack/react-query";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";

const refreshMs = 2_000;

const roles: Record<OutsideAttempt["outcome"], StateRole> = {
  passed: "ok",
  failed: "bad",
  refused: "bad",
  skipped: "unknown",
};

const columnsAt = (now: number, isDown: boolean): Column<OutsideAttempt>[] => [
  { header: "Observer", value: ({ observer }) => observer },
  { header: "Target", className: "font-mono", value: ({ target }) => target },
  { header: "Nodes", value: ({ nodes }) => nodes.join(", ") },
  {
    header: "Result",
    value: ({ text }) => text,
    cell: ({ outcome, text }) => (
      <State role={isDown && outcome === "passed" ? "unknown" : roles[outcome]} word={text} />
    ),
  },
  {
    header: "Response time",
    align: "right",
    value: ({ outcome, ms }) => (outcome === "passed" ? ms : null),
    cell: ({ outcome, ms }) => (outcome === "passed" ? `${ms.toFixed(1)} ms` : ""),
  },
  {
    header: "Checked",
    className: "whitespace-nowrap",
    value: ({ at }) => at,
    cell: ({ at }) => ago(at, now),
  },
];

/** @param now The time on the controller. */
export function OutsideChecks({ service: { id, state, outside }, now }: { service: Service; now: number }) {
  const trpc = useTRPC();
  const { data, error } = useQuery(
    trpc.history.outsideChecks.queryOptions({ service: id }, { refetchInterval: refreshMs }),
  );
  const isDown = state === "down";
  const isOff = outside?.state === "off";
  return (
    <Section title="Outside checks" note="Other machines of the fleet connect to it as clients do">
      {outside?.hint ? <p className="mb-2 text-muted wrap-anywhere">{outside.hint}</p> : null}
      {isDown && data?.some(({ outcome }) => outcome === "passed") ? (
        <p className="mb-2 text-muted">A check that passes shows only that the server can be reached.</p>
      ) : null}
      {error ? <ErrorNotice error={error} /> : null}
      {data ? (
        <DataTable
          label="Outside checks"
          columns={columnsAt(now, isDown)}
          rows={data}
          rowKey={({ observer, target, text }) => `${observer} ${target} ${text}`}
          empty={
            isOff ? "The fleet file turns outside checks off." : "This service is not checked from outside."
          }
        />
      ) : null}
    </Section>
  );
}
