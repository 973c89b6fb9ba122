/** Follows the workers through a release or a change of settings, and runs its last step, which waits until they have proven it. */
import { followWorkers, judgeWorkers, sayRelease, type WorkerRuns } from "@bulkhead/core/releases";
import type { JobStepRow } from "@bulkhead/db";
import type { Job, StepResult } from "../jobs/job-kind.ts";
import type { PollCheck } from "../jobs/poll.ts";
import { patchFleet } from "../patching/live-state.ts";
import type { MachineStepOptions } from "../patching/machine-step.ts";
import { inputOf } from "../patching/stored-run.ts";

type Change = Pick<Parameters<typeof judgeWorkers>[0], "version" | "isChanged" | "workers">;

/** The runs are not stored, because a restarted controller has not seen all of them. */
export class WorkerWatch {
  readonly stop: () => void;
  readonly #options: MachineStepOptions;
  readonly #job: Job;
  readonly #change: Change;
  #runs: WorkerRuns = new Map();

  constructor(options: MachineStepOptions, job: Job, change: Change) {
    this.#options = options;
    this.#job = job;
    this.#change = change;
    const { workers } = change;
    this.stop = workers.length > 0 ? options.monitor.onUpdate.add(() => void this.#see()) : () => {};
  }

  async run(step: JobStepRow): Promise<StepResult> {
    const { row } = this.#job;
    const { workers, version } = this.#change;
    if (workers.length === 0) return { state: "skipped", message: sayRelease("no-workers") };
    const steadyMs = inputOf(row).settings.healthTimeoutS * 1000;
    const watchedSince = this.#options.clock.nowMs();
    const check: PollCheck<StepResult> = () => {
      const verdict = judgeWorkers({ ...this.#see(), version, workers, steadyMs, watchedSince });
      return verdict.kind === "wait"
        ? { status: verdict }
        : { result: { state: verdict.state, message: verdict.message } };
    };
    return await this.#job.poll(check, { step });
  }

  #see(): Parameters<typeof followWorkers>[0] {
    const fleet = patchFleet(this.#options, [this.#job.row.subject]);
    const seen = { fleet, isChanged: this.#change.isChanged, now: this.#options.clock.nowMs() };
    this.#runs = followWorkers({ ...seen, runs: this.#runs });
    return { ...seen, runs: this.#runs };
  }
}
