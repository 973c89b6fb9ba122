/** Whether the controller itself can work: its database and its disk. `/readyz`, failed requests and alerts all give this one cause. */
import { statfsSync } from "node:fs";
import { hostname } from "node:os";
import { createProblem, type Problem } from "@bulkhead/core/problems";
import type { Db } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";

export interface HealthOptions {
  db: Pick<Db, "fault" | "probe">;
  dataDir: string;
  /** Why the embedded database has stopped; null = it has not. */
  whyStopped(): string | null;
  clock: Clock;
}

const freeBytesMin = 1024 * 1024;
/** A restart of PostgreSQL or a quick failover is over before anyone is notified. */
const graceMs = 2_000;
const probeEveryMs = 2_000;

export class Health {
  readonly #options: HealthOptions;
  /** Epoch milliseconds of the first of an unbroken series of failed checks. */
  #failingSince: number | null = null;
  #nextProbeMs = 0;

  constructor(options: HealthOptions) {
    this.#options = options;
  }

  /** The effect, the cause and the fix; null = healthy. */
  get message(): string | null {
    const problem = this.#fault();
    return problem && `${problem.message} ${problem.fix}`;
  }

  /** The same, but only if a request would just wait for the database and then fail. */
  get outage(): string | null {
    return this.#options.db.fault()?.kind === "unreachable" ? this.message : null;
  }

  get problems(): Problem[] {
    const { clock, whyStopped } = this.#options;
    const [problem, now] = [this.#fault(), clock.nowMs()];
    const since = this.#failingSince ?? now;
    // The controller exits with its embedded database, so there is no time to wait.
    if (problem === null || (now - since < graceMs && whyStopped() === null)) return [];
    return [{ ...problem, since }];
  }

  /** Call it every second. */
  check(): void {
    const { db, clock } = this.#options;
    this.#failingSince = this.#fault() === null ? null : (this.#failingSince ?? clock.nowMs());
    if (db.fault() === null || clock.monotonicMs() < this.#nextProbeMs) return;
    this.#nextProbeMs = Number.POSITIVE_INFINITY;
    void db.probe().then(() => {
      this.#nextProbeMs = clock.monotonicMs() + probeEveryMs;
    });
  }

  #fault(): Problem | null {
    const { db, dataDir, whyStopped } = this.#options;
    const stopped = whyStopped();
    const place = { kind: "controller", name: hostname() } as const;
    if (stopped !== null)
      return createProblem("database-unreachable", place, {
        key: "unreachable",
        args: { whyStopped: stopped },
      });
    const fault = db.fault();
    if (fault !== null)
      return createProblem(`database-${fault.kind}`, place, { key: fault.kind, args: fault });
    if (!isFull(dataDir)) return null;
    return createProblem("data-disk-full", place, { key: "data-disk-full", args: { dataDir } });
  }
}

function isFull(directory: string): boolean {
  try {
    const { blocks, bavail, bsize, files, ffree } = statfsSync(directory);
    // Some file systems have no fixed number of blocks or inodes, and report 0 of 0.
    return (blocks > 0 && bavail * bsize < freeBytesMin) || (files > 0 && ffree === 0);
  } catch {
    return false;
  }
}
