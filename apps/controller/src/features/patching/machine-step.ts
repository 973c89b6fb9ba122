/** One step of a patch run: asks core what to do with the machine, and does it, until core ends the step. */
import {
  advance,
  changeSince,
  emptyWatch,
  needsReport,
  runVerdict,
  type Watch,
} from "@bulkhead/core/patching";
import { allows, coversCluster, type Grant } from "@bulkhead/core/people";
import type { Db, JobRow, JobStepRow } from "@bulkhead/db";
import type { Job, StepResult, StepStatus } from "../jobs/job-kind.ts";
import { type CredentialsOptions, currentGrant } from "../people/credentials.ts";
import { type LiveStateOptions, patchFleet } from "./live-state.ts";
import { type NodeCommandOptions, readReport, sendAction } from "./node-commands.ts";
import { dataOf, inputOf, runStateOf } from "./stored-run.ts";

export interface MachineStepOptions extends LiveStateOptions, NodeCommandOptions {
  db: Pick<Db, "jobs"> & CredentialsOptions["db"];
}

interface MachineStep {
  job: Job;
  step: JobStepRow;
  onStatus(status: StepStatus): void;
}

const pollMs = 1_000;

export async function runMachine(
  options: MachineStepOptions,
  { job, step, onStatus }: MachineStep,
): Promise<StepResult> {
  const { clock, db } = options;
  const { row } = job;
  const { settings, actor, within } = inputOf(row);
  if (!dataOf(step).progress && !mayOperate(await currentGrant(options, actor), step.clusters)) {
    const message = `${actor.name}, who started this run, may no longer operate ${step.name}.`;
    return { state: "refused", message };
  }
  const fixed = {
    settings,
    clusters: row.steps.flatMap(({ clusters }) => clusters),
    known: knownFaults(row),
    watchedSince: clock.nowMs(),
  };
  let watch: Watch = emptyWatch;
  let storedOutput = "";
  for (;;) {
    const data = dataOf(step);
    const { progress } = data;
    const report = needsReport(progress) ? await readReport(options, step.name, row.id) : null;
    if (report && report.output !== storedOutput)
      await db.jobs.putOutput(step, (storedOutput = report.output));
    const fleet = patchFleet(options, within);
    const machine = fleet.machine(step.name);
    if (!machine) return { state: progress ? "failed" : "skipped", message: `${step.name} was removed.` };
    // Replacing the machine may be the purpose of its maintenance.
    const { machineId = machine.machineId } = progress && settings.update === "manual" ? machine : data;
    const change = changeSince({ machineId, role: data.role, clusters: step.clusters }, machine);
    if (change !== null) return { state: progress ? "failed" : "refused", message: change };
    const now = clock.nowMs();
    const next = advance(progress, {
      ...fixed,
      fleet,
      machine,
      now,
      watch: { ...watch, report },
      isHeld: runVerdict(runStateOf(row), now).kind !== "go",
      isCanceled: row.canceledBy !== null,
      isFinished: inputOf(row).isFinished,
    });
    const { decision } = next;
    watch = next.watch;
    switch (decision.kind) {
      case "end":
        return {
          state: decision.state,
          message: decision.message,
          data: { ...data, isLeftOut: decision.isLeftOut },
        };
      case "store":
        await job.updateStep(step, { data: { ...data, progress: decision.progress } });
        break;
      case "send": {
        const { action } = decision;
        const target = { machine, settings, actor, jobId: row.id, bootId: progress?.bootId ?? null };
        const outcome = await sendAction(options, action, target);
        watch = { ...watch, reply: { ...outcome, action, at: clock.nowMs() } };
        break;
      }
      case "wait":
        onStatus(decision);
        // Core decides what a cancellation means in each phase.
        await job.until(() => false, { withinMs: pollMs, everyMs: pollMs, ignoresCancel: true });
    }
  }
}

/** The faults that the fleet had when the previous machine was taken. */
function knownFaults({ steps }: JobRow): string[] | null {
  const done = steps.filter(({ state }) => state === "done");
  const last = done.toSorted((a, b) => (a.finishedAt ?? 0) - (b.finishedAt ?? 0)).at(-1);
  return (last && dataOf(last).progress?.known) ?? null;
}

/** A machine in no cluster needs a role for the whole fleet. */
function mayOperate(grant: Grant | null, clusters: readonly string[]): boolean {
  if (!grant || !allows(grant, "operate")) return false;
  return (
    grant.clusters === null || (clusters.length > 0 && clusters.every((name) => coversCluster(grant, name)))
  );
}
