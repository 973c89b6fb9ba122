/** The fleet's controllers, their address and their backup. */

import type { ControllerView } from "@bulkhead/api";
import { controllerCondition } from "@bulkhead/api/conditions";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";
import { useFleet } from "../live/live-provider.tsx";
import { ConditionView } from "../states/condition-view.tsx";
import { ControllerDialog } from "./controller-dialog.tsx";
import { SupportBundle } from "./support-bundle.tsx";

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
  const [trpc, client] = [useTRPC(), useTRPCClient()];
  const list = useQuery(trpc.controllers.list.queryOptions(undefined, { refetchInterval: 5_000 }));
  const [isMoving, setMoving] = useState(false);
  const { controllers = [], nodes = [] } = useFleet() ?? {};
  const actions: Column<ControllerView> = {
    header: "",
    align: "right",
    cell: ({ url, state }) =>
      state === "offline" ? (
        <ConfirmButton
          needs="enrol"
          label="Forget"
          title={`Forget controller ${url}`}
          effect="The agents no longer try this address when the active controller stops."
          args={["controllers", "forget", url]}
          onConfirm={() => client.controllers.forget.mutate({ url })}
        />
      ) : null,
  };
  return (
    <>
      <Section title="Controllers" note="If the active controller stops, a standby controller takes over.">
        <ErrorNotice error={list.error} />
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
      <SupportBundle />
      <ControllerDialog
        open={isMoving}
        controllers={controllers}
        nodes={nodes}
        onClose={() => setMoving(false)}
      />
    </>
  );
}
