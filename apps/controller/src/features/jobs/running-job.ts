/** Drives one job to its end. Every change is stored before it takes effect, so the next controller can continue from any point. */
import type { AuditEvent } from "@bulkhead/core/audit";
import { backoffMs, type Refusal, render } from "@bulkhead/core/fleet";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { type Clock, createSerialQueue, type Logger } from "@bulkhead/runtime";
import type { ChangeFeed } from "../../base/change-feed.ts";
import type { ClusterLocks, LockRequest } from "./cluster-locks.ts";
import {
  type CancelOptions,
  type FinalState,
  ignoreCancel,
  isUnfinished,
  type Job,
  JobCanceled,
  type JobKind,
  type LockHolder,
  type NewStep,
  newSteps,
  type PollOptions,
  type StepResult,
  type StepStatus,
  type StepWork,
  type WaitOptions,
} from "./job-kind.ts";
import type { JobWrite } from "./job-writer.ts";
import { type PollCheck, poll } from "./poll.ts";

const retryBackoff = { firstMs: 1_000, maxMs: 30_000 };

export interface JobServices {
  locks: ClusterLocks;
  feed: ChangeFeed;
  clock: Clock;
  log: Logger;
  /** Aborted when the controller stops. */
  stop: AbortSignal;
  write(change: JobWrite): Promise<void>;
  onChange(): void;
}

export class RunningJob implements Job {
  readonly row: JobRow;
  readonly kind: JobKind;
  /** An unexpected error interrupted the job, and it is waiting to retry. */
  isRetrying = false;
  readonly #services: JobServices;
  readonly #holder: Required<LockHolder>;
  readonly #locks = new Map<JobStepRow, LockRequest>();
  readonly #statuses = new Map<JobStepRow, StepStatus>();
  readonly #cancel = new AbortController();
  /** Orders canceling, adding steps, starting a step and finishing. */
  readonly #mutex = createSerialQueue();

  constructor(row: JobRow, kind: JobKind, services: JobServices) {
    this.row = row;
    this.kind = kind;
    this.#holder = { id: row.id, kind: row.kind, by: row.by, parentId: row.parentId, isHeld: false };
    this.#services = services;
    if (row.canceledBy !== null) this.#cancel.abort(new JobCanceled());
  }

  get isHeld(): boolean {
    return this.#holder.isHeld;
  }

  set isHeld(isHeld: boolean) {
    this.#holder.isHeld = isHeld;
  }

  /** Requests the locks that steps in this state hold or wait for. */
  requestLocks(state: "running" | "pending"): void {
    const { steps } = this.row;
    if (this.kind.locking === "whole-job") {
      const hasBegun = steps.some((step) => step.state !== "pending");
      if (hasBegun || state === "pending") for (const step of steps) this.#requestLock(step);
    } else if (state === "running" || this.kind.locking === "up-front")
      for (const step of steps) if (step.state === state) this.#requestLock(step);
  }

