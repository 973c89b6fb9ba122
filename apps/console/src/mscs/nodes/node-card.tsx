/** A pair node's card: its state, groups, daemons and actions. */

import { type MscsCluster, mscsNodeCondition } from "@bulkhead/api/conditions";
import { cn } from "@bulkhead/ui/cn.ts";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { EllipsisMenu } from "@bulkhead/ui/menu.tsx";
import { DefinitionList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import type { ReactNode } from "react";
import { MaintenanceMenuItem } from "../../actions/maintenance-menu-item.tsx";
import { ServiceButton, ServiceMenuItems } from "../../jobs/service-control.tsx";
import { NodeLink } from "../../node-link.tsx";
import { MachineState } from "../../states/machine-state.tsx";
import type { CommandProps } from "../actions/command-controls.tsx";
import { LastReport } from "../last-report.tsx";
import { AdvancedNodeItems, nodeRecovery } from "./node-menu.tsx";
import { nodeGroupsText } from "./node-text.ts";

type PairNode = MscsCluster["nodes"][number];

type NodeProps = CommandProps & { node: PairNode };

export function NodeCard({ cluster, node, onAction }: NodeProps) {
  const condition = mscsNodeCondition(cluster, node.name);
  return (
    <article
      aria-label={`Node ${node.name}`}
      className={cn(
        "rounded-md border bg-surface px-4 py-3",
        condition.role === "bad" && "border-bad-line bg-bad-soft",
        condition.role === "unknown" && "border-dashed border-off",
      )}
    >
      <header className="flex flex-wrap items-start gap-x-4 gap-y-2">
        <div className="min-w-0 flex-1 basis-44">
          <h3 className="flex flex-wrap items-baseline gap-x-3 font-semibold">
            <NodeLink name={node.name} />
            <MachineState name={node.name} />
          </h3>
          <p className="text-dense text-muted">
            Pacemaker reports: {condition.word}. {condition.why}
          </p>
          <LastReport cluster={cluster} onlyOld />
        </div>
        <NodeActions cluster={cluster} node={node} onAction={onAction} />
      </header>
      <NodeDetails cluster={cluster} node={node} />
    </article>
  );
}

function NodeDetails({ cluster, node }: Omit<NodeProps, "onAction">) {
  const isKnown = cluster.view !== null && cluster.view.engineBlind === null;
  const facts: { term: string; value: ReactNode }[] = [
    { term: "Groups", value: nodeGroupsText(cluster, node.name) },
    { term: "Heartbeat address", value: <CopyValue value={node.address} /> },
    {
      term: "Second heartbeat address",
      value: node.secondAddress ? <CopyValue value={node.secondAddress} /> : "none",
    },
    { term: "Coordinator", value: isKnown ? (cluster.view?.dc === node.name ? "yes" : "no") : "unknown" },
    { term: "Agent", value: <AgentLink node={node} /> },
    { term: "Daemons", value: <Daemons daemons={node.daemons ?? []} isFresh={node.online} /> },
  ];
  return (
    <div className="mt-3 grid gap-1.5 text-dense">
      <DefinitionList items={facts} className="grid-cols-[118px_minmax(0,1fr)]" />
      {node.lastError ? <p className="text-bad">{node.lastError}</p> : null}
    </div>
  );
}

function AgentLink({ node }: { node: PairNode }) {
  return (
    <span className="flex flex-wrap items-baseline gap-x-3">
      <State role={node.online ? "ok" : "unknown"} word={node.online ? "Connected" : "Not connected"} />
      {node.statusAt === undefined ? null : (
        <span className="text-muted">
          reported <TimeAgo at={node.statusAt} />
        </span>
      )}
    </span>
  );
}

/** Daemon states are shown as unknown when the report is stale. */
function Daemons({ daemons, isFresh }: { daemons: NonNullable<PairNode["daemons"]>; isFresh: boolean }) {
  if (daemons.length === 0) return <span className="text-muted">unknown</span>;
  return (
    <ul aria-label="Daemons" className="flex flex-wrap gap-x-4">
      {daemons.map(({ name, running }) => (
        <li key={name}>
          <State
            role={isFresh ? (running ? "ok" : "bad") : "unknown"}
            word={running || !isFresh ? name : `${name} is not running`}
          />
        </li>
      ))}
    </ul>
  );
}

function NodeActions({ cluster, node: { name }, onAction }: NodeProps) {
  const props = { cluster, name, onAction };
  const recovery = nodeRecovery(props);
  return (
    <div className="flex gap-1">
      <ServiceButton name={name} recovery={recovery} />
      <EllipsisMenu label={`Actions for node ${name}`}>
        {recovery ? <ServiceMenuItems name={name} /> : <MaintenanceMenuItem on={name} />}
        <AdvancedNodeItems {...props} />
      </EllipsisMenu>
    </div>
  );
}
