/** Carries one plan out: step after step, until it is done, has come to nothing, or its time is over. */
import { errorText } from "@bulkhead/core/fleet";
import type { ClusterView, MscsAct } from "@bulkhead/core/mscs";
import type { PacemakerRunner } from "@bulkhead/pacemaker";
import { sleep, type Waiting } from "../wait.ts";
import type { ActBoard } from "./act-store.ts";
import type { ActPlan, ActStep } from "./plan.ts";

const pollMs = 200;
/** If the tracker has not looked after so many pauses, the order looks by itself. */
const pausesMax = 3;
/** A failure may be on its way to success: the engine tries again. So many looks in a row make it one. */
const failedLooksLimit = 15;

export interface Carrying extends Waiting {
  runner: Pick<PacemakerRunner, "read" | "newestRead">;
  board: ActBoard;
}

type End = Pick<MscsAct, "state" | "message">;

/** Null: the agent was stopped in between, and the next one tidies up. */
export async function carryOut(carrying: Carrying, act: MscsAct, plan: ActPlan): Promise<End | null> {
  const endsAt = carrying.clock.monotonicMs() + (act.deadlineAt - act.startedAt);
  let end: End = { state: "done", message: "" };
  for (const step of plan.steps) {
    await carrying.board.note(act.id, { at: carrying.clock.nowMs(), text: step.text });
    end = await stepEnd(carrying, { act, step, endsAt, isTakenBack: plan.cleanup !== undefined });
    if (carrying.isStopped()) return null;
    if (end.state !== "done") break;
  }
  return tidied(end, plan);
}

interface Doing {
  act: MscsAct;
  step: ActStep;
  /** Monotonic milliseconds. */
  endsAt: number;
  /** At the end nothing of the order is left. */
  isTakenBack: boolean;
}

async function stepEnd(carrying: Carrying, doing: Doing): Promise<End> {
  const { act, step, endsAt } = doing;
  let failedLooks = 0;
  try {
    await step.begin();
    if (step.progress === undefined) return { state: "done", message: step.done ?? step.text };
    for (let view = await carrying.runner.read(); ; view = await nextView(carrying)) {
      const { state, message } = await step.progress(view);
      const said = view.engineBlind ?? message;
      if (state === "done") return { state, message };
      if (state === "failed") failedLooks += 1;
      else if (!isRetrying(view)) failedLooks = 0;
      if (failedLooks >= failedLooksLimit) return { state: "failed", message };
      if (carrying.isStopped()) return { state: "failed", message };
      if (carrying.clock.monotonicMs() >= endsAt) return late(doing, said);
      carrying.board.say(act.id, said);
    }
  } catch (error) {
    return { state: "failed", message: errorText(error) };
  }
}

/** The agents' own retries interrupt a lasting failure every few seconds. */
function isRetrying({ groups }: ClusterView): boolean {
  return groups.some(({ resources }) => resources.some(({ retriedOn }) => retriedOn !== undefined));
}

/** Shares the tracker's next look: each look takes processor time from the move that it watches. */
async function nextView({ runner, clock }: Carrying): Promise<ClusterView> {
  const before = runner.newestRead();
  for (let pause = 0; pause < pausesMax; pause += 1) {
    await sleep(clock, pollMs);
    const newest = runner.newestRead();
    if (newest !== null && newest !== before) return newest;
  }
  return runner.read();
}

function late({ act, isTakenBack }: Doing, said: string): End {
  const seconds = Math.round((act.deadlineAt - act.startedAt) / 1000);
  const then = isTakenBack
    ? "The order is withdrawn, and Pacemaker continues by the policy"
    : "Pacemaker continues by itself";
  return { state: "timeout", message: `Not done within ${seconds} s: ${said}. ${then}` };
}

/** A leftover that cannot be taken away is as bad as an order that failed: it must be seen. */
async function tidied(end: End, plan: ActPlan): Promise<End> {
  try {
    await plan.cleanup?.();
    return end;
  } catch (error) {
    return {
      state: end.state === "done" ? "failed" : end.state,
      message: `${end.message}. What the order had set could not be taken back: ${errorText(error)}. It is tried again when the agent starts`,
    };
  }
}
