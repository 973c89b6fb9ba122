/** Follows the workers through a release, and runs its last step, which waits until they have proven the version. */
import { followWorkers, judgeWorkers, sayRelease, type WorkerRuns } from "@bulkhead/core/releases";
import type { JobStepRow } from "@bulkhead/db";
import type { Job, StepResult } from "../jobs/job-kind.ts";
import type { PollCheck } from "../jobs/poll.ts";
import { patchFleet } from "../patching/live-state.ts";
import type { MachineStepOptions } from "../patching/machine-step.ts";
import { migrationDataOf, requestOf } from "./stored-release.ts";

/** The runs are not stored, because a restarted controller has not seen all of them. */
export class WorkerWatch {
  readonly stop: () => void;
  readonly #options: MachineStepOptions;
  readonly #job: Job;
  readonly #version: string;
  #runs: WorkerRuns = new Map();

  constructor(options: MachineStepOptions, job: Job, version: string) {
    this.#options = options;
    this.#job = job;
    this.#version = version;
    const { workers = [] } = migrationDataOf(job.row);
    this.stop = workers.length > 0 ? options.monitor.onUpdate.add(() => void this.#see()) : () => {};
  }

  async run(step: JobStepRow): Promise<StepResult> {
    const { row } = this.#job;
    const { workers = [] } = migrationDataOf(row);
    if (workers.length === 0) return { state: "skipped", message: sayRelease("no-workers") };
    const steadyMs = requestOf(row).healthTimeoutS * 1000;
    const watchedSince = this.#options.clock.nowMs();
    const check: PollCheck<StepResult> = () => {
      const verdict = judgeWorkers({ ...this.#see(), workers, steadyMs, watchedSince });
      return verdict.kind === "wait"
        ? { status: verdict }
        : { result: { state: verdict.state, message: verdict.message } };
    };
    return await this.#job.poll(check, { step });
  }

  #see(): Parameters<typeof followWorkers>[0] {
    const fleet = patchFleet(this.#options, [this.#job.row.subject]);
    const seen = { fleet, version: this.#version, now: this.#options.clock.nowMs() };
    this.#runs = followWorkers({ ...seen, runs: this.#runs });
    return { ...seen, runs: this.#runs };
  }
}
