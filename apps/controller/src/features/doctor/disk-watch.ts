/** The problems of nearly full disks: those that the agents report, and the controller's own. */
import { statSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { diskProblem, diskRisks, type Risk } from "@bulkhead/core/doctor";
import { ampleBytes, type DiskUsage, type LowDisk, lowDisks } from "@bulkhead/core/fleet";
import { clustersOfNode } from "@bulkhead/core/plan";
import type { Place, Problem } from "@bulkhead/core/problems";
import { diskUsageOf } from "@bulkhead/runtime";
import type { Base } from "../../base/feature.ts";
import { lastInventory } from "../../base/reports/last-inventory.ts";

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

  /** An offline node keeps its problem, because the full disk may be why it is offline. */
  problems(): Problem[] {
    const { fleetCache, live, health } = this.#base;
    const isReported = this.#low.length > 0 && health.problems.some(({ code }) => code.endsWith("disk-full"));
    const problems = isReported
      ? []
      : this.#low.map((disk) => diskProblem({ place: controllerPlace() }, disk));
    for (const row of fleetCache.nodes)
      for (const disk of lastInventory(row, live)?.lowDisks ?? [])
        problems.push(
          diskProblem(
            { place: this.#placeOf(row.name), node: row.name },
            disk,
            fleetCache.policyOf(row.name),
          ),
        );
    return problems;
  }

  ownRisks(): Risk[] {
    return diskRisks({ place: controllerPlace() }, this.#ownDisks(), this.#low);
  }

  #placeOf(node: string): Place {
    const policy = this.#base.fleetCache.policyOf(node);
    const [name] = clustersOfNode(policy);
    return name === undefined
      ? { kind: "node", name: node }
      : { kind: policy?.service === "wlbs" ? "wlbs" : "mscs", name };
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
