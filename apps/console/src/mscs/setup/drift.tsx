/** Lists differences between the Pacemaker configuration and the policy, to revert or import. */
import { plural } from "@bulkhead/core/format";
import { deployFleetWide } from "@bulkhead/core/problems";
import { mergePairs } from "@bulkhead/spec/document";
import { Button } from "@bulkhead/ui/button.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { ActionButton } from "../../actions/action-button.tsx";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { type Outputs, useTRPC, useTRPCClient } from "../../api/trpc.ts";
import { useAddToDraft } from "../../fleet-file/use-add-to-draft.ts";
import { CommandButton } from "../actions/command-controls.tsx";
import type { PairViewProps } from "../pair-view-props.ts";

type Line = Outputs["mscs"]["drift"]["lines"][number];

const columns: Column<Line>[] = [
  {
    header: "Object",
    value: ({ object }) => object,
    cell: ({ object }) => <span className="font-medium">{object}</span>,
  },
  {
    header: "Deployed",
    value: ({ wanted }) => wanted,
    cell: ({ wanted }) => <ConfigValue text={wanted} />,
  },
  {
    header: "In Pacemaker",
    value: ({ found }) => found,
    cell: ({ found }) => <ConfigValue text={found} />,
  },
];

function ConfigValue({ text }: { text: string | null }) {
  if (text === null) return <span className="text-muted">absent</span>;
  return <span className="font-mono text-[12px] break-all whitespace-pre-wrap">{text}</span>;
}

export function Drift({ cluster, onAction }: Pick<PairViewProps, "cluster" | "onAction">) {
  const trpc = useTRPC();
  const drift = useQuery(trpc.mscs.drift.queryOptions({ cluster: cluster.name }));
  const known = drift.data?.lines ?? [];
  const isDrifted = known.length > 0 || cluster.drift.length > 0;
  return (
    <Section
      title="Drift"
      note="Changes made directly in Pacemaker instead of in the fleet file."
      actions={
        <Button variant="quiet" size="sm" onClick={() => void drift.refetch()} disabled={drift.isFetching}>
          {drift.isFetching ? "Comparing" : "Compare again"}
        </Button>
      }
    >
      <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
        <p>
          {drift.isPending && !isDrifted ? (
            <State role="active" word="Comparing" />
          ) : (
            <State
              role={isDrifted ? "warn" : drift.error ? "unknown" : "ok"}
              word={
                isDrifted
                  ? `${plural(Math.max(known.length, cluster.drift.length), "difference")}`
                  : drift.error
                    ? "Not compared"
                    : "No differences"
              }
            />
          )}
        </p>
        <ErrorNotice error={drift.error} />
        {known.length > 0 ? (
          <DataTable
            label={`Drift of ${cluster.name}`}
            columns={columns}
            rows={known}
            rowKey={({ object, wanted, found }) => `${object} ${wanted} ${found}`}
            exportable
          />
        ) : (
          cluster.drift.map((line) => <p key={line}>{line}</p>)
        )}
        {isDrifted ? (
          <div className="flex flex-wrap gap-2">
            <CommandButton
              cluster={{ ...cluster, drift: ["some"] }}
              object={{ kind: "pair", name: cluster.name }}
              verb="revert"
              onAction={onAction}
            />
            <ImportDrift node={cluster.viewFrom ?? cluster.nodes[0]?.name ?? ""} name={cluster.name} />
          </div>
        ) : null}
        <UnmanagedObjects list={drift.data?.foreign ?? []} />
      </div>
    </Section>
  );
}

/** Imports the live configuration into the draft and opens the editor with the diff. */
function ImportDrift({ node, name }: { node: string; name: string }) {
  const client = useTRPCClient();
  const addToDraft = useAddToDraft();
  const adopt = useMutation({
    mutationFn: async () => {
      const report = await client.mscs.adoption.query({ node });
      if (report.obstacles.length > 0) throw new Error(report.obstacles.join(" "));
      return report.fleetFile;
    },
    onSuccess: (pair) => addToDraft(`Import manual changes to ${name}`, (yaml) => mergePairs(yaml, pair)),
  });
  return (
    <>
      <ActionButton needs={deployFleetWide} onClick={() => adopt.mutate()} disabled={adopt.isPending}>
        {adopt.isPending ? "Reading configuration" : "Import into fleet file"}
      </ActionButton>
      <ErrorNotice error={adopt.error} />
    </>
  );
}

function UnmanagedObjects({ list }: { list: readonly string[] }) {
  if (list.length === 0) return null;
  return (
    <Disclosure summary={`${plural(list.length, "object")} not managed by Bulkhead and left unchanged`}>
      <ul className="grid list-disc gap-0.5 pl-5 font-mono text-[12px]">
        {list.map((object) => (
          <li key={object}>{object}</li>
        ))}
      </ul>
    </Disclosure>
  );
}
