/** The job that starts a copy on the backup machine, and the job that brings data from that copy into production. */
import { defineMessages, paragraph, present, verbatim } from "@bulkhead/core/fleet";
import { utcSecond } from "@bulkhead/core/format";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { Conclusion, FinalState, Job, JobKind, StepStatus } from "../../jobs/job-kind.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { stanzaFor } from "../backups/backup-job.ts";
import { findDatabase } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { conclusion, haltOf } from "../jobs/conclusions.ts";
import { archive } from "../jobs/shared-steps.ts";
import {
  ask,
  cleanUpTimeoutMs,
  refusedBy,
  runSteps,
  runTask,
  type StepChecks,
  stopTask,
  taskId,
  unanswered,
} from "../jobs/step-runner.ts";
import {
  type Action,
  backupMachineOf,
  dataOf,
  hasBegun,
  hasWork,
  inputOf,
  stepOf,
} from "../jobs/stored-job.ts";

const say = defineMessages({
  serving: (node: string, until: number) => `The copy runs on ${node} until ${utcSecond(until)}.`,
  "last-commit": (at: number) => `Its last commit is from ${utcSecond(at)}.`,
  gone: () => "The copy has expired, or was removed.",
  untouched: () => "Existing tables and databases are unchanged.",
});

const stepIn = (row: JobRow, action: Action): JobStepRow =>
  present(stepOf(row, action), `the step ${action}`);

const checks: StepChecks = {
  archive,
  async install(step) {
    const { at = null } = inputOf(step.job.row);
    const answer = await ask(step, step.node, { ask: "planCopy", stanza: stanzaFor(step.database), at });
    if (!answer.ok) return refusedBy(step, step.node, answer);
    return { ...(await runTask(step, { kind: "install-server", ...answer.value })), data: answer.value };
  },
  copy(step) {
    const { row } = step.job;
    return runTask(step, {
      kind: "prepare-copy",
      stanza: stanzaFor(step.database),
      at: inputOf(row).at ?? null,
      major: present(dataOf(stepIn(row, "install")).major, "the copy's version"),
      locales: dataOf(stepIn(row, "archive")).mark?.locales ?? [],
    });
  },
  async serve(step) {
    const { row } = step.job;
    const expiresAt =
      present(step.row.startedAt, "the step's start") + present(inputOf(row).hours, "the hours") * 3_600_000;
    const request = { stanza: stanzaFor(step.database), prepared: taskId(stepIn(row, "copy")), expiresAt };
    const answer = await ask(step, step.node, { ask: "serveCopy", ...request });
    return answer.ok
      ? { state: "done", message: say("serving", step.node, expiresAt) }
      : refusedBy(step, step.node, answer);
  },
  async recover(step) {
    const { database, job } = step;
    const request = { ask: "copy", stanza: stanzaFor(database), hasPassword: true } as const;
    const answer = await ask(step, backupMachineOf(database.group), request);
    if (!answer.ok) return unanswered(answer);
    const { copy } = answer.value;
    if (!copy?.password) return { state: "failed", message: say("gone"), data: { hasGivenUp: true } };
    const recovery = present(inputOf(job.row).recovery, "what is recovered");
    return runTask(
      step,
      { kind: "recover", ...database.target, ...recovery, port: copy.port },
      copy.password,
    );
  },
};

export class CopyJob implements JobKind {
  readonly name = "database";
  readonly locking = "never";
  readonly cancelEffect = "The unfinished copy is removed. The database and its backups are not affected.";
  readonly #context: PostgresqlContext;

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  owns(row: JobRow): boolean {
    return hasWork(row, "copy");
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    const context = this.#context;
    const isComplete = await runSteps(context, job, { checks, isResumed });
    const database = findDatabase(context.fleetCache, job.row.subject);
    if (isComplete || !database || !hasBegun(job.row, "copy")) return;
    const step = stepIn(job.row, "copy");
    await stopTask(context, step);
    const machine = { node: dataOf(step).node, timeoutMs: cleanUpTimeoutMs };
    await askDatabase(context, machine, { ask: "removeCopy", stanza: stanzaFor(database) });
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return job.statusOf(step);
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    const lastCommitAt = dataOf(stepIn(row, "copy")).restored?.lastCommitAt;
    const message =
      state === "done"
        ? paragraph(
            verbatim(stepIn(row, "serve").message),
            typeof lastCommitAt === "number" && say("last-commit", lastCommitAt),
          )
        : haltOf(row);
    return conclusion(row, state, { message, at: this.#context.clock.nowMs() });
  }
}

export class RecoveryJob implements JobKind {
  readonly name = "database";
  /** A move would interrupt the transfer. */
  readonly locking = "up-front";
  readonly cancelEffect = "The transfer stops. Existing tables and databases are not affected.";
  readonly #context: PostgresqlContext;

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  owns(row: JobRow): boolean {
    return hasWork(row, "recover");
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    if (!(await runSteps(this.#context, job, { checks, isResumed })))
      await stopTask(this.#context, stepOf(job.row, "recover"));
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return job.statusOf(step);
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    const message =
      state === "done"
        ? paragraph(verbatim(stepIn(row, "recover").message))
        : paragraph(haltOf(row), say("untouched"));
    return conclusion(row, state, { message, at: this.#context.clock.nowMs() });
  }
}
