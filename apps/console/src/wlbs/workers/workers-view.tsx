/** A cluster's Workers tab. */
import { serviceCondition } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import type { WorkerPolicy } from "@bulkhead/core/wlbs";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { Plus } from "lucide-react";
import type { ReactNode } from "react";
import { ActionLink } from "../../actions/action-link.tsx";
import { servicePath, wlbsFormPath } from "../../paths.ts";
import { useServices } from "../../states/service-states.ts";
import { TextLink } from "../../text-link.tsx";
import type { ViewProps } from "../view-props.ts";

export function WorkersView({ cluster }: ViewProps): ReactNode {
  const services = useServices();
  const idOf = ({ name }: WorkerPolicy): string => serviceId(cluster.name, name);
  const columns: Column<WorkerPolicy>[] = [
    {
      header: "Worker",
      cell: (worker) => <TextLink href={servicePath(idOf(worker))}>{idOf(worker)}</TextLink>,
    },
    { header: "Unit", className: "font-mono", value: ({ unit }) => unit },
    {
      header: "State",
      cell: ({ name }) => {
        const { role, word } = serviceCondition(services, cluster.name, name);
        return <State role={role} word={word} />;
      },
    },
    { header: "Details", value: (worker) => services.find(({ id }) => id === idOf(worker))?.reason ?? null },
    {
      header: "",
      align: "right",
      cell: ({ name }) => (
        <ActionLink needs="deploy" href={wlbsFormPath(cluster.name, "worker", name)} size="sm">
          Edit worker
        </ActionLink>
      ),
    },
  ];
  return (
    <Section
      title="Workers"
      note="Systemd services or timers that run on one host at a time"
      actions={
        <ActionLink needs="deploy" href={wlbsFormPath(cluster.name, "worker")} size="sm">
          <Plus aria-hidden /> Add worker
        </ActionLink>
      }
    >
      <DataTable
        label="Workers"
        columns={columns}
        rows={cluster.workers ?? []}
        rowKey={({ name }) => name}
        empty="No workers. Add one for a job runner or a scheduled task."
      />
    </Section>
  );
}
