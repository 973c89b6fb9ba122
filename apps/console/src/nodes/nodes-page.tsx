/** The Machines page: all enrolled nodes with the actions to enroll and update them, or the page of one node. */
import { machineCounts, machineState } from "@bulkhead/api/conditions";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { Plus } from "lucide-react";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { goTo, useSearchParams } from "../navigation.ts";
import { newServicePath } from "../paths.ts";
import { type FleetNode } from "../states/other-states.ts";
import { EnrollDialog } from "./enroll-dialog.tsx";
import { NodePage } from "./node-page.tsx";
import { NodesTable } from "./nodes-table.tsx";
import { ReplaceDialog } from "./replace-dialog.tsx";
import { RevokeDialog } from "./revoke-dialog.tsx";
import { UpdateDialog } from "./update-dialog.tsx";

export function NodesPage() {
  const name = useSearchParams().get("node");
  return name ? <NodePage key={name} name={name} /> : <NodeList />;
}

function NodeList() {
  const query = useSearchParams();
  const fleet = useFleet();
  const [revoking, setRevoking] = useState<FleetNode | null>(null);
  const [replacing, setReplacing] = useState<string | null>(null);
  const [updating, setUpdating] = useState(false);
  const enrolling = query.has("enrol");
  if (!fleet)
    return (
      <Page title="Machines">
        <LoadingSkeleton />
      </Page>
    );
  const silent = fleet.nodes.filter(
    ({ name, online, plannedWork }) =>
      !online && !plannedWork && machineState(fleet, name).state === "unreachable",
  );
  const states = fleet.nodes.map(({ name }) => machineState(fleet, name));
  const open = () => goTo("/machines?enrol");
  const enrollButton = (
    <ActionButton needs="enrol" variant="primary" onClick={open}>
      <Plus aria-hidden /> Enroll a machine
    </ActionButton>
  );
  return (
    <Page
      title="Machines"
      state={<span className="text-muted">{machineCounts(states)}</span>}
      actions={
        fleet.nodes.length > 0 ? (
          <>
            {fleet.nodes.some(({ agent }) => agent) ? (
              <ActionButton needs="enrol" onClick={() => setUpdating(true)}>
                Update agents
              </ActionButton>
            ) : null}
            {enrollButton}
          </>
        ) : null
      }
    >
      <NodeNotices nodes={fleet.nodes} silent={silent} />
      {fleet.nodes.length === 0 ? (
        <EmptyState title="No machines enrolled yet" action={enrollButton}>
          <p>
            Each machine runs the Bulkhead agent. After enrollment, it stays idle until you add it to a
            cluster or pair.
          </p>
          <p>For your first fleet, enroll two or more WLBS hosts, two MSCS nodes and a witness.</p>
        </EmptyState>
      ) : (
        <NodesTable fleet={fleet} onReplace={({ name }) => setReplacing(name)} onRevoke={setRevoking} />
      )}
      <EnrollDialog open={enrolling} onClose={() => goTo("/machines")} nodes={fleet.nodes} />
      <ReplaceDialog name={replacing} nodes={fleet.nodes} onClose={() => setReplacing(null)} />
      <UpdateDialog open={updating} nodes={fleet.nodes} onClose={() => setUpdating(false)} />
      <RevokeDialog node={revoking} onClose={() => setRevoking(null)} />
    </Page>
  );
}

function NodeNotices({ nodes, silent }: { nodes: readonly FleetNode[]; silent: readonly FleetNode[] }) {
  const idle = nodes.filter((node) => !node.role && node.online);
  return (
    <>
      {silent.length > 0 ? (
        <Notice role="warn" title={`Unreachable: ${silent.map((node) => node.name).join(", ")}`}>
          They keep their current policy. Check their power, network and{" "}
          <span className="font-mono">systemctl status bulkhead-agent</span>. If a machine is permanently
          gone, select <span className="font-medium">Replace machine</span> in its row.
        </Notice>
      ) : null}
      {nodes.map((node) => (node.clone ? <RefusalCard key={node.name} refusal={node.clone} /> : null))}
      {nodes.map((node) =>
        node.lastRefusal ? <RefusalCard key={node.name} refusal={node.lastRefusal} /> : null,
      )}
      {nodes.length > 0 && idle.length === nodes.length ? (
        <Notice
          role="off"
          title="No cluster uses these machines yet"
          action={
            <ActionLink needs="deploy" href={newServicePath} size="sm">
              New service
            </ActionLink>
          }
        >
          Add them to a WLBS cluster or an MSCS pair.
        </Notice>
      ) : null}
    </>
  );
}
