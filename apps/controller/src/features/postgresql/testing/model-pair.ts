/** A pair with a replicated database and its backup machine, which answer like their agents and record what must never happen. */
import {
  type BackupReport,
  type BackupStatus,
  type ClusterView,
  type DatabaseAnswer,
  type DatabaseRequest,
  type DatabaseTask,
  type InstanceView,
  type SourceFacts,
  type TaskState,
} from "@bulkhead/core/mscs";
import { sampleView } from "@bulkhead/core/mscs/testing/sample";
import { replicatedGroup } from "@bulkhead/core/mscs/testing/sample-replicas";

export const nodes = ["db-1", "db-2"] as const;

interface Machine {
  isUp: boolean;
  /** Null for an empty directory. */
  data: string | null;
  staged: "prepared" | "finished" | "converted" | null;
  kept: string[];
  runs: "primary" | "replica" | "copying" | "follower" | null;
  position: number;
  hasCutoverRequest: boolean;
  backups: BackupStatus;
  /** Why it has no room for a restore. */
  shortage: string | null;
  tasks: Map<string, TaskState & { task: DatabaseTask }>;
}

function machine(data: string | null): Machine {
  const idle = { staged: null, runs: null, hasCutoverRequest: false };
  const backups = { version: "2.55.1", fullAtBytes: null, endedAt: null, failure: null };
  return { isUp: true, data, backups, shortage: null, kept: [], position: 100, tasks: new Map(), ...idle };
}

const mark = {
  point: "p",
  systemId: "1",
  major: "15",
  timeline: 1,
  history: "",
  isArchived: true,
  locales: [],
};
const status = {
  version: "15.4",
  isPrimary: true,
  startedAt: 0,
  dataDir: "/srv/sql",
  disk: { bytes: 1, freeBytes: 1 },
  databases: [],
  connections: 0,
  connectionLimit: 1,
  transactions: 0,
  oldestTransaction: null,
  lagBytes: null,
  isCurrent: true,
  pendingRestart: [],
  overrides: [],
};

export class ModelPair {
  readonly machines: Record<(typeof nodes)[number] | "witness-1", Machine>;
  readonly violations: string[] = [];
  /** The tasks that have finished, as `KIND NODE`. */
  readonly finished: string[] = [];
  /** Every request but those that watch the servers and the backups, as `ASK NODE`. */
  readonly asked: string[] = [];
  readonly failing = new Set<DatabaseTask["kind"]>();
  isOrderedOffline = false;
  source: SourceFacts["hosts"][number]["state"] = "writable";
  repository: BackupReport["result"] = "ok";
  reportDetails: Partial<BackupReport> = {};
  /** Null for just now. */
  lastBackupAt: number | null = null;
  isArchivingFailing = false;
  stanzas: { name: string; lastBackupAt: number }[] = [];
  /** Each node's comparison with the source. Null if it cannot compare. */
  comparison: DatabaseAnswer<"compare"> | null = { findings: [], settings: {}, clients: null };
  agentLevel = 2;
  copy: DatabaseAnswer<"copy">["copy"] = null;
  /** Upgraded data doesn't start. */
  isNewVersionBroken = false;
  hasNewVersionRun = false;
  readonly #hasSource: boolean;

  /** `data` is what both nodes start with. `source` is a copy of the source. */
  constructor(data: "current" | "source" | null) {
    this.#hasSource = data === "source";
    this.machines = { "db-1": machine(data), "db-2": machine(data), "witness-1": machine(null) };
    for (let second = 0; second < 3; second++) this.advance();
  }

