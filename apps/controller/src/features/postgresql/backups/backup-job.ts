/** The job that takes a backup, and proves it by restoring it. It changes nothing on the pair, and so takes no lock. */
import assert from "node:assert/strict";
import { defineMessages, type Message, paragraph, render } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import {
  type BackupOutcome,
  type Database,
  type Mark,
  repositoryIdOf,
  stanzaOf,
  withBackupOutcome,
} from "@bulkhead/core/mscs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import {
  type Conclusion,
  type FinalState,
  hasFailed,
  type Job,
  type JobKind,
  type StepStatus,
} from "../../jobs/job-kind.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { findDatabase, observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { conclusion, haltOf } from "../jobs/conclusions.ts";
import {
  ask,
  type DatabaseStep,
  interruptibly,
  type Progress,
  refusedBy,
  runSteps,
  runTask,
  type StepChecks,
  stopTask,
  unanswered,
} from "../jobs/step-runner.ts";
import { dataOf, inputOf, stepOf } from "../jobs/stored-job.ts";

const say = defineMessages({
  "no-primary": (id: string) => `${id} has no running primary.`,
  "no-machine": (id: string) => `Bulkhead no longer takes the backups of ${id}.`,
  scheduled: (machine: string) => `${machine} takes the daily backups, also while the controller is down.`,
  marked: (node: string) => `${node} has archived its WAL up to the present.`,
  "not-archived": (node: string) =>
    `${node} could not archive its latest WAL, so a restore would lose recent commits. Check that it reaches the repository, and that the encryption key is the original one.`,
  foreign: () =>
    "The backups are of another database. Restore them, or set a new backup.stanza for this database.",
  planned: (node: string, backup: string) => `${node} could restore the database from the backup ${backup}.`,
  "not-planned": (node: string) => `The agent on ${node} is too old to restore.`,
  "backed-up": (id: string) => `${id} is backed up.`,
  tested: (id: string, ms: number) =>
    `The latest backup of ${id} was restored and checked in ${duration(ms)}.`,
});

export const stanzaFor = ({ pair, group }: Database): string => stanzaOf(pair.cluster, group);

const noPrimary = ({ id }: Database): Progress => ({ state: "blocked", message: say("no-primary", id) });

/** Tells the backup machine the data directory, which its timers need. */
export async function scheduleBackups(context: PostgresqlContext, database: Database): Promise<Progress> {
  const machine = database.group.backup?.machine;
  if (!machine) return { state: "failed", message: say("no-machine", database.id) };
  const primary = observe(context, database)?.primary;
  if (!primary) return noPrimary(database);
  const status = await askDatabase(context, primary, { ask: "status", ...database.target });
  if (!status.ok) return unanswered(status);
  const { dataDir } = status.value;
  const answer = await askDatabase(context, machine, {
    ask: "schedule",
    stanza: stanzaFor(database),
    dataDir,
  });
  return answer.ok ? { state: "done", message: say("scheduled", machine) } : unanswered(answer);
}

export const schedule = (step: DatabaseStep): Promise<Progress> =>
  interruptibly(step, scheduleBackups(step.context, step.database));

export async function backUp(step: DatabaseStep): Promise<Progress> {
  const { repository, work } = inputOf(step.job.row);
  const mayAdopt =
    work === "upgrade" || step.context.backups.records.get(step.database.id, repository).mayAdopt;
  const progress = await runTask(step, {
    kind: "back-up",
    stanza: stanzaFor(step.database),
    adopts: mayAdopt,
  });
  if (progress.state === "done") step.context.backups.forget(step.database.id);
  return progress;
}

async function markPosition(step: DatabaseStep): Promise<Progress> {
  const { context, database, live } = step;
  const primary = live?.primary;
  if (!primary) return noPrimary(database);
  const answer = await ask(step, primary, { ask: "mark", ...database.target });
  if (!answer.ok) return unanswered(answer);
  if (answer.value.isArchived)
    return { state: "done", message: say("marked", primary), data: { mark: answer.value } };
  const isForeign = (await interruptibly(step, context.backups.refresh(database.id)))?.result === "foreign";
  return { state: "failed", message: isForeign ? say("foreign") : say("not-archived", primary) };
}

/** The test runs on the backup machine, but a restore runs on a node. */
async function planOnNode(step: DatabaseStep): Promise<Progress> {
  const { database, live } = step;
  const primary = live?.primary;
  if (!primary) return noPrimary(database);
  const answer = await ask(step, primary, {
    ask: "planRestore",
    ...database.target,
    at: null,
    isTrial: true,
  });
  if (answer.ok) return { state: "done", message: say("planned", primary, answer.value.backup) };
  if (answer.code === "old-agent") return { state: "skipped", message: say("not-planned", primary) };
  return refusedBy(step, primary, answer);
}

function markOf({ job }: DatabaseStep): Mark {
  const marked = stepOf(job.row, "mark");
  const mark = marked && dataOf(marked).mark;
  assert(mark, "A restore test marks the position first");
  return mark;
}

function outcomeOf(row: JobRow, state: FinalState, at: number): BackupOutcome {
  const [test, failed] = [stepOf(row, "test"), row.steps.find(hasFailed)];
  const isTestVerdict =
    failed !== undefined &&
    !dataOf(failed).hasGivenUp &&
    ["mark", "install", "test", "plan"].includes(dataOf(failed).action);
  return {
    job: row.id,
    startedAt: row.startedAt,
    at,
    hasBackedUp: stepOf(row, "back-up")?.state === "done",
    testMs: test?.state === "done" ? (test.finishedAt ?? at) - (test.startedAt ?? at) : null,
    failure: failed ? { message: failed.message ?? render(haltOf(row)), isTestVerdict } : null,
    isCanceled: state === "canceled",
  };
}

function resultOf(row: JobRow, state: FinalState, { hasBackedUp, testMs }: BackupOutcome): Message {
  return paragraph(
    hasBackedUp && say("backed-up", row.subject),
    testMs !== null && say("tested", row.subject, testMs),
    state !== "done" && haltOf(row),
  );
}

const checks: StepChecks = {
  schedule,
  "back-up": backUp,
  mark: markPosition,
  plan: planOnNode,
  install: (step) => runTask(step, { kind: "install-server", major: markOf(step).major }),
  test: (step) =>
    runTask(step, { kind: "test-restore", stanza: stanzaFor(step.database), mark: markOf(step) }),
};

export class BackupJob implements JobKind {
  readonly name = "backup";
  readonly locking = "never";
  readonly cancelEffect =
    "The backup or the restore test stops. The database and its earlier backups are not affected.";
  readonly #context: PostgresqlContext;

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    if (await runSteps(this.#context, job, { checks, isResumed })) return;
    // An installation runs to its end, because stopping it would break the package manager's state.
    for (const action of ["back-up", "test"] as const) await stopTask(this.#context, stepOf(job.row, action));
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return job.statusOf(step);
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    const { backups, clock } = this.#context;
    const { repository, cluster } = inputOf(row);
    const outcome = outcomeOf(row, state, clock.nowMs());
    const database = findDatabase(this.#context.fleetCache, row.subject);
    if (database && repositoryIdOf(cluster, database.group) === repository)
      await backups.records.update(row.subject, repository, (record) => withBackupOutcome(record, outcome));
    return conclusion(row, state, { message: resultOf(row, state, outcome), at: outcome.at });
  }
}
