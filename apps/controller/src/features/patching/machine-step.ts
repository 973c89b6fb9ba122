/** One step of a patch run: asks core what to do with the machine, and does it, until core ends the step. */

import { interruptionsText } from "@bulkhead/core/history";
import {
  type Action,
  advance,
  changeSince,
  type Decision,
  needsReport,
  type Progress,
  runVerdict,
  type TurnInput,
  type UpdateReport,
  type Watch,
} from "@bulkhead/core/patching";
import { allows, coversCluster, type Grant } from "@bulkhead/core/people";
import type { Db, JobRow, JobStepRow } from "@bulkhead/db";
import type { Health } from "../../base/health.ts";
import type { Job, StepResult, StepStatus } from "../jobs/job-kind.ts";
import { type CredentialsOptions, currentGrant } from "../people/credentials.ts";
import { type InterruptionOptions, interruptionsOf } from "./interruptions.ts";
import { machineOf, patchFleet } from "./live-state.ts";
import { MachineWatch, type MachineWatchOptions } from "./machine-watch.ts";
import {
  type ActionTarget,
  type NodeCommandOptions,
  type Outcome,
  readReport,
  sendAction,
} from "./node-commands.ts";
import { dataOf, inputOf, runStateOf } from "./stored-run.ts";

export interface MachineStepOptions extends InterruptionOptions, NodeCommandOptions, MachineWatchOptions {
  health: Pick<Health, "message">;
  db: Pick<Db, "jobs"> & CredentialsOptions["db"];
}

export interface MachineStep {
  job: Job;
  step: JobStepRow;
  onStatus(status: StepStatus): void;
}

/** The parts of a step that differ between a patch run and a drill. */
export interface MachineWork {
  /** Asks the nodes what the next decision needs. */
  prepare(): Promise<void>;
  decide(progress: Progress | null, input: TurnInput): { decision: Decision; watch: Watch };
  send(action: Action, target: ActionTarget): Promise<Outcome>;
  /** Returns more data to store with the progress. */
  beforeStore?(progress: Progress): Promise<object>;
}

/** For deadlines, and for what only a query shows, such as the end of an update. */
const pollMs = 1_000;

export async function runMachine(
  options: MachineStepOptions,
  { job, step, onStatus }: MachineStep,
  work: MachineWork = patchWork(options, step),
): Promise<StepResult> {
  const { clock } = options;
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
  const watch = new MachineWatch(options, dataOf(step).progress ?? null, (progress, seen) => {
    const fleet = patchFleet(options, within);
    const machine = fleet.machine(step.name);
    const now = clock.nowMs();
    return (
      machine &&
      work.decide(progress, {
        ...fixed,
        fleet,
        machine,
        now,
        watch: seen,
        isHeld: runVerdict(runStateOf(row), now).kind !== "go",
        isCanceled: row.canceledBy !== null,
        isFinished: inputOf(row).isFinished,
      })
    );
  });
  try {
    return await carryOut(options, { job, step, onStatus }, { work, watch });
  } finally {
    watch.stop();
  }
}

async function carryOut(
  options: MachineStepOptions,
  { job, step, onStatus }: MachineStep,
  { work, watch }: { work: MachineWork; watch: MachineWatch },
): Promise<StepResult> {
  const { settings, actor } = inputOf(job.row);
  for (;;) {
    const data = dataOf(step);
    const { progress } = data;
    await work.prepare();
    const machine = machineOf(options, step.name);
    if (!machine) return { state: progress ? "failed" : "skipped", message: `${step.name} was removed.` };
    // Replacing the machine may be the purpose of its maintenance.
    const { machineId = machine.machineId } = progress && settings.update === "manual" ? machine : data;
    const change = changeSince({ machineId, role: data.role, clusters: step.clusters }, machine);
    if (change !== null) return { state: progress ? "failed" : "refused", message: change };
    const fault = progress || job.row.canceledBy !== null ? null : options.health.message;
    // A controller that cannot store its state might not be able to return the machine.
    if (fault !== null) {
      onStatus({ text: fault, isBlocked: true });
      await job.until(() => false, { withinMs: pollMs, ignoresCancel: true });
      continue;
    }
    const decision = watch.decide(machine);
    switch (decision?.kind) {
      case "end":
        return await resultOf(options, { job, step }, decision);
      case "store": {
        const more = await work.beforeStore?.(decision.progress);
        await job.updateStep(step, {
          data: {
            ...(!progress && { takenAt: options.clock.nowMs() }),
            ...data,
            ...more,
            progress: decision.progress,
          },
        });
        break;
      }
      case "send": {
        const { action, group } = decision;
        const target = {
          machine,
          settings,
          actor,
          group,
          jobId: job.row.id,
          bootId: progress?.bootId ?? null,
        };
        const { warnings = [], ...outcome } = await work.send(action, target);
        watch.replied({ ...outcome, action, group, at: options.clock.nowMs() });
        if (warnings.length > 0)
          await job.updateStep(step, {
            data: { ...data, warnings: [...new Set([...(data.warnings ?? []), ...warnings])] },
          });
        break;
      }
      default:
        if (decision) onStatus({ text: decision.text, isBlocked: decision.isBlocked });
        // Core decides what a cancellation means in each phase.
        await job.until(() => watch.isDue, { withinMs: pollMs, ignoresCancel: true });
    }
  }
}

async function resultOf(
  options: MachineStepOptions,
  { job: { row }, step }: Pick<MachineStep, "job" | "step">,
  { state, message, isLeftOut }: Extract<Decision, { kind: "end" }>,
): Promise<StepResult> {
  const { warnings = [], ...data } = dataOf(step);
  const interruptions = await interruptionsOf(options, step, inputOf(row).within);
  // A drill's report has a table of them.
  const cost = row.kind === "drill" ? null : interruptionsText(interruptions);
  return {
    state,
    message: [message, ...warnings, cost].join(" ").trim(),
    data: { ...data, isLeftOut, interruptions },
  };
}

function patchWork(options: MachineStepOptions, step: JobStepRow): MachineWork {
  let storedOutput = "";
  let report: UpdateReport | null = null;
  return {
    async prepare() {
      const { progress } = dataOf(step);
      const answer = needsReport(progress) ? await readReport(options, step.name, step.jobId) : null;
      report = answer;
      if (answer && answer.output !== storedOutput)
        await options.db.jobs.putOutput(step, (storedOutput = answer.output));
    },
    decide: (progress, input) => advance(progress, { ...input, watch: { ...input.watch, report } }),
    send: (action, target) => sendAction(options, action, target),
  };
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
