/** The record of a task, which the agent and the task's own program share. */

import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { DatabaseTask, TaskState } from "@bulkhead/core/mscs";
import { readOrNull, replaceFile } from "@bulkhead/runtime";
import type { BackupPlace } from "../backups/back-up.ts";
import type { CopyPlace } from "../copies/prepare-copy.ts";
import type { Installation } from "../server/layout.ts";
import type { MachinePaths } from "../server/machine.ts";
import type { LocalServer } from "../server/psql.ts";
import type { UpgradePlace } from "../upgrades/upgrade-place.ts";

const keptMs = 30 * 86_400_000;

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
  copy?: CopyPlace;
  upgrade?: UpgradePlace;
  /** The node's running server, for a task that queries it. */
  server?: LocalServer;
  /** The copy that a recovery reads. */
  source?: { host: string; password: string };
}

export interface TaskRecord extends TaskPlace, TaskState {
  task: DatabaseTask;
  paths: MachinePaths;
  attempts: number;
  /** Why the last attempt could not be started. */
  startError?: string | null;
}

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
