/** Starts database jobs one at a time, and audits each request. */

import type { Actor } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";
import { type Database, databaseJobRefusal } from "@bulkhead/core/mscs";
import type { FindingMessage } from "@bulkhead/core/problems";
import type { JobRow } from "@bulkhead/db";
import { createSerialQueue } from "@bulkhead/runtime";
import { eventBy } from "../../../base/audit-events.ts";
import { refuse } from "../../jobs/job-events.ts";
import type { PostgresqlContext } from "../context.ts";
import { hasWork, inputOf, isPasswordJob, jobRow, type PlannedJob } from "./stored-job.ts";

/** The audit action, and the words that complete "ID cannot be". */
const requests = {
  "back-up": "backed up",
  "test-restore": "restored in a test",
  restore: "restored",
  follow: "copied from its source",
  cutover: "cut over",
  upgrade: "upgraded",
  copy: "copied",
  "copy-login": "reached in its copy",
  "remove-copy": "freed of its copy",
  recover: "given data from its copy",
  restart: "restarted",
  checksums: "given checksums",
};

export interface JobRequest {
  actor: Actor;
  database: Database;
  verb: keyof typeof requests;
}

export type Started = { id: string } | { refusals: Refusal[] };

export function refusalOf({ database, verb }: Omit<JobRequest, "actor">, why: FindingMessage): Refusal {
  return databaseJobRefusal(database.id, requests[verb], why);
}

export function refusalsOf(request: Omit<JobRequest, "actor">, why: FindingMessage): { refusals: Refusal[] } {
  return { refusals: [refusalOf(request, why)] };
}

export function runningJobOn(
  { runner }: PostgresqlContext,
  kind: "backup" | "database",
  { id }: Database,
): JobRow | undefined {
  // A change of a password and a copy can take long, and are in no other job's way.
  const isAside = (row: JobRow): boolean => isPasswordJob(row) || hasWork(row, "copy");
  return runner.running(kind).find(({ row }) => row.subject === id && !isAside(row))?.row;
}

export class JobStarter {
  readonly #context: PostgresqlContext;
  readonly #starts = createSerialQueue();

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  /** No other job starts between `decide` and the new job. `decide` can also name a running job that does the same work. */
  start(request: JobRequest, decide: () => PlannedJob | FindingMessage | { id: string }): Promise<Started> {
    return this.#starts.run(async () => {
      const planned = decide();
      if ("id" in planned) return planned;
      if ("code" in planned) return await this.refuse(request, planned);
      const { actor, database } = request;
      return await this.#create(
        request,
        jobRow(database, planned, { actor, now: this.#context.clock.nowMs() }),
      );
    });
  }

  /** Like `start`, for a job that has its own stored form. */
  startRow(request: JobRequest, decide: () => JobRow | Refusal): Promise<Started> {
    return this.#starts.run(async () => {
      const row = decide();
      return await ("rule" in row
        ? refuse(this.#context.db, this.#event(request), [row])
        : this.#create(request, row));
    });
  }

  refuse(request: JobRequest, why: FindingMessage): Promise<{ refusals: Refusal[] }> {
    return refuse(this.#context.db, this.#event(request), refusalsOf(request, why).refusals);
  }

  /** For a request that needs no job. */
  async record(request: JobRequest): Promise<void> {
    await this.#context.db.audit.append(this.#event(request));
  }

  async #create(request: JobRequest, row: JobRow): Promise<Started> {
    const { at, backup, isSourceLost, versions, hours, recovery } = inputOf(row);
    const detail = {
      job: row.id,
      ...(at !== undefined && { at }),
      ...(backup && { backup }),
      ...(isSourceLost && { isSourceLost }),
      ...versions,
      ...(hours && { hours }),
      ...recovery,
    };
    await this.#context.runner.create(row, this.#event(request, detail));
    return { id: row.id };
  }

  #event({ actor, database: { pair, group }, verb }: JobRequest, detail: object = {}): AuditEvent {
    return eventBy(actor, {
      at: this.#context.clock.nowMs(),
      action: `database.${verb}`,
      object: { kind: "group", name: group.name },
      outcome: "done",
      detail: { cluster: pair.cluster, ...detail },
    });
  }
}
