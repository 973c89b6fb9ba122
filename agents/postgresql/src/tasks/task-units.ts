/** Starts, watches and stops tasks. Each runs in a transient unit, which outlives the agent and is outside its sandbox. */

import { join } from "node:path";
import { errorText, fixedLanguage } from "@bulkhead/core/fleet";
import type { DatabaseTask, TaskState } from "@bulkhead/core/mscs";
import { executeOk, unsandboxed } from "@bulkhead/runtime";
import { backupPlaceOf } from "../backups/back-up.ts";
import { type Host, installationOf, repositoryOfGroup, repositoryOfStanza } from "../backups/context.ts";
import { emptyDirectory, outputOf } from "../backups/programs.ts";
import { readSchedules } from "../backups/setup.ts";
import { stagingOf } from "../restores/staging.ts";
import {
  readRecord,
  removeOldRecords,
  type TaskPlace,
  type TaskRecord,
  tasksDirectory,
  writeRecord,
} from "./task-records.ts";

const maxAttempts = 3;

const descriptionOf = (id: string): string => `Bulkhead database task ${id}`;

async function placeOf(host: Host, task: DatabaseTask): Promise<TaskPlace> {
  const plain = { stanza: "", installation: null, directory: null, needsNetwork: true };
  if (task.kind === "install-server") return { ...plain, unit: "bulkhead-task-install.service" };
  if (task.kind === "back-up" || task.kind === "test-restore") {
    const repository = repositoryOfStanza(host, task.stanza);
    const { stanza, s3, directory } = repository;
    const place = { ...plain, stanza, unit: `bulkhead-task-stanza-${stanza}.service` };
    if (task.kind === "test-restore") {
      const scratch = join(s3 ? host.paths.work : directory, `restore-test-${stanza}`);
      return { ...place, directory: scratch, needsNetwork: s3 !== null };
    }
    if (!(await readSchedules(host)).has(stanza))
      throw new Error(`${host.node} doesn't know the data directory of ${stanza} yet.`);
    return { ...place, backup: backupPlaceOf(host, repository) };
  }
  const { data, programs, major } = await installationOf(host, task);
  const unit = `bulkhead-task-data-${`${task.group}.${task.resource}`.replaceAll(/[^\w.-]/g, "_")}.service`;
  const place = { ...plain, unit, installation: { data, programs, major } };
  if (task.kind === "replace-data" || task.kind === "discard-restore") return place;
  // Without a sandbox, a replayed CREATE TABLESPACE would write into production's directory.
  return { ...place, stanza: repositoryOfGroup(host, task.group).stanza, directory: stagingOf(data) };
}

/** The description of the task that has the unit, or null if none has it. */
async function occupantOf({ run }: Host, unit: string): Promise<string | null> {
  const shown = await executeOk(run, ["systemctl", "show", "--property=ActiveState,Description", unit]);
  const property = (name: string): string | undefined => new RegExp(`^${name}=(.*)$`, "m").exec(shown)?.[1];
  const state = property("ActiveState");
  if (state === undefined) throw new Error("systemd is not responding.");
  return state === "inactive" || state === "failed" ? null : (property("Description") ?? "");
}

export async function superviseTask(
  host: Host,
  { id, task }: { id: string; task: DatabaseTask },
): Promise<TaskState> {
  const files = join(tasksDirectory(host.stateDir), id);
  const known = (await readRecord(files)) ?? (await createRecord(host, files, task));
  if (known.task.kind !== task.kind) throw new Error(`The task ${id} is of another kind.`);
  // In this order, because a task records its result before it exits.
  const occupant = await occupantOf(host, known.unit);
  const record = (await readRecord(files)) ?? known;
  const { state, message, restored, attempts, startError } = record;
  if (state !== "running" || occupant === descriptionOf(id))
    return { state, message, ...(restored && { restored }) };
  if (occupant !== null) return { state, message: "Waiting for another task of this database." };
  if (attempts >= maxAttempts)
    return abandon(host, files, {
      ...record,
      message: startError
        ? `The task cannot be started on ${host.node}. ${startError}`
        : `The task was interrupted ${maxAttempts} times on ${host.node}. See the journal of ${record.unit} there.`,
    });
  const attempt = { ...record, attempts: attempts + 1, startError: null };
  await writeRecord(files, attempt);
  await start(host, id, record).catch(async (error: unknown) => {
    // After a timeout, the unit may have started all the same.
    await writeRecord(files, { ...((await readRecord(files)) ?? attempt), startError: errorText(error) });
    throw error;
  });
  return { state, message };
}

