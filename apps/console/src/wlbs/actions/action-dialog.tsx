/** The dialog for a host or rule command: its effects, then each host's response and status code. */
import type { WlbsCluster } from "@bulkhead/api/conditions";
import { affectedUsersText } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import { linksOf, serviceId, strandedRules } from "@bulkhead/core/services";
import { wlbsCommand } from "@bulkhead/core/wlbs";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ActionForm } from "../../actions/action-form.tsx";
import { DeadlineField } from "../../actions/deadline-field.tsx";
import { disruptive, type Effect } from "../../actions/effect.ts";
import { useTRPC } from "../../api/trpc.ts";
import { useFleet } from "../../live/live-provider.tsx";
import { wlbsCommandLine } from "../../states/cli.ts";
import type { Action } from "./action.ts";
import { Outcomes } from "./outcomes.tsx";

interface ActionDialogProps {
  action: Action | null;
  cluster: WlbsCluster;
  onClose: () => void;
}

/** @param action Null closes the dialog. Captured on opening, because the snapshot changes while it runs. */
export function ActionDialog({ action, cluster, onClose }: ActionDialogProps) {
  return (
    <Dialog open={action !== null} onClose={onClose} title={action?.title ?? ""} lead={action?.lead ?? ""}>
      {action ? <ActionBody key={action.title} action={action} cluster={cluster} onClose={onClose} /> : null}
    </Dialog>
  );
}

function ActionBody({ action, cluster, onClose }: ActionDialogProps & { action: Action }) {
  const trpc = useTRPC();
  const command = useMutation(trpc.wlbs.command.mutationOptions());
  const [deadlineS, setDeadlineS] = useState<number | null>(null);
  const request = action.hasDeadline ? { ...action.order, deadlineS } : action.order;
  const services = useFleet()?.services ?? [];
  const nodes = request.host ? [request.host] : cluster.hosts.map(({ node }) => node);
  const stranded = strandedRules(
    { cluster: cluster.name, rules: cluster.rules },
    { verb: request.verb, target: request.target ?? null, nodes },
    (rule) => services.find(({ id }) => id === serviceId(cluster.name, rule.name))?.nodes ?? [],
  );
  const users = affectedUsersText(
    linksOf(services),
    stranded.map(({ name }) => serviceId(cluster.name, name)),
  );
  // The controller also knows the workers. Its list is renewed, because it refuses an outage that is not confirmed.
  const { data: known = [] } = useQuery(
    trpc.wlbs.warnings.queryOptions(action.order, {
      enabled: !command.data && wlbsCommand(request.verb).stopsServing === true,
      gcTime: 0,
      refetchInterval: 2_000,
    }),
  );
  const outages = known.length > 0 ? known : stranded.map(({ warning }) => warning);
  const order = {
    ...request,
    confirm: request.confirm === true || action.typed !== null || outages.length > 0,
  };
  // A dialog that asks for the name already announces the outage.
  const warnings = action.typed === null ? outages : [];
  const lines = [...[...new Set([...warnings, ...users])].map(disruptive), ...action.lines];
  if (command.data)
    return <Outcomes action={action} cluster={cluster} outcomes={command.data} onClose={onClose} />;
  return (
    <ActionForm
      lines={deadlineS === null ? lines : [deadlineEffect(deadlineS), ...lines]}
      typed={action.typed}
      obstacle={action.obstacle?.(services) ?? null}
      shell={`${wlbsCommandLine(order)}${order.confirm ? " --yes" : ""}`}
      button={action.button}
      waiting="Waiting for response"
      command={command}
      onSend={() => command.mutate(order)}
      onClose={onClose}
    >
      {action.hasDeadline ? (
        <DeadlineField
          label="Close remaining connections"
          without="never: wait for the last connection"
          choices={deadlineChoicesS}
          value={deadlineS}
          onChange={setDeadlineS}
        />
      ) : null}
    </ActionForm>
  );
}

function deadlineEffect(deadlineS: number): Effect {
  return disruptive(`Connections that are still open after ${duration(deadlineS * 1000)} are closed.`);
}

const deadlineChoicesS = [30, 60, 300, 900, 3600, 14_400];
