/** A rolling restart as a kind of job: one host at a time, until one fails. */
import type { AuditEvent } from "@bulkhead/core/audit";
import { needsReport } from "@bulkhead/core/patching";
import {
  advanceRelease,
  haltedStep,
  releaseOrder,
  restartSummary,
  type ScriptReport,
} from "@bulkhead/core/releases";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { systemEvent } from "../../base/audit-events.ts";
import {
  type Conclusion,
  type FinalState,
  hasFailed,
  ignoreCancel,
  isUnfinished,
  type Job,
  type JobKind,
  type StepStatus,
  type StepWork,
} from "../jobs/job-kind.ts";
import type { Halts } from "../patching/halts.ts";
import { patchFleet } from "../patching/live-state.ts";
import {
  type MachineStepOptions,
  type MachineWork,
  machineStatus,
  runMachine,
} from "../patching/machine-step.ts";
import { readReport, sendAction, sendCommand } from "../patching/node-commands.ts";
import { leftBehind, stepActions } from "../patching/stored-run.ts";
import { WorkerWatch } from "../releases/worker-watch.ts";
import type { OutdatedHosts } from "./outdated-hosts.ts";
import { isHostStep, restartDataOf } from "./stored-restart.ts";

type Options = MachineStepOptions & { halts: Halts; outdated: OutdatedHosts };

export class RestartJob implements JobKind {
  readonly name = "restart";
  readonly locking: JobKind["locking"];
  readonly cancelEffect = "The host that is being restarted returns to service. No more hosts are restarted.";
  readonly leftBehind = leftBehind;
  readonly #options: Options;
  readonly #isChild: boolean;

  /** A deployment's child runs under the lock that the deployment holds. */
  constructor(options: Options, isChild: boolean) {
    this.#options = options;
    this.#isChild = isChild;
    this.locking = isChild ? "never" : "whole-job";
  }

  owns({ parentId }: JobRow): boolean {
    return (parentId !== null) === this.#isChild;
  }

  async run(job: Job): Promise<void> {
    const options = this.#options;
    const { steps } = job.row;
    const workers = new WorkerWatch(options, job, {
      version: null,
      workers: steps.flatMap((step) => restartDataOf(step).workers ?? []),
      isChanged: (node) => steps.some(({ name, state }) => name === node && state === "done"),
    });
    const work: StepWork = (step) =>
      isHostStep(step) ? runMachine(options, { job, step }, hostWork(options, step)) : workers.run(step);
    try {
      for (let step = this.#nextStep(job.row); step; step = this.#nextStep(job.row))
        await job.runSteps([step], work).catch(ignoreCancel);
    } finally {
      workers.stop();
    }
  }

  actions(step: JobStepRow): ReturnType<typeof stepActions> {
    return isHostStep(step) ? stepActions(step) : [];
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return step.state === "running" ? machineStatus({ job, step }, this.#options.clock.nowMs()) : null;
  }

  stepEvent({ row }: Job, step: JobStepRow): AuditEvent | null {
    if (isUnfinished(step) || !isHostStep(step)) return null;
    return systemEvent({
      at: this.#options.clock.nowMs(),
      action: "patch.machine",
      object: { kind: "node", name: step.name },
      outcome: hasFailed(step) ? "failed" : "done",
      detail: { job: row.id, state: step.state, message: step.message },
    });
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    this.#options.halts.add(row);
    this.#options.outdated.record(row, state);
    return {
      message: restartSummary(
        row.steps.filter((step) => isHostStep(step) || hasFailed(step)),
        row.canceledBy,
      ),
    };
  }

  /** A host that is taken is always finished. In a rollback, the failed host comes first, because it is out of service. */
  #nextStep({ steps, subject, parentId, canceledBy }: JobRow): JobStepRow | undefined {
    const open = steps.filter(isUnfinished);
    const running = open.find(({ state }) => state === "running");
    const isCanceled =
      (canceledBy ?? this.#options.runner.get(parentId ?? "")?.row.canceledBy ?? null) !== null;
    if (running || isCanceled || haltedStep(steps)) return running;
    const fleet = patchFleet(this.#options, [subject]);
    const [first] = releaseOrder(
      fleet,
      open.flatMap(({ name }) => fleet.machine(name) ?? []),
    );
    const failed = open.find((step) => restartDataOf(step).undoes?.isReturned === false);
    return failed ?? open.find(({ name }) => !first || name === first.name);
  }
}

function hostWork(options: Options, step: JobStepRow): MachineWork {
  const { name: node, jobId, position } = step;
  const { settings, isAutomatic = false, isUndoable = false, undoes } = restartDataOf(step);
  // The node restarts at most once for this ID.
  const id = `${jobId}-${position}`;
  let report: ScriptReport | null = null;
  return {
    isUndo: isAutomatic,
    async prepare() {
      report = needsReport(restartDataOf(step).progress) ? await readReport(options, node, id) : null;
    },
    decide: (progress, input) =>
      advanceRelease(progress, { ...input, isUndoable }, { version: null, isCatchUp: false, report, undoes }),
    send(action, target) {
      if (action === "patch.check")
        return sendCommand(options, node, { verb: action, args: { update: "none" } });
      if (action !== "patch.start") return sendAction(options, action, target);
      const args = { id, restart: "true", ...(settings !== undefined && { settings }) };
      return sendCommand(options, node, { verb: "patch.release", args });
    },
  };
}
