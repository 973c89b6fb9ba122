/** One step of a patch run: asks core what to do with the machine, and does it, until core ends the step. */

import { jobPermissions } from "@bulkhead/api/conditions";
import { type Message, paragraph, usersOf, verbatim } from "@bulkhead/core/fleet";
import { interruptionOf, interruptionsText } from "@bulkhead/core/history";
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
import { allows } from "@bulkhead/core/people";
import { linksOf } from "@bulkhead/core/services";
import type { Db, JobRow, JobStepRow } from "@bulkhead/db";
import type { Health } from "../../base/health.ts";
import type { Job, StepResult, StepStatus } from "../jobs/job-kind.ts";
import type { Polled } from "../jobs/poll.ts";
import { type CredentialsOptions, currentGrant } from "../people/credentials.ts";
import type { PeriodLog } from "../service-history/period-log.ts";
import { type ApplicationLogOptions, storeApplicationLog } from "./application-log.ts";
import { type LiveStateOptions, machineOf, patchFleet } from "./live-state.ts";
import { MachineWatch, type MachineWatchOptions } from "./machine-watch.ts";
import { say } from "./messages.ts";
import { isWithin } from "./new-run.ts";
import {
  type ActionTarget,
  type NodeCommandOptions,
  type Outcome,
  readReport,
  sendAction,
} from "./node-commands.ts";
import { dataOf, inputOf, nodeOf, type RunInput, runStateOf } from "./stored-run.ts";

export interface MachineStepOptions
  extends LiveStateOptions,
    NodeCommandOptions,
    MachineWatchOptions,
    Pick<ApplicationLogOptions, "readLogs"> {
  periods: Pick<PeriodLog, "recorded">;
  health: Pick<Health, "message">;
  db: Pick<Db, "jobs"> & CredentialsOptions["db"];
}

export interface MachineStep {
  job: Job;
  step: JobStepRow;
}

/** The parts of a step that differ between a patch run and a drill. */
export interface MachineWork {
  /** It only restores an earlier state, so it also runs if the user has lost the role since. */
  isUndo?: boolean;
  /** Asks the nodes what the next decision needs. */
  prepare(): Promise<void>;
  decide(progress: Progress | null, input: TurnInput): { decision: Decision; watch: Watch };
  send(action: Action, target: ActionTarget): Promise<Outcome>;
  /** Returns more data to store with the progress. */
  beforeStore?(progress: Progress): Promise<object>;
}

export function machineStatus({ job, step }: MachineStep, now: number): StepStatus | null {
  if (step.state === "running") return job.statusOf(step) ?? { text: say("checking") };
  const verdict = runVerdict(runStateOf(job.row), now);
  return verdict.kind === "wait" ? verdict : null;
}

/** The role of the user who started the job may have changed since. */
export async function refuseActor(
  options: MachineStepOptions,
  { job: { row }, step }: MachineStep,
  object: string,
): Promise<Message | null> {
  const { actor } = inputOf(row);
  if (actor.kind === "system") return null;
  const grant = await currentGrant(options, actor);
  const isAllowed =
    grant && allows(grant, jobPermissions[row.kind]) && isWithin(grant.clusters, step.clusters);
  return isAllowed ? null : say("not-allowed", actor.name, object);
}

