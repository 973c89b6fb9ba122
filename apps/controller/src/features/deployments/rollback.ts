/**
 * Rolls one cluster or pair back after a deployment has harmed a service. The rollback is a deployment like any other: it is planned,
 * checked and audited, so the fleet file and the claims on addresses describe what runs afterward.
 */
import { type Message, type Refusal, refusalLine, render } from "@bulkhead/core/fleet";
import { isInClusters } from "@bulkhead/core/plan";
import { secretsUsedBy } from "@bulkhead/core/secrets";
import type { JobStepRow } from "@bulkhead/db";
import type { Job } from "../jobs/job-kind.ts";
import { type Applier, applyPlan, controllerActor } from "./apply.ts";
import { say } from "./messages.ts";
import { createPlan } from "./planning/plans.ts";
import { laneDataOf, type RollbackRequest } from "./rollout-job.ts";

const actor = controllerActor("automatic rollback");
/** Another deployment, or a change in a node's inventory, can make the plan stale. Attempts that throw count too. */
const maxAttempts = 5;

/** Starts the rollback that the step asks for, or records why that is impossible. Safe to repeat. */
export async function startRollback(applier: Applier, job: Job, step: JobStepRow): Promise<void> {
  for (;;) {
    const data = laneDataOf(step);
    const { rollback, cluster, services = [] } = data;
    if (!rollback || cluster === null || rollback.problem !== null) return;
    if (await applier.db.deployments.get(rollback.id)) return;
    const update = (change: Partial<RollbackRequest>) =>
      job.updateStep(step, { data: { ...data, rollback: { ...rollback, ...change } } });
    const giveUp = (problem: Message) => update({ problem: render(problem) });
    if (rollback.attempts >= maxAttempts) return await giveUp(say("attempts-failed", maxAttempts));
    await update({ attempts: rollback.attempts + 1 });
    const earlier = rollback.planId === null ? null : await applier.db.plans.get(rollback.planId);
    if (!earlier?.report.plan) return await giveUp(say("previous-unknown"));
    const policies = Object.values(earlier.report.plan.policies).filter((each) =>
      isInClusters(each, [cluster]),
    );
    // The cause may be a new value of a secret, which the fleet file does not show.
    const secrets = [...new Set(secretsUsedBy(policies))].map((id) => ({ cluster, id }));
    const harmed = services
      .filter(({ result }) => result === "harmed")
      .map(({ previous, nodes }) => ({ name: previous, nodes }));
    // The harmed cluster may well be converging.
    const override = ["R32"] as const;
    const plan = await createPlan(applier, actor, {
      yaml: earlier.yaml,
      only: [cluster],
      scope: { clusters: [cluster], secrets },
      base: applier.fleetCache.applied?.row.hash ?? null,
      override,
    });
    const result = await applyPlan(applier, actor, {
      planId: plan.id,
      hash: plan.hash,
      override,
      confirm: true,
      restores: { id: rollback.id, of: job.row.id, cluster, services: harmed, secrets },
    });
    const [refusal] = "refusals" in result ? result.refusals.filter(isFinal) : [];
    if (refusal) return await update({ problem: refusalLine(refusal) });
  }
}

const isFinal = ({ rule, severity }: Refusal): boolean => severity === "error" && rule !== "B-stale-plan";
