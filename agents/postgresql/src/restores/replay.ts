/** Restores a backup into a directory of its own, and runs a private server there that replays the archive. */

import { mkdtemp, rm } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { historyName, type StoredBackup, settingLines, type Timeline } from "@bulkhead/core/mscs";
import { type Execution, executeOk, shellWords } from "@bulkhead/runtime";
import {
  asOwner,
  emptyDirectory,
  outputOf,
  pgBackRestOptions,
  readControl,
  type Stanza,
  untimed,
  withoutTimeouts,
  writeAsOwner,
} from "../backups/programs.ts";
import { asPostgres } from "../server/access.ts";
import { runLocally } from "../server/psql.ts";

export interface ReplayCopy extends Stanza {
  /** Belongs to postgres, and has everything that is written. */
  directory: string;
  programs: string;
  major: number;
  /** For the server's environment. */
  environment?: string[];
}

export type Settings = Record<string, string>;

/** Runs a psql script in a database, and resolves with its rows. */
export type Query = (database: string, script: string) => Promise<string>;

export async function databasesIn(query: Query): Promise<string[]> {
  const list = "SELECT json_agg(datname) FROM pg_database WHERE datallowconn AND datconnlimit <> -2;";
  return JSON.parse(await query("postgres", list)) as string[];
}

/** Nobody would finish them in a private copy, and they hold locks. */
export const rollBackPrepared =
  "SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = current_database() \\gexec";

export const dataOf = ({ directory }: Pick<ReplayCopy, "directory">): string => join(directory, "data");

/** The admin's ALTER SYSTEM settings, which would override those of the private server. */
export const savedOverridesOf = ({ directory }: ReplayCopy): string =>
  join(directory, "postgresql.auto.conf");

function privateOptions(copy: ReplayCopy): string[] {
  return [...pgBackRestOptions(copy), `--lock-path=${copy.directory}/lock`];
}

/** At least four, because each process also waits for the repository and the disk. */
const restoreProcesses = Math.min(Math.max(availableParallelism(), 4), 16);

/** pgBackRest verifies the checksum of every file. */
export async function restoreFiles(copy: ReplayCopy, backup: StoredBackup): Promise<void> {
  const { run, directory } = copy;
  const data = dataOf(copy);
  await emptyDirectory(run, directory);
  await asOwner(run, ["mkdir", "-m", "700", data]);
  const restored = await asPostgres(run)(
    "pgbackrest",
    [
      ...privateOptions(copy),
      `--pg1-path=${data}`,
      `--spool-path=${directory}/spool`,
      `--set=${backup.label}`,
      // The private server has its own target.
      "--target-timeline=current",
      `--tablespace-map-all=${directory}/tablespaces`,
      `--process-max=${restoreProcesses}`,
      "restore",
    ],
    untimed,
  );
  outputOf(`The backup ${backup.label} cannot be restored. pgBackRest`, restored);
  const script = `cd "$1" && touch postgresql.auto.conf &&
    sed -E '/^(restore_command|recovery_target[a-z_]*) =/d' postgresql.auto.conf >"$2" &&
    rm -f postgresql.auto.conf standby.signal bulkhead.state bulkhead.restoring`;
  await asOwner(run, ["sh", "-c", `umask 077; ${script}`, "sh", data, savedOverridesOf(copy)]);
}

export const controlOf = (copy: ReplayCopy): ReturnType<typeof readControl> =>
  readControl(copy.run, copy.programs, dataOf(copy));

export const walOf = (copy: ReplayCopy, name: string): string => join(dataOf(copy), "pg_wal", name);

/** PostgreSQL uses it if the archive lacks that history, as it does if the timeline began before archiving did. */
export function provideHistory(copy: ReplayCopy, { id, history }: Timeline): Promise<void> {
  return writeAsOwner(copy.run, walOf(copy, historyName(id)), history);
}

export function fetchCommand(copy: ReplayCopy): [string, ...string[]] {
  return ["pgbackrest", ...privateOptions(copy), `--pg1-path=${dataOf(copy)}`, "archive-get"];
}

/** The settings that the WAL records, and their labels. With other values, the end of recovery would record a change. */
const recordedSettings = {
  wal_level: "wal_level",
  wal_log_hints: "wal_log_hints",
  track_commit_timestamp: "track_commit_timestamp",
  max_connections: "max_connections",
  max_worker_processes: "max_worker_processes",
  max_wal_senders: "max_wal_senders",
  max_prepared_transactions: "max_prepared_xacts",
  max_locks_per_transaction: "max_locks_per_xact",
};

