/** Opens the usual dialog for the action of a fix. */

import { rulesOf } from "@bulkhead/core/draft/cluster-edits";
import { mapAt, setAt } from "@bulkhead/core/draft/plain-data";
import { describeAction, type FixAction } from "@bulkhead/core/problems";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import { Button } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useRouter } from "next/router";
import { type ReactNode, useEffect, useState } from "react";
import { ActionFooter } from "../actions/action-footer.tsx";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive, harmless } from "../actions/effect.ts";
import { ObstacleContext } from "../actions/obstacle.ts";
import { useTRPC } from "../api/trpc.ts";
import { DatabaseDialog } from "../databases/database-dialog.tsx";
import { DrillDialog } from "../drills/drill-dialog.tsx";
import { useAddToDraft } from "../fleet-file/use-add-to-draft.ts";
import { SecretDialog } from "../forms/secrets/secret-dialog.tsx";
import { JobPanel } from "../jobs/job-panel.tsx";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { useFleet } from "../live/live-provider.tsx";
import { ReplaceDialog } from "../nodes/replace-dialog.tsx";
import { UpdateDialog } from "../nodes/update-dialog.tsx";
import { PendingCommandDialog } from "../search/pending-command-dialog.tsx";
import { useServices } from "../states/service-states.ts";
import { SwitchDialog } from "../wlbs/keepalived/switch-dialog.tsx";
import { EnableWorker } from "../wlbs/workers/enable-worker.tsx";
import { fixBlockedBy, fixCommand, isForWorker, isOffered } from "./fix-commands.ts";

interface Props<Kind extends FixAction["kind"] = FixAction["kind"]> {
  action: FixAction & { kind: Kind };
  onClose: () => void;
}

export default function FixDialog({ action, onClose }: Props) {
  const fleet = useFleet();
  const { events } = useRouter();
  const [queries, trpc] = [useQueryClient(), useTRPC()];
  useEffect(() => {
    events.on("routeChangeComplete", onClose);
    return () => events.off("routeChangeComplete", onClose);
  }, [events, onClose]);
  const isCurrent = fleet !== null && isOffered(action, fleet);
  const [wasCurrent] = useState(isCurrent);
  const obstacle =
    wasCurrent && !isCurrent
      ? "This fix no longer applies: the problem has been resolved, or has changed."
      : fleet && fixBlockedBy(action, fleet);
  const close = (): void => {
    onClose();
    // The readiness report is not part of the live feed.
    void queries.invalidateQueries(trpc.doctor.pathFilter());
  };
  return (
    <ObstacleContext value={obstacle}>
      <DialogOf action={action} onClose={close} />
    </ObstacleContext>
  );
}

function DialogOf({ action, onClose }: Props) {
  const fleet = useFleet();
  // Captured on opening, because the snapshot changes while the command runs.
  const [command] = useState(() => fleet && fixCommand(action, fleet)?.build());
  const { label } = describeAction(action);
  const dialog = (content: ReactNode, title = label) => (
    <Dialog open onClose={onClose} title={title} width="lg">
      {content}
    </Dialog>
  );
  if (action.kind === "rule" && fleet && isForWorker(action, fleet))
    return dialog(<EnableWorker action={action} onClose={onClose} />);
  switch (action.kind) {
    case "switch":
      return <SwitchDialog cluster={action.cluster} to="cluster" onClose={onClose} />;
    case "drill":
      return <DrillDialog target={action.target} onClose={onClose} />;
    case "updateAgent": {
      const nodes = fleet?.nodes.filter(({ name }) => name === action.node) ?? [];
      return <UpdateDialog open nodes={nodes} onClose={onClose} />;
    }
    case "replaceMachine":
      return <ReplaceDialog name={action.node} nodes={fleet?.nodes ?? []} onClose={onClose} />;
    case "setSecret":
      return <SecretDialog title={label} name={action.name} cluster={action.cluster} onClose={onClose} />;
    case "job":
      return dialog(<JobPanel id={action.job} />, "Held job");
    case "database": {
      const { verb, cluster, group } = action;
      // Its button opens a page.
      if (verb === "setUp") return null;
      return <DatabaseDialog verb={verb} target={{ cluster, group }} onClose={onClose} />;
    }
    case "finishMaintenance":
      return dialog(<FinishMaintenance action={action} onClose={onClose} />);
    case "testContact":
      return dialog(<TestContact action={action} onClose={onClose} />);
    case "restartUnit":
      return dialog(<RestartUnit action={action} onClose={onClose} />);
    case "restartApplication":
      return dialog(<RestartApplication action={action} onClose={onClose} />);
    case "addUnit":
      return dialog(<AddUnit action={action} onClose={onClose} />);
    default:
      return command ? <PendingCommandDialog command={command} onClose={onClose} /> : null;
  }
}

