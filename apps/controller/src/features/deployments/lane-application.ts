/** The end of a cluster's lane: its application restarts with the new settings. The feature `restarts` does that in a child job. */
import { randomUUID } from "node:crypto";
import { getOwn, paragraph, render, verbatim } from "@bulkhead/core/fleet";
import { haltedStep, sayRestart } from "@bulkhead/core/releases";
import { settingsId, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { settingsIdOn } from "../../base/reports/last-inventory.ts";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import { type Job, JobCanceled } from "../jobs/job-kind.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import type { LaneResult } from "./lane-run.ts";
import { issuedPolicy, type ProgressSources } from "./node-progress.ts";
import { inputOf, type LaneRestart, laneDataOf, type Rollout } from "./rollout-job.ts";

export interface SettingsRollout {
  id: string;
  deployment: JobRow;
  policy: WlbsPolicy;
  nodes: string[];
  /** A rollback follows if a host fails. */
  isUndoable: boolean;
  /** In a rollback: the restart that has failed. */
  undoes: JobRow | null;
}

export type StartRestart = (rollout: SettingsRollout) => Promise<unknown>;

interface Lane extends ProgressSources, Rollout {
  job: Job;
  step: JobStepRow;
  live: LiveFleet;
  runner: Pick<JobRunner, "find" | "get">;
  startRestart: StartRestart;
}

/** `ended` is the result of sending the policy. A rollback restores the settings whatever that is. */
export async function withApplication(lane: Lane, ended: LaneResult): Promise<LaneResult> {
  const { job, step, runner, plan } = lane;
  const policy = step.nodes
    .map((node) => getOwn(plan.policies, node))
    .find((each) => each?.service === "wlbs")?.wlbs;
  const isRollback = inputOf(job.row).restores !== undefined;
  if (!policy || (ended.state !== "done" && !isRollback)) return ended;
  const undoes = await failedRestart(lane);
  const restart = laneDataOf(step).restart ?? (await storeRestart(lane, { policy, ended, undoes }));
  if (!restart) return ended;
  const { id, nodes, planId } = restart;
  const isUndoable = planId !== null && inputOf(job.row).rollback;
  if (!(await runner.find(id)))
    await lane.startRestart({ id, deployment: job.row, policy, nodes, isUndoable, undoes });
  // The lane keeps the cluster's lock until the host that is taken is back.
  await job.until(() => runner.get(id)?.row.state !== "running", { ignoresCancel: true });
  const row = await runner.find(id);
  const message = paragraph(ended.message, verbatim(row?.message));
  if (row?.state === "done") return { ...ended, message };
  const halted = haltedStep(row?.steps ?? []);
  if (!halted && job.row.canceledBy !== null) throw new JobCanceled();
  if (!halted) return { ...ended, state: "failed", message };
  const undo = planId === null ? {} : { lastGoodPlanId: planId };
  const [node] = halted.nodes;
  // The step of the workers has no host, and a host that was refused has no log.
  if (node === undefined || halted.state !== "failed") return { ...ended, state: "failed", message, ...undo };
  await job.updateStep(step, { data: { ...laneDataOf(step), restart: { ...restart, failedOn: node } } });
  return {
    ...ended,
    state: "failed",
    message: paragraph(message, sayRestart("see-log", id, node)),
    ...undo,
  };
}

async function failedRestart({ job, runner }: Lane): Promise<JobRow | null> {
  const { restores } = inputOf(job.row);
  const lanes = (restores && (await runner.find(restores.of)))?.steps.map(laneDataOf);
  const id = lanes?.find(({ cluster }) => cluster === restores?.cluster)?.restart?.id;
  return id === undefined ? null : await runner.find(id);
}

/** Null if every host has the settings. */
async function storeRestart(
  lane: Lane,
  { policy, ended, undoes }: Pick<SettingsRollout, "policy" | "undoes"> & { ended: LaneResult },
): Promise<LaneRestart | null> {
  const { job, step, deployment, fleetCache, live } = lane;
  // A change to another cluster sends these hosts address lists, and must not continue a change that was stopped.
  const isFollowUp = step.nodes.every((node) => deployment.followUps.includes(node));
  const wanted = settingsId(policy.application);
  // The inventory of a host that has just failed may not show that yet.
  const changed = undoes?.steps.filter(({ state }) => state === "done" || state === "failed");
  const nodes = policy.hosts
    .map(({ node }) => node)
    .filter(
      (node) =>
        settingsIdOn(fleetCache.node(node), live) !== wanted || changed?.some(({ name }) => name === node),
    );
  if (isFollowUp || nodes.length === 0) return null;
  const { services, state } = ended;
  const message = ended.message ? render(ended.message) : null;
  const restart = { id: randomUUID(), state, message, nodes, planId: await planBefore(lane, policy) };
  await job.updateStep(step, { data: { ...laneDataOf(step), services, restart } });
  return restart;
}

/** The plan before this one. Null if it had the same settings, because undoing this deployment would then not help. */
async function planBefore(lane: Lane, { cluster, application }: WlbsPolicy): Promise<string | null> {
  for (const { node, generation } of lane.deployment.nodes) {
    const policy = await issuedPolicy(lane, node, generation - 1);
    if (policy?.service !== "wlbs" || policy.wlbs.cluster !== cluster) continue;
    const isSame = settingsId(policy.wlbs.application) === settingsId(application);
    return isSame ? null : await lane.db.deployments.planIdOf(node, generation - 1);
  }
  return null;
}
