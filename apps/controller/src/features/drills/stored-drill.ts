/** The stored state of a drill, which extends that of a patch run, and the report that follows from it. */
import {
  type DrillProgress,
  type DrillReport,
  drillAction,
  drilledServices,
  drillOutcome,
  type Measurement,
  type ReportedStep,
  unmeasured,
} from "@bulkhead/core/drills";
import { render } from "@bulkhead/core/fleet";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { inputOf, type StepData } from "../patching/stored-run.ts";

export interface DrillStepData extends StepData {
  isHard: boolean;
  /** Only on a node of a pair without fencing. */
  isCrashed?: true;
  progress: DrillProgress | null;
  measurements?: Measurement[];
  /** The configuration when the machine was taken: its fingerprints, and the machines of its cluster or pair. */
  tested?: { fencing: number; services: Record<string, number>; members: string[] };
}

export const drillDataOf = ({ data }: JobStepRow): DrillStepData => data as DrillStepData;

export function reportedStep(step: JobStepRow): ReportedStep {
  const { name, clusters, state, message, startedAt, finishedAt } = step;
  const { role, isHard, isCrashed, progress, measurements = [], interruptions = [] } = drillDataOf(step);
  const { bootId: before, newBootId: after, served = [] } = progress ?? {};
  return {
    node: name,
    cluster: clusters.join(),
    action: drillAction(role, isHard, isCrashed),
    state,
    message,
    startedAt,
    finishedAt,
    bootIds: before && after ? { before, after } : null,
    services: [
      ...served.map((id) => measurements.find(({ service }) => service === id) ?? unmeasured(id)),
      ...interruptions
        .filter(({ service }) => !served.includes(service))
        .map((user): Measurement => ({ ...user, connections: 0, refused: 0, isIndirect: true })),
    ],
  };
}

export function reportOf(row: JobRow): DrillReport {
  const { id, title, by, state, canceledBy, finishedAt } = row;
  const { settings, startAt } = inputOf(row);
  const nodes = new Set(row.steps.map(({ name }) => name));
  const whole = row.steps.flatMap((step) =>
    drillDataOf(step).tested?.members.every((node) => nodes.has(node)) ? step.clusters : [],
  );
  const steps = row.steps.map(reportedStep);
  const outcome = state === "running" ? null : drillOutcome(steps, canceledBy);
  return {
    id,
    title,
    by,
    reason: settings.reason,
    isHard: row.subject === "hard",
    verdict: outcome?.verdict ?? "running",
    summary: outcome && render(outcome.summary),
    startedAt: startAt,
    finishedAt,
    steps,
    services: drilledServices(steps, whole),
  };
}
