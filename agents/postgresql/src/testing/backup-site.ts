/** Two nodes and a backup machine on loopback addresses, with real pgBackRest and PostgreSQL. Only systemd is replaced. */

import { randomInt } from "node:crypto";
import { once } from "node:events";
import {
  appendFileSync,
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Repository } from "@bulkhead/core/fleet";
import type {
  BackupReport,
  BackupRequest,
  DatabaseAnswer,
  DatabaseTask,
  Mark,
  TaskState,
  TimeRange,
} from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { secretReference } from "@bulkhead/core/secrets";
import type { BundleSecrets } from "@bulkhead/protocol";
import {
  type Dialog,
  type Execute,
  type Execution,
  execute,
  executeOk,
  shellWords,
  silentLogger,
  startDialog,
} from "@bulkhead/runtime";
import { answerBackupRequest, applyRepositories } from "../backup-requests.ts";
import type { BackupContext } from "../backups/context.ts";
import { fromPgBackRest, serverQuery } from "../backups/last-backup.ts";
import { asOwner, configFile } from "../backups/programs.ts";
import { readStanza } from "../backups/repository.ts";
import { asPostgres, becomePostgres } from "../server/access.ts";

export const programs: string = dirname(globSync("/usr/lib/postgresql/*/bin/postgres").sort().at(-1) ?? "");
const major = programs.split("/")[4] ?? "";

export const canRunBackups = process.getuid?.() === 0 && major !== "" && existsSync("/usr/bin/pgbackrest");
export const target = { group: "sql", resource: "db" };
export const stanza = "data-sql";

const port = 5432;
const diskMb = 1_500;
const answer = (stdout = ""): Execution => ({ code: 0, stdout, stderr: "" });

export class Machine {
  readonly context: BackupContext;
  readonly address: string;
  readonly data: string;
  /** The arguments of each systemd-run. */
  readonly started: string[][] = [];
  /** Only the primary's pgBackRest server sees the database. */
  isPrimary = false;
  readonly #root: string;
  readonly #tasks = new Map<string, string>();
  #server: Dialog | null = null;

  constructor(root: string, node: string, address: string) {
    const own = join(root, node);
    // pgBackRest expects the same paths on both nodes, so they share the directory.
    this.data = join(root, "postgresql", "main");
    this.address = address;
    this.#root = root;
    const paths = {
      config: join(own, "etc"),
      units: join(own, "units"),
      work: join(own, "work"),
      sockets: join(root, "postgresql"),
    };
    this.context = {
      node,
      stateDir: join(own, "state"),
      taskProgram: fileURLToPath(new URL("../tasks/task-program.ts", import.meta.url)),
      policy: { service: "none" } as NodePolicy,
      log: silentLogger,
      locate: () =>
        Promise.resolve({ data: this.data, config: join(this.data, "postgresql.conf"), programs, major }),
      run: this.#run,
      paths,
    };
  }

  readonly #run: Execute = async (program, args, options) => {
    if (program === "systemd-run") return this.#startTask(args);
    if (program !== "systemctl") return execute(program, args, options);
    const [verb = "", unit = ""] = [args[0], args.at(-1)];
    const task = this.#tasks.get(unit);
    if (verb === "show") return answer(`ActiveState=${task ? "active" : "inactive"}\nDescription=${task}\n`);
    if (unit !== "bulkhead-pgbackrest.service") return answer();
    if (verb === "stop" || verb === "restart") await this.stopServer();
    if (verb.endsWith("restart") && !this.#server?.kill("SIGHUP")) await this.startServer();
    return answer();
  };

