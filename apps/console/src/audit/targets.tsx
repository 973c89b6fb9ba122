/** Lists the audit log's forwarding targets with their delivery status. */
import { targetFormatText } from "@bulkhead/core/audit";
import { count } from "@bulkhead/core/format";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { LoadingSkeleton, Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Outputs, useTRPC, useTRPCClient } from "../api/trpc.ts";
import { useHasPermission } from "../auth/role.ts";
import { TargetDialog } from "./target-dialog.tsx";

type Target = Outputs["audit"]["targets"][number];

const refreshMs = 1_000;

export function Targets({ headSeq }: { headSeq: number }) {
  const [trpc, client] = [useTRPC(), useTRPCClient()];
  const maySend = useHasPermission("sendLog");
  const list = useQuery(trpc.audit.targets.queryOptions(undefined, { refetchInterval: refreshMs }));
  const refresh = () => void list.refetch();
  const [open, setOpen] = useState<Target | "new" | null>(null);
  const columns: Column<Target>[] = [
    {
      header: "Target",
      cell: ({ url }) => <span className="block min-w-44 font-medium break-all">{url}</span>,
    },
    {
      header: "Format",
      cell: ({ type, format }) => targetFormatText(type, format.toUpperCase()),
    },
    {
      header: "Last record sent",
      cell: ({ sentSeq }) => (sentSeq === 0 ? "none" : count(sentSeq)),
    },
    { header: "State", cell: (target) => <TargetState target={target} headSeq={headSeq} /> },
    {
      header: "",
      align: "right",
      cell: (target) =>
        maySend ? (
          <span className="inline-flex gap-1">
            <ActionButton needs="sendLog" variant="quiet" size="sm" onClick={() => setOpen(target)}>
              Edit
            </ActionButton>
            <ConfirmButton
              label="Remove"
              title={`Remove target ${target.url}`}
              effect="It gets no more events, and its token and certificates are deleted."
              args={["audit", "stop-sending", target.url]}
              onConfirm={() => client.audit.stopSending.mutate({ url: target.url })}
            />
          </span>
        ) : null,
    },
  ];
  return (
    <Section
      title="Targets"
      note="Each target receives every event within seconds, plus signed checkpoints."
      actions={
        <ActionButton needs="sendLog" onClick={() => setOpen("new")}>
          Add target
        </ActionButton>
      }
    >
      <ErrorNotice error={list.error} />
      {list.isPending ? (
        <LoadingSkeleton />
      ) : (
        <DataTable
          label="Targets"
          columns={columns}
          rows={list.data ?? []}
          rowKey={({ url }) => url}
          empty="No targets yet. Add a syslog server, Splunk, Elasticsearch or an HTTP collector that this controller's admins cannot modify."
        />
      )}
      <TargetDialog
        target={open}
        headSeq={headSeq}
        taken={list.data?.map(({ url }) => url)}
        onClose={() => {
          setOpen(null);
          refresh();
        }}
      />
    </Section>
  );
}

function TargetState({ target: { failing, sentSeq }, headSeq }: { target: Target; headSeq: number }) {
  if (failing === null)
    return sentSeq < headSeq ? <State role="active" word="Sending" /> : <State role="ok" word="Up to date" />;
  return (
    <div>
      <State role="bad" word="Failing" />
      <p className="max-w-[60ch] break-words text-muted">
        Since <TimeAgo at={failing.since} />: {failing.why}
      </p>
    </div>
  );
}
