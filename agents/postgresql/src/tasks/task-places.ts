/** Finds a new task's parameters in the machine's policy and files. */
import { join } from "node:path";
import type { DatabaseTask } from "@bulkhead/core/mscs";
import { backupPlaceOf } from "../backups/back-up.ts";
import { type BackupContext, repositoryOfGroup, repositoryOfStanza } from "../backups/context.ts";
import { readSchedules } from "../backups/setup.ts";
import { stagingOf } from "../restores/staging.ts";
import { pairOf, requireDatabase } from "../server/database.ts";
import { placeUpgrade } from "../upgrades/upgrade-place.ts";
import { placeCopy } from "./copy-unit.ts";
import { readRecord, type TaskPlace, tasksDirectory } from "./task-records.ts";

const plain = { stanza: "", installation: null, directory: null, needsNetwork: true };

async function placeOnBackupMachine(
  host: BackupContext,
  task: Extract<DatabaseTask, { stanza: string }>,
): Promise<TaskPlace> {
  const repository = repositoryOfStanza(host, task.stanza);
  const { stanza, s3, directory } = repository;
  const place = { ...plain, stanza, unit: `bulkhead-task-stanza-${stanza}.service` };
  if (task.kind === "test-restore") {
    const scratch = join(s3 ? host.paths.work : directory, `restore-test-${stanza}`);
    return { ...place, directory: scratch, needsNetwork: s3 !== null };
  }
  if (task.kind === "prepare-copy") {
    const copy = await placeCopy(host, repository);
    const unit = `bulkhead-task-copy-${stanza}.service`;
    return { ...place, unit, copy, directory: stagingOf(copy.data), needsNetwork: s3 !== null };
  }
  if (!(await readSchedules(host)).has(stanza))
    throw new Error(`${host.node} doesn't know the data directory of ${stanza} yet.`);
  return { ...place, backup: backupPlaceOf(host, repository) };
}

async function placeOnNode(
  host: BackupContext,
  task: Extract<DatabaseTask, { group: string }>,
  password = "",
): Promise<TaskPlace> {
  const { data, programs, major } = await host.locate(task);
  const unit = `bulkhead-task-data-${`${task.group}.${task.resource}`.replaceAll(/[^\w.-]/g, "_")}.service`;
  const place = { ...plain, unit, installation: { data, programs, major } };
  const at = (port: number): TaskPlace => ({
    ...place,
    server: { programs, port, socketDirectory: host.paths.sockets },
  });
  switch (task.kind) {
    case "replace-data":
    case "discard-restore":
      return place;
    case "prepare-upgrade":
      return { ...place, upgrade: await placeUpgrade(host, task) };
    case "analyze":
      return at(requireDatabase(host.node, pairOf(host.policy), task).resource.port);
    case "recover": {
      const { port, machine } = repositoryOfGroup(host, task.group);
      return { ...at(port), source: { host: machine.address, password } };
    }
    case "prepare-restore":
    case "finish-restore":
      // Without a sandbox, a replayed CREATE TABLESPACE would write into production's directory.
      return { ...place, stanza: repositoryOfGroup(host, task.group).stanza, directory: stagingOf(data) };
  }
}

export async function placeOf(
  host: BackupContext,
  task: DatabaseTask,
  password?: string,
): Promise<TaskPlace> {
  if (task.kind === "install-server") return { ...plain, unit: "bulkhead-task-install.service" };
  if ("stanza" in task) return placeOnBackupMachine(host, task);
  if ("group" in task) return placeOnNode(host, task, password);
  const { unit, upgrade } = (await readRecord(join(tasksDirectory(host.stateDir), task.prepared))) ?? {};
  if (!unit || !upgrade) throw new Error(`No upgrade is prepared on ${host.node}.`);
  return { ...plain, unit, upgrade };
}
