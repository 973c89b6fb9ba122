/** Makes the fake agents of the pair data act like the nodes of a replicated PostgreSQL. */

import {
  type DatabaseActivity,
  type DatabaseRequest,
  type DatabaseStatus,
  declaredDatabases,
  type InstanceView,
  type PairCommand,
  type PairOperation,
  replicatedPostgresqlAgent,
} from "@bulkhead/core/mscs";
import {
  sampleGroupView,
  samplePairStatus,
  sampleResourceView,
  sampleView,
} from "@bulkhead/core/mscs/testing/sample";
import type { PublishedFinding } from "@bulkhead/core/problems";
import { type CommandResult, openSecrets } from "@bulkhead/protocol";
import type { Command, FakeAgent } from "../../../testing/fake-agent.ts";

interface Server {
  startedAt: number;
  /** The value of max_connections with which it started. */
  limit: string | undefined;
  /** It did not start with the declared value, and runs with the previous one. */
  rejected?: string | undefined;
}

/** Process 7 has left a transaction open, and 499 sessions wait for it. */
function activityOf(hasText: boolean): DatabaseActivity {
  const client = { user: "app", database: "shop", application: "<b>shop</b>", transactionS: 80 };
  const query = hasText ? "UPDATE orders SET note = '<img src=x>'" : null;
  const common = {
    ...client,
    connectedAt: 1,
    address: "10.77.0.1",
    stateS: 60,
    wait: null,
    queryAt: 2,
    query,
  };
  const waiting = Array.from({ length: 499 }, (_, at) => ({
    ...common,
    pid: 100 + at,
    state: "running" as const,
    blockedBy: 7,
  }));
  return {
    queues: [{ blocker: { ...client, pid: 7, isIdle: true }, database: "shop", sessions: 499, waitS: 60 }],
    sessions: [{ ...common, pid: 7, state: "in-transaction", blockedBy: null }, ...waiting],
    sessionCount: 500,
    statements: [{ user: "app", database: "shop", calls: 9000, totalMs: 4200, share: 0.8, query }],
    statementsError: null,
  };
}

export class FakePair {
  /** Null while both nodes follow a source. */
  primary: string | null = "db-1";
  following: NonNullable<InstanceView["following"]> = "streaming";
  isReplicaReady = true;
  hasQuorum = true;
  hasFleetCertificate = true;
  /** A server doesn't start with this value of max_connections. */
  fatalLimit = "";
  /** A replica takes its request to restart only at `release`. */
  isHeld = false;
  /** The number of moves that are refused before one is accepted. */
  refusedMoves = 0;
  readonly withoutChecksums: Set<string> = new Set();
  /** pg_checksums fails with this message. */
  checksumError: string | null = null;
  /** The time of the backup that a restore would start from. Null if there is none. */
  backupAt: number | null = null;
  /** By login. */
  readonly passwords: Map<string, string | undefined> = new Map();
  findings: PublishedFinding[] = [];
  overrides: DatabaseStatus["overrides"] = [];
  /** For example "restart db-2" and "move db-2". */
  readonly events: string[] = [];
  readonly requests: { node: string; request: DatabaseRequest; password: string | undefined }[] = [];
  readonly #agents: readonly FakeAgent[];
  readonly #servers = new Map<string, Server>();
  #acts: PairOperation[] = [];
  #waiting: FakeAgent | null = null;
  /** The node that is writing checksums. It finishes at `release`, unless `isHeld` is false. */
  #enabling: FakeAgent | null = null;
  #lastChecksumError: string | null = null;
  #transactions = 0;

  constructor(agents: readonly FakeAgent[]) {
    this.#agents = agents;
    for (const agent of agents) {
      this.#servers.set(agent.name, { startedAt: 1, limit: undefined });
      agent.answer = (command) => this.#answer(agent, command);
    }
    this.report();
  }

