/** A release as a kind of job: the migration, then one host at a time, then the workers, and after a failure the undo. */
import type { JobView } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import {
  findBrokenHost,
  hasStopped,
  hasVersion,
  hostsToUndo,
  isCatchUp,
  missedHosts,
  type ReleaseOutcome,
  releaseOrder,
  releaseSummary,
} from "@bulkhead/core/releases";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { systemEvent } from "../../base/audit-events.ts";
import { jobDetail } from "../jobs/job-events.ts";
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
import { storeApplicationLog } from "../patching/application-log.ts";
import type { Halts } from "../patching/halts.ts";
import { machineOf, patchFleet } from "../patching/live-state.ts";
import { type MachineStepOptions, machineStatus, runMachine } from "../patching/machine-step.ts";
import { isSuperseded, leftBehind, nodeOf, stepActions } from "../patching/stored-run.ts";
import { hostWork } from "./host-work.ts";
import type { LockWatchOptions } from "./lock-watch.ts";
import { runMigration } from "./migration-step.ts";
import type { ReleaseOptions } from "./service.ts";
import { awaitKeptAway } from "./skipped-hosts.ts";
import {
  changedHosts,
  type HostData,
  hostDataOf,
  hostSteps,
  isWorkersStep,
  migrationDataOf,
  migrationStep,
  requestOf,
  undoSteps,
} from "./stored-release.ts";
import { recordVersion } from "./versions.ts";
import { WorkerWatch } from "./worker-watch.ts";

type Options = MachineStepOptions & ReleaseOptions & LockWatchOptions & { halts: Halts };

export class ReleaseJob implements JobKind {
  readonly name = "release";
  /** No other job may find the hosts on different versions. */
  readonly locking = "whole-job";
  readonly cancelEffect =
    "A script that is running finishes. Then every changed host goes back to the previous version. The migration is not undone.";
  readonly leftBehind = leftBehind;
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  async run(job: Job): Promise<void> {
    const { row } = job;
    const options = this.#options;
    await job.runSteps([migrationStep(row)], (step) => runMigration(options, job, step));
    const { target } = migrationDataOf(row);
    if (!target) return;
    const work: StepWork = async (step) => {
      const result = await runMachine(options, { job, step }, hostWork(options, { job, step }, target));
      // The version may have failed on an earlier host.
      const isFailure = result.state === "failed" && !undoSteps(row).includes(step);
      const broken = isFailure && this.#brokenHost(row);
      if (broken) await storeApplicationLog(options, step, broken);
      return result;
    };
    const workers = new WorkerWatch(options, job, {
      version: target.version,
      workers: migrationDataOf(row).workers ?? [],
      isChanged: (node) => hasVersion(machineOf(options, node)?.installed, target.version),
    });
    try {
      for (let step = this.#nextStep(row); step; step = this.#nextStep(row))
        await job.runSteps([step], work).catch(ignoreCancel);
      if (!hasStopped(this.#outcome(row))) await awaitKeptAway(options, job, missedHosts(this.#outcome(row)));
      // A step that was canceled while the controller was down still has to end.
      const last = row.steps.filter(
        (step) => isWorkersStep(step) && (step.state === "running" || !hasStopped(this.#outcome(row))),
      );
      await job.runSteps(last, (step) => workers.run(step)).catch(ignoreCancel);
    } finally {
      workers.stop();
    }
    if (undoSteps(row).length === 0) await this.#addUndo(job);
    for (const step of undoSteps(row)) await job.runSteps([step], work, { ignoresCancel: true });
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return step.state === "running" ? machineStatus({ job, step }, this.#options.clock.nowMs()) : null;
  }

  actions(step: JobStepRow, row: JobRow): ReturnType<typeof stepActions> {
    return step === migrationStep(row) || isWorkersStep(step) || isSuperseded(row, step)
      ? []
      : stepActions(step);
  }

  details(row: JobRow): Pick<JobView, "release"> {
    const request = requestOf(row);
    const { target } = migrationDataOf(row);
    return {
      release: {
        ...request,
        version: target?.version ?? request.version,
        previous: target?.current ?? null,
        isCatchUp: target ? isCatchUp(target) : request.version === null,
        isUndone: undoSteps(row).length > 0,
      },
    };
  }

  stepEvent({ row }: Job, step: JobStepRow): AuditEvent | null {
    const hasNoHost = isWorkersStep(step) || (step.position === 0 && hostDataOf(step).node === undefined);
    if (isUnfinished(step) || hasNoHost) return null;
    return systemEvent({
      at: this.#options.clock.nowMs(),
      action: "patch.machine",
      object: { kind: "node", name: nodeOf(step) },
      outcome: hasFailed(step) ? "failed" : "done",
      detail: { job: row.id, state: step.state, message: step.message },
    });
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    if (state === "done") recordVersion(this.#options.versions, row);
    this.#options.halts.add(row);
    return { message: releaseSummary(this.#outcome(row)) };
  }

  /** A host that is taken is always finished. */
  #nextStep(row: JobRow): JobStepRow | undefined {
    const open = hostSteps(row).filter(isUnfinished);
    const running = open.find(({ state }) => state === "running");
    if (running || hasStopped(this.#outcome(row))) return running;
    const fleet = patchFleet(this.#options, [row.subject]);
    const [first] = releaseOrder(
      fleet,
      open.flatMap(({ name }) => fleet.machine(name) ?? []),
    );
    return open.find(({ name }) => !first || name === first.name);
  }

  #brokenHost(row: JobRow): string | undefined {
    return findBrokenHost(patchFleet(this.#options, [row.subject]), changedHosts(row))?.node;
  }

  async #addUndo(job: Job): Promise<void> {
    const { row } = job;
    const nodes = hostsToUndo(this.#outcome(row), this.#brokenHost(row)).flatMap(({ node, fallback }) =>
      fallback === null ? [] : node,
    );
    const steps = nodes
      .flatMap((node) => hostSteps(row).filter(({ name }) => name === node))
      .map((first) => {
        const { name: node, clusters, position } = first;
        const { role, machineId } = hostDataOf(first);
        const data: HostData = {
          role,
          ...(machineId && { machineId }),
          node,
          progress: null,
          undoes: position,
        };
        return { name: `Undo ${node}`, clusters, nodes: [node], data };
      });
    if (steps.length === 0) return;
    const event = systemEvent({
      at: this.#options.clock.nowMs(),
      action: "release.undo",
      object: { kind: "job", name: row.id },
      outcome: "done",
      detail: { ...jobDetail(row), nodes },
    });
    await job.addSteps(steps, event, { ignoresCancel: true });
  }

  #outcome(row: JobRow): ReleaseOutcome {
    const { target } = migrationDataOf(row);
    const hosts = hostSteps(row).map((step) => {
      const { name: node, state, message, position } = step;
      const { progress, fallback = null } = hostDataOf(step);
      const isCurrent = Boolean(
        target && hasVersion(machineOf(this.#options, node)?.installed, target.version),
      );
      const undo = undoSteps(row).find((each) => hostDataOf(each).undoes === position) ?? null;
      return { node, state, message, isChanged: progress?.isChanged ?? false, fallback, isCurrent, undo };
    });
    return {
      cluster: row.subject,
      version: target?.version ?? null,
      isCatchUp: target !== undefined && isCatchUp(target),
      canceledBy: row.canceledBy,
      migration: migrationStep(row),
      hosts,
      workers: row.steps.find(isWorkersStep),
    };
  }
}
