/** The stored state of a rolling restart. Its job has one step per host. */
import type { Progress } from "@bulkhead/core/patching";
import type { JobStepRow } from "@bulkhead/db";
import type { StepData } from "../patching/stored-run.ts";

export interface RestartData extends StepData {
  /** The ID of the settings that the host must get, or empty for none. Absent: those of its policy. */
  settings?: string;
  /** The controller acts for itself, or for a deployment that has been authorized. */
  isAutomatic?: boolean;
  /** A rollback follows if the host fails. */
  isUndoable?: boolean;
  /** Present in a rollback: the host's step in the restart that failed. */
  undoes?: { progress: Progress; isReturned: boolean };
}

export const restartDataOf = ({ data }: JobStepRow): RestartData => data as RestartData;
