/** The parts of a host's step in a release, or in its undo, that differ from a patch run's. */
import { needsReport } from "@bulkhead/core/patching";
import {
  advanceRelease,
  fallbackOf,
  isCatchUp,
  type ReleaseTarget,
  type ScriptReport,
} from "@bulkhead/core/releases";
import { machineOf } from "../patching/live-state.ts";
import type { MachineStep, MachineStepOptions, MachineWork } from "../patching/machine-step.ts";
import { sendAction } from "../patching/node-commands.ts";
import { nodeOf } from "../patching/stored-run.ts";
import { checkScript, ScriptCall } from "./script-calls.ts";
import { changedHosts, hostDataOf, hostSteps, requestOf } from "./stored-release.ts";

export function hostWork(
  options: MachineStepOptions,
  { job: { row }, step }: MachineStep,
  target: ReleaseTarget,
): MachineWork {
  const node = nodeOf(step);
  const call = new ScriptCall(options, step, node);
  const first = row.steps.find(({ position }) => position === hostDataOf(step).undoes);
  const { progress: undone, fallback } = first ? hostDataOf(first) : { progress: null, fallback: null };
  const version = fallback ?? target.version;
  const undoes = undone ? { progress: undone, isReturned: first?.state === "done" } : undefined;
  const waiting = hostSteps(row).flatMap(({ name, state }) => (state === "pending" ? name : []));
  const others = undoes || isCatchUp(target) ? undefined : { changed: changedHosts(row), waiting };
  let report: ScriptReport | null = null;
  return {
    isUndo: undoes !== undefined,
    async prepare() {
      report = needsReport(hostDataOf(step).progress) ? await call.read() : null;
    },
    decide(progress, input) {
      // The failed release has taken the host already.
      const taken = new Map([...input.fleet.taken].filter(([name]) => !undoes || name !== node));
      const isUndoable = typeof hostDataOf(step).fallback === "string";
      return advanceRelease(
        progress,
        { ...input, fleet: { ...input.fleet, taken }, isUndoable },
        { version, isCatchUp: !undoes && isCatchUp(target), report, undoes, others },
      );
    },
    send(action, to) {
      if (action === "patch.check") return checkScript(options, node);
      if (action !== "patch.start") return sendAction(options, action, to);
      const previous = undoes ? target.version : (to.machine.installed?.version ?? target.from);
      return call.start({ ...requestOf(row), phase: "install", version, previous });
    },
    async beforeStore() {
      const machine = machineOf(options, node);
      return undoes || hostDataOf(step).progress || !machine ? {} : { fallback: fallbackOf(machine, target) };
    },
  };
}
