/** Runs the steps of a plan in order, until it completes, fails or times out. */

import { errorText } from "@bulkhead/core/fleet";
import { type ClusterView, type PairOperation, renderProgress } from "@bulkhead/core/mscs";
import type { PacemakerRunner } from "@bulkhead/pacemaker";
import { sleep, type WaitContext } from "@bulkhead/runtime";
import type { Handover } from "./handover.ts";
import type { OperationStore } from "./operation-store.ts";
import type { OperationPlan, OperationStep } from "./plan.ts";

const pollMs = 100;
/** If the tracker has not polled after this many intervals, the operation reads the state itself. */
const maxPollWaits = 6;
/**
 * Pacemaker may still recover from a failure, so a step fails only after this many consecutive failed polls.
 */
const maxFailedPolls = 15;

/** How long a command that has had its effect waits for the standby. */
const standbyWaitMs = 20_000;

export interface RunContext extends WaitContext {
  runner: Pick<PacemakerRunner, "read" | "newestRead">;
  store: OperationStore;
  handover?: Handover | undefined;
  /** Another command has replaced this one. */
  superseded?: AbortSignal;
}

type Outcome = Pick<PairOperation, "state" | "message">;

/** Returns null if the agent was stopped first. It cleans up on its next start. */
export async function runPlan(
  context: RunContext,
  operation: PairOperation,
  plan: OperationPlan,
): Promise<Outcome | null> {
  const endsAt = context.clock.monotonicMs() + (operation.deadlineAt - operation.startedAt);
  let outcome: Outcome = { state: "done", message: "" };
  for (const step of plan.steps) {
    await context.store.addStep(operation.id, { at: context.clock.nowMs(), text: step.text });
    outcome = await runStep(context, { operation, step, endsAt, hasCleanup: plan.cleanup !== undefined });
    if (context.isStopped()) return null;
    if (outcome.state !== "done") break;
  }
  const { state, message } = await withCleanup(outcome, plan);
  await context.handover?.reach(null);
  const notes = context.handover?.notes;
  return { state, message: notes ? `${message}. ${notes}`.slice(0, 2_000) : message };
}

interface RunningStep {
  operation: PairOperation;
  step: OperationStep;
  /** Monotonic milliseconds. */
  endsAt: number;
  /** The plan's cleanup undoes the command. */
  hasCleanup: boolean;
}

async function runStep(context: RunContext, running: RunningStep): Promise<Outcome> {
  const { operation, step, endsAt } = running;
  let failedPolls = 0;
  let acceptAt: number | null = null;
  try {
    const objection = step.stops?.length ? await context.handover?.reach(step.stops) : null;
    if (objection) return { state: "failed", message: objection };
    await step.begin();
    if (step.progress === undefined) return { state: "done", message: step.done ?? step.text };
    for (let view = await context.runner.read(); ; view = await nextView(context, step)) {
      const { state, message, isAcceptable, isFinal } = renderProgress(await step.progress(view));
      const now = context.clock.monotonicMs();
      acceptAt = isAcceptable ? (acceptAt ?? Math.min(endsAt, now + standbyWaitMs)) : null;
      const waitingFor = view.engineBlind ?? message;
      if (state === "done" || (acceptAt !== null && now >= acceptAt)) return { state: "done", message };
      if (state === "failed") failedPolls += 1;
      else if (!isRetrying(view)) failedPolls = 0;
      if (isFinal || failedPolls >= maxFailedPolls) return { state: "failed", message };
      if (context.isStopped()) return { state: "failed", message };
      if (context.superseded?.aborted)
        return { state: "failed", message: `Given up, because it is being taken offline: ${waitingFor}` };
      if (now >= endsAt) return timedOut(running, waitingFor);
      context.store.setMessage(operation.id, waitingFor);
    }
  } catch (error) {
    return { state: "failed", message: errorText(error) };
  }
}

/** The agents' retries briefly hide a persistent failure every few seconds. */
function isRetrying({ groups }: ClusterView): boolean {
  return groups.some(({ resources }) => resources.some(({ retriedOn }) => retriedOn !== undefined));
}

/** Reuses the tracker's next poll, because every poll takes CPU time from the move that is being watched. */
async function nextView({ runner, clock }: RunContext, step: OperationStep): Promise<ClusterView> {
  const before = runner.newestRead();
  for (let pause = 0; pause < maxPollWaits; pause += 1) {
    await sleep(clock, pollMs);
    const newest = runner.newestRead();
    if (newest !== null && (newest !== before || (await step.hasNews?.()))) return newest;
  }
  return runner.read();
}

function timedOut({ operation, hasCleanup: isTakenBack }: RunningStep, waitingFor: string): Outcome {
  const seconds = Math.round((operation.deadlineAt - operation.startedAt) / 1000);
  const then = isTakenBack
    ? "The command was canceled, and Pacemaker follows the policy again"
    : "Pacemaker continues in the background";
  return { state: "timeout", message: `Timed out after ${seconds} s: ${waitingFor}. ${then}` };
}

/** A failed cleanup fails the whole operation, so that the admin notices it. */
async function withCleanup(outcome: Outcome, plan: OperationPlan): Promise<Outcome> {
  try {
    await plan.cleanup?.();
    return outcome;
  } catch (error) {
    return {
      state: outcome.state === "done" ? "failed" : outcome.state,
      message: `${outcome.message}. Could not remove the command's temporary settings: ${errorText(error)}. The agent retries this on its next start`,
    };
  }
}
