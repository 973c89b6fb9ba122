/** Shows a plan's changes or refusals. Apply deploys exactly this plan, identified by its hash. */
import { compareNames, sentence } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { Button } from "@bulkhead/ui/button.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { type Inputs, type Outputs, useTRPC } from "../api/trpc.ts";
import { useDenialReason } from "../auth/role.ts";
import { useDraft } from "../fleet-file/use-draft.ts";
import { goTo } from "../navigation.ts";
import { deploymentPath } from "../paths.ts";
import { PlanChanges } from "./plan-changes.tsx";
import { PlanPairs } from "./plan-pairs.tsx";
import { PlanRemovals, RemovalDialog } from "./plan-removals.tsx";

type Plan = Outputs["plans"]["create"];

type Override = NonNullable<Inputs["plans"]["create"]["override"]>;

interface PlanResultProps {
  plan: Plan;
  /** True if the fleet file is unchanged, in which case there is nothing to save. */
  isSameFile: boolean;
  /** The suggested comment. */
  comment?: string;
  /** The rules overridden for this plan. */
  override: Override;
  /** Plans again with these rules overridden. */
  onOverride: (override: Override) => void;
  /** Moves the editor's cursor to an error. */
  onGoTo: (at: { line: number; column: number }) => void;
}

export function PlanResult({
  plan,
  isSameFile,
  comment = "",
  override,
  onOverride,
  onGoTo,
}: PlanResultProps) {
  const { refusals } = plan.report;
  const errors = refusals.filter((refusal) => refusal.severity === "error");
  const warnings = refusals.filter((refusal) => refusal.severity === "warn");
  return (
    <div className="grid gap-3" aria-live="polite">
      <PlanRemovals endings={plan.report.endings ?? []} />
      {plan.problems.length > 0 ? <ParseErrors plan={plan} onGoTo={onGoTo} /> : null}
      {errors.length > 0 ? (
        <p className="font-medium text-bad">
          Refused: {errors.length === 1 ? "one thing" : `${errors.length} things`} to fix. Nothing was
          changed.
        </p>
      ) : null}
      {[...errors, ...warnings].map((refusal) => (
        <RefusalCard key={`${refusal.rule} ${refusal.message}`} refusal={refusal} onGoTo={onGoTo} />
      ))}
      {canOverride(errors) ? <OverrideButton onOverride={() => onOverride(["R32"])} /> : null}
      {plan.report.plan ? (
        <ValidPlan
          plan={plan}
          isSameFile={isSameFile}
          suggestedComment={comment}
          override={override}
          changes={plan.report.plan.changes}
        />
      ) : null}
    </div>
  );
}

/** True if R32 (cluster is converging) is the only refusal. The change may be what lets it converge. */
function canOverride(errors: Plan["report"]["refusals"]): boolean {
  return errors.length > 0 && errors.every(({ rule }) => rule === "R32");
}

function OverrideButton({ onOverride }: { onOverride: () => void }) {
  return (
    <div className="flex flex-wrap items-center gap-3">
      <Button onClick={onOverride}>Plan anyway</Button>
      <p className="max-w-[52ch] text-dense text-muted">
        Use this if the cluster needs this change to converge. The audit log records who overrode R32.
      </p>
    </div>
  );
}

function ParseErrors({ plan, onGoTo }: Pick<PlanResultProps, "plan" | "onGoTo">) {
  return (
    <div className="grid gap-2">
      <Notice role="bad" title={`The fleet file has ${plural(plan.problems.length, "error")}`} />
      <ul className="grid gap-2">
        {plan.problems.map((problem) => (
          <li
            key={`${problem.line} ${problem.column} ${problem.message}`}
            className="rounded-md border px-3 py-2"
          >
            <button
              type="button"
              onClick={() => onGoTo({ line: problem.line, column: problem.column })}
              className="text-dense font-medium text-active hover:underline"
            >
              Line {problem.line}, column {problem.column}
            </button>
            {problem.path ? (
              <span className="ml-2 font-mono text-[12px] text-muted">{problem.path}</span>
            ) : null}
            <p>{sentence(problem.message)}</p>
            <p className="text-muted">{problem.cure}</p>
          </li>
        ))}
      </ul>
    </div>
  );
}

function ValidPlan({
  plan,
  isSameFile,
  suggestedComment,
  override,
  changes,
}: {
  plan: Plan;
  isSameFile: boolean;
  suggestedComment: string;
  override: Override;
  changes: NonNullable<Plan["report"]["plan"]>["changes"];
}) {
  const trpc = useTRPC();
  const queries = useQueryClient();
  const draft = useDraft();
  const apply = useMutation(
    trpc.deployments.start.mutationOptions({
      onSuccess: (deployment) => {
        // Keep an unrelated draft that is still in the editor while an old revision is restored.
        draft.update((latest) => (latest?.yaml === plan.yaml ? null : latest));
        void queries.invalidateQueries({ queryKey: trpc.intent.current.queryKey() });
        goTo(deploymentPath(deployment.id));
      },
    }),
  );
  const [isConfirming, setConfirming] = useState(false);
  const [comment, setComment] = useState(suggestedComment);
  const [rollback, setRollback] = useState(true);
  const { endings = [] } = plan.report;
  const send = () =>
    apply.mutate({
      planId: plan.id,
      hash: plan.hash,
      override,
      comment,
      rollback,
      confirm: endings.length > 0,
    });
  const names = changes.map((change) => change.node).sort(compareNames);
  const isRetry = plan.report.refusals.some(({ rule }) => rule === "B-retry");
  const blocked =
    useDenialReason("deploy") ??
    (plan.stale
      ? "Another plan was applied in the meantime. Plan again."
      : changes.length === 0 && isSameFile && !isRetry
        ? "No changes to apply."
        : null);
  return (
    <>
      <Notice
        role="ok"
        title={changes.length > 0 ? `Ready to apply: ${plan.report.summary}` : plan.report.summary}
      />
      <PlanChanges changes={changes} />
      <PlanPairs plan={plan} />
      <RemovalDialog
        endings={endings}
        open={isConfirming}
        command={apply}
        onApply={send}
        onClose={() => setConfirming(false)}
      />
      {blocked ? null : (
        <>
          <TextField
            label="Comment (optional)"
            className="max-w-xl"
            maxLength={200}
            value={comment}
            onChange={(event) => setComment(event.target.value)}
          />
          <label className="flex items-center gap-2">
            <input
              type="checkbox"
              checked={rollback}
              onChange={(event) => setRollback(event.target.checked)}
            />
            Roll back automatically if a service stops working
          </label>
        </>
      )}
      {isConfirming ? null : <ErrorNotice error={apply.error} />}
      <div className="flex flex-wrap items-center gap-3">
        <Button
          variant={endings.length > 0 ? "danger" : "primary"}
          onClick={endings.length > 0 ? () => setConfirming(true) : send}
          disabled={apply.isPending}
          blockedBy={blocked}
        >
          {apply.isPending
            ? "Starting rollout"
            : names.length === 0
              ? isRetry
                ? "Retry deployment"
                : "Save fleet file"
              : names.length > 3
                ? `Apply to ${names.length} nodes`
                : `Apply to ${names.join(", ")}`}
        </Button>
        {blocked ? <p className="text-dense text-muted">{blocked}</p> : null}
      </div>
    </>
  );
}
