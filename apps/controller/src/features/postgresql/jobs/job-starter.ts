/** Starts database jobs one at a time, and audits each request. */

import type { Actor } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";
import { createSerialQueue } from "@bulkhead/runtime";
import { eventBy } from "../../../base/audit-events.ts";
import { refuse } from "../../jobs/job-events.ts";
import type { RunningJob } from "../../jobs/running-job.ts";
import type { Database, Sources } from "../database.ts";
import { type Objection, refusalOf } from "./refusals.ts";
import { jobRow, type PlannedJob } from "./stored-job.ts";

/** The audit action, and the words that complete "ID cannot be". */
const requests = {
  "back-up": "backed up",
  "test-restore": "restored in a test",
  restore: "restored",
  follow: "copied from its source",
  cutover: "cut over",
};

export interface Request {
  actor: Actor;
  database: Database;
  verb: keyof typeof requests;
}

export type Started = { id: string } | { refusals: Refusal[] };

export function runningBackupJob({ runner }: Sources, { id }: Database): RunningJob | undefined {
  return runner.running("backup").find(({ row }) => row.subject === id);
}

export class JobStarter {
  readonly #sources: Sources;
  readonly #starts = createSerialQueue();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** No other job starts between `decide` and the new job. `decide` can also name a running job that does the same work. */
  start(request: Request, decide: () => PlannedJob | Objection | { id: string }): Promise<Started> {
    return this.#starts.run(async () => {
      const planned = decide();
      if ("id" in planned) return planned;
      if ("code" in planned) return await this.refuse(request, planned);
      const row = jobRow(request.database, planned, {
        actor: request.actor,
        now: this.#sources.clock.nowMs(),
      });
      const { at, backup, isSourceLost } = planned;
      const detail = {
        job: row.id,
        ...(at !== undefined && { at }),
        ...(backup && { backup }),
        ...(isSourceLost && { isSourceLost }),
      };
      await this.#sources.runner.create(row, this.#event(request, detail));
      return { id: row.id };
    });
  }

  refuse(request: Request, why: Objection): Promise<Started> {
    const refusal = refusalOf(request.database.id, requests[request.verb], why);
    return refuse(this.#sources.db, this.#event(request, {}), [refusal]);
  }

  #event({ actor, database: { pair, group }, verb }: Request, detail: Record<string, unknown>): AuditEvent {
    return eventBy(actor, {
      at: this.#sources.clock.nowMs(),
      action: `database.${verb}`,
      object: { kind: "group", name: group.name },
      outcome: "done",
      detail: { cluster: pair.cluster, ...detail },
    });
  }
}
