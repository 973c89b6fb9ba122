/** Runs one task to its end in its own unit, and records the result. Its argument is the directory of the task's record. */
import { errorText, escapeControls } from "@bulkhead/core/fleet";
import type { TaskState } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/pacemaker";
import { backUp } from "./back-up.ts";
import { discardRestore, finishRestore, prepareRestore, replaceData } from "./restore.ts";
import { testRestore } from "./restore-test.ts";
import { installServer } from "./software.ts";
import { type Progress, readRecord, type TaskRecord, writeRecord } from "./task-records.ts";

async function perform(record: TaskRecord, report: Progress): Promise<string> {
  const { task, paths, installation, directory } = record;
  const stanza = { run: execute, paths, stanza: record.stanza };
  if (task.kind === "install-server") return installServer(execute, task.major);
  if (task.kind === "back-up") return backUp(stanza, report);
  if (task.kind === "test-restore") {
    if (directory === null) throw new Error("The task's record has no directory.");
    return testRestore({ ...stanza, directory }, task.mark, report);
  }
  if (installation === null) throw new Error("The task's record has no data directory.");
  switch (task.kind) {
    case "prepare-restore":
      return prepareRestore(stanza, { ...installation, at: task.at }, report);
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
  const write = (state: TaskState["state"], message: string): Promise<void> =>
    writeRecord(files, { ...record, state, message: escapeControls(message).slice(0, 4_000) });
  await perform(record, (message) => write("running", message)).then(
    (message) => write("done", message),
    (error: unknown) => write("failed", errorText(error)),
  );
}

await main(process.argv[2] ?? "");
