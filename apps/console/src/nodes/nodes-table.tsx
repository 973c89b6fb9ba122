/** The table of enrolled nodes. */

import { type FleetSnapshot } from "@bulkhead/api";
import { machineState } from "@bulkhead/api/conditions";
import { machineRoles } from "@bulkhead/core/fleet";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { EllipsisMenu, MenuSeparator } from "@bulkhead/ui/menu.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { ServiceMenuItems } from "../jobs/service-control.tsx";
import { NodeLink } from "../node-link.tsx";
import { mscsPath, wlbsPath } from "../paths.ts";
import { MachineState } from "../states/machine-state.tsx";
import { type FleetNode, roleLabel } from "../states/other-states.ts";
import { TextLink } from "../text-link.tsx";
import { AgentState } from "./agent-state.tsx";
import { MachineMenuItems } from "./machine-menu-items.tsx";
import { useUsageColumns } from "./usage.tsx";

const columnsFor = (fleet: FleetSnapshot): Column<FleetNode>[] => [
  {
    header: "Machine",
    value: (node) => node.name,
    cell: (node) => <NodeLink name={node.name} className="font-medium whitespace-nowrap" />,
  },
  {
    header: "State",
    value: (node) =>
      [machineState(fleet, node.name).word, node.needsReboot && "reboot required"].filter(Boolean).join(", "),
    cell: (node) => (
      <>
        <MachineState name={node.name} wide />
        {node.online ? null : (
          <p className="text-[12px] leading-4 whitespace-nowrap text-muted">
            Last seen <TimeAgo at={node.lastSeenAt} />
          </p>
        )}
        {node.needsReboot ? (
          <p className="text-[12px] leading-4 whitespace-nowrap text-warn">Reboot required</p>
        ) : null}
      </>
    ),
  },
  {
    header: "Role",
    value: (node) => `${roleLabel(node)} ${node.cluster ?? ""}`,
    cell: (node) => <Role node={node} />,
  },
  {
    header: "Policy",
    value: (node) => node.generation.applied,
    cell: (node) => <Generation node={node} />,
    align: "right",
  },
  {
    header: "Agent",
    value: (node) => `${node.agentVersion} ${node.agent?.state ?? ""}`.trim(),
    cell: (node) => (
      <span title={node.agent?.text} className="flex flex-wrap gap-x-2">
        {node.agentVersion}
        {node.agent ? <AgentState agent={node.agent} /> : null}
      </span>
    ),
  },
  { header: "Machine ID", value: (node) => node.machineId, isHidden: true },
  { header: "Enrolled", value: (node) => node.enrolledAt, isHidden: true },
  { header: "Last seen", value: (node) => node.lastSeenAt, isHidden: true },
];

function addressText(node: FleetNode): string {
  return node.addresses.map((each) => `${each.address}/${each.prefixLength} ${each.interface}`).join(" ");
}

/** Returns the addresses that appear on more than one node, which are virtual IPs. */
function sharedAddresses(nodes: readonly FleetNode[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const shared = new Set<string>();
  for (const { address } of nodes.flatMap(({ addresses }) => addresses))
    (seen.has(address) ? shared : seen).add(address);
  return shared;
}

/** Lists the node's own addresses first and hides link-local ones. The CSV export includes all of them. */
function shownAddresses({ addresses }: FleetNode, shared: ReadonlySet<string>): FleetNode["addresses"] {
  return addresses
    .filter((each) => !each.address.startsWith("fe80:"))
    .toSorted((a, b) => Number(shared.has(a.address)) - Number(shared.has(b.address)));
}

/** Shows the node's role with a link to its cluster. */
export function Role({ node }: { node: FleetNode }) {
  if (!node.cluster || !node.role)
    return (
      <span className="text-muted">
        {node.preparedAs ? `prepared as a ${machineRoles[node.preparedAs].title}` : "none"}
      </span>
    );
  const path = node.role === "wlbs" ? wlbsPath(node.cluster) : mscsPath(node.cluster);
  return (
    <span className="whitespace-nowrap">
      {roleLabel(node)} in <TextLink href={path}>{node.cluster}</TextLink>
    </span>
  );
}

function Addresses({ list }: { list: FleetNode["addresses"] }) {
  const [first, ...rest] = list;
  if (!first) return "–";
  return (
    <>
      <Address of={first} />
      {rest.length > 0 ? (
        <Disclosure summary={`${rest.length} more`}>
          {rest.map((each) => (
            <Address key={`${each.interface} ${each.address}`} of={each} />
          ))}
        </Disclosure>
      ) : null}
    </>
  );
}

function Address({ of: { address, interface: nic } }: { of: FleetNode["addresses"][number] }) {
  return (
    <p className="whitespace-nowrap">
      <CopyValue value={address} /> <span className="text-[12px] text-muted">{nic}</span>
    </p>
  );
}

export function Generation({ node }: { node: FleetNode }) {
  const { applied, desired } = node.generation;
  if (node.stray)
    return <span title={`Running policy ${applied}, which is unknown to this controller`}>{applied}</span>;
  if (desired === 0) return <span className="text-muted">none</span>;
  return (
    <span title={`Running policy ${applied}, expected ${desired}`}>
      {applied === desired ? applied : `${applied} of ${desired}`}
    </span>
  );
}

export interface NodesTableProps {
  fleet: FleetSnapshot;
  onReplace: (node: FleetNode) => void;
  onRevoke: (node: FleetNode) => void;
}

export function NodesTable({ fleet, onReplace, onRevoke }: NodesTableProps) {
  const columns = columnsFor(fleet);
  const usage = useUsageColumns();
  const shared = sharedAddresses(fleet.nodes);
  const addresses: Column<FleetNode> = {
    header: "Addresses",
    value: addressText,
    cell: (node) => <Addresses list={shownAddresses(node, shared)} />,
  };
  const actions: Column<FleetNode> = {
    header: "",
    align: "right",
    isMenu: true,
    cell: (node) => (
      <EllipsisMenu label={`Actions for ${node.name}`} variant="quiet">
        <ServiceMenuItems name={node.name} />
        <MenuSeparator />
        <MachineMenuItems onReplace={() => onReplace(node)} onRevoke={() => onRevoke(node)} />
      </EllipsisMenu>
    ),
  };
  return (
    <DataTable
      label="Machines"
      columns={[...columns.slice(0, 3), ...usage, addresses, ...columns.slice(3), actions]}
      rows={fleet.nodes}
      rowKey={(node) => node.name}
      initialSort="Machine"
      exportable
      searchPlaceholder="Name, role, state or address"
    />
  );
}
