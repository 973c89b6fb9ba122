/** The job that restarts a replicated database on request. It shares the kind `database` with restores and cutovers. */
import { createRefusal, type Refusal, render, verbatim } from "@bulkhead/core/fleet";
import {
  type Database,
  type DatabaseOutcome,
  databaseObjects,
  isRestartable,
  peerOf,
  type RestartProgress,
  sayRestart,
} from "@bulkhead/core/mscs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { DatabaseWork } from "../../deployments/lane-databases.ts";
import {
  type Conclusion,
  type FinalState,
  type Job,
  type JobKind,
  newJob,
  type StepResult,
  type StepStatus,
} from "../../jobs/job-kind.ts";
import { jobMessage } from "../../jobs/messages.ts";
import { findDatabase, observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { conclusion } from "../jobs/conclusions.ts";
import { type JobRequest, runningJobOn } from "../jobs/job-starter.ts";
import { say } from "../messages.ts";
import { moveRefusal, RollingRestart } from "./rolling-restart.ts";

interface StepData {
  activity?: string;
  progress?: RestartProgress;
}

const dataOf = ({ data }: JobStepRow): StepData => (data as StepData | null) ?? {};

const plainRestart = { title: "Restart of", step: "Restart", input: { isRestart: true } };

export function decideRestart(
  context: PostgresqlContext,
  { actor, database }: JobRequest,
  { title, step, input }: { title: string; step: string; input: object } = plainRestart,
): JobRow | Refusal {
  const { id, pair, nodes } = database;
  return (
    refuseRestart(context, database) ??
    newJob({
      kind: "database",
      subject: id,
      title: `${title} ${id}`,
      by: actor.name,
      startedAt: context.clock.nowMs(),
      input,
      steps: [{ name: step, clusters: [pair.cluster], nodes }],
    })
  );
}

function refuseRestart(context: PostgresqlContext, database: Database): Refusal | null {
  const { id, pair } = database;
  const [other, live] = [runningJobOn(context, "database", database), observe(context, database)];
  const why = other ? say("busy", id, other) : !isRestartable(live) && say("no-primary", id);
  if (why) return createRefusal("B-database-job", databaseObjects(database), render(why));
  return live?.primary ? moveRefusal(context, database, peerOf(pair, live.primary) ?? live.primary) : null;
}

export class RestartJob implements JobKind {
  readonly name = "database";
  readonly locking = "up-front";
  readonly cancelEffect: string =
    "The database is not moved, unless its move has begun. A replica that is restarting starts again.";
  protected readonly context: PostgresqlContext;

  constructor(context: PostgresqlContext) {
    this.context = context;
  }

  owns({ input }: JobRow): boolean {
    return (input as { isRestart?: boolean } | null)?.isRestart === true;
  }

  run(job: Job): Promise<void> {
    return job.runSteps(job.row.steps, (step) => this.#restart(job, step));
  }

  status(_job: Job, step: JobStepRow): StepStatus | null {
    const { activity } = dataOf(step);
    return activity === undefined ? null : { text: verbatim(activity) };
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    const message =
      state === "canceled" ? jobMessage("canceled", row.canceledBy) : verbatim(row.steps[0]?.message ?? "");
    return conclusion(row, state, { message, at: this.context.clock.nowMs() });
  }

  protected carryOut(database: Database, work: DatabaseWork, _step: JobStepRow): Promise<DatabaseOutcome> {
    return new RollingRestart(this.context, database, work).run(() => true);
  }

  async #restart(job: Job, step: JobStepRow): Promise<StepResult> {
    const { subject } = job.row;
    const database = findDatabase(this.context.fleetCache, subject);
    if (!database) return { state: "failed", message: sayRestart("not-running", subject) };
    const save: DatabaseWork["save"] = ({ activity, ...rest }) =>
      job.updateStep(step, {
        data: { ...dataOf(step), ...rest, ...(activity && { activity: render(activity) }) },
      });
    const work = { job, progress: dataOf(step).progress, save };
    const { result, ...rest } = await this.carryOut(database, work, step);
    // The problems must not describe the servers from before.
    await this.context.readings.read(database);
    return { state: result === "done" ? "done" : "failed", ...rest };
  }
}
