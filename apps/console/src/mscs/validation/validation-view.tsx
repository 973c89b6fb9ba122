/** A pair's Validation tab, modeled on Test-Cluster: run the tests, then read or download the reports. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { EmptyState, LoadingSkeleton, Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ActionButton } from "../../actions/action-button.tsx";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { type Outputs, useTRPC } from "../../api/trpc.ts";
import { mscsValidateLine } from "../../states/cli.ts";
import type { PairViewProps } from "../pair-view-props.ts";
import { Report } from "./report.tsx";
import { countResults, countText, resultLabels } from "./validation-model.ts";

type Row = Outputs["mscs"]["validations"][number];

function useValidate(cluster: MscsCluster, onDone: (id: string) => void) {
  const trpc = useTRPC();
  const queries = useQueryClient();
  return useMutation(
    trpc.mscs.validate.mutationOptions({
      onSuccess: async (report) => {
        await queries.invalidateQueries({
          queryKey: trpc.mscs.validations.queryKey({ cluster: cluster.name }),
        });
        onDone(report.id);
      },
    }),
  );
}

export function ValidationView({ cluster }: PairViewProps) {
  const trpc = useTRPC();
  const [chosen, setChosen] = useState<string | null>(null);
  const validate = useValidate(cluster, setChosen);
  const reports = useQuery(trpc.mscs.validations.queryOptions({ cluster: cluster.name, limit: 50 }));
  const fresh = validate.data;
  const rows = reports.data ?? [];
  const open = rows.find(({ id }) => id === chosen) ?? (fresh?.id === chosen ? fresh : undefined) ?? rows[0];
  const run = (
    <ActionButton
      needs="operate"
      variant="primary"
      onClick={() => validate.mutate({ cluster: cluster.name, planId: null })}
      disabled={validate.isPending}
    >
      {validate.isPending ? "Running tests" : "Run validation"}
    </ActionButton>
  );
  return (
    <>
      <Section
        title="Validation"
        note="Tests inventory, network, storage and configuration without changing anything."
        actions={run}
      >
        <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
          {validate.isPending ? (
            <State role="active" word="Testing both nodes and the witness. This can take about 30 seconds." />
          ) : null}
          <ErrorNotice error={validate.error ?? reports.error} />
          {reports.isPending ? <LoadingSkeleton label="Loading reports" /> : null}
          {open ? <Report report={open} /> : null}
          {reports.data?.length === 0 && !fresh ? (
            <EmptyState title={`${cluster.name} has not been validated yet`}>
              <p>
                Validation tests both nodes and the witness. Run it before you rely on the pair and after
                every change.
              </p>
              <CopyBlock label="Command" text={mscsValidateLine(cluster.name)} />
            </EmptyState>
          ) : null}
        </div>
      </Section>
      {rows.length > 0 ? (
        <Section title="Previous reports">
          <DataTable
            label={`Validation reports of ${cluster.name}`}
            columns={columnsFor(setChosen)}
            rows={rows}
            rowKey={({ id }) => id}
            currentKey={open?.id ?? null}
            exportable
          />
        </Section>
      ) : null}
    </>
  );
}

function columnsFor(onChoose: (id: string) => void): Column<Row>[] {
  return [
    {
      header: "Time",
      value: ({ at }) => new Date(at).toISOString(),
      cell: ({ id, at }) => (
        <button
          type="button"
          onClick={() => onChoose(id)}
          className="font-medium text-active hover:underline"
        >
          <TimeAgo at={at} />
        </button>
      ),
    },
    {
      header: "Result",
      value: ({ result }) => result,
      cell: ({ result }) => <State {...resultLabels[result]} />,
    },
    {
      header: "Tests",
      cell: ({ tests }) => countResults(tests).map(countText).join(", "),
    },
    { header: "By", value: ({ by }) => by },
    {
      header: "Tested",
      value: ({ planHash }) => planHash,
      cell: ({ planHash }) => (planHash ? `plan ${planHash.slice(0, 8)}` : "the running pair"),
    },
  ];
}
