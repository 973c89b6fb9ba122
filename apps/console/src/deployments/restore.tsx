/** Brings a former revision of the fleet file back: one press, then the plan of any other deployment. */
import { Button } from "@bulkhead/ui/button.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { useMutation } from "@tanstack/react-query";
import { ActButton } from "../acts/act-button.tsx";
import { ShellLine } from "../acts/shell-line.tsx";
import { TroubleNotice } from "../api/trouble-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { DiffView } from "../fleet-file/diff-view.tsx";
import { beginDraft, type Revision } from "../fleet-file/draft.ts";
import { useFleetFile } from "../fleet-file/use-fleet-file.ts";
import { goTo } from "../navigation.ts";
import { newDeploymentPath } from "../places.ts";
import { restoreLine } from "../states/cli.ts";
import { PlanVerdict } from "./plan-verdict.tsx";

/** @param revision of an earlier deployment, with its text */
export function Restore({ revision }: { revision: Revision & { planHash: string } }) {
  const trpc = useTRPC();
  const { data: current } = useFleetFile();
  const plan = useMutation(trpc.plans.create.mutationOptions());
  if (!current || current.planHash === revision.planHash) return null;
  const { yaml, planHash } = revision;
  const edit = () => {
    beginDraft({ yaml, what: `Revision ${planHash.slice(0, 12)} restored`, base: current, at: Date.now() });
    goTo(newDeploymentPath);
  };
  return (
    <Section title="Restore" note="A later revision is deployed now.">
      <div className="grid gap-3">
        <DiffView label="Difference to what is deployed" before={current.yaml} after={yaml} />
        {plan.data ? (
          <PlanVerdict
            key={plan.data.id}
            plan={plan.data}
            isSameFile={yaml === current.yaml}
            override={plan.variables?.override ?? []}
            onSetAside={(override) => plan.mutate({ yaml, base: current.planHash, override, brief: true })}
            onGoTo={edit}
          />
        ) : (
          <div className="flex flex-wrap items-center gap-2">
            <ActButton
              needs="deploy"
              look="primary"
              onClick={() => plan.mutate({ yaml, base: current.planHash, brief: true })}
              disabled={plan.isPending}
            >
              {plan.isPending ? "Planning" : "Restore this revision"}
            </ActButton>
            <Button onClick={edit}>Edit it first</Button>
            <p className="text-dense text-muted">You see what would change before anything happens.</p>
          </div>
        )}
        <TroubleNotice error={plan.error} />
        <ShellLine line={restoreLine(planHash)} />
      </div>
    </Section>
  );
}
