/**
 * Runs one backup, restore, upgrade or installation to its end. These take hours, so this program has its own systemd unit and outlives the agent.
 *
 * The agent and the program share only the task's record, whose directory is the argument. The agent writes it before the start, and the
 * program adds its progress and, before it exits, its result. A record that is still running without its unit was therefore interrupted,
 * and the agent starts the program again. So every task must be safe to repeat.
 *
 * A timer runs a backup without an agent or a record, and passes it as JSON after `--scheduled`. Timers and records that an earlier release
 * has written stay on the machine, so both formats are stored data.
 */

import { assert, errorText, escapeControls, present } from "@bulkhead/core/fleet";
import type { DatabaseTask, TaskState } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { backUp, type ScheduledBackup } from "../backups/back-up.ts";
import type { Progress } from "../backups/programs.ts";
import { installServer } from "../backups/software.ts";
import { recordedFailure } from "../backups/units.ts";
import { restoreAsCopy } from "../copies/prepare-copy.ts";
import { recover } from "../copies/recover.ts";
import { finishRestore, prepareRestore, type TaskResult } from "../restores/restore.ts";
import { testRestore } from "../restores/restore-test.ts";
import { discardRestore, replaceData } from "../restores/staging.ts";
import { analyze } from "../upgrades/analyze.ts";
import {
  convert,
  finishUpgrade,
  prepareUpgrade,
  rehearse,
  switchVersion,
  undoUpgrade,
} from "../upgrades/upgrade.ts";
import type { UpgradePlace } from "../upgrades/upgrade-place.ts";
import { readRecord, type TaskRecord, writeRecord } from "./task-records.ts";

async function perform(record: TaskRecord, report: Progress): Promise<TaskResult | string> {
  const { task, paths, installation, directory, backup } = record;
  const stanza = { run: execute, paths, stanza: record.stanza };
  if (task.kind === "install-server") return installServer(execute, task.major, task.like);
  if (task.kind === "back-up") {
    assert(backup, "the record of a backup has its repository");
    return backUp(stanza, { ...backup, type: "full", adopts: task.adopts === true }, report);
  }
  if (task.kind === "test-restore") {
    assert(directory !== null, "the record of a restore test has its directory");
    return testRestore({ ...stanza, directory }, task.mark, report);
  }
  if (task.kind === "prepare-copy")
    return restoreAsCopy(stanza, { ...task, ...present(record.copy, "the place of a copy") }, report);
  if (task.kind === "prepare-upgrade" || "prepared" in task)
    return performUpgrade(task, present(record.upgrade, "the place of an upgrade"), report);
  assert(installation, "the record of a node's task has its data directory");
  switch (task.kind) {
    case "prepare-restore":
      return prepareRestore(stanza, { ...installation, at: task.at, backup: task.backup ?? null }, report);
    case "finish-restore":
      return finishRestore(stanza, installation, report);
    case "discard-restore":
      return discardRestore(execute, installation.data);
    case "replace-data":
      return replaceData(execute, installation, task);
    case "analyze":
      return analyze(execute, present(record.server, "the server"), Number(installation.major));
    case "recover": {
      const [server, source] = [present(record.server, "the server"), present(record.source, "the copy")];
      return recover({ ...task, ...installation, ...source, server, run: execute }, report);
    }
  }
}

function performUpgrade(
  task: Extract<DatabaseTask, { kind: "prepare-upgrade" } | { prepared: string }>,
  place: UpgradePlace,
  report: Progress,
): Promise<string> {
  switch (task.kind) {
    case "prepare-upgrade":
      return prepareUpgrade(execute, place);
    case "rehearse-upgrade":
      return rehearse(execute, place, report);
    case "convert":
      return convert(execute, place);
    case "switch-version":
      return switchVersion(execute, place, task.isPrimary);
    case "undo-upgrade":
      return undoUpgrade(execute, place, task.isPrimary);
    case "finish-upgrade":
      return finishUpgrade(execute, place);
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

const argument = present(process.argv.at(-1), "the last argument");
await (process.argv[2] === "--scheduled"
  ? backUpOnSchedule(JSON.parse(argument) as ScheduledBackup)
  : main(argument));
