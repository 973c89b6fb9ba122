/** The record of a task, which the agent and the task's own program share. */

import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { DatabaseTask, TaskState } from "@bulkhead/core/mscs";
import { readOrNull, replaceFile } from "@bulkhead/runtime";
import type { BackupPaths, Installation } from "../backups/context.ts";

const keptMs = 30 * 86_400_000;

export interface BackupPlace {
  /** The repository's directory. Null for S3. */
  repository: string | null;
  /** It has the error of the last backup, and is empty if that has succeeded. */
  resultFile: string;
}

/** A task's parameters from the policy. They are recorded once, because a data directory cannot be located while it is replaced. */
export interface TaskPlace {
  /** Tasks with the same unit run one after the other. */
  unit: string;
  stanza: string;
  installation: Installation | null;
  /** The only directory that the task can write to. Null if it has no sandbox. */
  directory: string | null;
  needsNetwork: boolean;
  /** Only for a backup. */
  backup?: BackupPlace;
}

export interface TaskRecord extends TaskPlace, TaskState {
  task: DatabaseTask;
  paths: BackupPaths;
  attempts: number;
  /** Why the last attempt could not be started. */
  startError?: string | null;
}

export type TaskResult = Omit<TaskState, "state">;

/** Records what a task is doing. */
export type Progress = (message: string) => Promise<void>;

export const tasksDirectory = (stateDir: string): string => join(stateDir, "database-tasks");

export async function readRecord(directory: string): Promise<TaskRecord | null> {
  const text = await readOrNull(join(directory, "task.json"));
  return text === null ? null : (JSON.parse(text.toString()) as TaskRecord);
}

export function writeRecord(directory: string, record: TaskRecord): Promise<void> {
  return replaceFile(join(directory, "task.json"), JSON.stringify(record), { mode: 0o600, isDurable: true });
}

export async function removeOldRecords(stateDir: string): Promise<void> {
  for (const id of await readdir(tasksDirectory(stateDir)).catch(() => [])) {
    const directory = join(tasksDirectory(stateDir), id);
    if ((await stat(directory)).mtimeMs < Date.now() - keptMs) await rm(directory, { recursive: true });
  }
}
