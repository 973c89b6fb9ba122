/** The job that restarts a replicated database on request. It shares the kind `database` with restores and cutovers. */
import type { Actor } from "@bulkhead/api";
import { createRefusal, type Refusal, type RefusalText, render, verbatim } from "@bulkhead/core/fleet";
import { followersOf, peerOf } from "@bulkhead/core/mscs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { eventBy, systemEvent } from "../../../base/audit-events.ts";
import type { DatabaseWork } from "../../deployments/lane-databases.ts";
import type { RestartProgress } from "../../deployments/rollout-job.ts";
import { jobDetail, refuse } from "../../jobs/job-events.ts";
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
import { type Database, deployedDatabases, objectsOf, stateOf } from "../catalog.ts";
import { say } from "../messages.ts";
import type { Sources } from "../sources.ts";
import { moveRefusal, RollingRestart } from "./rolling-restart.ts";

interface StepData {
  activity?: string;
  progress?: RestartProgress;
}

const dataOf = ({ data }: JobStepRow): StepData => (data as StepData | null) ?? {};

export class RestartJob implements JobKind {
  readonly name = "database";
  readonly locking = "up-front";
  readonly cancelEffect =
    "The database is not moved, unless its move has begun. A replica that is restarting starts again.";
  readonly #sources: Sources;
  /** The databases whose job is being stored, and so holds no lock yet. */
  readonly #starting = new Set<string>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  owns({ input }: JobRow): boolean {
    return (input as { isRestart?: boolean } | null)?.isRestart === true;
  }

  async start(actor: Actor, database: Database): Promise<{ id: string } | { refusals: Refusal[] }> {
    const { db, clock, runner } = this.#sources;
    const { id, pair, group } = database;
    const step = { name: "Restart", clusters: [pair.cluster], nodes: pair.nodes.map(({ node }) => node) };
    const row = newJob({
      kind: this.name,
      subject: id,
      title: `Restart of ${id}`,
      by: actor.name,
      startedAt: clock.nowMs(),
      input: { isRestart: true },
      steps: [step],
    });
    const event = eventBy(actor, {
      at: row.startedAt,
      action: "database.restart",
      object: { kind: "group", name: group.name },
      outcome: "done",
      detail: { cluster: pair.cluster },
    });
    const refusal = this.#refusal(database);
    if (refusal) return await refuse(db, event, [refusal]);
    this.#starting.add(id);
    await runner
      .create(row, { ...event, detail: { ...event.detail, job: row.id } })
      .finally(() => this.#starting.delete(id));
    return { id: row.id };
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
    const event = systemEvent({
      at: this.#sources.clock.nowMs(),
      action: "database.finish",
      object: { kind: "job", name: row.id },
      outcome: state === "done" ? "done" : "failed",
      detail: { ...jobDetail(row), message: render(message) },
    });
    return { message, record: { event } };
  }

  #refusal(database: Database): Refusal | null {
    const { id, pair } = database;
    const refusal = (text: RefusalText): Refusal =>
      createRefusal("B-database-job", objectsOf(database), text);
    const other = this.#sources.runner.running(this.name).find(({ row }) => row.subject === id);
    if (other || this.#starting.has(id)) return refusal(render(say("busy", id, other?.row ?? null)));
    const { seen, primary } = stateOf(this.#sources, database);
    if (primary === null)
      return seen && followersOf(seen).length > 0 ? null : refusal(render(say("no-primary", id)));
    return moveRefusal(this.#sources, database, peerOf(pair, primary) ?? primary);
  }

  async #restart(job: Job, step: JobStepRow): Promise<StepResult> {
    const { subject } = job.row;
    const database = deployedDatabases(this.#sources.fleetCache).find(({ id }) => id === subject);
    if (!database) return { state: "failed", message: say("not-running", subject) };
    const save: DatabaseWork["save"] = ({ activity, ...rest }) =>
      job.updateStep(step, {
        data: { ...dataOf(step), ...rest, ...(activity && { activity: render(activity) }) },
      });
    const restart = new RollingRestart(this.#sources, database, {
      job,
      progress: dataOf(step).progress,
      save,
    });
    const { result, ...rest } = await restart.run(() => true);
    // The problems must not describe the servers from before.
    await this.#sources.readings.read(database);
    return { state: result === "done" ? "done" : "failed", ...rest };
  }
}