  /** Namespaces take the place of the sandbox, within the site's directory. */
  #startTask(args: readonly string[]): Execution {
    const option = (name: string): string =>
      args.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3) ?? "";
    const has = (property: string): boolean => args.includes(`--property=${property}`);
    const writable = args.flatMap((arg) => /^--property=ReadWritePaths="(.*)"/.exec(arg)?.[1] ?? []);
    const bind = (path: string, mode: string): string =>
      `mount --rbind ${shellWords([path, path])} && mount -o remount,bind,${mode} ${shellWords([path])} &&`;
    const mounts = has("ProtectSystem=strict")
      ? [bind(this.#root, "ro"), ...writable.map((path) => bind(path, "rw"))]
      : [];
    const namespaces = ["--mount", ...(has("PrivateNetwork=yes") ? ["--net"] : [])];
    const command = [
      "sh",
      "-c",
      `${mounts.join(" ")} exec "$@"`,
      "sh",
      // Unlike the bundle, the source takes a second to load.
      "env",
      `NODE_COMPILE_CACHE=${join(tmpdir(), "node-compile-cache")}`,
      ...args.slice(args.indexOf("--") + 1),
    ];
    this.started.push([...args]);
    this.#tasks.set(option("unit"), option("description"));
    void execute("unshare", [...namespaces, ...command], { timeoutMs: 200_000 }).finally(() =>
      this.#tasks.delete(option("unit")),
    );
    return answer();
  }

  /** Runs what the unit file says, but only on this machine's address. */
  async startServer(): Promise<void> {
    const unit = readFileSync(join(this.context.paths.units, "bulkhead-pgbackrest.service"), "utf8");
    const words = [...unit.matchAll(/^(?:Environment|ExecStart)=(.*)/gm)].flatMap(([, line = ""]) =>
      line.startsWith('"') ? line.slice(1, -1) : line.split(" "),
    );
    const server = ["setpriv", ...becomePostgres, `PGBACKREST_TLS_SERVER_ADDRESS=${this.address}`, ...words];
    const readOnly = [...unit.matchAll(/^ReadOnlyPaths=(.*)/gm)].map(
      ([, path]) => `mount --bind -o ro ${path} ${path} &&`,
    );
    const hide = this.isPrimary ? "" : `${readOnly.join(" ")} mount -t tmpfs hidden "$0" &&`;
    this.#server = startDialog("unshare", [
      "--mount",
      "sh",
      "-c",
      `${hide} exec "$@"`,
      dirname(this.data),
      ...server,
    ]);
    const config = `--config=${configFile(this.context.paths)}`;
    await asOwner(execute, ["pgbackrest", config, "--io-timeout=20", "server-ping", this.address]);
  }

  async stopServer(): Promise<void> {
    const server = this.#server;
    this.#server = null;
    if (server?.kill()) await once(server, "exit");
  }

  ask<Request extends BackupRequest>(request: Request): Promise<DatabaseAnswer<Request["ask"]>> {
    return answerBackupRequest(this.context, request) as never;
  }

  async finish(task: DatabaseTask, id = `task-${randomInt(1e9)}`): Promise<TaskState> {
    for (let polls = 0; polls < 6_000; polls += 1) {
      const state = (await answerBackupRequest(this.context, { ask: "task", id, task })) as TaskState;
      if (state.state !== "running") return state;
      await sleep(30);
    }
    throw new Error(`${task.kind} is still running.`);
  }
}

export class Site {
  readonly root = join(tmpdir(), `bulkhead-backups-${randomInt(2 ** 32)}`);
  readonly #subnet = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  readonly node = new Machine(this.root, "db-1", `${this.#subnet}.1`);
  readonly peer = new Machine(this.root, "db-2", `${this.#subnet}.2`);
  readonly keeper = new Machine(this.root, "witness-1", `${this.#subnet}.3`);
  readonly directory = join(this.root, "repository");
  readonly #sockets = this.node.context.paths.sockets;
  readonly psql: [string, ...string[]] = [
    `${programs}/psql`,
    "-XqAt",
    "--set=ON_ERROR_STOP=1",
    "-h",
    this.#sockets,
  ];
  /** The mount points of the data and the repository, if they have file systems whose size can change. */
  readonly #disks: string[];
  repository: Partial<Repository> = {};
  initdbOptions: string[] = ["--wal-segsize=1"];

  constructor({ hasOwnDisks = false } = {}) {
    this.#disks = hasOwnDisks ? [this.#sockets, this.directory] : [];
  }

