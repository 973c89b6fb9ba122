/** Deployments as the API returns them, with their progress and result. */
import type { DeploymentView } from "@bulkhead/api";
import type { DeploymentOutcome } from "@bulkhead/core/deployments";
import { compareNames, type Message, paragraph, render, verbatim } from "@bulkhead/core/fleet";
import type { Db, DeploymentNodeState, DeploymentRow, JobRow, JobStepRow } from "@bulkhead/db";
import { hasFailed, isUnfinished, type Job, namesOf } from "../jobs/job-kind.ts";
import { jobMessage } from "../jobs/messages.ts";
import { say } from "./messages.ts";
import { inputOf, laneDataOf } from "./rollout-job.ts";

type Nodes = DeploymentRow["nodes"];

/** Omits the signed bundles. `job` is null once the deployment has finished. */
export async function deploymentView(
  db: Pick<Db, "deployments">,
  row: DeploymentRow,
  job: Job | null,
): Promise<DeploymentView> {
  const queue = row.state === "running" ? queueOf(job) : null;
  const why = row.state === "running" ? render(progressOf(row.nodes, job?.row.steps ?? [], queue)) : row.why;
  const outcome = row.outcome ?? outcomeOf(job?.row.steps ?? [], []);
  const rollbacks = await Promise.all(
    outcome.rollbacks.flatMap(({ id }) => (id ? db.deployments.get(id) : [])),
  );
  const restored = restoredNodes(rollbacks.filter((one) => one !== null));
  return {
    id: row.id,
    planId: row.planId,
    planHash: row.planHash,
    state: row.state,
    startedAt: row.startedAt,
    finishedAt: row.finishedAt,
    by: row.by,
    why,
    ...(queue && { queue: { ...queue, text: render(queue.text) } }),
    ...(row.canceledBy === null ? {} : { canceledBy: row.canceledBy }),
    summary: row.summary,
    comment: row.comment,
    rollbackOf: row.rollbackOf,
    ...outcome,
    nodes: row.nodes
      .map(({ node, generation, state, refusal }) => {
        const rollback = restored.get(node);
        return { node, generation, state, refusal, ...(rollback && { rollback }) };
      })
      .sort((a, b) => compareNames(a.node, b.node)),
  };
}

/** The nodes to which the rollbacks return an earlier configuration, each with its state there. */
function restoredNodes(rollbacks: readonly DeploymentRow[]): Map<string, DeploymentNodeState> {
  return new Map(
    rollbacks.flatMap(({ nodes, followUps }) =>
      nodes.filter(({ node }) => !followUps.includes(node)).map(({ node, state }) => [node, state] as const),
    ),
  );
}

/** A rollback that is not among `finished` counts as running. */
export function outcomeOf(
  steps: readonly JobStepRow[],
  finished: readonly DeploymentRow[],
): DeploymentOutcome {
  const lanes = steps.map(laneDataOf);
  const failedRestarts = lanes.flatMap(({ cluster, restart }) =>
    restart?.failedOn === undefined || cluster === null
      ? []
      : { cluster, job: restart.id, node: restart.failedOn },
  );
  return {
    ...(failedRestarts.length > 0 && { failedRestarts }),
    services: lanes.flatMap(({ services = [] }) =>
      services.map(({ cluster, name, result, text, log }) => ({ cluster, name, result, text, log })),
    ),
    rollbacks: lanes.flatMap(({ cluster, rollback }): DeploymentOutcome["rollbacks"] => {
      if (!rollback || cluster === null) return [];
      if (rollback.problem !== null) return [{ cluster, id: null, state: "failed" }];
      const { state = "running" } = finished.find(({ id }) => id === rollback.id) ?? {};
      return [{ cluster, id: rollback.id, state: state === "refused" ? "failed" : state }];
    }),
  };
}

type Queue = { text: Message; isQueued: boolean };

/** Null if no lane is waiting for another job. */
export function queueOf(job: Job | null): Queue | null {
  if (job?.isHeld) return { text: jobMessage("held", job.row.id), isQueued: true };
  const open = job?.row.steps.filter(isUnfinished) ?? [];
  const queued = open.flatMap((step) => {
    const blocker = job?.blocker(step);
    return blocker ? [say("lane-queued", step.name, blocker)] : [];
  });
  return queued.length === 0 ? null : { text: paragraph(...queued), isQueued: queued.length === open.length };
}

