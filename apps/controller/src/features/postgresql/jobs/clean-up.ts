/** The cleanup after a job has halted or was canceled. Its steps cannot be canceled, and are safe to repeat. */
import type { Database, DatabaseTask, TaskState } from "@bulkhead/core/mscs";
import type { Job } from "../../jobs/job-kind.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import { commandPair, groupCommand, type PostgresqlContext } from "../context.ts";
import { cleanUpTimeoutMs } from "./step-runner.ts";
import { inputOf } from "./stored-job.ts";

export const cleanUpMs = 60_000;

/** Resolves with true once the pair reports the order. */
export function orderGroup(
  context: PostgresqlContext,
  job: Job,
  { database, verb }: { database: Database; verb: "online" | "offline" },
): Promise<boolean> {
  const request = { order: groupCommand(database, verb), actor: inputOf(job.row).actor };
  let isSent = false;
  const isOrdered = async (): Promise<boolean> => {
    isSent ||= (await commandPair(context, database, request)).error === null;
    return isSent && observe(context, database)?.group.isOrderedOffline === (verb === "offline");
  };
  return job.until(isOrdered, { withinMs: cleanUpMs, everyMs: 2_000, ignoresCancel: true });
}

interface CleanUp {
  node: string;
  task: DatabaseTask;
  withinMs: number;
  /** Otherwise it gives up on a node that doesn't answer. */
  awaitsNode?: boolean;
}

/** Resolves with the task's result, or with null if there was none in time. */
export async function cleanUp(
  context: PostgresqlContext,
  job: Job,
  { node, task, withinMs, awaitsNode = false }: CleanUp,
): Promise<TaskState | null> {
  const request = { ask: "task", id: `${job.row.id}.discard`, task } as const;
  let result: TaskState | null = null;
  const isOver = async (): Promise<boolean> => {
    const answer = await askDatabase(context, { node, timeoutMs: cleanUpTimeoutMs }, request);
    if (answer.ok && answer.value.state !== "running") result = answer.value;
    return result !== null || (!answer.ok && !awaitsNode);
  };
  await job.until(isOver, { withinMs, everyMs: 500, ignoresCancel: true });
  return result;
}