  /** The controller's certificates have the address as a DNS name too, because pgBackRest before 2.53 reads no other. */
  async certify(name: string, address: string): Promise<NonNullable<BundleSecrets["backupTls"]>> {
    const file = (end: string): string => join(this.root, end);
    const request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
    const issue = (subject: string, rest: string[]): Promise<string> =>
      executeOk(execute, [
        "openssl",
        ...request,
        "-subj",
        `/CN=${subject}`,
        "-keyout",
        file(`${subject}.key`),
        "-out",
        file(`${subject}.crt`),
        ...rest,
      ]);
    if (!existsSync(file("ca.crt"))) await issue("ca", []);
    const names = `subjectAltName=DNS:${name},DNS:${address},IP:${address}`;
    if (!existsSync(file(`${name}.crt`)))
      await issue(name, ["-CA", file("ca.crt"), "-CAkey", file("ca.key"), "-addext", names]);
    const [caCert = "", cert = "", key = ""] = ["ca.crt", `${name}.crt`, `${name}.key`].map((end) =>
      readFileSync(file(end), "utf8"),
    );
    return { caCert, cert, key };
  }

  async apply(machine: Machine, named: Record<string, string> = {}): Promise<void> {
    chmodSync(this.root, 0o755);
    const member = ({ context, address }: Machine): Repository["machine"] => ({
      node: context.node,
      address,
    });
    const repository: Repository = {
      cluster: "data",
      group: target.group,
      stanza,
      machine: member(this.keeper),
      nodes: [this.node, this.peer].map(member),
      port,
      directory: this.directory,
      encryptionKey: secretReference("key@1"),
      s3: null,
      dailyAt: "02:30",
      keepDays: 14,
      ...this.repository,
    };
    const policy = { service: "none", repositories: [repository] } as NodePolicy;
    machine.context.policy = policy;
    const backupTls = await this.certify(machine.context.node, machine.address);
    await applyRepositories(machine.context, {
      backupTls,
      named: { "key@1": "right key", ...named },
    });
  }

  async createDatabase(): Promise<void> {
    const { data, context } = this.node;
    await asOwner(execute, [
      `${programs}/initdb`,
      "-N",
      "-k",
      ...this.initdbOptions,
      "--locale=C.UTF-8",
      data,
    ]);
    appendFileSync(
      join(data, "postgresql.conf"),
      `listen_addresses = ''
unix_socket_directories = '${this.#sockets}'
fsync = off
max_connections = 30
max_prepared_transactions = 5
archive_mode = on
archive_timeout = ${this.#disks.length > 0 ? 10 : 0}
shared_buffers = 8MB
archive_command = 'sh ${context.paths.config}/archive-wal.sh pgbackrest --config=${configFile(context.paths)} --stanza=${stanza} archive-push %p'
`,
    );
    await this.control("start");
  }

  async start(): Promise<void> {
    mkdirSync(this.root);
    for (const { context } of [this.node, this.peer, this.keeper])
      mkdirSync(context.paths.units, { recursive: true });
    for (const disk of this.#disks) {
      mkdirSync(disk);
      await executeOk(execute, ["mount", "-t", "tmpfs", "-o", `size=${diskMb}M`, "disk", disk]);
    }
    await executeOk(execute, ["install", "-d", "-o", "postgres", this.#sockets]);
    this.node.isPrimary = true;
    for (const machine of [this.node, this.peer, this.keeper]) await this.apply(machine);
    await this.createDatabase();
    await answerBackupRequest(this.keeper.context, { ask: "schedule", stanza, dataDir: this.node.data });
  }

  async swapNodes(): Promise<void> {
    for (const machine of [this.node, this.peer]) {
      machine.isPrimary = !machine.isPrimary;
      await machine.stopServer();
      await machine.startServer();
    }
  }

  async control(verb: "start" | "stop" | "restart"): Promise<void> {
    await asOwner(execute, [
      `${programs}/pg_ctl`,
      "-D",
      this.node.data,
      "-l",
      join(this.#sockets, "log"),
      verb,
    ]);
  }

  /** Starts the data as a replica, and promotes it. A replica's own WAL never waits for the archiver. */
  async promote(): Promise<void> {
    await asOwner(execute, ["touch", join(this.node.data, "standby.signal")]);
    await this.control("start");
    await this.sql("SELECT pg_promote()");
  }

  /** A move or a failover to a replica that has all the WAL. A former primary that returns archives what it had kept. */
  async takeOver(mode: "fast" | "immediate", { losesWal = false } = {}): Promise<void> {
    await asOwner(execute, [`${programs}/pg_ctl`, "-D", this.node.data, "-m", mode, "stop"]);
    const waiting = losesWal
      ? globSync(join(this.node.data, "pg_wal/archive_status", `${"?".repeat(24)}.ready`))
      : [];
    for (const mark of waiting) renameSync(mark, mark.replace(/ready$/, "done"));
    await this.promote();
  }

  /** Ends a WAL segment, as a minute with a commit does. That minute would give the archiver the time to make room. */
  async passMinute(): Promise<void> {
    const segmentBytes = Number(
      await this.sql("SELECT pg_size_bytes(current_setting('wal_segment_size')) FROM pg_switch_wal()"),
    );
    await this.#until("the waiting WAL", async () => {
      const { bavail, bsize } = statfsSync(this.node.data);
      const files = globSync("?".repeat(24), { cwd: join(this.node.data, "pg_wal") });
      const current = await this.sql("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
      return (bavail * bsize) / segmentBytes + files.filter((name) => name > current).length >= 2;
    });
  }

  /** Shrinks the disk of a directory until that many MB are free. Null gives it its usual size. */
  async leaveRoom(directory: string, freeMb: number | null): Promise<void> {
    const disk = this.#disks.find((one) => directory.startsWith(one)) ?? "";
    const { blocks, bfree, bsize } = statfsSync(disk);
    const size = freeMb === null ? diskMb * 2 ** 20 : (blocks - bfree) * bsize + Math.floor(freeMb * 2 ** 20);
    await executeOk(execute, ["mount", "-o", `remount,size=${size}`, disk]);
  }

  /** Resolves once the backup machine has reacted. */
  async fillRepository(isFull: boolean): Promise<void> {
    await this.leaveRoom(this.directory, isFull ? 0.25 : null);
    await this.#until(
      "the repository",
      async () => ((await this.keeper.ask({ ask: "backupStatus", stanza })).fullAtBytes !== null) === isFull,
    );
  }

  async #until(what: string, isReached: () => Promise<boolean>): Promise<void> {
    for (const deadline = performance.now() + 90_000; !(await isReached()); await sleep(100))
      if (performance.now() > deadline) throw new Error(`Nothing has changed in ${what}.`);
  }

