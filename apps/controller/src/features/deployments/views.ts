/** Deployments as the API returns them, and the messages that describe their progress and result. */
import type { DeploymentView } from "@bulkhead/api";
import type { DeploymentOutcome } from "@bulkhead/core/deployments";
import { compareNames, formatList, sentence } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import type { DeploymentNodeState, DeploymentRow, JobRow, JobStepRow } from "@bulkhead/db";
import { hasFailed, heldText, isUnfinished, type Job, jobLabel } from "../jobs/job-kind.ts";
import { inputOf, laneDataOf } from "./rollout-job.ts";

type Nodes = DeploymentRow["nodes"];

/** Omits the signed bundles. `job` is null once the deployment has finished. */
export function deploymentView(row: DeploymentRow, job: Job | null): DeploymentView {
  const queue = row.state === "running" ? queueOf(job) : null;
  return {
    id: row.id,
    planId: row.planId,
    planHash: row.planHash,
    state: row.state,
    startedAt: row.startedAt,
    finishedAt: row.finishedAt,
    by: row.by,
    why: row.state === "running" ? progressText(row.nodes, job?.row.steps ?? [], queue) : row.why,
    ...(queue ? { queue } : {}),
    ...(row.canceledBy === null ? {} : { canceledBy: row.canceledBy }),
    summary: row.summary,
    comment: row.comment,
    rollbackOf: row.rollbackOf,
    ...(row.outcome ?? outcomeOf(job?.row.steps ?? [], [])),
    nodes: row.nodes
      .map(({ node, generation, state, refusal }) => ({ node, generation, state, refusal }))
      .sort((a, b) => compareNames(a.node, b.node)),
  };
}

/** A rollback that is not among `finished` counts as running. */
export function outcomeOf(
  steps: readonly JobStepRow[],
  finished: readonly DeploymentRow[],
): DeploymentOutcome {
  const lanes = steps.map(laneDataOf);
  return {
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

type Queue = NonNullable<DeploymentView["queue"]>;

/** Null if no lane is waiting for another job. */
export function queueOf(job: Job | null): Queue | null {
  if (job?.isHeld) return { text: heldText(job.row.id), isQueued: true };
  const open = job?.row.steps.filter(isUnfinished) ?? [];
  const queued = open.flatMap((step) => {
    const blocker = job?.blocker(step);
    return blocker ? [`${step.name}: queued behind ${jobLabel(blocker)}.`] : [];
  });
  return queued.length === 0 ? null : { text: queued.join(" "), isQueued: queued.length === open.length };
}

export const haltText = ({ name, message }: JobStepRow): string => `${name}: ${message}`;

function progressText(nodes: Nodes, steps: readonly JobStepRow[], queue: Queue | null): string {
  const halts = steps.filter(hasFailed).map(haltText);
  const rollbacks = outcomeOf(steps, []).rollbacks.filter(({ state }) => state === "running");
  const activity =
    rollbacks.length > 0
      ? [`Rolling back ${formatList(rollbacks.map(({ cluster }) => cluster))}.`]
      : queue?.isQueued
        ? []
        : [activityText(nodes, halts.length > 0)];
  return [...halts, ...(queue ? [queue.text] : []), ...activity].join(" ");
}

function activityText(nodes: Nodes, hasHalted: boolean): string {
  const [sent, waiting] = [inState(nodes, "sent"), inState(nodes, "waiting")];
  if (sent.length > 0) return `Waiting for ${sent.join(", ")} to accept the policy.`;
  if (hasHalted) return "The other clusters continue.";
  return waiting.length > 0 ? `Next: ${waiting.join(", ")}.` : "Checking the nodes and their services.";
}

/** The outcome of a change that harmed a service. */
function aftermathText(job: JobRow, step: JobStepRow, rollbacks: readonly DeploymentRow[]): string[] {
  const { cluster, rollback, services = [] } = laneDataOf(step);
  const undo = "To revert it, undo this deployment";
  if (!rollback) {
    if (inputOf(job).restores || !services.some(({ isFailure }) => isFailure)) return [];
    const isHarmed = services.some(({ result }) => result === "harmed");
    return [`The change was kept${isHarmed ? ", because rollback is turned off" : ""}. ${undo}.`];
  }
  const row = rollbacks.find(({ id }) => id === rollback.id);
  if (!row)
    return [
      sentence(`The change could not be rolled back: ${rollback.problem}`),
      `It is still in the fleet file and on the nodes that accepted it. ${undo}.`,
    ];
  const name = `deployment ${shortHash(row.id)}`;
  const file = `The fleet file has the previous configuration of ${cluster} again.`;
  return row.state === "done"
    ? [`Rolled back by ${name}.`, file, ...(row.why === null ? [] : [row.why])]
    : [`The rollback (${name}) failed and is not retried.`, row.why ?? "", file];
}

/** Why a deployment stopped, and which nodes don't have their policy yet. Null if there is nothing to report. */
export function resultText(job: JobRow, all: Nodes, rollbacks: readonly DeploymentRow[]): string | null {
  const { state, steps, canceledBy } = job;
  // The rollback's result says what these nodes run.
  const rolledBack = new Set(
    rollbacks.flatMap((row) =>
      row.nodes.map(({ node }) => node).filter((node) => !row.followUps.includes(node)),
    ),
  );
  const nodes = all.filter(({ node }) => !rolledBack.has(node));
  /** A sentence about the nodes in this state, if there are any. */
  const about = (nodeState: DeploymentNodeState, singular: string, plural = singular) => {
    const names = inState(nodes, nodeState);
    return names.length === 0 ? [] : [`${formatList(names)} ${names.length === 1 ? singular : plural}`];
  };
  const halts = steps.flatMap((step) => {
    if (hasFailed(step)) return [haltText(step), ...aftermathText(job, step, rollbacks)];
    return step.state === "done" && step.message !== null ? [haltText(step)] : [];
  });
  const offline = about(
    "offline",
    "was not connected and gets its policy when it connects.",
    "were not connected and get their policies when they connect.",
  );
  if (state === "canceled") {
    const unverified = steps.filter((step) => step.state === "canceled").map(({ name }) => name);
    return [
      `Canceled by ${canceledBy}.`,
      ...halts,
      ...about("accepted", "has the new policy.", "have the new policy."),
      ...about(
        "sent",
        "was sent the new policy and may still apply it.",
        "were sent the new policy and may still apply it.",
      ),
      ...offline,
      ...about("waiting", "was not sent the new policy.", "were not sent the new policy."),
      ...(unverified.length > 0 ? [`Health was not verified for: ${unverified.join(", ")}.`] : []),
      "The change is still in the fleet file, so the next deployment to these clusters includes it.",
      "To finish, retry this deployment. To revert the change, undo it.",
    ].join(" ");
  }
  // In a successful deployment, only follow-ups can be left waiting.
  const waiting = inState(nodes, "waiting");
  const listsNotSent = `The wall's new address lists were not sent to ${formatList(waiting)}, where an earlier deployment has stopped or an unknown policy is running. The next deployment to their cluster sends the lists.`;
  const fix = "Fix the cause and apply again.";
  const notSent =
    state === "done" && waiting.length > 0
      ? [listsNotSent]
      : about("waiting", `was not sent anything. ${fix}`, `were not sent anything. ${fix}`);
  return [...halts, ...offline, ...notSent].join(" ") || null;
}

function inState(nodes: Nodes, state: DeploymentNodeState): string[] {
  return nodes
    .filter((node) => node.state === state)
    .map(({ node }) => node)
    .sort(compareNames);
}
