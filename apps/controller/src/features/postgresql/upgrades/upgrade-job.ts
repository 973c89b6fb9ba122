/**
 * The job that takes a database to a new major version. It holds the pair's lock throughout.
 *
 * If it halts before the new version serves, it returns both nodes to the old one. The primary decides whether that is still possible,
 * because only its control file shows whether the new version has run.
 */
import { defineMessages, type Message, paragraph, present, verbatim } from "@bulkhead/core/fleet";
import {
  type Database,
  type DatabaseTask,
  isStopped,
  type LiveDatabase,
  newBackupRecord,
} from "@bulkhead/core/mscs";
import { judgeStartAfterUpgrade, judgeStopForUpgrade } from "@bulkhead/core/mscs/database-agent";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { CancelRefusal, Conclusion, FinalState, Job, JobKind, StepStatus } from "../../jobs/job-kind.ts";
import { backUp, schedule } from "../backups/backup-job.ts";
import { findDatabase, observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { cleanUp, cleanUpMs, orderGroup } from "../jobs/clean-up.ts";
import { conclusion, haltOf } from "../jobs/conclusions.ts";
import { changeData, protect } from "../jobs/shared-steps.ts";
import {
  type DatabaseStep,
  type Progress,
  runSteps,
  runTask,
  type StepChecks,
  stopTask,
  taskId,
} from "../jobs/step-runner.ts";
import { type Action, dataOf, hasBegun, hasWork, inputOf, stepOf, suffixOf } from "../jobs/stored-job.ts";

/** Enough for a node to reboot. */
const undoMs = 300_000;

const say = defineMessages({
  starting: (id: string) => ({
    reason: `${id} is starting with the new version, and stopping now would disconnect its clients again.`,
    fix: "Wait for the job. You can cancel it whenever a step is blocked.",
  }),
  "no-primary": () => "Waiting for a primary.",
  upgraded: (id: string, major: string) => `${id} runs PostgreSQL ${major}.`,
  kept: (node: string, suffix: string) =>
    `${node} keeps the old data as DATA.old-${suffix} until you remove it. To update an extension, run ALTER EXTENSION NAME UPDATE.`,
  unfinished: () =>
    "For what is left to do, run bulkhead problems. If statistics are missing, run ANALYZE in each database.",
  unchanged: (id: string, major: string) => `${id} still has PostgreSQL ${major}, with every commit.`,
  "not-undone": (node: string, major: string) => `${node} has not returned to PostgreSQL ${major}.`,
  "by-hand": () => "No commit is lost. To continue, see docs/guides/postgresql-upgrade.md#if-the-job-halts.",
  "not-serving": (id: string) => `${id} is not serving yet. For the cause, run bulkhead status.`,
});

const versionsOf = (row: JobRow): { from: string; to: string } =>
  present(inputOf(row).versions, "an upgrade's versions");
const primaryOf = (row: JobRow): string =>
  dataOf(present(stepOf(row, "convert"), "the step that converts")).node;
const stepsOf = ({ steps }: JobRow, action: Action): JobStepRow[] =>
  steps.filter((step) => dataOf(step).action === action);

type PreparedTask = Extract<DatabaseTask, { prepared: string }>;

function taskOn(row: JobRow, node: string, kind: PreparedTask["kind"]): PreparedTask {
  const configured = stepsOf(row, "configure").find((step) => dataOf(step).node === node);
  return {
    kind,
    prepared: taskId(present(configured, "a node's settings")),
    isPrimary: node === primaryOf(row),
  };
}

function analyze(step: DatabaseStep): Progress | Promise<Progress> {
  const node = step.live?.primary;
  if (!node) return { state: "blocked", message: say("no-primary") };
  return runTask({ ...step, node }, { kind: "analyze", ...step.database.target });
}

const checks: StepChecks = {
  install(step) {
    const { from: like, to: major } = versionsOf(step.job.row);
    return runTask(step, { kind: "install-server", major, like });
  },
  configure(step) {
    const { row } = step.job;
    return runTask(step, {
      kind: "prepare-upgrade",
      ...step.database.target,
      major: versionsOf(row).to,
      suffix: suffixOf(row),
    });
  },
  rehearse: (step) => runTask(step, taskOn(step.job.row, step.node, "rehearse-upgrade")),
  offline: (step) => judgeStopForUpgrade(step, primaryOf(step.job.row)),
  convert: (step) => changeData(step, taskOn(step.job.row, step.node, "convert")),
  switch: (step) => changeData(step, taskOn(step.job.row, step.node, "switch-version")),
  online: judgeStartAfterUpgrade,
  tidy: (step) => runTask(step, taskOn(step.job.row, step.node, "finish-upgrade")),
  analyze,
  protect,
  schedule,
  "back-up": backUp,
};

export class UpgradeJob implements JobKind {
  readonly name = "database";
  readonly locking = "whole-job";
  readonly cancelEffect =
    "Until the new version has started, the database returns to the old one with every commit. After that, it keeps the new version.";
  readonly #context: PostgresqlContext;
  /** The changes that a halted job could not undo. Without an entry, it has not tried. */
  readonly #leftovers = new WeakMap<Job, Message[]>();

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  owns(row: JobRow): boolean {
    return hasWork(row, "upgrade");
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    const context = this.#context;
    const { row } = job;
    if (await runSteps(context, job, { checks, isResumed })) return;
    // The other tasks are short, and a switch is undone more simply once it is complete.
    for (const action of ["rehearse", "convert", "back-up"] as const)
      await stopTask(context, stepOf(row, action));
    const database = findDatabase(context.fleetCache, row.subject);
    if (database && stepOf(row, "online")?.state !== "done")
      this.#leftovers.set(job, await this.#goBack(job, database));
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return job.statusOf(step);
  }

  cancelRefusal(job: Job): CancelRefusal | null {
    const online = stepOf(job.row, "online");
    return online?.state === "running" && !job.statusOf(online)?.isBlocked
      ? say("starting", job.row.subject)
      : null;
  }

  async conclude(job: Job, state: FinalState): Promise<Conclusion> {
    const { row } = job;
    const { backups, clock } = this.#context;
    const backup = stepOf(row, "back-up");
    if (backup && stepOf(row, "online")?.state === "done") {
      const [{ repository }, isDue] = [inputOf(row), backup.state !== "done"];
      const record = { ...newBackupRecord(repository, clock.nowMs()), isBackupDue: isDue, mayAdopt: isDue };
      await backups.records.update(row.subject, repository, () => record);
      backups.forget(row.subject);
    }
    return conclusion(row, state, { message: this.#resultOf(job, state), at: clock.nowMs() });
  }

  #resultOf(job: Job, state: FinalState): Message {
    const { row } = job;
    const { from, to } = versionsOf(row);
    const replica = dataOf(present(stepOf(row, "switch"), "the replica's switch")).node;
    const success = paragraph(say("upgraded", row.subject, to), say("kept", replica, suffixOf(row)));
    if (state === "done") return success;
    if (stepOf(row, "online")?.state === "done") return paragraph(haltOf(row), success, say("unfinished"));
    const leftovers = this.#leftovers.get(job) ?? (hasBegun(row, "offline") ? [say("by-hand")] : []);
    return paragraph(
      haltOf(row),
      ...(leftovers.length > 0 ? leftovers : [say("unchanged", row.subject, from)]),
    );
  }

  /** Whatever is left, the pair is brought online: its nodes serve no data that lacks a commit. */
  async #goBack(job: Job, database: Database): Promise<Message[]> {
    const context = this.#context;
    const awaitLive = (isMet: (live: LiveDatabase) => boolean): Promise<boolean> => {
      const check = (): boolean => {
        const live = observe(context, database);
        return live !== null && isMet(live);
      };
      return job.until(check, { withinMs: cleanUpMs, ignoresCancel: true });
    };
    const mayUndo =
      !hasBegun(job.row, "online") ||
      ((await orderGroup(context, job, { database, verb: "offline" })) && (await awaitLive(isStopped)));
    const leftovers = mayUndo ? await this.#undo(job) : [say("by-hand")];
    if (!hasBegun(job.row, "offline")) return leftovers;
    await orderGroup(context, job, { database, verb: "online" });
    const isServing = await awaitLive(({ primary, group }) => primary !== null && group.state === "online");
    return isServing ? leftovers : [...leftovers, say("not-serving", database.id)];
  }

  /** The primary comes first. If it must keep the new version, the replica does too. */
  async #undo(job: Job): Promise<Message[]> {
    const { row } = job;
    const leftovers: Message[] = [];
    const changed = [...stepsOf(row, "convert"), ...stepsOf(row, "switch")].filter(
      ({ state }) => state !== "pending",
    );
    for (const configured of stepsOf(row, "configure").filter(({ state }) => state === "done")) {
      const { node } = dataOf(configured);
      // Settings that are left behind harm nothing, and the next attempt replaces them.
      const isNeeded = changed.some((step) => dataOf(step).node === node);
      const request = {
        node,
        task: taskOn(row, node, "undo-upgrade"),
        withinMs: undoMs,
        awaitsNode: isNeeded,
      };
      const result = await cleanUp(this.#context, job, request);
      if (result?.state === "done" || !isNeeded) continue;
      leftovers.push(
        paragraph(say("not-undone", node, versionsOf(row).from), result && verbatim(result.message)),
      );
      if (node === primaryOf(row) && hasBegun(row, "online")) break;
    }
    return leftovers.length > 0 ? [...leftovers, say("by-hand")] : [];
  }
}
