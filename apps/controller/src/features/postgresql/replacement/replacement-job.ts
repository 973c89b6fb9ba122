/** The jobs that give a pair other data: a restore, a new copy of the source, and a cutover. They hold the pair's lock throughout. */
import { defineMessages, type Message, paragraph } from "@bulkhead/core/fleet";
import { newBackupRecord } from "@bulkhead/core/mscs";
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
import { askDatabase } from "../../nodes/ask-database.ts";
import { type Database, findDatabase, observe, type Sources } from "../database.ts";
import { conclusion, replacementResult } from "../jobs/conclusions.ts";
import { ask, type Progress, type Step, StepRunner, unanswered } from "../jobs/step-runner.ts";
import {
  dataOf,
  hasBegun,
  inputOf,
  type JobInput,
  replacingWork,
  stepOf,
  suffixOf,
} from "../jobs/stored-job.ts";
import { cleanUpTimeoutMs, runTask, stopTask } from "../jobs/tasks.ts";
import { promote } from "./cutover.ts";
import {
  bringOnline,
  commandGroup,
  followSource,
  takeOffline,
  untilProtected,
  whileOffline,
} from "./pair-steps.ts";

const cleanUpMs = 60_000;
const failoverMs = 60_000;

const say = defineMessages({
  archived: (node: string) => `The archive has all WAL of ${node}.`,
  "awaits-primary": () => "Waiting for a primary to archive its latest WAL.",
  "not-archived": () => "No primary has archived its latest WAL, so the restore uses the archive as it is.",
  switching: (id: string) => ({
    reason: `The data of ${id} is being switched, and stopping now would leave it offline.`,
    fix: "Wait for the job. You can cancel it whenever a step is blocked.",
  }),
  "no-room": (node: string, shortage: string) => `${node} could not copy the restored data. ${shortage}`,
  "left-behind": () => "This step may have been done in part. Check the database with bulkhead status.",
  "left-staged": (node: string) =>
    `The restored copy on ${node} could not be removed. The next restore replaces it.`,
});

export function isReplacement({ kind, input }: JobRow): boolean {
  return kind === "database" && replacingWork.some((work) => work === (input as JobInput | null)?.work);
}

/** Never fails, because a restore is needed most when the primary is gone. It waits for a failover, whose winner has the same WAL. */
async function archive(step: Step): Promise<Progress> {
  const { sources, database, row } = step;
  const skipped: Progress = { state: "skipped", message: say("not-archived") };
  if (sources.backups.stateOf(database.id) === "foreign") return skipped;
  const live = observe(sources, database);
  const primary = live?.primary;
  const answer = primary ? await ask(step, primary, { ask: "mark", ...database.target }) : null;
  if (primary && answer?.ok)
    return answer.value.isArchived ? { state: "done", message: say("archived", primary) } : skipped;
  const mayReturn = primary || !live || live.instances.some(({ canBePromoted }) => canBePromoted);
  const isPatient = sources.clock.nowMs() - (row.startedAt ?? 0) < failoverMs;
  return mayReturn && isPatient && !live?.group.isOrderedOffline
    ? { state: "blocked", message: say("awaits-primary") }
    : skipped;
}

/** Only now is the size of the data known that the peer must copy. */
async function prepare(step: Step): Promise<Progress> {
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

function replaceData(step: Step, hasRestore: boolean): Promise<Progress> {
  const suffix = suffixOf(step.job.row);
  return whileOffline(step, () =>
    runTask(step, { kind: "replace-data", ...step.database.target, suffix, hasRestore }),
  );
}

export class ReplacementJob implements JobKind {
  readonly name = "database";
  readonly locking = "up-front";
  readonly cancelEffect =
    "No data is deleted. Until a node's data is set aside, the database keeps its current data and is brought back online. After that, the job names the next step.";
  readonly owns = isReplacement;
  readonly #sources: Sources;
  readonly #steps: StepRunner;
  /** The nodes on which a halted restore has left its files. */
  readonly #staged = new WeakMap<Job, string>();

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#steps = new StepRunner(sources, {
      archive,
      prepare,
      offline: takeOffline,
      finish: (step) =>
        whileOffline(step, () => runTask(step, { kind: "finish-restore", ...step.database.target })),
      "set-aside": (step) => replaceData(step, false),
      replace: (step) => replaceData(step, true),
      online: bringOnline,
      follow: followSource,
      promote,
      protect: untilProtected,
    });
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    const isComplete = await this.#steps.run(job, isResumed);
    const database = findDatabase(this.#sources, inputOf(job.row));
    if (isComplete || "missing" in database || hasBegun(job.row, "set-aside", "promote")) return;
    await stopTask(this.#sources, stepOf(job.row, "prepare"));
    await stopTask(this.#sources, stepOf(job.row, "finish"));
    await this.#returnToService(job, database);
    await this.#discard(job, database);
  }

  status(_: Job, step: JobStepRow): StepStatus | null {
    return this.#steps.status(step);
  }

  leftBehind({ state }: JobStepRow): Message | null {
    return state === "running" ? say("left-behind") : null;
  }

  cancelRefusal({ row }: Job): CancelRefusal | null {
    const current = row.steps.find(isUnfinished);
    if (!current || !hasBegun(row, "set-aside", "promote") || this.#steps.status(current)?.isBlocked)
      return null;
    const { action } = dataOf(current);
    const isCopying = action === "protect" || (action === "follow" && current.state === "running");
    return isCopying ? null : say("switching", row.subject);
  }

  async conclude(job: Job, state: FinalState): Promise<Conclusion> {
    const { row } = job;
    const { backups, clock } = this.#sources;
    const { repository } = inputOf(row);
    const database = findDatabase(this.#sources, inputOf(row));
    const live = "missing" in database ? null : observe(this.#sources, database);
    if (hasBegun(row, "set-aside", "promote") && !("missing" in database) && database.group.backup?.machine) {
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

  /** The data is untouched, so clients need not wait for an admin. */
  async #returnToService(job: Job, database: Database): Promise<void> {
    const { wasOffline, actor } = inputOf(job.row);
    if (wasOffline || !hasBegun(job.row, "offline")) return;
    let isSent = false;
    const isOnline = async (): Promise<boolean> => {
      isSent ||= (await commandGroup(this.#sources, database, { verb: "online", actor })) === null;
      return isSent && observe(this.#sources, database)?.group.isOrderedOffline === false;
    };
    await job.until(isOnline, { withinMs: cleanUpMs, everyMs: 2_000, ignoresCancel: true });
  }

  async #discard(job: Job, { target }: Database): Promise<void> {
    const prepared = stepOf(job.row, "prepare");
    if (!prepared || prepared.state === "pending") return;
    const { node } = dataOf(prepared);
    const task = { kind: "discard-restore", ...target } as const;
    this.#staged.set(job, node);
    const isOver = async (): Promise<boolean> => {
      const request = { ask: "task", id: `${job.row.id}.discard`, task } as const;
      const answer = await askDatabase(this.#sources, { node, timeoutMs: cleanUpTimeoutMs }, request);
      if (answer.ok && answer.value.state === "done") this.#staged.delete(job);
      return !answer.ok || answer.value.state !== "running";
    };
    await job.until(isOver, { withinMs: cleanUpMs, everyMs: 1_000, ignoresCancel: true });
  }
}
