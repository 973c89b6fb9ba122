/** Retries, undoes or restores a deployment. Each goes through the normal plan and apply flow. */
import { shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { Button } from "@bulkhead/ui/button.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { EquivalentCommand } from "../actions/equivalent-command.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Inputs, type Outputs, useTRPCClient } from "../api/trpc.ts";
import { DiffView } from "../fleet-file/diff-view.tsx";
import type { Revision } from "../fleet-file/draft.ts";
import { useAddPlanToDraft, useAddToDraft } from "../fleet-file/use-add-to-draft.ts";
import { useFleetFile } from "../fleet-file/use-fleet-file.ts";
import { applyLine, restoreLine } from "../states/cli.ts";
import { PlanResult } from "./plan-result.tsx";

type Override = NonNullable<Inputs["plans"]["create"]["override"]>;

interface RedeployProps {
  id: string;
  verb: "Retry" | "Undo" | "Restore";
  note: string;
  shell: string;
  /** Default: the deployment's inverse. */
  file?: { yaml: string; deployed: Revision };
}

function Redeploy({ id, verb, note, shell, file }: RedeployProps): ReactNode {
  const client = useTRPCClient();
  const plan = useMutation({
    mutationFn: (override: Override): Promise<Outputs["plans"]["create"]> =>
      file
        ? client.plans.create.mutate({ yaml: file.yaml, base: file.deployed.planHash, override, brief: true })
        : client.deployments.planUndo.mutate({ id, override, brief: true }),
  });
  const [addToDraft, addPlan] = [useAddToDraft(), useAddPlanToDraft()];
  const title = `${verb} deployment ${shortHash(id)}`;
  const edit = () =>
    plan.data ? addPlan(title, plan.data.id) : addToDraft(title, (now) => file?.yaml ?? now);
  const isSameFile = file !== undefined && file.yaml === file.deployed.yaml;
  const isEarlierFile = file !== undefined && !isSameFile;
  return (
    <Section title={verb} note={note}>
      <div className="grid gap-3">
        {isEarlierFile ? (
          <DiffView
            label="Diff against the deployed fleet file"
            before={file.deployed.yaml}
            after={file.yaml}
          />
        ) : null}
        {plan.data ? (
          <PlanResult
            key={plan.data.id}
            plan={plan.data}
            isSameFile={isSameFile}
            comment={title}
            override={plan.variables}
            onOverride={plan.mutate}
            onGoTo={edit}
          />
        ) : (
          <div className="flex flex-wrap items-center gap-2">
            <ActionButton needs="deploy" onClick={() => plan.mutate([])} disabled={plan.isPending}>
              {plan.isPending ? "Planning" : `${verb} this deployment`}
            </ActionButton>
            {isEarlierFile ? <Button onClick={edit}>Edit first</Button> : null}
            <p className="text-dense text-muted">You can review the plan before anything changes.</p>
          </div>
        )}
        <ErrorNotice error={plan.error} />
        <EquivalentCommand line={shell} />
      </div>
    </Section>
  );
}

export function Undo({ id }: { id: string }) {
  const note = "Reverts the changes of this deployment, and keeps later ones.";
  return (
    <Redeploy
      id={id}
      verb="Undo"
      note={note}
      shell={`bulkhead deployments undo ${shellWord(shortHash(id))}`}
    />
  );
}

/** The change of a stopped deployment is still in the deployed fleet file. */
export function Retry({ id }: { id: string }) {
  const { data: deployed } = useFleetFile();
  if (!deployed) return null;
  const note = "Sends the deployed fleet file to the nodes that don't have it yet. Fix the cause first.";
  return (
    <Redeploy id={id} verb="Retry" note={note} shell={applyLine} file={{ yaml: deployed.yaml, deployed }} />
  );
}

/** Restoring the fleet file of a deployment that was rolled back retries it. */
export function Restore({
  id,
  revision,
  isRolledBack,
}: {
  id: string;
  revision: Revision;
  isRolledBack: boolean;
}) {
  const { data: deployed } = useFleetFile();
  if (!deployed || deployed.planHash === revision.planHash) return null;
  return (
    <Redeploy
      id={id}
      verb={isRolledBack ? "Retry" : "Restore"}
      note="Deploys this whole fleet file again, which reverts all later changes."
      shell={restoreLine(id)}
      file={{ yaml: revision.yaml, deployed }}
    />
  );
}