  /** Resolves when the job has finished or the controller stops. Never rejects. */
  async run(isResumed: boolean): Promise<void> {
    const { stop, log } = this.#services;
    for (let failures = 0; this.row.state === "running" && !stop.aborted;) {
      try {
        const stepCount = this.row.steps.length;
        if (this.isHeld) await this.until(() => !this.isHeld).catch(ignoreCancel);
        if (this.isHeld) await this.#abandon();
        else await this.kind.run(this, isResumed || failures > 0).catch(ignoreCancel);
        await this.#mutex.run(async () => {
          // Steps that were added in the meantime need another run.
          if (this.row.steps.length === stepCount) await this.#finish();
        });
      } catch (error) {
        if (stop.aborted) return;
        log.error({ job: this.row.id, kind: this.row.kind, err: error }, "job interrupted; retrying");
        const withinMs = backoffMs(failures++, retryBackoff);
        this.isRetrying = true;
        await this.until(() => false, { withinMs, ignoresCancel: true }).catch(() => {});
        this.isRetrying = false;
      }
    }
  }

  async runSteps(steps: readonly JobStepRow[], work: StepWork, options: CancelOptions = {}): Promise<void> {
    // An error in one step must not abandon the others while they are changing nodes.
    const results = await Promise.allSettled(
      steps.filter(isUnfinished).map((step) => this.#runStep(step, work, options)),
    );
    const errors = results.flatMap((result) =>
      result.status === "rejected" ? [result.reason as Error] : [],
    );
    const error = errors.find((each) => !(each instanceof JobCanceled)) ?? errors[0];
    if (error) throw error;
  }

  async until(
    isMet: () => boolean | Promise<boolean>,
    { withinMs, everyMs = 50, ignoresCancel = false }: WaitOptions = {},
  ): Promise<boolean> {
    const { clock, feed, stop } = this.#services;
    const interrupt = ignoresCancel ? stop : AbortSignal.any([stop, this.#cancel.signal]);
    const timeout = new AbortController();
    const clearTimer = withinMs === undefined ? null : clock.after(withinMs, () => timeout.abort());
    let wasMet = false;
    try {
      for await (const _ of feed.ticks(AbortSignal.any([interrupt, timeout.signal]), everyMs)) {
        wasMet = await isMet();
        if (wasMet) break;
      }
    } finally {
      clearTimer?.();
    }
    interrupt.throwIfAborted();
    return wasMet || (await isMet());
  }

  poll<Result>(check: PollCheck<Result>, options: PollOptions = {}): Promise<Result> {
    const {
      step,
      patienceMs = Number.POSITIVE_INFINITY,
      isDue = () => false,
      ignoresCancel = false,
    } = options;
    return poll(check, {
      clock: this.#services.clock,
      patienceMs,
      show: (status) => step && this.#statuses.set(step, status),
      pause: (withinMs) => this.until(isDue, { withinMs, ignoresCancel }),
    });
  }

  statusOf(step: JobStepRow): StepStatus | null {
    return this.#statuses.get(step) ?? null;
  }

  updateStep(step: JobStepRow, { message, ...change }: Partial<StepResult>): Promise<void> {
    return this.#storeStep(step, { ...change, ...(message && { message: render(message) }) });
  }

  async #storeStep(step: JobStepRow, change: Partial<JobStepRow>): Promise<void> {
    const next = { ...step, ...change };
    if (!isUnfinished(next)) next.finishedAt = this.#services.clock.nowMs();
    const event = next.state === step.state ? null : this.kind.stepEvent?.(this, next);
    await this.#services.write({ steps: [next], ...(event ? { event } : {}) });
    Object.assign(step, next);
    if (step.state !== "running") this.#releaseLock(step);
    this.#services.onChange();
  }

  addSteps(
    steps: readonly NewStep[],
    event: AuditEvent,
    { ignoresCancel }: CancelOptions = {},
  ): Promise<boolean> {
    return this.#mutex.run(async () => {
      if (this.row.state !== "running" || (this.row.canceledBy !== null && !ignoresCancel)) return false;
      const rows = newSteps(this.row, steps);
      await this.#services.write({ steps: rows, event });
      this.row.steps.push(...rows);
      this.#services.onChange();
      return true;
    });
  }

  /** Resolves to false, without changing anything, if the job has finished or is being canceled. */
  updateInput(input: unknown, event: AuditEvent): Promise<boolean> {
    return this.#mutex.run(async () => {
      if (this.row.state !== "running" || this.row.canceledBy !== null) return false;
      await this.#updateJob({ input }, { event });
      return true;
    });
  }

  blocker(step: JobStepRow): LockHolder | null {
    return this.#locks.get(step)?.blocker() ?? null;
  }

  /** Stores the request and interrupts the job, unless `refusal` objects. No step starts between the check and the interruption. */
  cancel(event: AuditEvent, refusal: () => Refusal | null): Promise<Refusal | null> {
    return this.#mutex.run(async () => {
      const refused = refusal();
      if (refused) return refused;
      await this.#updateJob({ canceledBy: event.actor.name }, { event });
      this.#cancel.abort(new JobCanceled());
      return null;
    });
  }

  /** Ends the steps of a held job without sending anything, because their stored progress may be far behind the machines. */
  async #abandon(): Promise<void> {
    for (const step of this.row.steps.filter(isUnfinished)) {
      const message = this.kind.leftBehind?.(step) ?? null;
      if (step.state === "running" || message !== null)
        await this.#storeStep(step, { state: "canceled", message: message && render(message) });
    }
  }

  async #runStep(step: JobStepRow, work: StepWork, options: CancelOptions): Promise<void> {
    const isResumed = step.state === "running";
    try {
      if (!isResumed) await this.#startStep(step, options);
      await this.updateStep(step, await work(step, isResumed));
    } catch (error) {
      const isCanceled = error instanceof JobCanceled;
      if (step.state === "pending" && (isCanceled || this.kind.locking === "per-step"))
        this.#releaseLock(step);
      if (step.state === "running" && isCanceled) await this.updateStep(step, { state: "canceled" });
      throw error;
    }
  }

  async #startStep(step: JobStepRow, options: CancelOptions): Promise<void> {
    // A step that was put back has the status of its earlier run.
    this.#statuses.delete(step);
    this.#requestLock(step);
    await this.until(() => this.blocker(step) === null, options);
    if (!options.ignoresCancel) await this.#mutex.run(async () => this.#cancel.signal.throwIfAborted());
    await this.#storeStep(step, { state: "running", message: null, startedAt: this.#services.clock.nowMs() });
  }

  async #finish(): Promise<void> {
    const { clock, log } = this.#services;
    const state = finalState(this.row);
    const { message, record } = await this.kind.conclude(this, state);
    await this.#updateJob({ state, message: message && render(message), finishedAt: clock.nowMs() }, record);
    for (const step of this.row.steps) this.#releaseLock(step);
    log.info({ job: this.row.id, kind: this.row.kind, state }, "job finished");
  }

  async #updateJob(change: Partial<JobRow>, record: JobWrite = {}): Promise<void> {
    await this.#services.write({ job: { ...this.row, ...change }, ...record });
    Object.assign(this.row, change);
    this.#services.onChange();
  }

  #requestLock(step: JobStepRow): void {
    if (this.kind.locking !== "never" && !this.#locks.has(step))
      this.#locks.set(step, this.#services.locks.request(this.#holder, step));
  }

  #releaseLock(step: JobStepRow): void {
    if (this.kind.locking === "whole-job" && this.row.state === "running") return;
    this.#locks.get(step)?.release();
    this.#locks.delete(step);
  }
}

/** A cancellation that came too late to stop anything does not count. */
function finalState({ steps, canceledBy }: JobRow): FinalState {
  if (steps.every(({ state }) => state === "done" || state === "skipped")) return "done";
  const wasStopped = steps.some(({ state }) => state === "pending" || state === "canceled");
  return canceledBy !== null && wasStopped ? "canceled" : "failed";
}
