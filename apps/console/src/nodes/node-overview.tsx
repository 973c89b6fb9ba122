/** The first tab of a node's page: its machine, agent and network interfaces. */

import type { FleetSnapshot, MachineFacts } from "@bulkhead/api";
import { rebootCondition } from "@bulkhead/api/conditions";
import { preparedText } from "@bulkhead/core/fleet";
import { duration, instant } from "@bulkhead/core/format";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { DefinitionList, Section } from "@bulkhead/ui/page.tsx";
import { TimeAgo, useNow } from "@bulkhead/ui/time-ago.tsx";
import { nodeGroupsText } from "../mscs/nodes/node-text.ts";
import { ConditionView } from "../states/condition-view.tsx";
import type { FleetNode } from "../states/other-states.ts";
import { AgentState } from "./agent-state.tsx";
import { Generation, Role } from "./nodes-table.tsx";

const termWidth = "grid-cols-[104px_minmax(0,1fr)] items-baseline";

export function NodeOverview({
  fleet,
  node,
  facts,
}: {
  fleet: FleetSnapshot;
  node: FleetNode;
  facts: MachineFacts;
}) {
  const pair = fleet.mscs.find(({ nodes }) => nodes.some(({ name }) => name === node.name));
  const machine = [
    { term: "Host name", value: facts.hostname ?? <Unknown /> },
    { term: "System", value: facts.system ?? <Unknown /> },
    { term: "Kernel", value: facts.kernel ?? <Unknown /> },
    {
      term: "Uptime",
      value: node.online && facts.bootedAt !== null ? <Uptime since={facts.bootedAt} /> : <Unknown />,
    },
    { term: "Reboot", value: <ConditionView condition={rebootCondition(facts.reboot)} wide /> },
    { term: "Machine ID", value: <CopyValue value={node.machineId} /> },
  ];
  const inFleet = [
    {
      term: "Role",
      value:
        node.role === null && node.preparedAs ? (
          `Prepared ${preparedText(node.preparedAs)}`
        ) : (
          <Role node={node} />
        ),
    },
    ...(pair ? [{ term: "Groups", value: nodeGroupsText(pair, node.name) }] : []),
    { term: "Agent", value: <Agent node={node} /> },
    { term: "Policy", value: <Generation node={node} /> },
    { term: "Enrolled", value: <TimeAgo at={node.enrolledAt} /> },
    { term: "Last seen", value: node.online ? "now" : <TimeAgo at={node.lastSeenAt} /> },
  ];
  const interfaces = facts.interfaces.map(({ name, addresses }) => ({
    term: name,
    value: <Addresses addresses={addresses} />,
  }));
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-x-10 gap-y-6 lg:grid-cols-2">
      <Section title="Machine">
        <DefinitionList label="Machine" items={machine} className={termWidth} />
      </Section>
      <Section title="In the fleet">
        <DefinitionList label="In the fleet" items={inFleet} className={termWidth} />
      </Section>
      <Section title="Network interfaces">
        <DefinitionList
          label="Network interfaces"
          items={interfaces}
          className={`${termWidth} wrap-anywhere`}
        />
      </Section>
    </div>
  );
}

function Unknown() {
  return <span className="text-muted">unknown</span>;
}

function Uptime({ since }: { since: number }) {
  return <span title={`Booted ${instant(since)}`}>{duration(useNow() - since)}</span>;
}

function Agent({ node: { agentVersion, agent } }: { node: FleetNode }) {
  return (
    <>
      <span className="flex flex-wrap gap-x-2">
        {agentVersion}
        {agent ? <AgentState agent={agent} /> : null}
      </span>
      {agent ? <p className="text-[12px] leading-4 text-muted">{agent.text}</p> : null}
    </>
  );
}

function Addresses({ addresses }: Pick<MachineFacts["interfaces"][number], "addresses">) {
  if (addresses.length === 0) return <span className="text-muted">no address</span>;
  return (
    <ul>
      {addresses.map(({ address, prefixLength, isVirtual }) => (
        <li key={`${address}/${prefixLength}`}>
          <CopyValue value={address} shown={`${address}/${prefixLength}`} />
          {isVirtual ? <span className="text-[12px] text-muted"> virtual IP</span> : null}
        </li>
      ))}
    </ul>
  );
}
