/** Runs one task to its end in its own unit, and records the result. Its argument is the directory of the task's record, or a timer's backup. */

import { errorText, escapeControls } from "@bulkhead/core/fleet";
import type { TaskState } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { backUp, type ScheduledBackup } from "../backups/back-up.ts";
import { installServer } from "../backups/software.ts";
import { recordedFailure } from "../backups/units.ts";
import { replaceData } from "../restores/replace-data.ts";
import { finishRestore, prepareRestore } from "../restores/restore.ts";
import { testRestore } from "../restores/restore-test.ts";
import { discardRestore } from "../restores/staging.ts";
import { type Progress, readRecord, type TaskRecord, type TaskResult, writeRecord } from "./task-records.ts";

async function perform(record: TaskRecord, report: Progress): Promise<TaskResult | string> {
  const { task, paths, installation, directory, backup } = record;
  const stanza = { run: execute, paths, stanza: record.stanza };
  if (task.kind === "install-server") return installServer(execute, task.major);
  if (task.kind === "back-up") {
    if (!backup) throw new Error("The task's record has no repository.");
    return backUp(stanza, { ...backup, type: "full", adopts: task.adopts === true }, report);
  }
  if (task.kind === "test-restore") {
    if (directory === null) throw new Error("The task's record has no directory.");
    return testRestore({ ...stanza, directory }, task.mark, report);
  }
  if (installation === null) throw new Error("The task's record has no data directory.");
  switch (task.kind) {
    case "prepare-restore":
      return prepareRestore(stanza, { ...installation, at: task.at, backup: task.backup ?? null }, report);
    case "finish-restore":
      return finishRestore(stanza, installation, report);
    case "discard-restore":
      return discardRestore(execute, installation.data);
    case "replace-data":
      return replaceData(execute, installation, task);
  }
}

async function main(files: string): Promise<void> {
  const record = await readRecord(files);
  if (record?.state !== "running") throw new Error(`No task is waiting in ${files}.`);
  const write = (state: TaskState["state"], result: TaskResult | string): Promise<void> => {
    const { message, restored } =
      typeof result === "string" ? { message: result, restored: undefined } : result;
    return writeRecord(files, {
      ...record,
      state,
      message: escapeControls(message).slice(0, 4_000),
      ...(restored && { restored }),
    });
  };
  await perform(record, (message) => write("running", message)).then(
    (result) => write("done", result),
    (error: unknown) => write("failed", errorText(error)),
  );
}

async function backUpOnSchedule({ paths, stanza, ...backup }: ScheduledBackup): Promise<void> {
  const log = async (message: string): Promise<void> =>
    void process.stdout.write(`${escapeControls(message)}\n`);
  await backUp({ run: execute, paths, stanza }, { ...backup, adopts: false }, log).then(
    log,
    (error: unknown) => {
      process.exitCode = recordedFailure;
      return log(errorText(error));
    },
  );
}

const [first = "", second = ""] = process.argv.slice(2);
await (first === "--scheduled" ? backUpOnSchedule(JSON.parse(second) as ScheduledBackup) : main(first));
