/** Starts, watches and stops tasks. Each runs in a transient unit, which outlives the agent and is outside its sandbox. */

import { join } from "node:path";
import { errorText, fixedLanguage } from "@bulkhead/core/fleet";
import type { DatabaseTask, TaskState } from "@bulkhead/core/mscs";
import {
  observeTask,
  occupantOf,
  type SupervisedTask,
  startTask,
  stopTaskUnit,
  type TransientUnit,
  unitPath,
  unsandboxed,
} from "@bulkhead/runtime";
import type { BackupContext } from "../backups/context.ts";
import { emptyDirectory, outputOf } from "../backups/programs.ts";
import { placeOf } from "./task-places.ts";
import {
  readRecord,
  removeOldRecords,
  type TaskPlace,
  type TaskRecord,
  tasksDirectory,
  writeRecord,
} from "./task-records.ts";

const maxAttempts = 3;

function supervised(host: BackupContext, id: string, { unit }: TaskPlace): SupervisedTask<TaskRecord> {
  const files = join(tasksDirectory(host.stateDir), id);
  return {
    run: host.run,
    unit,
    description: `Bulkhead database task ${id}`,
    read: () => readRecord(files),
    write: (record) => writeRecord(files, record),
  };
}

export async function superviseTask(
  host: BackupContext,
  { id, task }: { id: string; task: DatabaseTask },
  password?: string,
): Promise<TaskState> {
  const files = join(tasksDirectory(host.stateDir), id);
  const known = (await readRecord(files)) ?? (await createRecord(host, files, { task, password }));
  if (known.task.kind !== task.kind) throw new Error(`The task ${id} is of another kind.`);
  const unit = supervised(host, id, known);
  const { occupant, record: current } = await observeTask(unit);
  const record = current ?? known;
  const { state, message, restored, attempts, startError } = record;
  if (state !== "running" || occupant === "this") return { state, message, ...(restored && { restored }) };
  if (occupant === "another") return { state, message: "Waiting for another task of this database." };
  if (attempts >= maxAttempts)
    return abandon(host, files, {
      ...record,
      message: startError
        ? `The task cannot be started on ${host.node}. ${startError}`
        : `The task was interrupted ${maxAttempts} times on ${host.node}. See the journal of ${record.unit} there.`,
    });
  const failure = await startTask(unit, {
    record: { ...record, attempts: attempts + 1, startError: null },
    prepare: () => prepareUnit(host, files, record),
    afterFailure: (latest, error) => ({ ...latest, startError: errorText(error) }),
  });
  if (failure) throw failure.error;
  return { state, message };
}

async function createRecord(
  host: BackupContext,
  files: string,
  { task, password }: { task: DatabaseTask; password: string | undefined },
): Promise<TaskRecord> {
  const place = await placeOf(host, task, password);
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

async function prepareUnit(host: BackupContext, files: string, record: TaskRecord): Promise<TransientUnit> {
  const { directory, needsNetwork, installation } = record;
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
      ...[directory, files].map((path) => `ReadWritePaths=${unitPath(path)}`),
      `InaccessiblePaths=-${host.paths.sockets}`,
      ...(needsNetwork ? [] : ["PrivateNetwork=yes"]),
    );
  }
  return { properties, environment: fixedLanguage, command: [process.execPath, host.taskProgram, files] };
}

/** A staged restore stays until `discard-restore`, but nothing else would remove a test's copy. */
async function abandon(host: BackupContext, files: string, record: TaskRecord): Promise<TaskState> {
  await writeRecord(files, { ...record, state: "failed" });
  if (record.task.kind === "test-restore" && record.directory !== null && record.attempts > 0)
    if ((await occupantOf(host.run, record.unit)) === null)
      await emptyDirectory(unsandboxed(host.run), record.directory);
  return { state: "failed", message: record.message };
}

export async function stopTask(host: BackupContext, id: string): Promise<void> {
  const files = join(tasksDirectory(host.stateDir), id);
  const known = await readRecord(files);
  if (known === null) return;
  // A package manager that is killed leaves the machine's packages broken.
  if (known.task.kind === "install-server") return;
  await stopTaskUnit(supervised(host, id, known));
  const record = (await readRecord(files)) ?? known;
  if (record.state === "running") await abandon(host, files, { ...record, message: "The task was stopped." });
}
