/** Drills as a kind of job. They follow a patch run's schedule, but keep the order of the preview. */
import type { AuditEvent } from "@bulkhead/core/audit";
import { verbatim } from "@bulkhead/core/fleet";
import { runVerdict } from "@bulkhead/core/patching";
import type { JobStepRow } from "@bulkhead/db";
import { systemEvent } from "../../base/audit-events.ts";
import { jobDetail } from "../jobs/job-events.ts";
import {
  type Conclusion,
  type FinalState,
  hasFailed,
  isUnfinished,
  type Job,
  type JobKind,
  type StepStatus,
} from "../jobs/job-kind.ts";
import type { Halts } from "../patching/halts.ts";
import { machineStatus } from "../patching/machine-step.ts";
import { leftBehind, runStateOf, stepActions } from "../patching/stored-run.ts";
import { type DrillStepOptions, runDrillStep } from "./drill-step.ts";
import { drillDataOf, reportedStep, reportOf } from "./stored-drill.ts";

type Options = DrillStepOptions & { halts: Halts };

export class DrillJob implements JobKind {
  readonly name = "drill";
  readonly locking = "per-step";
  readonly cancelEffect =
    "No more machines are taken. The current one is returned to service, after its boot if it was already reset, and its groups move back.";
  readonly leftBehind = leftBehind;
  readonly actions = stepActions;
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  async run(job: Job): Promise<void> {
    const verdict = () => runVerdict(runStateOf(job.row), this.#options.clock.nowMs()).kind;
    for (const step of job.row.steps.filter(isUnfinished)) {
      if (step.state === "pending") await job.until(() => verdict() !== "wait", { everyMs: 1_000 });
      if (step.state === "pending" && verdict() === "over") return;
      await job.runSteps([step], () => runDrillStep(this.#options, { job, step }));
    }
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return machineStatus({ job, step }, this.#options.clock.nowMs());
  }

  stepEvent({ row }: Job, step: JobStepRow): AuditEvent | null {
    if (isUnfinished(step)) return null;
    const { cluster, action, state, message, bootIds, services } = reportedStep(step);
    return systemEvent({
      at: this.#options.clock.nowMs(),
      action: "drill.step",
      object: { kind: "node", name: step.name },
      outcome: hasFailed(step) ? "failed" : "done",
      detail: { job: row.id, cluster, action, state, message, bootIds, services },
    });
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    const { halts, proofs, clock } = this.#options;
    const { verdict, summary, services } = reportOf({ ...row, state });
    // The first step counts, so that a deployment during the drill shows as a change.
    const fingerprints = new Map(
      row.steps.toReversed().flatMap((step) => Object.entries(drillDataOf(step).tested?.services ?? {})),
    );
    const at = Math.max(...row.steps.map(({ finishedAt }) => finishedAt ?? 0));
    const proven = services
      .filter(({ isProven }) => isProven)
      .map(({ service: id, connections }) => ({
        id,
        at,
        drill: row.id,
        fingerprint: fingerprints.get(id) ?? 0,
        isMeasured: connections > 0,
        hasFailed: false,
      }));
    const failed = row.steps.flatMap((step) =>
      step.state === "failed" ? (drillDataOf(step).progress?.served ?? []) : [],
    );
    await proofs.add({ services: proven }, failed);
    halts.add(row);
    const event = systemEvent({
      at: clock.nowMs(),
      action: "drill.finish",
      object: { kind: "job", name: row.id },
      outcome: verdict === "failed" ? "failed" : "done",
      detail: { ...jobDetail(row), verdict, message: summary, proven: proven.map(({ id }) => id) },
    });
    return { message: verbatim(summary), record: { event } };
  }
}
