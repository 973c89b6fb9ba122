/** The interface between the job runner and the features that run their work as jobs. */

import { randomUUID } from "node:crypto";
import type { JobView } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import type { Message, RefusalText } from "@bulkhead/core/fleet";
import type { FixAction } from "@bulkhead/core/problems";
import type { JobRow, JobStepRow, Tx } from "@bulkhead/db";
import type { PollCheck } from "./poll.ts";

export type FinalState = Exclude<JobRow["state"], "running">;

export type CancelRefusal = Message<Pick<RefusalText, "reason" | "fix">>;

/** Thrown by a job's waits once it is canceled. */
export class JobCanceled extends Error {}

/** For `catch`: rethrows any other error. */
export function ignoreCancel(error: unknown): void {
  if (!(error instanceof JobCanceled)) throw error;
}

export interface JobKind {
  readonly name: JobRow["kind"];
  /**
   * When steps request the lock on their clusters and nodes. `up-front`: all at once when the job is created, which keeps such jobs
   * in order. `whole-job`: the same, and they keep it until the job has finished. `per-step`: when the step is run.
   * `never`: the job changes nodes only through child jobs.
   */
  readonly locking: "up-front" | "whole-job" | "per-step" | "never";
  /** Shown before a user cancels a job. */
  readonly cancelEffect: string;
  /** For a kind that shares its name with another feature's. The kind without this method runs the remaining jobs. */
  owns?(row: JobRow): boolean;
  /** Runs the steps. After a restart, a takeover or an unexpected error, it is called again and must continue from the stored steps. */
  run(job: Job, isResumed: boolean): Promise<void>;
  /** Describes the state that the job leaves behind. It may be called more than once. */
  conclude(job: Job, state: FinalState): Promise<Conclusion>;
  /** The current activity of an unfinished step. */
  status(job: Job, step: JobStepRow): StepStatus | null;
  /** What the job's view shows besides its steps, also after it has finished. */
  details?(row: JobRow): Pick<JobView, "patch" | "release">;
  /** What the admin should check about an unfinished step, after canceling its held job. */
  leftBehind?(step: JobStepRow): Message | null;
  /** The buttons of a step that has failed or was canceled. */
  actions?(step: JobStepRow, row: JobRow): FixAction[];
  /** Why the job cannot be canceled safely now. */
  cancelRefusal?(job: Job): CancelRefusal | null;
  /** The audit event for the step's new state. Both are written in one transaction. */
  stepEvent?(job: Job, step: JobStepRow): AuditEvent | null;
}

/** A running job, as its kind sees it. Methods that wait reject when the job is canceled or the controller stops. */
export interface Job {
  /** Always equal to what is stored. */
  readonly row: JobRow;
  /** It came from a backup, and no admin has resumed it. Canceling it then calls `conclude` without `run`. */
  readonly isHeld: boolean;
  /**
   * Runs the unfinished ones among these steps concurrently. Each waits for its lock, is stored as running, does `work`, stores the result
   * and releases the lock.
   */
  runSteps(steps: readonly JobStepRow[], work: StepWork, options?: CancelOptions): Promise<void>;
  /** Checks the condition whenever the fleet changes. Resolves to false on timeout. */
  until(isMet: () => boolean | Promise<boolean>, options?: WaitOptions): Promise<boolean>;
  /** Repeats the check until it has a result. See `poll.ts`. */
  poll<Result>(check: PollCheck<Result>, options?: PollOptions): Promise<Result>;
  /** The status that the step's `poll` has last shown. */
  statusOf(step: JobStepRow): StepStatus | null;
  updateStep(step: JobStepRow, change: Partial<StepResult>): Promise<void>;
  /** Resolves to false, without adding anything, if the job has finished or is being canceled. */
  addSteps(steps: readonly NewStep[], event: AuditEvent, options?: CancelOptions): Promise<boolean>;
  /** The job that this step is queued behind, if any. */
  blocker(step: JobStepRow): LockHolder | null;
}

/** A job, or a command that needs a cluster to itself. */
export interface LockHolder extends Pick<JobRow, "id" | "by" | "parentId"> {
  kind: string;
  isHeld?: boolean;
}

/** `isResumed`: an earlier attempt may have done part of the work. */
export type StepWork = (step: JobStepRow, isResumed: boolean) => Promise<StepResult>;

export interface StepResult {
  /** `pending` puts the step back, to be run again later. */
  state: Exclude<JobStepRow["state"], "running">;
  message?: Message;
  data?: unknown;
}

export interface StepStatus {
  text: Message;
  /** The step cannot continue until someone fixes a problem. */
  isBlocked?: boolean;
}

export interface CancelOptions {
  /** For work on a node that cannot be called back, and for undoing a canceled job. */
  ignoresCancel?: boolean;
}

export interface WaitOptions extends CancelOptions {
  /** Default: no timeout. */
  withinMs?: number;
  /** Minimum time between two checks. */
  everyMs?: number;
}

export interface PollOptions extends CancelOptions {
  /** The step that shows the check's status. */
  step?: JobStepRow;
  /** The time without progress after which the check's `ifOverdue` is the result. Default: no limit. */
  patienceMs?: number;
  /** Ends a pause early. */
  isDue?: () => boolean;
}

export interface Conclusion {
  message: Message | null;
  /** Written in the same transaction as the job's final state. */
  record?: { event: AuditEvent; write?(tx: Tx): Promise<void> };
}

export type NewStep = Pick<JobStepRow, "name" | "clusters" | "nodes"> &
  Partial<Omit<JobStepRow, "jobId" | "position">>;

type NewJob = Pick<JobRow, "kind" | "subject" | "title" | "by" | "startedAt"> &
  Partial<Omit<JobRow, "steps">> & { steps: readonly NewStep[] };

export function newJob({ id = randomUUID(), steps, ...job }: NewJob): JobRow {
  const defaults = { parentId: null, input: null, message: null, canceledBy: null, finishedAt: null };
  return { id, state: "running", ...defaults, ...job, steps: newSteps({ id, steps: [] }, steps) };
}

/** Rows for steps that follow the job's existing steps. */
export function newSteps(job: Pick<JobRow, "id" | "steps">, steps: readonly NewStep[]): JobStepRow[] {
  const defaults = { data: null, message: null, startedAt: null, finishedAt: null };
  return steps.map((step, index) => ({
    jobId: job.id,
    position: job.steps.length + index,
    state: "pending",
    ...defaults,
    ...step,
  }));
}

export const isUnfinished = ({ state }: JobStepRow): boolean => state === "pending" || state === "running";

export const hasFailed = ({ state }: JobStepRow): boolean => state === "failed" || state === "refused";

export const inState = ({ steps }: JobRow, state: JobStepRow["state"]): JobStepRow[] =>
  steps.filter((step) => step.state === state);

export const namesOf = (steps: readonly { name: string }[]): string[] => steps.map(({ name }) => name);

/** For example "deployment 5e2b004b by Ada". */
export function jobLabel({ kind, id, by, isHeld }: LockHolder): string {
  const held = isHeld ? ", which is held after a restore (see bulkhead jobs)" : "";
  return `${kind.replace("-", " ")} ${id.slice(0, 8)} by ${by}${held}`;
}
