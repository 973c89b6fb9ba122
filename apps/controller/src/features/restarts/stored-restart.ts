/** The stored state of a rolling restart. Its job has one step per host, and one for the workers if a rollback can follow. */
import type { Progress } from "@bulkhead/core/patching";
import type { WatchedWorker } from "@bulkhead/core/releases";
import type { JobStepRow } from "@bulkhead/db";
import type { StepData } from "../patching/stored-run.ts";

export interface RestartData extends StepData {
  /** The ID of the settings that the host must get, or empty for none. Absent: those of its policy. */
  settings?: string;
  /** The controller acts for itself, or for a deployment that has been authorized. */
  isAutomatic?: boolean;
  /** A rollback follows if the host fails. */
  isUndoable?: boolean;
  /** Only in the step that watches the workers. */
  workers?: WatchedWorker[];
  /** Present in a rollback: the host's step in the restart that failed. */
  undoes?: { progress: Progress; isReturned: boolean };
}

export const restartDataOf = ({ data }: JobStepRow): RestartData => data as RestartData;

export const isHostStep = (step: JobStepRow): boolean => restartDataOf(step).workers === undefined;
