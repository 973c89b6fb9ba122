/** The steps that a machine runs in its own unit. The same ID names the same task, so asking again never repeats finished work. */
import { verbatim } from "@bulkhead/core/fleet";
import type { DatabaseTask } from "@bulkhead/core/mscs";
import type { JobStepRow } from "@bulkhead/db";
import { askDatabase } from "../../nodes/ask-database.ts";
import type { Sources } from "../database.ts";
import { ask, type Progress, type Step, unanswered } from "./step-runner.ts";
import { dataOf } from "./stored-job.ts";

/** The controller waits for these requests when it stops. */
export const cleanUpTimeoutMs = 10_000;

const taskId = ({ jobId, position }: JobStepRow): string => `${jobId}.${position}`;

export async function runTask(step: Step, task: DatabaseTask): Promise<Progress> {
  const answer = await ask(step, step.node, { ask: "task", id: taskId(step.row), task });
  if (!answer.ok) return unanswered(answer);
  const { state, message, restored } = answer.value;
  return {
    state: state === "running" ? "busy" : state,
    message: verbatim(message),
    ...(restored && { data: { restored } }),
  };
}

/** For a step that ended without the task's own result. */
export async function stopTask(sources: Sources, row: JobStepRow | undefined): Promise<void> {
  if (!row || (row.state !== "canceled" && !dataOf(row).hasGivenUp)) return;
  const request = { ask: "stopTask", id: taskId(row) } as const;
  await askDatabase(sources, { node: dataOf(row).node, timeoutMs: cleanUpTimeoutMs }, request);
}
