/** The problems of the controller's own disks. */
import { statSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { diskProblem, diskRisks, type Risk } from "@bulkhead/core/doctor";
import { ampleBytes, type DiskUsage, type LowDisk, lowDisks } from "@bulkhead/core/fleet";
import type { Place, Problem } from "@bulkhead/core/problems";
import { diskUsageOf } from "@bulkhead/runtime";
import type { Base } from "../../base/feature.ts";

const checkEveryMs = 5_000;

export const controllerPlace = (): Place => ({ kind: "controller", name: hostname() });

export class DiskWatch {
  readonly #base: Base;
  #low: LowDisk[] = [];
  #dueMs = 0;

  constructor(base: Base) {
    this.#base = base;
  }

  check(): void {
    const { clock, feed } = this.#base;
    if (clock.monotonicMs() < this.#dueMs) return;
    this.#dueMs = clock.monotonicMs() + checkEveryMs;
    const before = this.#low;
    this.#low = lowDisks(this.#ownDisks(), before, ampleBytes.shared);
    if (JSON.stringify(before) !== JSON.stringify(this.#low)) feed.notify();
  }

  problems(): Problem[] {
    const isReported =
      this.#low.length > 0 && this.#base.health.problems.some(({ code }) => code.endsWith("disk-full"));
    return isReported ? [] : this.#low.map((disk) => diskProblem({ place: controllerPlace() }, disk));
  }

  ownRisks(): Risk[] {
    return diskRisks({ place: controllerPlace() }, this.#ownDisks(), this.#low);
  }

  /** The embedded database may have a file system of its own. */
  #ownDisks(): DiskUsage[] {
    const { dataDir } = this.#base;
    const database = join(dataDir, "postgres");
    const paths = deviceOf(database) === deviceOf(dataDir) ? [dataDir] : [dataDir, database];
    return paths.flatMap((path) => diskUsageOf(path) ?? []);
  }
}

const deviceOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.dev;
