/** Long-running work that survives a restart or takeover. Other features register their kinds of job with the runner. */

import { hostname } from "node:os";
import { controlPermission } from "@bulkhead/api/conditions";
import { createProblem, type Problem } from "@bulkhead/core/problems";
import type { Base, Feature } from "../../base/feature.ts";
import { JobRunner } from "./job-runner.ts";
import { detectRestore } from "./restores.ts";
import { jobsService } from "./service.ts";

export interface JobsFeature extends Feature {
  runner: JobRunner;
  /** Call it once, after all features have started. See `detectRestore` for `lostEvent`. */
  resume(lostEvent: string | null): Promise<void>;
}

export function startJobs(base: Base): JobsFeature {
  const runner = new JobRunner(base);
  const services = { jobs: jobsService(base, runner) };
  return {
    runner,
    services: () => services,
    resume: async (lostEvent) =>
      runner.resume(await detectRestore(base.db, { lostEvent, now: base.clock.nowMs() })),
    problems: () => heldProblems(runner),
    stop: () => runner.stop(),
  };
}

function heldProblems(runner: JobRunner): Problem[] {
  return runner.held().map(({ row: { id, kind, title, by } }) =>
    createProblem(
      "job-held",
      { kind: "controller", name: hostname() },
      {
        key: `job ${id}`,
        args: { id, title, by, needs: controlPermission(kind) },
        since: runner.restoredAt,
      },
    ),
  );
}
