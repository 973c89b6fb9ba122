/** The features jobs and postgresql on a model pair, with a manual clock and storage that outlasts a restart. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Actor, DatabaseJobsContext } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import type { DatabaseRequest, MscsPolicy, PairCommand } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair, samplePairStatus } from "@bulkhead/core/mscs/testing/sample";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { generateKey, publicKeyText } from "@bulkhead/protocol";
import { silentLogger } from "@bulkhead/runtime";
import { ChangeFeed } from "../../../base/change-feed.ts";
import type { Feature } from "../../../base/feature.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import type { CommandGuard } from "../../commands/mscs/pairs.ts";
import { type JobsFeature, startJobs } from "../../jobs/feature.ts";
import type { BackupMonitor } from "../backups/monitor.ts";
import { startPostgresql } from "../feature.ts";
import { ModelPair } from "./model-pair.ts";

export const admin: Actor = { kind: "token", id: "1", name: "Ada" };
export const sql = { cluster: "data", group: "sql" };

const sealingKey = publicKeyText(generateKey("x25519"));

interface Setup {
  data?: "current" | "source" | null;
  /** Overrides the fields of the group's backup. Null for none. */
  backup?: object | null;
}

function policyOf({ data, backup = {} }: Setup): MscsPolicy {
  const follow = data === "source" && { follow: { hosts: ["192.0.2.9"] } };
  const resources = [{ ...sampleCommon("db"), type: "replicatedPostgresql", port: 5432, ...follow }];
  const managed = backup && { backup: { machine: "witness-1", encryptionKey: "key", ...backup } };
  return samplePair({ groups: [sampleGroup({ resources, ...managed } as never)] });
}

export class DatabaseRig {
  readonly clock = new ManualClock();
  readonly pair: ModelPair;
  readonly events: AuditEvent[] = [];
  readonly errors: unknown[] = [];
  readonly releases: Pick<JobRow, "startedAt" | "finishedAt">[] = [];
  api!: DatabaseJobsContext;
  backups!: BackupMonitor;
  jobs!: JobsFeature;
  readonly #policy: MscsPolicy;
  readonly #rows = new Map<string, JobRow>();
  readonly #settings = new Map<string, string>();
  #guards: CommandGuard[] = [];
  #features: Feature[] = [];
  #feed = new ChangeFeed(this.clock);
  /** Counts the controllers. Only the latest one reaches the storage and the machines. */
  #life = 0;

  private constructor(setup: Setup) {
    this.pair = new ModelPair(setup.data === undefined ? "current" : setup.data);
    this.#policy = policyOf(setup);
  }

  static async open(setup: Setup = {}): Promise<DatabaseRig> {
    const rig = new DatabaseRig(setup);
    await rig.#start();
    return rig;
  }

  /** As stored, oldest first. */
  stored(kind: JobRow["kind"]): JobRow[] {
    return [...this.#rows.values()].filter((row) => row.kind === kind);
  }

  /** Kills the controller, and starts another. */
  async restart(between: () => unknown = () => {}): Promise<void> {
    this.#life++;
    await this.jobs.stop?.();
    between();
    await this.#start();
  }

  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.pair.advance();
      for (const feature of this.#features) feature.tick?.();
      for (let part = 0; part < 4; part++) {
        this.#feed.notify();
        await nextTurn();
        this.clock.turn(250);
      }
    }
  }

  /** Lets time pass until the job has finished. */
  async end(started: object): Promise<JobRow> {
    if (!("id" in started)) throw new Error(`The job has not started: ${JSON.stringify(started)}`);
    for (let second = 0; second < 900; second++) {
      const row = this.#rows.get(started.id as string);
      if (row && row.state !== "running") return row;
      await this.pass(1);
    }
    throw new Error(`The job has not finished: ${JSON.stringify(this.#rows.get(started.id as string))}`);
  }

  /** A command to the pair, which the jobs can refuse. */
  command(order: Pick<PairCommand, "verb">): object {
    const command = {
      to: null,
      mode: null,
      deadlineS: null,
      object: { kind: "group", name: "sql" },
      ...order,
    } as const;
    const refusals = this.#guards.flatMap((guard) => guard(this.#policy, command) ?? []);
    if (refusals.length > 0) return { refusals };
    this.pair.isOrderedOffline = order.verb === "offline";
    return { state: "running" };
  }

