/**
 * Runs the steps of a backup, a restore or a cutover in order. A step is a check that is repeated until it has a result, so it can start
 * again at any time. Long work is a task that a machine runs in its own unit. The step's ID names that task, so asking again never
 * repeats finished work.
 */
import assert from "node:assert/strict";
import { defineMessages, type Message, paragraph, verbatim } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import type {
  DatabaseRequest,
  DatabaseStepState,
  DatabaseStepVerdict,
  DatabaseTask,
} from "@bulkhead/core/mscs";
import type { JobStepRow } from "@bulkhead/db";
import { ignoreCancel, type Job, type StepResult } from "../../jobs/job-kind.ts";
import type { PollCheck, Sender } from "../../jobs/poll.ts";
import { type Asked, askDatabase } from "../../nodes/ask-database.ts";
import { findDatabase, observe } from "../catalog.ts";
import { commandPair, groupCommand, type PostgresqlContext } from "../context.ts";
import { type Action, dataOf, inputOf, type StepData } from "./stored-job.ts";

export interface Progress extends DatabaseStepVerdict {
  data?: Partial<StepData>;
}

export interface DatabaseStep extends DatabaseStepState {
  context: PostgresqlContext;
  job: Job;
  row: JobStepRow;
  node: string;
  /** The job was interrupted, in this step or an earlier one. */
  isResumed: boolean;
  sender: Sender;
}

export type StepChecks = Partial<Record<Action, (step: DatabaseStep) => Progress | Promise<Progress>>>;

const resendMs = 15_000;

/** Enough for a machine to reboot. Clients wait during a cutover or an upgrade, so those give up sooner. */
function patienceOf({ row }: Job, action: Action): number {
  const isUpgrading = inputOf(row).work === "upgrade" && action === "online";
  return isUpgrading || ["promote", "convert", "switch"].includes(action) ? 120_000 : 600_000;
}

const say = defineMessages({
  removed: (id: string) => `${id} is no longer deployed.`,
  "no-progress": (ms: number) => `There was no progress for ${duration(ms)}.`,
});

/** Lets a cancellation or the controller's stop interrupt a request that is slow to answer. */
export async function interruptibly<T>({ job, context }: DatabaseStep, work: Promise<T>): Promise<T> {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
    context.feed.notify();
  };
  work.then(settle, settle);
  await job.until(() => isSettled, { everyMs: 10 });
  return await work;
}

export function ask<Request extends DatabaseRequest>(
  step: DatabaseStep,
  to: string | { node: string; password: string | undefined },
  request: Request,
): Promise<Asked<Request["ask"]>> {
  const recipient = typeof to === "string" ? { node: to } : to;
  // The primary waits until a mark is archived, and reads WAL for a plan.
  const timeoutMs = request.ask === "mark" || request.ask === "planRestore" ? 120_000 : 30_000;
  return interruptibly(step, askDatabase(step.context, { ...recipient, timeoutMs }, request));
}

/** A closed link and a failure on the node have the same code, so only a refusal is final. */
export function unanswered({ code, message }: { code: string; message: string }): Progress {
  return { state: code === "refused" ? "failed" : "blocked", message: verbatim(message) };
}

/** For a request that would fail again. A node that is still connected has failed it itself. */
export function refusedBy(
  step: DatabaseStep,
  node: string,
  answer: { code: string; message: string },
): Progress {
  const isVerdict = answer.code === "failed" && step.context.hub.isOnline(node);
  return isVerdict ? { state: "failed", message: verbatim(answer.message) } : unanswered(answer);
}

/** The controller waits for these requests when it stops. */
export const cleanUpTimeoutMs = 10_000;

export const taskId = ({ jobId, position }: JobStepRow): string => `${jobId}.${position}`;

export async function runTask(step: DatabaseStep, task: DatabaseTask, password?: string): Promise<Progress> {
  const answer = await ask(step, { node: step.node, password }, { ask: "task", id: taskId(step.row), task });
  if (!answer.ok) return unanswered(answer);
  const { state, message, restored } = answer.value;
  return {
    state: state === "running" ? "busy" : state,
    message: verbatim(message),
    ...(restored && { data: { restored } }),
  };
}

/** For a step that ended without the task's own result. */
export async function stopTask(context: PostgresqlContext, row: JobStepRow | undefined): Promise<void> {
  if (!row || (row.state !== "canceled" && !dataOf(row).hasGivenUp)) return;
  const request = { ask: "stopTask", id: taskId(row) } as const;
  await askDatabase(context, { node: dataOf(row).node, timeoutMs: cleanUpTimeoutMs }, request);
}

/** Resolves to false if a step has failed, or the job was canceled. */
export async function runSteps(
  context: PostgresqlContext,
  job: Job,
  { checks, isResumed }: { checks: StepChecks; isResumed: boolean },
): Promise<boolean> {
  for (const row of job.row.steps) {
    await job.runSteps([row], () => runStep({ context, job, row, isResumed }, checks)).catch(ignoreCancel);
    if (row.state !== "done" && row.state !== "skipped") return false;
  }
  return true;
}

function runStep(
  fixed: Pick<DatabaseStep, "context" | "job" | "row" | "isResumed">,
  checks: StepChecks,
): Promise<StepResult> {
  const { context, job, row } = fixed;
  const { action, node } = dataOf(row);
  const [check, { startedAt }] = [checks[action], row];
  assert(check && startedAt !== null, `The step ${action} is known and has started`);
  const patienceMs = patienceOf(job, action);
  const giveUp = (message: Message): StepResult => ({
    state: "failed",
    message,
    data: { ...dataOf(row), hasGivenUp: true },
  });
  const repeat: PollCheck<StepResult> = async (sender) => {
    // Throws if the job was canceled before the controller restarted.
    await job.until(() => true);
    const database = findDatabase(context.fleetCache, job.row.subject);
    if (!database) return { result: giveUp(say("removed", job.row.subject)) };
    const [live, elapsedMs] = [observe(context, database), context.clock.nowMs() - startedAt];
    const step = { ...fixed, node, sender, database, live, elapsedMs };
    const { state, message, data } = await sendCommand(step, await check(step));
    if (state === "done" || state === "skipped" || state === "failed")
      return { result: { state, message, data: { ...dataOf(row), ...data } } };
    return {
      status: { text: message, isBlocked: state === "blocked" },
      isBusy: state === "busy",
      ifOverdue: giveUp(paragraph(message, say("no-progress", patienceMs))),
      // Most tasks take about a second, and clients wait for some of them.
      ...((state === "waiting" || (state === "busy" && elapsedMs < 10_000)) && { pauseMs: 100 }),
    };
  };
  return job.poll(repeat, { step: row, patienceMs });
}

async function sendCommand(step: DatabaseStep, progress: Progress): Promise<Progress> {
  const { context, database, job, sender } = step;
  const { command } = progress;
  if (!command) return progress;
  if (!sender.hasSentWithin(resendMs)) {
    const request = { order: groupCommand(database, command), actor: inputOf(job.row).actor };
    const sending = sender.send(() => commandPair(context, database, request));
    // Not interrupted by a cancellation, whose cleanup must know whether the group is offline.
    await (command === "offline" ? sending : interruptibly(step, sending));
  }
  return sender.error ? { state: "blocked", message: sender.error } : progress;
}