  release(): void {
    this.isHeld = false;
    if (this.#waiting) this.#restart(this.#waiting);
    this.#waiting = null;
    if (this.#enabling && this.checksumError === null) this.withoutChecksums.delete(this.#enabling.name);
    this.#lastChecksumError = this.checksumError;
    this.interruptChecksums();
  }

  /** The replica starts again, as after a power cut. */
  interruptChecksums(): void {
    if (this.#enabling) this.#start(this.#enabling);
    this.#enabling = null;
  }

  report(): void {
    const { primary: owner, following, isReplicaReady, hasQuorum } = this;
    const instances = this.#agents.map(({ name: node }): InstanceView => {
      if (node === owner) return { node, state: "online", role: "primary", witness: "ready" };
      const standby = { node, state: "online", role: "replica" } as const;
      if (owner === null) return { ...standby, canBePromoted: false, following, lagBytes: 7 };
      const replication = isReplicaReady ? "synchronous" : "disconnected";
      return { ...standby, canBePromoted: isReplicaReady, replication, witness: "ready" };
    });
    const place = { owner, state: owner === null ? "offline" : "online" } as const;
    const resources = [
      sampleResourceView({
        ...place,
        name: "db",
        type: replicatedPostgresqlAgent,
        runs: "replicated",
        instances,
      }),
      sampleResourceView(place),
    ];
    const view = sampleView({ hasQuorum, groups: [sampleGroupView({ ...place, resources })] });
    for (const agent of this.#agents)
      agent.status = { service: "mscs", mscs: { ...samplePairStatus(agent.name, view), acts: this.#acts } };
  }

  #answer(agent: FakeAgent, { verb, args }: Command): CommandResult {
    const ok = (data: unknown): CommandResult => ({ code: "ok", message: "", data });
    if (verb === "mscs.order" && this.refusedMoves > 0) {
      this.refusedMoves--;
      this.events.push("refused move");
      return { code: "refused", message: "A transaction is open." };
    }
    if (verb === "mscs.order") return ok(this.#move(args));
    if (verb === "node.logs") return ok({ entries: [], hasMore: false });
    if (verb !== "node.database") return { code: "failed", message: "unknown" };
    const request = JSON.parse(args["request"] ?? "") as DatabaseRequest;
    const opened =
      args["sealed"] && openSecrets(args["sealed"], agent.sealingKey, { node: agent.name, generation: 0 });
    const password = opened && opened.ok ? opened.value.named?.["password"] : undefined;
    this.requests.push({ node: agent.name, request, password });
    const isRunning = this.#enabling === agent;
    if (request.ask === "checksums")
      return ok({ isRunning, percent: isRunning ? 40 : null, error: this.#lastChecksumError });
    if (isRunning) return { code: "failed", message: "PostgreSQL is not running." };
    if (request.ask === "enableChecksums") {
      this.events.push(`checksums ${agent.name}`);
      [this.#enabling, this.#lastChecksumError] = [agent, null];
      if (!this.isHeld) this.release();
      return ok({});
    }
    if (request.ask === "status") return ok(this.#status(agent));
    if (request.ask === "check") return ok({ findings: this.findings });
    if (request.ask === "room") return ok({ shortage: null });
    if (request.ask === "planRestore" && this.backupAt !== null) {
      const backup = {
        backup: "20260228-023000F",
        backupAt: this.backupAt,
        isDamaged: false,
        bytes: 1e9,
        expectedBytes: 1e9,
      };
      return ok({
        ...backup,
        dataDir: "/srv/sql",
        lastCommitAt: null,
        copyOptions: null,
        slots: [],
        subscriptions: [],
      });
    }
    if (request.ask === "activity") return ok(activityOf(request.hasText));
    if (request.ask === "signal")
      return ok({ result: request.pid === 7 ? "sent" : "gone", user: "app", database: "shop" });
    if (request.ask === "create") this.passwords.set(request.name, password);
    if (request.ask === "setPassword") this.passwords.set(request.login, password);
    if (request.ask === "retirePassword") {
      this.passwords.delete(request.login === request.name ? `${request.name}.alt` : request.name);
      return ok({});
    }
    if (request.ask === "setPassword")
      return ok({ loginError: null, database: request.name, isForReplication: false });
    if (request.ask === "tunable")
      return ok({
        memoryBytes: 2 ** 33,
        freeBytes: 2 ** 34,
        hasStatements: false,
        chosen: ["log_lock_waits"],
      });
    if (request.ask === "create")
      return ok({ loginError: null, hasFleetCertificate: this.hasFleetCertificate });
    if (request.ask !== "restartReplica") return { code: "failed", message: "unknown" };
    if (this.isHeld) this.#waiting = agent;
    else this.#restart(agent);
    return ok({});
  }

  #restart(agent: FakeAgent): void {
    this.events.push(`restart ${agent.name}`);
    this.#start(agent);
  }

  #start(agent: FakeAgent): void {
    const { startedAt, limit } = this.#serverOf(agent);
    const wanted = declaredLimit(agent);
    const settings = wanted === this.fatalLimit ? { limit, rejected: wanted } : { limit: wanted };
    this.#servers.set(agent.name, { startedAt: startedAt + 1, ...settings });
  }

  #move({ id = "", by = "", order: text = "" }: Command["args"]): PairOperation {
    const order = JSON.parse(text) as PairCommand;
    this.events.push(`move ${order.to}`);
    for (const agent of this.#agents) if (agent.name === this.primary) this.#start(agent);
    this.primary = order.to;
    const now = Date.now();
    const times = { startedAt: now, deadlineAt: now + 60_000, endedAt: now };
    const operation: PairOperation = { id, order, by, state: "done", ...times, steps: [], message: "Moved." };
    this.#acts = [operation];
    this.report();
    return operation;
  }

  #serverOf({ name }: FakeAgent): Server {
    return this.#servers.get(name) ?? { startedAt: 1, limit: undefined };
  }

  #status(agent: FakeAgent): DatabaseStatus {
    const { startedAt, limit, rejected } = this.#serverOf(agent);
    const wanted = declaredLimit(agent);
    const isCurrent = rejected === undefined || rejected !== wanted;
    const isPrimary = agent.name === this.primary;
    return {
      version: "17.2",
      isPrimary,
      startedAt,
      hasChecksums: !this.withoutChecksums.has(agent.name),
      dataDir: "/var/lib/postgresql/17/main",
      disk: { bytes: 1_000, freeBytes: 750 },
      databases: [
        { name: "postgres", owner: "postgres", bytes: 10 },
        { name: "shop's", owner: "shop", bytes: 90 },
      ],
      connections: 5,
      connectionLimit: Number(limit ?? 100),
      transactions: (this.#transactions += 100),
      oldestTransaction: null,
      lagBytes: isPrimary ? null : 0,
      isCurrent,
      hasFleetCertificate: this.hasFleetCertificate,
      pendingRestart: isCurrent && limit !== wanted ? ["max_connections"] : [],
      overrides: isPrimary ? this.overrides : [],
    };
  }
}

function declaredLimit({ bundles }: FakeAgent): string | undefined {
  const policy = bundles.at(-1)?.policy;
  return policy?.service === "mscs"
    ? declaredDatabases(policy.mscs)[0]?.settings["max_connections"]
    : undefined;
}
