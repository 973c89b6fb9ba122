/** Runs a job's steps in order. A step is a check that is repeated until it has a result, so it can start again at any time. */
import { defineMessages, type Message, paragraph, verbatim } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import type { DatabaseRequest } from "@bulkhead/core/mscs";
import type { JobStepRow } from "@bulkhead/db";
import { ignoreCancel, type Job, type StepResult, type StepStatus } from "../../jobs/job-kind.ts";
import { type Asked, askDatabase } from "../../nodes/ask-database.ts";
import { type Database, findDatabase, type Sources } from "../database.ts";
import { type Action, dataOf, inputOf, type StepData } from "./stored-job.ts";

export interface Progress {
  /** `busy`: a machine reports that it is working, which may take hours. `waiting` and `blocked` halt the job if they last. */
  state: "done" | "skipped" | "failed" | "busy" | "waiting" | "blocked";
  message: Message;
  data?: Partial<StepData>;
}

export interface Step {
  sources: Sources;
  job: Job;
  row: JobStepRow;
  database: Database;
  node: string;
  /** The job was interrupted, in this step or an earlier one. */
  isResumed: boolean;
  /** What the step has last sent since the controller started. */
  sent: { atMs: number; error: Message | null } | null;
}

export type Check = (step: Step) => Progress | Promise<Progress>;

/** Enough for a machine to reboot. Clients wait during a cutover, so the admin gets to decide sooner. */
const patienceMs = (action: Action): number => (action === "promote" ? 120_000 : 600_000);

const say = defineMessages({
  removed: (id: string) => `${id} is no longer deployed.`,
  "no-progress": (ms: number) => `There was no progress for ${duration(ms)}.`,
});

/** Lets a cancellation or the controller's stop interrupt a request that is slow to answer. */
export async function interruptibly<T>({ job, sources }: Step, work: Promise<T>): Promise<T> {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
    sources.feed.notify();
  };
  work.then(settle, settle);
  await job.until(() => isSettled, { everyMs: 10 });
  return await work;
}

export function ask<Request extends DatabaseRequest>(
  step: Step,
  node: string,
  request: Request,
): Promise<Asked<Request["ask"]>> {
  // The primary waits until a mark is archived, and reads WAL for a plan.
  const timeoutMs = request.ask === "mark" || request.ask === "planRestore" ? 120_000 : 30_000;
  return interruptibly(step, askDatabase(step.sources, { node, timeoutMs }, request));
}

/** A closed link and a failure on the node have the same code, so only a refusal is final. */
export function unanswered({ code, message }: { code: string; message: string }): Progress {
  return { state: code === "refused" ? "failed" : "blocked", message: verbatim(message) };
}

export class StepRunner {
  readonly #sources: Sources;
  readonly #checks: Partial<Record<Action, Check>>;
  readonly #statuses = new WeakMap<JobStepRow, StepStatus>();

  constructor(sources: Sources, checks: Partial<Record<Action, Check>>) {
    this.#sources = sources;
    this.#checks = checks;
  }

  /** Resolves to false if a step has failed, or the job was canceled. */
  async run(job: Job, isResumed: boolean): Promise<boolean> {
    for (const row of job.row.steps) {
      await job.runSteps([row], () => this.#repeat(job, row, isResumed)).catch(ignoreCancel);
      if (row.state !== "done" && row.state !== "skipped") return false;
    }
    return true;
  }

  status(row: JobStepRow): StepStatus | null {
    return this.#statuses.get(row) ?? null;
  }

  async #repeat(job: Job, row: JobStepRow, isResumed: boolean): Promise<StepResult> {
    const sources = this.#sources;
    const { action, node } = dataOf(row);
    const check = this.#checks[action];
    if (!check) throw new Error(`Unknown step: ${action}`);
    const giveUp = (message: Message): StepResult => ({
      state: "failed",
      message,
      data: { ...dataOf(row), hasGivenUp: true },
    });
    let sent: Step["sent"] = null;
    for (let busyAtMs = sources.clock.monotonicMs(); ; ) {
      // Throws if the job was canceled before the controller restarted.
      await job.until(() => true);
      const database = findDatabase(sources, inputOf(job.row));
      if ("missing" in database) return giveUp(say("removed", job.row.subject));
      const step: Step = { sources, job, row, database, node, isResumed, sent };
      const { state, message, data } = await check(step);
      sent = step.sent;
      if (state === "done" || state === "skipped" || state === "failed")
        return { state, message, data: { ...dataOf(row), ...data } };
      this.#statuses.set(row, { text: message, isBlocked: state === "blocked" });
      if (state === "busy") busyAtMs = sources.clock.monotonicMs();
      if (sources.clock.monotonicMs() - busyAtMs >= patienceMs(action))
        return giveUp(paragraph(message, say("no-progress", patienceMs(action))));
      await job.until(() => false, { withinMs: state === "waiting" ? 100 : 1_000 });
    }
  }
}