export async function runMachine(
  options: MachineStepOptions,
  { job, step }: MachineStep,
  work: MachineWork = patchWork(options, step),
): Promise<StepResult> {
  const { clock } = options;
  const { row } = job;
  const { settings, within } = inputOf(row);
  const needsGrant = !dataOf(step).progress && !work.isUndo;
  const notAllowed = needsGrant ? await refuseActor(options, { job, step }, step.name) : null;
  if (notAllowed) return { state: "refused", message: notAllowed };
  const fixed = {
    settings,
    clusters: row.steps.flatMap(({ clusters }) => clusters),
    known: knownFaults(row),
    watchedSince: clock.nowMs(),
  };
  const watch = new MachineWatch(options, dataOf(step).progress ?? null, (progress, seen) => {
    const fleet = patchFleet(options, within);
    const machine = fleet.machine(nodeOf(step));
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
    const check = () => carryOut(options, { job, step }, { work, watch });
    // Core decides what a cancellation means in each phase.
    return await job.poll(check, {
      step,
      isDue: () => watch.isDue && controllerFault(options, { job, step }) === null,
      ignoresCancel: true,
    });
  } finally {
    watch.stop();
  }
}

/** A controller that cannot store its state takes no machine, because it might not be able to return it. */
function controllerFault({ health }: MachineStepOptions, { job, step }: MachineStep): string | null {
  return dataOf(step).progress || job.row.canceledBy !== null ? null : health.message;
}

/** Carries out one decision. */
async function carryOut(
  options: MachineStepOptions,
  { job, step }: MachineStep,
  { work, watch }: { work: MachineWork; watch: MachineWatch },
): Promise<Polled<StepResult>> {
  const { settings, actor } = inputOf(job.row);
  const data = dataOf(step);
  const { progress } = data;
  await work.prepare();
  const machine = machineOf(options, nodeOf(step));
  if (!machine)
    return { result: { state: progress ? "failed" : "skipped", message: say("removed", nodeOf(step)) } };
  // Replacing the machine may be the purpose of its maintenance.
  const { machineId = machine.machineId } = progress && settings.update === "manual" ? machine : data;
  const change = changeSince({ machineId, role: data.role, clusters: step.clusters }, machine);
  if (change !== null) return { result: { state: progress ? "failed" : "refused", message: change } };
  const fault = controllerFault(options, { job, step });
  if (fault !== null) return { status: { text: verbatim(fault), isBlocked: true } };
  const decision = watch.decide(machine);
  switch (decision?.kind) {
    case "end":
      if (decision.state === "failed" && progress?.isChanged) await storeApplicationLog(options, step);
      return { result: await resultOf(options, { job, step }, decision) };
    case "store": {
      const more = await work.beforeStore?.(decision.progress);
      const taken = !progress && { takenAt: options.clock.nowMs() };
      await job.updateStep(step, { data: { ...taken, ...data, ...more, progress: decision.progress } });
      return { pauseMs: 0 };
    }
    case "send": {
      const { action, group } = decision;
      const bootId = progress?.bootId ?? null;
      const target = { machine, settings, actor, group, jobId: job.row.id, bootId };
      const { warnings = [], ...outcome } = await work.send(action, target);
      watch.replied({ ...outcome, action, group, at: options.clock.nowMs() });
      if (warnings.length > 0)
        await job.updateStep(step, {
          data: { ...data, warnings: [...new Set([...(data.warnings ?? []), ...warnings])] },
        });
      return { pauseMs: 0 };
    }
    case "wait":
      return { status: decision, ...(decision.pauseMs !== undefined && { pauseMs: decision.pauseMs }) };
    default:
      return {};
  }
}

async function resultOf(
  options: MachineStepOptions,
  { job: { row }, step }: MachineStep,
  { state, message, isLeftOut }: Extract<Decision, { kind: "end" }>,
): Promise<StepResult> {
  const { warnings = [], ...data } = dataOf(step);
  const interruptions = await interruptionsOf(options, step, inputOf(row));
  // A drill's report has a table of them.
  const cost = row.kind === "drill" ? null : interruptionsText(interruptions);
  const more = [...warnings, cost].map(verbatim);
  return { state, message: paragraph(message, ...more), data: { ...data, isLeftOut, interruptions } };
}

/** The step's interruptions of its machine's services, and of the services that use those. */
async function interruptionsOf(options: MachineStepOptions, step: JobStepRow, { within }: RunInput) {
  const { progress, takenAt = step.startedAt } = dataOf(step);
  if (!progress || takenAt === null) return [];
  const users = usersOf(linksOf(patchFleet(options, within).services), progress.served);
  const range = { from: takenAt, to: options.clock.nowMs() };
  const records = await options.periods.recorded([...progress.served, ...users], range);
  return [...records].map(([service, { periods }]) => interruptionOf(service, periods, range));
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