function FinishMaintenance({ action, onClose }: Props<"finishMaintenance">) {
  const finish = useMutation(useTRPC().patch.finish.mutationOptions({ onSettled: useRefreshJobs() }));
  if (finish.isSuccess) return <JobPanel id={action.job} />;
  return (
    <ActionForm
      lines={[
        harmless(`The maintenance ends, and ${action.node} returns to service. Finish the work on it first.`),
      ]}
      shell={describeAction(action).command}
      button="Return to service"
      waiting="Sending"
      command={finish}
      onSend={() => finish.mutate({ id: action.job })}
      onClose={onClose}
    />
  );
}

function TestContact({ action, onClose }: Props<"testContact">) {
  const test = useMutation(useTRPC().alerts.testContact.mutationOptions());
  if (test.data) {
    const { hasArrived, answer } = test.data;
    return (
      <div className="grid gap-4">
        <Notice
          role={hasArrived ? "ok" : "bad"}
          title={`The test message ${hasArrived ? "was delivered" : "was not delivered"}`}
          live
        >
          <span className="break-words">{answer}</span>
        </Notice>
        <Button variant="primary" className="justify-self-end" onClick={onClose}>
          Close
        </Button>
      </div>
    );
  }
  return (
    <ActionForm
      lines={[harmless(`${action.contact} receives a test message.`)]}
      shell={describeAction(action).command}
      button="Send test"
      waiting="Sending"
      command={test}
      onSend={() => test.mutate({ name: action.contact })}
      onClose={onClose}
    />
  );
}

function RestartUnit({ action, onClose }: Props<"restartUnit">) {
  const { cluster, unit, host } = action;
  const restart = useMutation(useTRPC().nodes.restartUnit.mutationOptions());
  const services = useServices().filter((one) => one.cluster === cluster && one.units?.includes(unit));
  const [confirm] = useState(
    services.some(({ nodes }) => nodes.some((one) => one.node === host && one.health !== "fails")),
  );
  if (restart.data)
    return (
      <div className="grid gap-2">
        {restart.data.map(({ node, code, message }) => (
          <Notice key={node} role={code === "ok" ? "ok" : "bad"} title={`${node}: ${message}`} live />
        ))}
        <ActionFooter about={unit} onClose={onClose} />
      </div>
    );
  const effect = `${unit} restarts on ${host ?? "each host where it fails"}.`;
  const loss = services.some(({ isWorker }) => isWorker)
    ? "Its current work is interrupted."
    : "Its open connections are closed.";
  return (
    <ActionForm
      lines={[confirm ? disruptive(`${effect} ${loss}`) : harmless(effect)]}
      shell={describeAction(action).command}
      button="Restart"
      waiting="Restarting"
      command={restart}
      onSend={() => restart.mutate({ cluster, unit, host, confirm })}
      onClose={onClose}
    />
  );
}

function RestartApplication({ action, onClose }: Props<"restartApplication">) {
  const restart = useMutation(useTRPC().releases.restart.mutationOptions({ onSettled: useRefreshJobs() }));
  if (restart.data) return <JobPanel id={restart.data.id} />;
  return (
    <ActionForm
      lines={[harmless("Each host in turn is drained, restarts the application, and returns to service.")]}
      shell={describeAction(action).command}
      button="Restart"
      waiting="Sending"
      command={restart}
      onSend={() => restart.mutate({ cluster: action.cluster })}
      onClose={onClose}
    />
  );
}

function AddUnit({ action: { cluster, rules, unit } }: Props<"addUnit">) {
  const addToDraft = useAddToDraft();
  const edit = (yaml: string) => {
    const file = readFleetData(yaml);
    const named = rules.reduce(
      (all, rule) => setAt(all, [rule, "unit"], unit),
      rulesOf(mapAt(file, "wlbs", cluster)),
    );
    return withFleetData(yaml, setAt(file, ["wlbs", cluster, "rules"], named));
  };
  return (
    <div className="grid justify-items-start gap-4">
      <p>Once you deploy this change, operators can restart {unit} and read its log.</p>
      <Button variant="primary" onClick={() => addToDraft(`Name ${unit} in ${cluster}`, edit)}>
        Add to draft
      </Button>
    </div>
  );
}
