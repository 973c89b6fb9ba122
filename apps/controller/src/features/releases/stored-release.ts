/** The stored state of a release. Its job has a step for the migration, one per host, one for the workers if there are any, and after a failure one per host that goes back. */
import type { ChangedHost, ReleaseRequest, ReleaseTarget, WatchedWorker } from "@bulkhead/core/releases";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { inputOf, type StepData } from "../patching/stored-run.ts";

export interface MigrationData extends StepData {
  /** Stored once the job has its turn and nothing speaks against it. `node` then names the host of the migration. */
  target?: ReleaseTarget;
  /** When the migration was first due, and whether the node has reported it. */
  dueAt?: number;
  hasBegun?: boolean;
  /** The node has reported its end. */
  hasEnded?: boolean;
  /** Stored with the target. */
  workers?: WatchedWorker[];
}

export interface HostData extends StepData {
  /** The version to which the host goes back. Stored when the host is taken. */
  fallback?: string | null;
  /** Present in an undo: the position of the host's first step. */
  undoes?: number;
}

export interface WorkersData extends StepData {
  isWorkers?: true;
}

export const requestOf = (row: JobRow): ReleaseRequest => inputOf(row).release as ReleaseRequest;

export const migrationStep = ({ steps }: JobRow): JobStepRow => steps[0] as JobStepRow;

export const migrationDataOf = (row: JobRow): MigrationData => migrationStep(row).data as MigrationData;

export const hostDataOf = ({ data }: JobStepRow): HostData => data as HostData;

export const isWorkersStep = ({ data }: JobStepRow): boolean => (data as WorkersData).isWorkers === true;

export const hostSteps = ({ steps }: JobRow): JobStepRow[] =>
  steps.slice(1).filter((step) => hostDataOf(step).undoes === undefined && !isWorkersStep(step));

/** The hosts that serve the new version, in the order of their return. */
export const changedHosts = (row: JobRow): ChangedHost[] =>
  hostSteps(row)
    .filter(({ state }) => state === "done")
    .toSorted((a, b) => (a.finishedAt ?? 0) - (b.finishedAt ?? 0))
    .map((step) => ({ node: step.name, worked: hostDataOf(step).progress?.worked ?? [] }))
    .filter(({ worked }) => worked.length > 0);

export const undoSteps = ({ steps }: JobRow): JobStepRow[] =>
  steps.filter((step) => hostDataOf(step).undoes !== undefined);
