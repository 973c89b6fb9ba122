/** A node's database module with real PostgreSQL servers in a temporary directory. Pacemaker's attributes are kept in memory. */

import { globSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { fileURLToPath } from "node:url";
import type { DatabaseAnswer, DatabaseRequest, MscsPolicy, ReplicatedResource } from "@bulkhead/core/mscs";
import { readDatabaseAnswer } from "@bulkhead/protocol";
import { sampleMscsPolicy } from "@bulkhead/protocol/testing/samples";
import {
  type AppliedPolicy,
  type DatabaseModule,
  type Execute,
  execute,
  executeOk,
  silentLogger,
  systemClock,
} from "@bulkhead/runtime";
import { createDatabaseModule } from "../module.ts";
import { asPostgres } from "../server/access.ts";
import { defaultPaths } from "../server/machine.ts";

export const programs: string =
  process.env["BULKHEAD_TEST_POSTGRES"] ?? globSync("/usr/lib/postgresql/*/bin").sort().at(-1) ?? "";
export const canRunPostgres: boolean = process.getuid?.() === 0 && programs !== "";
export const names = { group: "sql", resource: "db" };

export function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}

export class DatabaseNode {
  readonly home: string;
  readonly port: number;
  readonly module: DatabaseModule;
  readonly attributes = new Map<string, string>();
  /** The arguments of every program that the module has run. */
  readonly commands: string[] = [];
  applied: AppliedPolicy;
  skippedMs = 0;

  /** The node's server is in `home/data`. */
  constructor(home: string, port: number) {
    this.home = home;
    this.port = port;
    this.applied = this.#appliedWith({});
    const run: Execute = (program, args, options) => {
      this.commands.push(args.join(" "));
      if (args.at(-1) === "locate") return execute("env", [`HA_RSCTMP=${home}`, program, ...args], options);
      return program === "attrd_updater"
        ? Promise.resolve(this.#attrd(args))
        : execute(program, args, options);
    };
    const data = `${home}/data`;
    const layout = {
      data,
      config: `${data}/postgresql.conf`,
      programs,
      port,
      socketDirectory: home,
      replicated: null,
    };
    const machine = {
      node: "db-1",
      clock: { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + this.skippedMs },
      log: silentLogger,
      stateDir: `${home}/state`,
      paths: { ...defaultPaths, config: `${home}/declared` },
      taskProgram: "",
      resourceAgent: fileURLToPath(new URL("../../../mscs/ocf/replicated-postgresql", import.meta.url)),
      run,
      layoutOf: () => Promise.resolve(layout),
    };
    this.module = createDatabaseModule(machine);
  }

  sh(script: string, stdin = ""): Promise<string> {
    const prelude = `cd ${this.home}; export PATH=${programs}:$PATH PGHOST=${this.home} PGPORT=${this.port}`;
    return executeOk(asPostgres(execute), ["sh", "-ec", `${prelude}; ${script}`], {
      stdin,
      timeoutMs: 100_000,
    });
  }

  sql(text: string, port = this.port): Promise<string> {
    return this.sh(`psql -XqAt -v ON_ERROR_STOP=1 -p ${port}`, text);
  }

  /** Creates a cluster in `home/NAME`, and starts it. */
  async createServer(name: string, port: number, settings = ""): Promise<void> {
    const common = `port = ${port}\nlisten_addresses = '127.0.0.1'\nunix_socket_directories = '${this.home}'\nfsync = off\n`;
    await this.sh(
      `initdb -N --no-locale -E UTF8 --auth-local=trust --auth-host=md5 -D ${name}; mkdir ${name}/log`,
    );
    await this.sh(
      `cat >>${name}/postgresql.conf`,
      `${common}password_encryption = scram-sha-256\n${settings}\n`,
    );
    await this.start(name);
  }

  /** Turns TLS on in a server's settings. */
  async certify(name: string): Promise<void> {
    await this.sh(`cd ${name}; umask 077; echo 'ssl = on' >>postgresql.conf
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=source -keyout server.key -out server.crt 2>&1`);
  }

  start(name: string): Promise<string> {
    return this.sh(`pg_ctl -w -D ${name} -l ${name}/log/sql.db.log start`);
  }

  pairWith(fields: Partial<ReplicatedResource>): MscsPolicy {
    const [group] = sampleMscsPolicy.groups;
    const address = group?.resources.find((resource) => resource.type === "ipAddress");
    if (!group || !address) throw new Error("The sample pair has no address.");
    const {
      type: _type,
      address: _address,
      prefixLength: _length,
      interface: _interface,
      ...common
    } = address;
    const own = {
      dataDir: `${this.home}/data`,
      configFile: null,
      binDir: programs,
      port: this.port,
      synchronous: true,
    };
    const database = {
      ...common,
      name: names.resource,
      type: "replicatedPostgresql",
      ...own,
      ...fields,
    } as const;
    const resources = [{ ...address, address: "127.0.0.1" }, database];
    return { ...sampleMscsPolicy, groups: [{ ...group, name: names.group, resources }] };
  }

  async apply(fields: Partial<ReplicatedResource>, named: Record<string, string> = {}): Promise<void> {
    this.applied = { ...this.#appliedWith(fields), secrets: { named } };
    await this.module.apply(this.applied);
  }

  /** Rejects with the agent's message, or if the controller could not read the answer. */
  async ask<Ask extends DatabaseRequest["ask"]>(
    ask: Ask,
    fields: object = {},
    password?: string,
  ): Promise<DatabaseAnswer<Ask>> {
    const request = JSON.stringify({ ask, ...names, ...fields });
    const result = await this.module.answer(this.applied, { request, ...(password && { password }) });
    if (result.code !== "ok") throw new Error(result.message);
    const answer = readDatabaseAnswer(ask, result.data);
    if (!answer.ok) throw new Error(answer.problem);
    return answer.value;
  }

  /** The findings as lines, which begin with `error` or `warning`. */
  async check(fields: Partial<ReplicatedResource>, password?: string): Promise<string[]> {
    const { findings } = await this.ask("check", { policy: this.pairWith(fields) }, password);
    return findings.map(({ isError, message, fix }) => `${isError ? "error" : "warning"}: ${message} ${fix}`);
  }

  #appliedWith(fields: Partial<ReplicatedResource>): AppliedPolicy {
    const wall = { vips: [], mscsAddresses: [] };
    return { policy: { service: "mscs", mscs: this.pairWith(fields), wall }, secrets: {} };
  }

  #attrd(args: readonly string[]): Awaited<ReturnType<Execute>> {
    const name = args[args.indexOf("--name") + 1] ?? "";
    if (args.includes("--update")) this.attributes.set(name, args.at(-1) ?? "");
    if (args.includes("--delete")) this.attributes.delete(name);
    return { code: 0, stdout: `name="${name}" value="${this.attributes.get(name) ?? ""}"`, stderr: "" };
  }
}
