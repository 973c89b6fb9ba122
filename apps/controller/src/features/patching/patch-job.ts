/** Patch runs and maintenance as kinds of job. Both take one machine at a time. */
import type { JobView } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import {
  type Machine,
  patchOrder,
  reconnectMs,
  runSummary,
  runVerdict,
  workText,
} from "@bulkhead/core/patching";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { systemEvent } from "../../base/audit-events.ts";
import {
  type Conclusion,
  hasFailed,
  inState,
  type Job,
  type JobKind,
  type StepStatus,
  type StepWork,
} from "../jobs/job-kind.ts";
import type { Halts } from "./halts.ts";
import { patchFleet } from "./live-state.ts";
import { type MachineStepOptions, machineStatus, runMachine } from "./machine-step.ts";
import { say } from "./messages.ts";
import { dataOf, inputOf, leftBehind, type patchKinds, runStateOf, stepActions } from "./stored-run.ts";

const cancelEffects = {
  "patch-run":
    "No more machines are taken. A machine whose update has started is finished and returned to service. One that is still draining is returned at once.",
  maintenance:
    "A machine that is already out of service stays so, and raises alerts again. One that is still draining is returned at once.",
};

export class PatchJob implements JobKind {
  readonly name: (typeof patchKinds)[number];
  /** A queued deployment goes before the next machine. Maintenance holds no lock while the admin works. */
  readonly locking = "per-step";
  readonly cancelEffect: string;
  readonly leftBehind = leftBehind;
  readonly actions = stepActions;
  readonly #options: MachineStepOptions & { halts: Halts };

  constructor(name: PatchJob["name"], options: MachineStepOptions & { halts: Halts }) {
    this.name = name;
    this.cancelEffect = cancelEffects[name];
    this.#options = options;
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    const { row } = job;
    const work: StepWork = (step) => runMachine(this.#options, { job, step });
    await job.runSteps(inState(row, "running"), work);
    // The order depends on where the groups run, which is unknown until the agents have reconnected.
    const isInformed = () =>
      this.#verdict(row) !== "go" || this.#pending(row).every(({ isReporting }) => isReporting);
    if (isResumed) await job.until(isInformed, { withinMs: reconnectMs, everyMs: 1_000 });
    for (;;) {
      await job.until(() => this.#verdict(row) !== "wait", { everyMs: 1_000 });
      const verdict = this.#verdict(row);
      if (verdict === "over") return;
      if (verdict === "go") await job.runSteps(this.#nextStep(row), work);
    }
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    if (step.state !== "running" && isWaitingForAdmin(job.row)) return { text: say("ready") };
    return machineStatus({ job, step }, this.#options.clock.nowMs());
  }

  details(row: JobRow): Pick<JobView, "patch"> {
    const { settings, startAt, endAt, pausedBy } = inputOf(row);
    const state = { startAt, endAt, pausedBy, isWaitingForAdmin: isWaitingForAdmin(row) };
    return { patch: { ...settings, work: workText(settings), ...state } };
  }

  stepEvent({ row }: Job, step: JobStepRow): AuditEvent | null {
    if (step.state === "running" || step.state === "pending") return null;
    return systemEvent({
      at: this.#options.clock.nowMs(),
      action: "patch.machine",
      object: { kind: "node", name: step.name },
      outcome: hasFailed(step) ? "failed" : "done",
      detail: { job: row.id, state: step.state, message: step.message },
    });
  }

  async conclude({ row }: Job): Promise<Conclusion> {
    this.#options.halts.add(row);
    return { message: runSummary(runStateOf(row), patchFleet(this.#options, null).clusters) };
  }

  #verdict(row: JobRow): "go" | "wait" | "over" {
    const pending = inState(row, "pending");
    if (pending.length === 0) return "over";
    // A machine in maintenance outlasts the end time, because the admin may still be working on it.
    if (pending.some((step) => dataOf(step).progress)) return inputOf(row).isFinished ? "go" : "wait";
    return runVerdict(runStateOf(row), this.#options.clock.nowMs()).kind;
  }

  /** In order, without those that were removed. */
  #pending(row: JobRow): Machine[] {
    const fleet = patchFleet(this.#options, inputOf(row).within);
    const machines = inState(row, "pending").flatMap(({ name }) => fleet.machine(name) ?? []);
    return patchOrder(fleet, machines);
  }

  /** A list of one. Removed machines come last, and are skipped. */
  #nextStep(row: JobRow): JobStepRow[] {
    const [first] = this.#pending(row);
    const steps = inState(row, "pending").filter(({ name }) => !first || name === first.name);
    return steps.slice(0, 1);
  }
}

function isWaitingForAdmin(row: JobRow): boolean {
  const isOut = inState(row, "pending").some((step) => dataOf(step).progress);
  return row.state === "running" && isOut && !inputOf(row).isFinished;
}