  async #start(): Promise<void> {
    const { clock, pair } = this;
    const life = this.#life;
    const isAlive = (): boolean => life === this.#life;
    [this.#feed, this.#guards] = [new ChangeFeed(clock), []];
    const plan = { policies: { "db-1": { service: "mscs", mscs: this.#policy } } };
    const base = {
      clock,
      feed: this.#feed,
      log: { ...silentLogger, info() {}, error: (error: unknown) => this.errors.push(error) },
      db: this.#storage(isAlive),
      fleetCache: { applied: { plan }, node: () => ({ sealingKey }) },
      live: { get: (node: string) => this.#report(node), isFresh: () => true },
      failures: {
        load: (_: string, loading: Promise<void>) => loading,
        report: (_: string, error: unknown) => isAlive() && this.errors.push(error),
      },
    } as never;
    const hub = {
      isOnline: (node: string) => isAlive() && pair.at(node).isUp,
      async command({ node, verb, args }: { node: string; verb: string; args: { request: string } }) {
        const report = {
          result: pair.repository,
          at: pair.lastBackupAt ?? clock.nowMs(),
          text: "",
          ...pair.reportDetails,
        };
        const data =
          verb === "mscs.backup" ? report : pair.answer(node, JSON.parse(args.request) as DatabaseRequest);
        return { code: data ? "ok" : "failed", message: "", data };
      },
    };
    const monitor = { of: () => [this.#service()] };
    const uses = { nodes: { hub }, services: { monitor } };
    this.jobs = startJobs(base);
    const protection = () => ({ isProtected: pair.isProtected, why: [] });
    const feature = await startPostgresql(base, {
      ...uses,
      jobs: this.jobs,
      secrets: {},
      deployments: { applier: {}, rollouts: {} },
      maintenance: { addWindows() {} },
      status: {
        backups: {},
        snapshots: { now: () => ({ mscs: [{ name: "data", protection: protection() }] }) },
      },
      commands: {
        addGuard: (guard: CommandGuard) => this.#guards.push(guard),
        mscs: {
          command: async (_: Actor, { order }: { order: PairCommand }) => isAlive() && this.command(order),
        },
      },
    } as never);
    this.api = feature.services?.("").databaseJobs as DatabaseJobsContext;
    this.backups = feature.backups;
    this.#features = [feature];
    await this.jobs.resume(null);
  }

  #service(): object {
    const owner = this.pair.view().groups[0]?.owner;
    return {
      id: "data/sql",
      name: "sql",
      state: owner ? "up" : "off",
      nodes: owner ? [{ node: owner, share: 1 }] : [],
    };
  }

  #report(node: string): object {
    const postgres = [
      {
        group: "sql",
        isPrimary: this.pair.at(node).runs === "primary",
        isArchivingFailing: this.pair.isArchivingFailing,
        unloggedIn: [],
      },
    ];
    const status = {
      service: "mscs",
      mscs: { ...samplePairStatus(node, this.pair.view()), readiness: { postgres } },
    };
    const online = this.pair.at(node).isUp;
    return {
      inventory: {},
      agentLevel: this.pair.agentLevel,
      online,
      ...(online && { status, statusAt: this.clock.nowMs(), statusSentAt: null }),
    };
  }

  #storage(isAlive: () => boolean): object {
    const copy = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;
    const put = async ({ jobs, steps }: { jobs: JobRow[]; steps: JobStepRow[] }): Promise<void> => {
      if (!isAlive()) throw new Error("The controller was killed.");
      for (const job of jobs)
        this.#rows.set(job.id, { ...copy(job), steps: this.#rows.get(job.id)?.steps ?? [] });
      for (const step of steps) this.#rows.get(step.jobId)?.steps.splice(step.position, 1, copy(step));
    };
    const tx = { jobs: { put }, audit: { append: (...events: AuditEvent[]) => this.events.push(...events) } };
    return {
      audit: tx.audit,
      serviceHistory: { addDatabaseSamples: async () => {} },
      change: (work: (own: typeof tx) => Promise<void>) => work(tx),
      settings: { get: async (key: string) => this.#settings.get(key) ?? null },
      notes: { set: async (key: string, value: string) => isAlive() && this.#settings.set(key, value) },
      jobs: {
        put,
        get: async (id: string) => this.#rows.get(id) ?? null,
        list: async ({ kind }: { kind: string }) => (kind === "release" ? this.releases : []),
        storageId: async () => "1",
        unfinished: async () => copy([...this.#rows.values()].filter(({ state }) => state === "running")),
      },
    };
  }
}