function progressOf(nodes: Nodes, steps: readonly JobStepRow[], queue: Queue | null): Message {
  const halts = steps.filter(hasFailed).map((step) => say("lane", step));
  const { rollbacks } = outcomeOf(steps, []);
  const clusters = rollbacks.filter(({ state }) => state === "running").map(({ cluster }) => cluster);
  const restarts = steps.filter(isUnfinished).flatMap((step) => laneDataOf(step).databases?.activity ?? []);
  if (clusters.length === 0 && restarts.length > 0)
    return paragraph(...halts, queue?.text, ...restarts.map((text) => verbatim(text)));
  if (clusters.length === 0 && steps.some((step) => isUnfinished(step) && laneDataOf(step).restart))
    return paragraph(...halts, queue?.text, say("restarting-application"));
  const activity =
    clusters.length > 0
      ? say("rolling-back", clusters)
      : !queue?.isQueued && activityOf(nodes, halts.length > 0);
  return paragraph(...halts, queue?.text, activity);
}

function activityOf(nodes: Nodes, hasHalted: boolean): Message {
  const [sent, waiting] = [inState(nodes, "sent"), inState(nodes, "waiting")];
  if (sent.length > 0) return say("awaiting-nodes", sent);
  if (hasHalted) return say("others-continue");
  return waiting.length > 0 ? say("next", waiting) : say("checking");
}

/** The outcome of a change that harmed a service. */
function aftermathOf(job: JobRow, step: JobStepRow, rollbacks: readonly DeploymentRow[]): Message | null {
  const { cluster, rollback, services = [] } = laneDataOf(step);
  if (!rollback) {
    const isHarmed = services.some(({ result }) => result === "harmed");
    return !inputOf(job).restores && services.some(({ isFailure }) => isFailure)
      ? say("kept", isHarmed)
      : null;
  }
  const row = rollbacks.find(({ id }) => id === rollback.id);
  if (!row) return say("not-rolled-back", rollback.problem);
  return row.state === "done"
    ? paragraph(say("rolled-back", row.id), say("file-restored", cluster), verbatim(row.why))
    : paragraph(say("rollback-failed", row.id), verbatim(row.why ?? ""), say("file-restored", cluster));
}

type NodesCode = "has-policy" | "may-apply" | "gets-later" | "not-sent" | "not-reached" | "lists-not-sent";

/** Why a deployment stopped, and which nodes don't have their policy yet. Null if there is nothing to report. */
export function resultOf(job: JobRow, all: Nodes, rollbacks: readonly DeploymentRow[]): Message | null {
  const { state, steps, canceledBy } = job;
  // The rollback's result says what these nodes run.
  const rolledBack = restoredNodes(rollbacks);
  const nodes = all.filter(({ node }) => !rolledBack.has(node));
  const about = (nodeState: DeploymentNodeState, code: NodesCode) => {
    const names = inState(nodes, nodeState);
    return names.length > 0 && say(code, names);
  };
  const halts = steps.flatMap((step) => {
    if (hasFailed(step)) return [say("lane", step), aftermathOf(job, step, rollbacks)];
    return step.state === "done" && step.message !== null ? [say("lane", step)] : [];
  });
  if (state === "canceled") {
    const unverified = namesOf(steps.filter((step) => step.state === "canceled"));
    return paragraph(
      jobMessage("canceled", canceledBy),
      ...halts,
      about("accepted", "has-policy"),
      about("sent", "may-apply"),
      about("offline", "gets-later"),
      about("waiting", "not-sent"),
      unverified.length > 0 && say("unverified", unverified),
      say("still-in-file"),
    );
  }
  // In a successful deployment, only follow-ups can be left waiting.
  const notSent = about("waiting", state === "done" ? "lists-not-sent" : "not-reached");
  const parts = [...halts, about("offline", "gets-later"), notSent];
  return parts.some(Boolean) ? paragraph(...parts) : null;
}

function inState(nodes: Nodes, state: DeploymentNodeState): string[] {
  return nodes
    .filter((node) => node.state === state)
    .map(({ node }) => node)
    .sort(compareNames);
}
