/** Two nodes and a backup machine on loopback addresses, with real pgBackRest and PostgreSQL. Only systemd is replaced. */

import { randomInt } from "node:crypto";
import { once } from "node:events";
import {
  appendFileSync,
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Repository } from "@bulkhead/core/fleet";
import type { DatabaseTask, Mark, TaskState } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { secretReference } from "@bulkhead/core/secrets";
import {
  type Dialog,
  type Execute,
  type Execution,
  execute,
  executeOk,
  startDialog,
} from "@bulkhead/pacemaker";
import type { BundleSecrets } from "@bulkhead/protocol";
import { shellWords } from "@bulkhead/runtime";
import type { Host } from "../backups/context.ts";
import { answerBackupRequest, applyRepositories } from "../backups/index.ts";
import { asOwner, configFile } from "../backups/programs.ts";
import { becomePostgres } from "../inspector/postgres/access.ts";

const programs = dirname(globSync("/usr/lib/postgresql/*/bin/postgres").sort().at(-1) ?? "");
const major = programs.split("/")[4] ?? "";

export const canRunBackups = process.getuid?.() === 0 && major !== "" && existsSync("/usr/bin/pgbackrest");
export const target = { group: "sql", resource: "db" };
export const stanza = "data-sql";

const port = 5432;
const answer = (stdout = ""): Execution => ({ code: 0, stdout, stderr: "" });

export class Machine {
  readonly context: Host;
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
    mkdirSync(paths.units, { recursive: true });
    this.context = {
      node,
      stateDir: join(own, "state"),
      taskProgram: fileURLToPath(new URL("../backups/task-program.ts", import.meta.url)),
      policy: null,
      locate: () => Promise.resolve({ data: this.data, programs, major }),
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
      `mount --bind ${shellWords([path, path])} && mount -o remount,bind,${mode} ${shellWords([path])} &&`;
    const mounts = has("ProtectSystem=strict")
      ? [bind(this.#root, "ro"), ...writable.map((path) => bind(path, "rw"))]
      : [];
    const namespaces = ["--mount", ...(has("PrivateNetwork=yes") ? ["--net"] : [])];
    const command = [
      "sh",
      "-c",
      `${mounts.join(" ")} exec "$@"`,
      "sh",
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
      line.split(" "),
    );
    const server = ["setpriv", ...becomePostgres, `PGBACKREST_TLS_SERVER_ADDRESS=${this.address}`, ...words];
    const hide = this.isPrimary ? "" : 'mount -t tmpfs hidden "$0" &&';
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

  async finish(task: DatabaseTask, id = `task-${randomInt(1e9)}`): Promise<TaskState> {
    for (let polls = 0; polls < 1_500; polls += 1) {
      const state = (await answerBackupRequest(this.context, { ask: "task", id, task })) as TaskState;
      if (state.state !== "running") return state;
      await sleep(100);
    }
    throw new Error(`${task.kind} is still running.`);
  }
}

export class Site {
  readonly root = mkdtempSync(join(tmpdir(), "bulkhead-backups-"));
  readonly #subnet = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  readonly node = new Machine(this.root, "db-1", `${this.#subnet}.1`);
  readonly peer = new Machine(this.root, "db-2", `${this.#subnet}.2`);
  readonly keeper = new Machine(this.root, "witness-1", `${this.#subnet}.3`);
  readonly directory = join(this.root, "repository");
  readonly #sockets = this.node.context.paths.sockets;
  repository: Partial<Repository> = {};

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
    await applyRepositories(machine.context, policy, {
      backupTls,
      named: { "key@1": "right key", ...named },
    });
  }

  async createDatabase(): Promise<void> {
    const { data, context } = this.node;
    await asOwner(execute, [`${programs}/initdb`, "-N", "-k", "--wal-segsize=1", "--locale=C.UTF-8", data]);
    appendFileSync(
      join(data, "postgresql.conf"),
      `listen_addresses = ''
unix_socket_directories = '${this.#sockets}'
fsync = off
max_connections = 30
max_prepared_transactions = 5
archive_mode = on
archive_command = 'pgbackrest --config=${configFile(context.paths)} --stanza=${stanza} archive-push %p'
`,
    );
    await this.control("start");
  }

  async start(): Promise<void> {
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

  async sql(stdin: string): Promise<string> {
    const psql = ["-XqAt", "--set=ON_ERROR_STOP=1", "-h", this.#sockets];
    return (await asOwner(execute, [`${programs}/psql`, ...psql], { stdin, timeoutMs: 60_000 })).trim();
  }

  async mark(): Promise<Mark> {
    return (await answerBackupRequest(this.node.context, { ask: "mark", ...target })) as Mark;
  }

  async close(): Promise<void> {
    await asOwner(execute, [`${programs}/pg_ctl`, "-D", this.node.data, "-m", "immediate", "stop"]).catch(
      () => {},
    );
    for (const machine of [this.node, this.peer, this.keeper]) await machine.stopServer();
    rmSync(this.root, { recursive: true, force: true });
  }
}
