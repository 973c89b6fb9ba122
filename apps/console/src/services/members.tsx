/** The machines of a service, each with its state, role, unit and commands. */

import { workerRole } from "@bulkhead/api/conditions";
import { percent } from "@bulkhead/core/format";
import { hasReplicaOn } from "@bulkhead/core/mscs";
import { refuseMovingClients, type Service } from "@bulkhead/core/services";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { databaseOf, logNameOf } from "../databases/database-model.ts";
import { NodeLink } from "../node-link.tsx";
import { logsPath } from "../paths.ts";
import { versionColumn } from "../releases/version-column.tsx";
import { MachineState } from "../states/machine-state.tsx";
import { ruleAction, ruleBlockedBy } from "../wlbs/actions/rule-actions.ts";
import { MoveWorkerButton } from "../wlbs/workers/move-button.tsx";
import { RestartButton, type ServiceProps } from "./service-commands.tsx";

type Member = Service["nodes"][number];

export function Members({ fleet, service, onCommand }: ServiceProps) {
  const cluster = fleet.wlbs.find(({ name }) => name === service.cluster);
  const pair = fleet.mscs.find(({ name }) => name === service.cluster);
  const rule = cluster?.rules.find(({ name }) => name === service.name);
  const group = pair?.view?.groups.find(({ name }) => name === service.name);
  const roleOf = (member: Member): string => {
    if (service.isWorker) return workerRole(member);
    const { share, health } = member;
    if (group && share === 0 && hasReplicaOn(group, member.node)) return "Replica";
    if (share === 0) return health === "works" ? "Failover target" : "Takes no clients";
    if (rule) return `Gets ${percent(share, 1)} of clients`;
    return databaseOf(pair, service.name) ? "Primary" : "Owner";
  };
  const commands = ({ node }: Member) => {
    const host = cluster?.hosts.find((each) => each.node === node);
    const obstacle = (services: readonly Service[]): string | null => {
      const refusal = refuseMovingClients(services.find(({ id }) => id === service.id) ?? service, node);
      return refusal && `${refusal.message}. ${refusal.reason} ${refusal.fix}`;
    };
    return (
      <span className="inline-flex gap-1.5">
        {cluster && rule && host ? (
          <ActionButton
            needs="operate"
            size="sm"
            blockedBy={ruleBlockedBy("drain", rule, host) ?? obstacle(fleet.services)}
            onClick={() =>
              onCommand({
                tier: "wlbs",
                action: { ...ruleAction("drain", { cluster, rule, host }), obstacle },
              })
            }
          >
            Move clients away
          </ActionButton>
        ) : null}
        {service.isWorker ? <MoveWorkerButton service={service} to={node} /> : null}
        {rule ? <RestartButton service={service} host={node} /> : null}
        <ActionLink needs="operate" size="sm" href={logsPath(node, logNameOf(pair, service))}>
          Logs
        </ActionLink>
      </span>
    );
  };
  const columns: Column<Member>[] = [
    {
      header: "Machine",
      cell: ({ node }) => <NodeLink name={node} className="font-medium whitespace-nowrap" />,
    },
    { header: "State", cell: ({ node }) => <MachineState name={node} /> },
    { header: "Role", className: "whitespace-nowrap", value: roleOf },
    ...versionColumn<Member>(cluster, ({ node }) => node),
    { header: "Unit", cell: () => service.units?.join(", ") || (rule ? "not named" : "run by Pacemaker") },
    { header: "Details", value: ({ detail }) => detail },
    { header: "", align: "right", cell: commands },
  ];
  return (
    <Section title="Members">
      <DataTable label="Members" columns={columns} rows={service.nodes} rowKey={({ node }) => node} />
    </Section>
  );
}