  get #both(): [Machine, Machine] {
    return [this.machines["db-1"], this.machines["db-2"]];
  }

  get isProtected(): boolean {
    return (
      this.#both.some(({ runs }) => runs === "replica") && this.#both.some(({ runs }) => runs === "primary")
    );
  }

  at(node: string): Machine {
    return this.machines[node as keyof typeof this.machines];
  }

  /** Its running tasks and pending requests are lost. */
  kill(node: string): void {
    const killed = Object.assign(this.at(node), { isUp: false, runs: null, hasCutoverRequest: false });
    for (const [id, { state }] of killed.tasks) if (state === "running") killed.tasks.delete(id);
  }

  /** One second. */
  advance(): void {
    for (const [node, own] of Object.entries(this.machines))
      for (const entry of own.tasks.values())
        if (entry.state === "running") entry.state = this.#finish(node, entry.task);
    const [first, second] = this.#both;
    this.#run(first, second);
    this.#run(second, first);
    this.hasNewVersionRun ||= this.#both.some(({ data, runs }) => data === "upgraded" && runs === "primary");
    if (first.runs === "primary" && second.runs === "primary") this.violations.push("two primaries");
  }

  view(): ClusterView {
    const [first, second] = this.#both.map(({ runs }): Omit<InstanceView, "node"> => {
      if (runs === null) return { state: "offline" };
      if (runs === "primary") return { state: "online", role: "primary" };
      const standby = { state: "online", role: "replica", canBePromoted: runs === "replica" } as const;
      if (runs === "follower") return { ...standby, following: "streaming" };
      return { ...standby, replication: runs === "copying" ? "copying" : "synchronous" };
    });
    const { isOrderedOffline } = this;
    return sampleView({
      nodes: nodes.map((name) => ({ name, state: this.at(name).isUp ? "up" : "down", pause: null })),
      groups: first && second ? [replicatedGroup(first, second, { isOrderedOffline })] : [],
    });
  }

  /** Null if the request fails. */
  answer(node: string, request: DatabaseRequest): object | null {
    const own = this.at(node);
    if (request.ask === "backupStatus") return own.backups;
    if (request.ask === "status") return status;
    if (request.ask === "stanzas") return { stanzas: this.stanzas };
    if (request.ask === "restorable")
      return { ranges: [{ from: 1_000, to: request.isCurrent ? null : 9_000 }] };
    this.asked.push(`${request.ask} ${node}`);
    switch (request.ask) {
      case "task": {
        const entry = own.tasks.get(request.id) ?? { state: "running", message: "", task: request.task };
        own.tasks.set(request.id, entry);
        const isStaged =
          entry.state === "done" && ["prepare-restore", "finish-restore"].includes(request.task.kind);
        const restored = isStaged && { restored: { lastCommitAt: 4_000, bytes: 1 } };
        return { state: entry.state, message: `${request.task.kind}: ${entry.state}.`, ...restored };
      }
      case "stopTask":
        own.tasks.delete(request.id);
        return {};
      case "source": {
        const hosts = [{ host: "192.0.2.9", state: this.source }];
        const facts = {
          hosts,
          position: own.position,
          hasShutdown: this.source === "refused",
          lastCommitAt: null,
        };
        return own.runs === "follower" ? facts : null;
      }
      case "compare":
        return this.comparison;
      case "cutOver":
        if (this.source === "writable") this.violations.push("a cutover while the source takes writes");
        own.hasCutoverRequest = true;
        return {};
      case "planRestore":
        return {
          backup: "20270101-023000F",
          backupAt: 1,
          isDamaged: false,
          bytes: 1,
          expectedBytes: 1,
          dataDir: "/srv/sql",
          lastCommitAt: 4_000,
          copyOptions: null,
          slots: own.runs && ["reports"],
          subscriptions: own.runs && [{ name: "prices", database: "shop" }],
        };
      case "planUpgrade": {
        const layout = { isDebianCluster: true, hasTablespaces: false, occupied: null };
        return { major: "15", ...layout, shortage: own.shortage, slots: ["reports"], subscriptions: [] };
      }
      case "planCopy":
        return { major: "15" };
      case "serveCopy": {
        const place = { host: "192.0.2.3", port: 5406, password: "c0ffee" };
        this.copy = { at: null, lastCommitAt: null, expiresAt: request.expiresAt, major: "15", ...place };
        return {};
      }
      case "copy":
        return { copy: this.copy && { ...this.copy, ...(!request.hasPassword && { password: null }) } };
      case "removeCopy":
        this.copy = null;
        return {};
      case "room":
        return { shortage: own.shortage };
      case "mark":
        return own.runs === "primary" ? mark : null;
      default:
        return {};
    }
  }

  #run(own: Machine, peer: Machine): void {
    if (!own.isUp || this.isOrderedOffline) own.runs = null;
    else if (own.hasCutoverRequest) {
      Object.assign(own, { data: "moved", runs: "primary", hasCutoverRequest: false });
      this.repository = "foreign";
    } else if (own.runs === "primary") return;
    else if (peer.runs === "primary") {
      const isCurrent = own.runs === "copying" || own.data === peer.data;
      Object.assign(own, isCurrent ? { runs: "replica", data: peer.data } : { runs: "copying" });
    } else if (own.staged === "converted" || (own.data === "upgraded" && this.isNewVersionBroken))
      own.runs = null;
    else if (own.data !== null && own.data !== "source") own.runs = "primary";
    else if (this.#hasSource && peer.data !== "moved")
      Object.assign(own, { data: "source", runs: "follower" });
    else own.runs = null;
  }

  #upgrade(own: Machine, { kind, isPrimary }: Extract<DatabaseTask, { prepared: string }>): void {
    if (kind === "convert") own.staged = "converted";
    if (kind === "switch-version")
      Object.assign(own, { staged: null, kept: [own.data], data: isPrimary ? "upgraded" : null });
    if (kind !== "undo-upgrade") return;
    if (own.kept.length > 0 && (this.hasNewVersionRun || own.runs !== null))
      this.violations.push("the old data is back although the new version has run");
    Object.assign(own, { staged: null, data: own.kept.pop() ?? own.data });
  }

  #finish(node: string, task: DatabaseTask): "done" | "failed" {
    const own = this.at(node);
    if (this.failing.has(task.kind)) return "failed";
    if (task.kind === "back-up" && this.repository === "foreign" && !task.adopts) return "failed";
    if (task.kind === "undo-upgrade" && task.isPrimary && this.hasNewVersionRun) return "failed";
    this.finished.push(`${task.kind} ${node}`);
    if (
      ["finish-restore", "replace-data", "convert", "switch-version"].includes(task.kind) &&
      this.#both.some(({ runs }) => runs !== null)
    )
      this.violations.push(`${task.kind} while a server runs`);
    if (task.kind === "back-up") this.repository = "ok";
    if (task.kind === "prepare-restore") own.staged = "prepared";
    if (task.kind === "finish-restore") own.staged = "finished";
    if (task.kind === "discard-restore") own.staged = null;
    if ("prepared" in task) this.#upgrade(own, task);
    if (task.kind !== "replace-data") return "done";
    if (task.hasRestore && own.staged !== "finished") return "failed";
    if (own.data !== null) own.kept.push(own.data);
    own.data = task.hasRestore ? "restored" : null;
    if (task.hasRestore) [own.staged, this.repository] = [null, "none"];
    return "done";
  }
}
