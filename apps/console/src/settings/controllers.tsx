/** The fleet's controllers, their address and their backup. */

import type { ControllerView } from "@bulkhead/api";
import { controllerCondition } from "@bulkhead/api/conditions";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useFleet } from "../live/live-provider.tsx";
import { ConditionView } from "../states/condition-view.tsx";
import { ControllerDialog } from "./controller-dialog.tsx";

const columns: Column<ControllerView>[] = [
  {
    header: "Controller",
    value: ({ url }) => url,
    cell: ({ url }) => <span className="font-medium">{url}</span>,
  },
  {
    header: "State",
    value: ({ state }) => state,
    cell: (one) => <ConditionView condition={controllerCondition(one)} wide />,
  },
  { header: "Changed", value: ({ since }) => since, cell: ({ since }) => <TimeAgo at={since} /> },
  { header: "Version", value: ({ version }) => version, cell: ({ version }) => version },
];

export function Controllers() {
  const trpc = useTRPC();
  const list = useQuery(trpc.controllers.list.queryOptions(undefined, { refetchInterval: 5_000 }));
  const forget = useMutation(trpc.controllers.forget.mutationOptions({ onSuccess: () => list.refetch() }));
  const [isMoving, setMoving] = useState(false);
  const { controllers = [], nodes = [] } = useFleet() ?? {};
  const actions: Column<ControllerView> = {
    header: "",
    align: "right",
    cell: ({ url, state }) =>
      state === "offline" ? (
        <ActionButton
          needs="enrol"
          size="sm"
          aria-label={`Forget ${url}`}
          onClick={() => forget.mutate({ url })}
        >
          Forget
        </ActionButton>
      ) : null,
  };
  return (
    <>
      <Section title="Controllers" note="If the active controller stops, a standby controller takes over.">
        <ErrorNotice error={forget.error ?? list.error} />
        <DataTable
          label="Controllers"
          columns={[...columns, actions]}
          rows={list.data ?? []}
          rowKey={({ url }) => url}
          initialSort="Controller"
        />
        <ActionButton needs="enrol" className="mt-2" onClick={() => setMoving(true)}>
          New controller address
        </ActionButton>
      </Section>
      <Section
        title="Backup"
        note="Run this on the controller's machine. Readiness reports if a backup is overdue."
      >
        <CopyBlock label="Backup command" text="bulkhead server backup /root/fleet.backup" />
      </Section>
      <ControllerDialog
        open={isMoving}
        controllers={controllers}
        nodes={nodes}
        onClose={() => setMoving(false)}
      />
    </>
  );
}
