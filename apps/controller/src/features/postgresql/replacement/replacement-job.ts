/**
 * The jobs that give a pair other data: a restore, a new copy of the source, and a cutover. They hold the pair's lock throughout.
 *
 * A restore prepares its copy while the database runs, and switches to it only while both nodes report the group as offline. No data is
 * deleted, only set aside. Until then, a job that halts or is canceled brings the database back online. Afterward, only an admin can
 * choose between the two versions, so the job refuses to be canceled unless it is blocked.
 */
import { defineMessages, type Message, paragraph, verbatim } from "@bulkhead/core/fleet";
import {
  awaitPromotion,
  type Database,
  holdPromotion,
  judgeFollowing,
  judgeOffline,
  judgeOnline,
  judgePromotion,
  newBackupRecord,
} from "@bulkhead/core/mscs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import {
  type CancelRefusal,
  type Conclusion,
  type FinalState,
  isUnfinished,
  type Job,
  type JobKind,
  type StepStatus,
} from "../../jobs/job-kind.ts";
import { findDatabase, observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { cleanUp, cleanUpMs, orderGroup } from "../jobs/clean-up.ts";
import { conclusion, replacementResult } from "../jobs/conclusions.ts";
import { archive, changeData, protect } from "../jobs/shared-steps.ts";
import {
  ask,
  type DatabaseStep,
  interruptibly,
  type Progress,
  runSteps,
  runTask,
  type StepChecks,
  stopTask,
  unanswered,
} from "../jobs/step-runner.ts";
import { dataOf, hasBegun, hasWork, inputOf, isReplacement, stepOf, suffixOf } from "../jobs/stored-job.ts";
import { askFollowers } from "./move-in-requests.ts";

/** The judgment that accepted a cutover holds for this long, which saves the usual one a second round of requests. */
const judgedMs = 2_000;
const promoteAgainMs = 10_000;

const say = defineMessages({
  switching: (id: string) => ({
    reason: `The data of ${id} is being switched, and stopping now would leave it offline.`,
    fix: "Wait for the job. You can cancel it whenever a step is blocked.",
  }),
  "no-room": (node: string, shortage: string) => `${node} could not copy the restored data. ${shortage}`,
  "left-behind": () => "This step may have been done in part. Check the database with bulkhead status.",
  "left-staged": (node: string) =>
    `The restored copy on ${node} could not be removed. The next restore replaces it.`,
});

/** Only now is the size of the data known that the peer must copy. */
async function prepare(step: DatabaseStep): Promise<Progress> {
  const { nodes, target } = step.database;
  const { at = null, backup = null } = inputOf(step.job.row);
  const progress = await runTask(step, { kind: "prepare-restore", ...target, at, backup });
  const [peer, bytes] = [nodes.find((node) => node !== step.node), progress.data?.restored?.bytes];
  if (peer === undefined || bytes === undefined) return progress;
  const answer = await ask(step, peer, { ask: "room", ...target, bytes });
  if (!answer.ok) return unanswered(answer);
  const { shortage } = answer.value;
  return shortage === null ? progress : { state: "failed", message: say("no-room", peer, shortage) };
}

function replaceData(step: DatabaseStep, hasRestore: boolean): Promise<Progress> {
  return changeData(step, {
    kind: "replace-data",
    ...step.database.target,
    suffix: suffixOf(step.job.row),
    hasRestore,
  });
}

async function promote(step: DatabaseStep): Promise<Progress> {
  const { context, database, node, job, isResumed, sender } = step;
  const isJudged =
    !isResumed && sender.attempts === 0 && context.clock.nowMs() - job.row.startedAt <= judgedMs;
  if (!isJudged) {
    const isAsked = sender.error === null && sender.hasSentWithin(promoteAgainMs);
    const chosen = { node, isSourceLost: inputOf(job.row).isSourceLost === true };
    const verdict =
      judgePromotion(step, { node, isAsked }) ??
      holdPromotion(database, await interruptibly(step, askFollowers(context, database)), chosen);
    if (verdict) return verdict;
  }
  const { error } = await sender.send(async () => {
    const answer = await ask(step, node, { ask: "cutOver", ...database.target });
    return { error: answer.ok ? null : verbatim(answer.message) };
  });
  return error ? { state: "blocked", message: error } : awaitPromotion(node);
}

const checks: StepChecks = {
  archive,
  prepare,
  offline: judgeOffline,
  finish: (step) => changeData(step, { kind: "finish-restore", ...step.database.target }),
  "set-aside": (step) => replaceData(step, false),
  replace: (step) => replaceData(step, true),
  online: judgeOnline,
  follow: judgeFollowing,
  promote,
  protect,
};

export class ReplacementJob implements JobKind {
  readonly name = "database";
  readonly locking = "up-front";
  readonly cancelEffect =
    "No data is deleted. Until a node's data is set aside, the database keeps its current data and is brought back online. After that, the job names the next step.";
  readonly owns = (row: JobRow): boolean => isReplacement(row) && !hasWork(row, "upgrade");
  readonly #context: PostgresqlContext;
  /** The nodes on which a halted restore has left its files. */
  readonly #staged = new WeakMap<Job, string>();

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    const isComplete = await runSteps(this.#context, job, { checks, isResumed });
    const database = findDatabase(this.#context.fleetCache, job.row.subject);
    if (isComplete || !database || hasBegun(job.row, "set-aside", "promote")) return;
    await stopTask(this.#context, stepOf(job.row, "prepare"));
    await stopTask(this.#context, stepOf(job.row, "finish"));
    // The data is untouched, so clients need not wait for an admin.
    if (!inputOf(job.row).wasOffline && hasBegun(job.row, "offline"))
      await orderGroup(this.#context, job, { database, verb: "online" });
    await this.#discard(job, database);
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return job.statusOf(step);
  }

  leftBehind({ state }: JobStepRow): Message | null {
    return state === "running" ? say("left-behind") : null;
  }

  cancelRefusal(job: Job): CancelRefusal | null {
    const { row } = job;
    const current = row.steps.find(isUnfinished);
    if (!current || !hasBegun(row, "set-aside", "promote") || job.statusOf(current)?.isBlocked) return null;
    const { action } = dataOf(current);
    const isCopying = action === "protect" || (action === "follow" && current.state === "running");
    return isCopying ? null : say("switching", row.subject);
  }

  async conclude(job: Job, state: FinalState): Promise<Conclusion> {
    const { row } = job;
    const { backups, clock } = this.#context;
    const { repository } = inputOf(row);
    const database = findDatabase(this.#context.fleetCache, row.subject);
    const live = database && observe(this.#context, database);
    if (hasBegun(row, "set-aside", "promote") && database?.group.backup?.machine) {
      // A job that halted earlier may have left an empty database, which must not take over the stanza.
      const mayAdopt = hasBegun(row, "promote") || stepOf(row, "replace")?.state === "done";
      await backups.records.update(row.subject, repository, () => ({
        ...newBackupRecord(repository, clock.nowMs()),
        mayAdopt,
      }));
      backups.forget(row.subject);
    }
    const staged = this.#staged.get(job);
    const message = paragraph(
      replacementResult(row, state, live?.group.isOrderedOffline ?? hasBegun(row, "offline")),
      staged !== undefined && say("left-staged", staged),
    );
    return conclusion(row, state, { message, at: clock.nowMs() });
  }

  async #discard(job: Job, { target }: Database): Promise<void> {
    const prepared = stepOf(job.row, "prepare");
    if (!prepared || prepared.state === "pending") return;
    const { node } = dataOf(prepared);
    const task = { kind: "discard-restore", ...target } as const;
    this.#staged.set(job, node);
    const state = await cleanUp(this.#context, job, { node, task, withinMs: cleanUpMs });
    if (state?.state === "done") this.#staged.delete(job);
  }
}