  /** Runs the command of a timer's unit. */
  runTimer(type: "full" | "diff"): Promise<Execution> {
    const unit = readFileSync(
      join(this.keeper.context.paths.units, `bulkhead-backup-${stanza}-${type}.service`),
      "utf8",
    );
    return execute("sh", ["-c", /^ExecStart=(.*)/m.exec(unit)?.[1] ?? "false"], { timeoutMs: 200_000 });
  }

  /** The primary's check of the repository. */
  async report(): Promise<BackupReport> {
    const server = JSON.parse(await this.sql(serverQuery)) as Parameters<typeof fromPgBackRest>[1];
    return fromPgBackRest(
      ([program = "", ...args]) => asPostgres(execute)(program, args, { timeoutMs: 60_000 }),
      server,
      null,
    );
  }

  async restorable(): Promise<TimeRange[]> {
    const isCurrent = (await this.report()).result === "ok";
    return (await this.node.ask({ ask: "restorable", ...target, isCurrent })).ranges;
  }

  planRestore(at: number | null, backup: string | null = null): Promise<DatabaseAnswer<"planRestore">> {
    return this.node.ask({ ask: "planRestore", ...target, at, backup });
  }

  async ownsStanza(): Promise<boolean> {
    const stored = await readStanza({ ...this.node.context, stanza });
    return stored.at(-1)?.systemId === (await this.sql("SELECT system_identifier FROM pg_control_system()"));
  }

  serverLog(): string[] {
    const file = join(this.#sockets, "log");
    return existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  }

  async sql(stdin: string): Promise<string> {
    return (await asOwner(execute, this.psql, { stdin, timeoutMs: 60_000 })).trim();
  }

  async mark(): Promise<Mark> {
    return (await answerBackupRequest(this.node.context, { ask: "mark", ...target })) as Mark;
  }

  async close(): Promise<void> {
    await asOwner(execute, [`${programs}/pg_ctl`, "-D", this.node.data, "-m", "immediate", "stop"]).catch(
      () => {},
    );
    for (const machine of [this.node, this.peer, this.keeper]) {
      await applyRepositories({ ...machine.context, policy: { service: "none" } as NodePolicy }, {});
      await machine.stopServer();
    }
    for (const disk of this.#disks) await execute("umount", ["--lazy", disk]);
    rmSync(this.root, { recursive: true, force: true });
  }
}