/** Resolves with the file. */
export async function configure(copy: ReplayCopy, sockets: string, own: Settings): Promise<string> {
  const control = await controlOf(copy);
  const fetch = shellWords(fetchCommand(copy));
  const twoSegmentsMb = (2 * Number(control("Bytes per WAL segment"))) / 2 ** 20;
  const settings: Settings = {
    ...Object.fromEntries(
      Object.entries(recordedSettings).map(([name, label]) => [name, control(`${label} setting`)]),
    ),
    data_directory: dataOf(copy),
    hba_file: join(copy.directory, "pg_hba.conf"),
    ident_file: "/dev/null",
    listen_addresses: "",
    unix_socket_directories: sockets,
    hot_standby: "off",
    autovacuum: "off",
    // A subscription would consume the changes that production waits for.
    max_logical_replication_workers: "0",
    max_replication_slots: "256",
    ...(copy.major >= 18 && { max_active_replication_origins: "256" }),
    // Otherwise each start opens and syncs every file, and the last start is part of the downtime.
    ...(copy.major >= 14 && { recovery_init_sync_method: "syncfs" }),
    max_wal_size: `${Math.max(256, twoSegmentsMb)}MB`,
    min_wal_size: `${Math.max(32, twoSegmentsMb)}MB`,
    log_line_prefix: "",
    log_timezone: "UTC",
    // PostgreSQL takes every exit code up to 125 for the end of the archive. Only 1 means that.
    restore_command: `${fetch.replaceAll("%", "%%")} %f "%p" || exit $(($? == 1 ? 1 : 200))`,
    ...own,
  };
  const file = join(copy.directory, "postgresql.conf");
  await writeAsOwner(copy.run, join(copy.directory, "pg_hba.conf"), "local all postgres trust\n");
  await writeAsOwner(copy.run, file, settingLines(Object.entries(settings)));
  return file;
}

const logOf = ({ directory }: ReplayCopy): string => join(directory, "server.log");

async function failureOf(copy: ReplayCopy): Promise<Error> {
  const script = `grep -E '^(FATAL|PANIC|ERROR):|last completed transaction' "$1" | grep -v 'the database system is' | head -n 3`;
  const lines = await asOwner(copy.run, ["sh", "-c", script, "sh", logOf(copy)]);
  const log = lines.replaceAll(/\s+/g, " ").trim().slice(0, 1_000);
  return new Error(`PostgreSQL reports: ${log || "nothing. It may have run out of memory or disk space."}`);
}

/** The sockets have their own directory, because their path may have only about 100 characters. */
async function withServer<Result>(
  copy: ReplayCopy,
  settings: Settings,
  use: (exit: Promise<Execution>, sockets: string) => Promise<Result>,
): Promise<Result> {
  const sockets = await mkdtemp(join(tmpdir(), "bulkhead-restore-"));
  try {
    await executeOk(copy.run, ["chown", "postgres", sockets]);
    const file = await configure(copy, sockets, settings);
    const server = [
      ...(copy.environment ?? []),
      `${copy.programs}/postgres`,
      "-D",
      dataOf(copy),
      `--config_file=${file}`,
    ];
    // systemd has killed every process of an earlier attempt, and its process ID may be in use again.
    const script = 'log=$1; rm -f "$2"; shift 2; exec env "$@" >"$log" 2>&1';
    const pidFile = join(dataOf(copy), "postmaster.pid");
    return await use(
      asPostgres(copy.run)("sh", ["-c", script, "sh", logOf(copy), pidFile, ...server], untimed),
      sockets,
    );
  } finally {
    await rm(sockets, { recursive: true, force: true });
  }
}

/** The primary may have raised its limit after the backup. */
export const roomForPrepared: Settings = { max_prepared_transactions: "2000" };

/** Replays to the target and stops there, still in recovery. Rejects if the archive doesn't reach the target. */
export function replayTo(copy: ReplayCopy, target: Settings): Promise<void> {
  return withServer(
    copy,
    { ...roomForPrepared, ...target, recovery_target_action: "shutdown" },
    async (exit) => {
      if ((await exit).code !== 0) throw await failureOf(copy);
    },
  );
}

/** Ends the recovery on a new timeline, calls `use`, and shuts the server down cleanly. */
export function promoteAt<Result>(
  copy: ReplayCopy,
  settings: Settings,
  use: (query: Query) => Promise<Result>,
): Promise<Result> {
  const { run, programs } = copy;
  return withServer(copy, { ...settings, recovery_target_action: "promote" }, async (exit, sockets) => {
    const server = { hasExited: false };
    const exited = exit.finally(() => (server.hasExited = true));
    const address = ["-h", sockets, "-p", "5432", "-U", "postgres"];
    try {
      while ((await asPostgres(run)(`${programs}/pg_isready`, address)).code !== 0) {
        if (server.hasExited) throw await failureOf(copy);
        await sleep(100);
      }
      const options = [...sessionOptions, ...withoutTimeouts(copy.major)];
      const local = { programs, port: 5432, socketDirectory: sockets };
      return await use(async (database, sql) =>
        outputOf("psql", await runLocally(run, local, { ...untimed, sql, database, options })).trim(),
      );
    } finally {
      await asPostgres(run)(`${programs}/pg_ctl`, ["-D", dataOf(copy), "-m", "fast", "-W", "stop"]);
      await exited;
    }
  });
}

/** They override what the admin has set for a database or a role. As a replica, the session fires no event triggers. */
const sessionOptions = [
  "default_transaction_read_only=off",
  "session_replication_role=replica",
  "session_preload_libraries=",
  "local_preload_libraries=",
];
