/** The dialog for a pair command: its effects and past durations, then its progress and result. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { affectedUsersText, type LongTransactionChoice, longTransactionChoices } from "@bulkhead/core/fleet";
import { closesConnections, type PairOperation } from "@bulkhead/core/mscs";
import { linksOf, serviceId } from "@bulkhead/core/services";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ActionFooter } from "../../actions/action-footer.tsx";
import { ActionForm } from "../../actions/action-form.tsx";
import { DeadlineField } from "../../actions/deadline-field.tsx";
import { disruptive, formatList, harmless } from "../../actions/effect.ts";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { useFleet } from "../../live/live-provider.tsx";
import { mscsCommandLine } from "../../states/cli.ts";
import { pastDurationsText } from "../what-if/prediction-text.ts";
import { Forecast } from "./forecast.tsx";
import { OperationProgress } from "./operation-progress.tsx";
import type { PairAction } from "./pair-action.ts";

interface CommandDialogProps {
  cluster: MscsCluster;
  /** Null closes the dialog. Captured on opening, because the snapshot changes while the command runs. */
  action: PairAction | null;
  onClose: () => void;
}

export function CommandDialog({ cluster, action, onClose }: CommandDialogProps) {
  const [started, setStarted] = useState<PairAction | null>(null);
  // The lead describes the state before the command.
  const lead = action === started ? "" : action?.lead;
  return (
    <Dialog open={action !== null} onClose={onClose} title={action?.title ?? ""} lead={lead}>
      {action ? (
        <CommandForm
          key={action.title}
          cluster={cluster}
          action={action}
          onStart={() => setStarted(action)}
          onClose={onClose}
        />
      ) : null}
    </Dialog>
  );
}

type FailbackMode = "none" | "immediate" | "policy";

interface CommandFormProps extends CommandDialogProps {
  action: PairAction;
  onStart: () => void;
}

function CommandForm({ cluster, action, onStart, onClose }: CommandFormProps) {
  const trpc = useTRPC();
  const command = useMutation(trpc.mscs.command.mutationOptions({ onSuccess: onStart }));
  const [deadlineS, setDeadlineS] = useState<number | null>(null);
  const [failback, setFailback] = useState<FailbackMode>("none");
  const [longTransactions, setLongTransactions] = useState<LongTransactionChoice>();
  const hasFailback = action.order.verb === "resume";
  const order = { ...action.order, deadlineS, mode: hasFailback ? failback : action.order.mode };
  const services = useFleet()?.services ?? [];
  // The forecast names the users itself.
  const interrupted = action.question || order.verb === "online" ? [] : action.groups;
  const users = affectedUsersText(
    linksOf(services),
    interrupted.map((group) => serviceId(action.cluster, group)),
  );
  const request = { cluster: action.cluster, order, confirm: action.confirm };
  const isMove = closesConnections(order.verb);
  // The other dialogs say this themselves.
  const enabled = command.isIdle && (isMove || order.verb === "evict" || order.verb === "rebuild");
  const warnings = useQuery(trpc.mscs.warnings.queryOptions(request, { enabled, gcTime: 0 }));
  // The button confirms the warnings that stand above it.
  const confirm = action.confirm || Boolean(warnings.data?.length);
  const { kind, name } = order.object;
  const moved = (kind === "resource" ? name.split("/", 1) : action.groups).map((group) =>
    serviceId(action.cluster, group),
  );
  const pooled = services
    .filter(({ hasPgbouncer, uses }) => isMove && hasPgbouncer && uses?.some((id) => moved.includes(id)))
    .map(({ id }) => id);
  const hasPools = pooled.length > 0;
  const lines = [
    ...[...new Set([...(warnings.data ?? []), ...users])].map(disruptive),
    ...action.lines.map((line) => (hasPools && line.pooledText ? disruptive(line.pooledText) : line)),
    ...(hasPools
      ? [
          harmless(
            `Clients of ${formatList(pooled)} stay connected to PgBouncer and only wait, unless it is in session mode.`,
          ),
        ]
      : []),
  ];
  if (command.data) return <RunningOperation cluster={cluster} started={command.data} onClose={onClose} />;
  return (
    <ActionForm
      lines={lines}
      typed={action.typed}
      shell={mscsCommandLine(action.cluster, { ...order, longTransactions }, confirm)}
      button={action.button}
      waiting="Sending"
      command={command}
      onSend={() => command.mutate({ ...request, confirm, longTransactions })}
      onClose={onClose}
    >
      <ErrorNotice error={warnings.error} />
      <PastDurations cluster={cluster} groups={action.groups} />
      {action.question ? (
        <Forecast cluster={action.cluster} question={action.question} shown={warnings.data ?? []} />
      ) : null}
      {hasFailback ? <FailbackField value={failback} onChange={setFailback} /> : null}
      {hasPools ? (
        <SelectField
          label="If a transaction outlasts PgBouncer's pause"
          value={longTransactions ?? ""}
          onChange={({ target }) =>
            setLongTransactions(longTransactionChoices.find((one) => one === target.value))
          }
        >
          <option value="">follow the fleet file</option>
          <option value="wait">wait for it</option>
          <option value="proceed">proceed, and let it fail</option>
          <option value="give-up">give up, and move nothing</option>
        </SelectField>
      ) : null}
      <DeadlineField
        label="Time limit"
        without="default (the resources' pending timeouts)"
        choices={timeoutChoicesS}
        value={deadlineS}
        onChange={setDeadlineS}
      />
    </ActionForm>
  );
}

function PastDurations({ cluster, groups }: { cluster: MscsCluster; groups: readonly string[] }) {
  const { data = [] } = useQuery(useTRPC().mscs.history.queryOptions({ cluster: cluster.name }));
  const known = groups.flatMap((group) => {
    const moves = data.filter((one) => one.group === group && one.outcome === "online" && one.from !== null);
    const text = pastDurationsText(moves.flatMap(({ outage }) => outage?.ms ?? []).slice(0, 5));
    return text ? [`${serviceId(cluster.name, group)}: ${text}.`] : [];
  });
  if (known.length === 0) return null;
  return <p className="text-dense text-muted">Outage in previous moves: {known.join(" ")}</p>;
}

interface RunningOperationProps {
  cluster: MscsCluster;
  started: PairOperation;
  onClose: () => void;
}

/** Shows the operation from the snapshot, falling back to the API response until it appears there. */
function RunningOperation({ cluster, started, onClose }: RunningOperationProps) {
  const action = cluster.acts.find(({ id }) => id === started.id) ?? started;
  return (
    <div className="grid gap-4">
      <OperationProgress operation={action} />
      <ActionFooter about={cluster.name} onClose={onClose} />
    </div>
  );
}

const timeoutChoicesS = [10, 30, 60, 300, 900];

function FailbackField(props: { value: FailbackMode; onChange: (mode: FailbackMode) => void }) {
  return (
    <SelectField
      label="Groups that moved away"
      value={props.value}
      onChange={(event) => props.onChange(event.target.value as FailbackMode)}
    >
      <option value="none">stay where they are</option>
      <option value="immediate">move back immediately</option>
      <option value="policy">follow their failback policy</option>
    </SelectField>
  );
}
