/** The stored state of a patch run. Its job has one step per machine. */

import type { Actor } from "@bulkhead/api";
import type { Message } from "@bulkhead/core/fleet";
import type { RecordedInterruption } from "@bulkhead/core/history";
import {
  canDrain,
  type Machine,
  type PatchSettings,
  type Progress,
  type RunState,
} from "@bulkhead/core/patching";
import type { FixAction } from "@bulkhead/core/problems";
import { type ReleaseRequest } from "@bulkhead/core/releases";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { say } from "./messages.ts";

export const patchKinds = ["patch-run", "maintenance"] as const;
/** The jobs that take machines out of service, and store them in this format. */
export const runKinds = [...patchKinds, "drill", "release", "restart"] as const;

export interface RunInput {
  settings: PatchSettings;
  startAt: number;
  endAt: number;
  /** The run's commands are audited in this name. */
  actor: Actor;
  /** The clusters of a limited role. The run watches no others. */
  within: readonly string[] | null;
  pausedBy: string | null;
  /** Maintenance: the admin has finished the work. */
  isFinished: boolean;
  release?: ReleaseRequest;
}

export interface StepData {
  role: Machine["role"];
  /** The machine of a step that is not named after it. */
  node?: string;
  /** Missing in runs that version 0.3 stored. */
  machineId?: string;
  /** Null until the machine is taken. */
  progress: Progress | null;
  /** The warnings of the step's commands. */
  warnings?: string[];
  /** The interruptions of the machine's services and their users, stored when the step ends. */
  interruptions?: RecordedInterruption[];
  /** When the machine was taken. */
  takenAt?: number;
  /** The run halted, and left the machine out of service. */
  isLeftOut?: boolean;
  /** The halt is no longer a problem. */
  isResolved?: boolean;
}

export const inputOf = ({ input }: JobRow): RunInput => input as RunInput;

export const dataOf = ({ data }: JobStepRow): StepData => data as StepData;

export const nodeOf = (step: JobStepRow): string => dataOf(step).node ?? step.name;

/** A release's undo has taken the step's machine again. */
export function isSuperseded({ steps }: JobRow, step: JobStepRow): boolean {
  return steps.some((later) => dataOf(later).node === step.name && dataOf(later).progress);
}

export function runStateOf(row: JobRow): RunState {
  const steps = row.steps.map((step) => ({
    ...step,
    isIncomplete: dataOf(step).progress?.isIncomplete ?? false,
  }));
  return { ...inputOf(row), canceledBy: row.canceledBy, steps };
}

/** Advice for the admin who cancels a held job. */
export function leftBehind(step: JobStepRow): Message | null {
  const { role, progress } = dataOf(step);
  return progress?.before === "serving" && canDrain({ role })
    ? say("left-behind", { ...step, name: nodeOf(step), role })
    : null;
}

/** From the stored state alone, because the step's message can quote a probe's output. */
export function stepActions(step: JobStepRow): FixAction[] {
  const { state } = step;
  const name = nodeOf(step);
  const [cluster = ""] = step.clusters;
  const { role, progress, isLeftOut = true } = dataOf(step);
  // Maintenance that is canceled leaves its machine out too.
  const isOut = progress?.before === "serving" && (isLeftOut || progress.phase === "manual");
  const back: FixAction =
    role === "wlbs"
      ? { kind: "host", verb: "start", cluster, host: name }
      : { kind: "node", verb: "resume", cluster, node: name };
  const logs: FixAction = { kind: "show", what: "logs", name };
  return [...(isOut && canDrain({ role }) ? [back] : []), ...(state === "failed" ? [logs] : [])];
}
