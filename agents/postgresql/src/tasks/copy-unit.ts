/**
 * Serves, describes and removes a database's copy. Its unit is the only record that it exists: systemd stops it when it expires, and
 * then removes its data.
 */
import { randomBytes } from "node:crypto";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { assert, copyPort, type Repository } from "@bulkhead/core/fleet";
import type { DatabaseCopy } from "@bulkhead/core/mscs";
import { occupantOf, startUnit, unitPath, unsandboxed } from "@bulkhead/runtime";
import type { BackupContext } from "../backups/context.ts";
import { outputOf } from "../backups/programs.ts";
import type { CopyPlace } from "../copies/prepare-copy.ts";
import { localePathIn } from "../restores/locales.ts";
import { dataOf } from "../restores/replay.ts";
import { stagingOf } from "../restores/staging.ts";
import { findServer } from "../server/programs.ts";
import { readRecord, tasksDirectory } from "./task-records.ts";

/** Not postgres, who owns the repository and its keys, and perhaps the controller's database. */
const account = "bulkhead-copy";
const readyMs = 20_000;
const slowly = { timeoutMs: 120_000 };

const unitOf = ({ stanza }: Repository): string => `bulkhead-copy-${stanza}.service`;

const pathOf = ({ paths }: BackupContext, { s3, directory, stanza }: Repository): string =>
  join(s3 ? paths.work : directory, `copy-${stanza}`);

const ownRepositories = ({ policy, node }: BackupContext): Repository[] =>
  (policy.repositories ?? []).filter(({ machine }) => machine.node === node);

/** For a new copy. It removes what an earlier one has left. */
export async function placeCopy(host: BackupContext, repository: Repository): Promise<CopyPlace> {
  if ((await occupantOf(host.run, unitOf(repository))) !== null)
    throw new Error("A copy is already running.");
  await removeCopy(host, repository);
  const port = copyPort + ownRepositories(host).indexOf(repository);
  return { data: pathOf(host, repository), port, password: randomBytes(18).toString("hex") };
}

export async function readCopy(host: BackupContext, repository: Repository): Promise<DatabaseCopy | null> {
  const [id, expiresAt] = (await occupantOf(host.run, unitOf(repository)))?.split(" ").slice(-2) ?? [];
  const record = id === undefined ? null : await readRecord(join(tasksDirectory(host.stateDir), id));
  if (record?.task.kind !== "prepare-copy" || !record.copy) return null;
  const { task, copy, restored } = record;
  return {
    at: task.at,
    lastCommitAt: restored?.lastCommitAt ?? null,
    expiresAt: Number(expiresAt),
    major: task.major,
    host: repository.machine.address,
    port: copy.port,
    password: copy.password,
  };
}

const handOver = `[ -d "$1/data" ] || { echo "Its data has been removed." >&2; exit 1; }
id "$2" >/dev/null 2>&1 || useradd --system --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin "$2" || exit
chown -hR "$2:" "$1"`;

function sandboxOf(directory: string, expiresAt: number): string[] {
  return [
    `User=${account}`,
    "ProtectSystem=strict",
    "ProtectHome=yes",
    "PrivateTmp=yes",
    "NoNewPrivileges=yes",
    `TemporaryFileSystem=${unitPath(dirname(directory))}`,
    `BindPaths=${unitPath(directory)}`,
    `ReadWritePaths=${unitPath(directory)}`,
    // Its foreign tables and its dblink calls have production's addresses and passwords.
    "SystemCallFilter=~connect",
    "SystemCallErrorNumber=EPERM",
    "Nice=10",
    "OOMScoreAdjust=500",
    "KillSignal=SIGQUIT",
    `RuntimeMaxSec=${Math.max(1, Math.ceil((expiresAt - Date.now()) / 1000))}`,
    `ExecStopPost=+:/bin/rm -rf --one-file-system ${unitPath(directory)}`,
  ];
}

/** Resolves once the copy takes connections. */
export async function serveCopy(
  host: BackupContext,
  repository: Repository,
  { prepared, expiresAt }: { prepared: string; expiresAt: number },
): Promise<void> {
  const { run } = host;
  const record = await readRecord(join(tasksDirectory(host.stateDir), prepared));
  assert(
    record?.task.kind === "prepare-copy" && record.copy && record.state === "done",
    "the copy is prepared",
  );
  const [unit, directory] = [unitOf(repository), stagingOf(record.copy.data)];
  const programs = await findServer(run, record.task.major);
  if ((await occupantOf(run, unit)) === null) {
    outputOf(
      "Starting the copy",
      await unsandboxed(run)("sh", ["-c", handOver, "sh", directory, account], slowly),
    );
    const started = await startUnit(run, {
      name: unit,
      description: `Bulkhead database copy ${prepared} ${expiresAt}`,
      properties: sandboxOf(directory, expiresAt),
      environment: { LOCPATH: localePathIn(directory) },
      command: [
        `${programs}/postgres`,
        "-D",
        dataOf({ directory }),
        `--config_file=${directory}/postgresql.conf`,
      ],
    });
    outputOf("Starting the copy", started);
  }
  const probe = ["-h", "127.0.0.1", "-p", `${record.copy.port}`, "-U", "postgres"];
  for (const deadline = performance.now() + readyMs; performance.now() < deadline; await sleep(100)) {
    const isReady = (await run(`${programs}/pg_isready`, probe)).code === 0;
    if ((await occupantOf(run, unit)) === null) break;
    if (isReady) return;
  }
  throw new Error(`The copy has not started. See the journal of ${unit} on ${host.node}.`);
}

export async function removeCopy(host: BackupContext, repository: Repository): Promise<void> {
  const unit = unitOf(repository);
  if ((await occupantOf(host.run, unit)) !== null)
    outputOf("systemctl", await host.run("systemctl", ["stop", unit], slowly));
  const words = ["-rf", "--one-file-system", stagingOf(pathOf(host, repository))];
  outputOf("rm", await unsandboxed(host.run)("rm", words, slowly));
}

/** Removes the copies that a power loss has ended, and those in a `full` directory, where backups need the room. */
export async function sweepCopies(host: BackupContext, full: readonly string[]): Promise<void> {
  for (const repository of ownRepositories(host)) {
    const owner = await host.run("stat", ["-c", "%U", stagingOf(pathOf(host, repository))]);
    if (owner.stdout.trim() !== account) continue;
    if (full.includes(repository.directory) || (await occupantOf(host.run, unitOf(repository))) === null)
      await removeCopy(host, repository);
  }
}
