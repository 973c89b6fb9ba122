/** The Nodes page: all enrolled nodes with the actions to enroll and update them, or the page of one node. */
import { count, plural } from "@bulkhead/core/format";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { Plus } from "lucide-react";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { goTo, useSearchParams } from "../navigation.ts";
import { newServicePath, patchPath } from "../paths.ts";
import { type FleetNode, nodeCondition } from "../states/other-states.ts";
import { ControllerDialog } from "./controller-dialog.tsx";
import { Controllers } from "./controllers.tsx";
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
  const [moving, setMoving] = useState(false);
  const [updating, setUpdating] = useState(false);
  const enrolling = query.has("enrol");
  if (!fleet)
    return (
      <Page title="Nodes">
        <LoadingSkeleton />
      </Page>
    );
  const silent = fleet.nodes.filter((node) => !node.online);
  const open = () => goTo("/nodes?enrol");
  const enrollButton = (
    <ActionButton needs="enrol" variant="primary" onClick={open}>
      <Plus aria-hidden /> Enroll a node
    </ActionButton>
  );
  return (
    <Page
      title="Nodes"
      state={
        fleet.nodes.length > 0 ? (
          <span className="text-muted">
            {plural(fleet.nodes.length, "node")}, {count(fleet.nodes.length - silent.length)} online
          </span>
        ) : null
      }
      actions={
        fleet.nodes.length > 0 ? (
          <>
            {fleet.nodes.some(({ agent }) => agent) ? (
              <ActionButton needs="enrol" onClick={() => setUpdating(true)}>
                Update agents
              </ActionButton>
            ) : null}
            <ActionLink needs="see" href={patchPath()}>
              Patch runs
            </ActionLink>
            <ActionButton needs="enrol" onClick={() => setMoving(true)}>
              New controller address
            </ActionButton>
            {enrollButton}
          </>
        ) : null
      }
    >
      <NodeNotices nodes={fleet.nodes} silent={silent} />
      {fleet.nodes.length === 0 ? (
        <EmptyState title="No nodes enrolled yet" action={enrollButton}>
          <p>
            A node is a Linux machine running the Bulkhead agent. After enrollment, it stays idle until you
            add it to a cluster or pair.
          </p>
          <p>For your first fleet, enroll two or more WLBS hosts, two MSCS nodes and a witness.</p>
        </EmptyState>
      ) : (
        <NodesTable nodes={fleet.nodes} onReplace={({ name }) => setReplacing(name)} onRevoke={setRevoking} />
      )}
      <Controllers />
      <EnrollDialog open={enrolling} onClose={() => goTo("/nodes")} nodes={fleet.nodes} />
      <ReplaceDialog name={replacing} nodes={fleet.nodes} onClose={() => setReplacing(null)} />
      <ControllerDialog
        open={moving}
        controllers={fleet.controllers ?? []}
        nodes={fleet.nodes}
        onClose={() => setMoving(false)}
      />
      <UpdateDialog open={updating} nodes={fleet.nodes} onClose={() => setUpdating(false)} />
      <RevokeDialog node={revoking} onClose={() => setRevoking(null)} />
    </Page>
  );
}

function NodeNotices({ nodes, silent }: { nodes: readonly FleetNode[]; silent: readonly FleetNode[] }) {
  const idle = nodes.filter((node) => !node.role && nodeCondition(node).role === "off");
  return (
    <>
      {silent.length > 0 ? (
        <Notice role="warn" title={`Not connected: ${silent.map((node) => node.name).join(", ")}`}>
          Disconnected nodes keep their current policy. Check their power, network and{" "}
          <span className="font-mono">systemctl status bulkhead-agent</span>. If a machine is permanently
          gone, select <span className="font-medium">Replace machine</span> in its row.
        </Notice>
      ) : null}
      {nodes.map((node) => (node.clone ? <RefusalCard key={node.name} refusal={node.clone} /> : null))}
      {nodes
        .filter((node) => node.lastRefusal)
        .map((node) =>
          node.lastRefusal ? <RefusalCard key={node.name} refusal={node.lastRefusal} /> : null,
        )}
      {nodes.length > 0 && idle.length === nodes.length ? (
        <Notice
          role="off"
          title="No cluster uses these nodes yet"
          action={
            <ActionLink needs="deploy" href={newServicePath} size="sm">
              New service
            </ActionLink>
          }
        >
          Add them to a load balancing cluster or a failover pair.
        </Notice>
      ) : null}
    </>
  );
}
