/** Finds the pairs on which planned work is within its time limit. */
import { isWithinLimit } from "@bulkhead/core/incidents";
import type { Base } from "../../base/feature.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import { pairOperations } from "../../base/reports/pair-operations.ts";
import type { JobRunner } from "../jobs/job-runner.ts";

export function busyPairs(
  { fleetCache, live, clock }: Pick<Base, "fleetCache" | "live" | "clock">,
  runner: Pick<JobRunner, "running">,
): string[] {
  const now = clock.nowMs();
  // Each step of a job on a database ends at its own limit.
  const steps = runner.running("database").flatMap(({ row, isHeld }) => (isHeld ? [] : row.steps));
  return [
    ...steps.flatMap(({ state, clusters }) => (state === "running" ? clusters : [])),
    ...mscsPairs(fleetCache.applied?.plan)
      .filter((policy) => pairOperations(policy, live).some((one) => isWithinLimit(one, now)))
      .map(({ cluster }) => cluster),
  ];
}