async function createRecord(host: Host, files: string, task: DatabaseTask): Promise<TaskRecord> {
  const place = await placeOf(host, task);
  const record: TaskRecord = {
    ...place,
    task,
    paths: host.paths,
    attempts: 0,
    state: "running",
    message: "Starting.",
  };
  await removeOldRecords(host.stateDir);
  await writeRecord(files, record);
  return record;
}

/** The directory's parent can belong to postgres, so a link in its place is refused. The label is for SELinux. */
const createScript = `[ ! -L "$1" ] || { echo "$1 is a symbolic link." >&2; exit 1; }
[ -d "$1" ] || mkdir -m 700 "$1" || exit
chown -h postgres: "$1" || exit
[ -z "$2" ] || chcon -h --reference="$2" "$1" 2>/dev/null || :`;

async function start(host: Host, id: string, record: TaskRecord): Promise<void> {
  const { unit, directory, needsNetwork, installation } = record;
  const files = join(tasksDirectory(host.stateDir), id);
  const properties = ["Nice=10", "IOSchedulingPriority=7", "OOMScoreAdjust=500"];
  if (directory !== null) {
    const create = ["-c", createScript, "sh", directory, installation?.data ?? ""];
    outputOf("Creating a directory", await unsandboxed(host.run)("sh", create));
    properties.push(
      "ProtectSystem=strict",
      "ProtectHome=read-only",
      "PrivateTmp=yes",
      "NoNewPrivileges=yes",
      // Only root can write the record, and the restored server runs as postgres.
      ...[directory, files].map((path) => `ReadWritePaths="${path.replaceAll(/["\\]/g, "\\$&")}"`),
      `InaccessiblePaths=-${host.paths.sockets}`,
      ...(needsNetwork ? [] : ["PrivateNetwork=yes"]),
    );
  }
  await executeOk(host.run, [
    "systemd-run",
    "--quiet",
    "--collect",
    `--unit=${unit}`,
    `--description=${descriptionOf(id)}`,
    ...properties.map((property) => `--property=${property}`),
    ...Object.entries(fixedLanguage).map(([name, value]) => `--setenv=${name}=${value}`),
    "--",
    process.execPath,
    host.taskProgram,
    files,
  ]);
}

/** A staged restore stays until `discard-restore`, but nothing else would remove a test's copy. */
async function abandon(host: Host, files: string, record: TaskRecord): Promise<TaskState> {
  await writeRecord(files, { ...record, state: "failed" });
  if (record.task.kind === "test-restore" && record.directory !== null && record.attempts > 0)
    if ((await occupantOf(host, record.unit)) === null)
      await emptyDirectory(unsandboxed(host.run), record.directory);
  return { state: "failed", message: record.message };
}

export async function stopTask(host: Host, id: string): Promise<void> {
  const files = join(tasksDirectory(host.stateDir), id);
  const known = await readRecord(files);
  if (known === null) return;
  // A package manager that is killed leaves the machine's packages broken.
  if (known.task.kind === "install-server") return;
  if ((await occupantOf(host, known.unit)) === descriptionOf(id))
    await executeOk(host.run, ["systemctl", "stop", known.unit], { timeoutMs: 120_000 });
  const record = (await readRecord(files)) ?? known;
  if (record.state === "running") await abandon(host, files, { ...record, message: "The task was stopped." });
}
