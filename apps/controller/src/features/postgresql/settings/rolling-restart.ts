/**
 * Restarts a replicated database with one interruption: the replica restarts, and then takes over. A planned move restarts the
 * former primary, and applies lowered limits on the new one, so the order is the same for every setting.
 */
import { type Message, type Refusal, refusalLine } from "@bulkhead/core/fleet";
import {
  type DatabaseStatus,
  followersOf,
  type PairCommand,
  type PairOperation,
  refusePairCommand,
} from "@bulkhead/core/mscs";
import { pairUnreachable } from "../../commands/mscs/pairs.ts";
import { controllerActor } from "../../deployments/apply.ts";
import type { DatabaseOutcome, DatabaseWork } from "../../deployments/lane-databases.ts";
import type { RestartProgress } from "../../deployments/rollout-job.ts";
import { jobLabel } from "../../jobs/job-kind.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { type Database, stateOf, targetOf } from "../catalog.ts";
import { say } from "../messages.ts";
import type { Sources } from "../sources.ts";

const limitsMs = {
  /** For agents to reconnect, and for a move that began before the controller restarted. */
  steady: 120_000,
  /** For a replica that is briefly behind. */
  ready: 30_000,
  /** A server replays its WAL before it answers. */
  restart: 300_000,
  catchUp: 600_000,
  /** Beyond the operation's own deadline. */
  report: 60_000,
  retry: 3_000,
};
/** Long transactions, or a report that is a moment behind, can refuse a move. */
const moveAttempts = 5;
const everyMs = 250;

const blocked = (message: Message): DatabaseOutcome => ({ result: "blocked", message });
const harmed = (message: Message): DatabaseOutcome => ({ result: "harmed", message });

/** Why the database could not move to its other node now. */
export function moveRefusal(sources: Sources, database: Database, to: string): Refusal | null {
  const { view } = stateOf(sources, database);
  const { pair: policy } = database;
  return view
    ? refusePairCommand({ policy, view, order: moveOrder(database, to) })
    : pairUnreachable(policy.cluster);
}

function moveOrder({ group }: Database, to: string): PairCommand {
  return { verb: "move", object: { kind: "group", name: group.name }, to, mode: null, deadlineS: null };
}

export class RollingRestart {
  readonly #sources: Sources;
  readonly #database: Database;
  readonly #work: DatabaseWork;

  constructor(sources: Sources, database: Database, work: DatabaseWork) {
    this.#sources = sources;
    this.#database = database;
    this.#work = work;
  }

  /** Restarts the servers for which `isDue` holds. If the primary is among them, all are restarted. Safe to repeat. */
  async run(isDue: (status: DatabaseStatus) => boolean): Promise<DatabaseOutcome> {
    const { id } = this.#database;
    await this.#until(() => this.#isSteady(), limitsMs.steady);
    const progress = this.#work.progress ?? (await this.#begin(isDue));
    if ("result" in progress) return progress;
    const { move, startedAt } = progress;
    const hasMoved = move !== null && this.#primary() === move.to;
    const halt = hasMoved
      ? null
      : ((await this.#restartAll(startedAt)) ?? (move && (await this.#move(move.to))));
    if (halt) return halt;
    const message = move
      ? say("restarted", id, move.to)
      : say("replica-restarted", id, Object.keys(startedAt));
    return { result: "done", message };
  }

  /** Restarts one standby, unless it has restarted since `startedAt`. Null if it runs again. */
  async restartStandby(node: string, startedAt: number): Promise<DatabaseOutcome | null> {
    const { readings, hub } = this.#sources;
    const database = this.#database;
    const { id } = database;
    const read = async () => (await readings.read(database)).find((server) => server.node === node);
    await this.#work.save({ activity: say("restarting", id, node) });
    const before = await read();
    // After a failover, it is the primary, which has not restarted.
    if (before?.status?.isPrimary) return blocked(say("replica-not-restarted", id, node, null));
    if (before?.status?.startedAt === startedAt) {
      const answer = await askDatabase(this.#sources, node, { ask: "restartReplica", ...targetOf(database) });
      if (!answer.ok && answer.code !== "timeout")
        return blocked(say("replica-not-restarted", id, node, answer.message));
    }
    const instance = () => stateOf(this.#sources, database).instances.find((one) => one.node === node);
    const hasFailed = (): boolean => instance()?.startError !== undefined || instance()?.state === "failed";
    let server = before;
    const isBack = (): boolean => (server?.status?.startedAt ?? startedAt) !== startedAt;
    await this.#until(async () => {
      server = await read();
      return isBack() || (!server?.status && hasFailed());
    }, limitsMs.restart);
    // The resource agent returns to the previous settings if the server doesn't start with the new ones.
    const wasOutdated = before?.status?.startedAt === startedAt && !before.status.isCurrent;
    if (isBack()) {
      if (server?.status?.isCurrent || wasOutdated) return null;
      await this.#until(hasFailed, limitsMs.retry);
      return harmed(say("replica-reverted", id, node, instance()?.startError ?? null));
    }
    if (server?.status || !hub.isOnline(node))
      return blocked(say("replica-not-restarted", id, node, server?.error ?? null));
    return harmed(say("replica-down", id, node, instance()?.startError ?? server?.error ?? null));
  }

  async #begin(isDue: (status: DatabaseStatus) => boolean): Promise<RestartProgress | DatabaseOutcome> {
    const database = this.#database;
    const { id } = database;
    if (!this.#isSteady()) return blocked(say("not-running", id));
    const servers = await this.#sources.readings.read(database);
    const from = this.#primary();
    const [primary, standbys] = [
      servers.find(({ node }) => node === from),
      servers.filter(({ node }) => node !== from),
    ];
    if (primary && !primary.status) return blocked(say("no-status", id, primary.node, primary.error));
    const [to] = primary?.status && isDue(primary.status) ? standbys : [];
    if (to) {
      // The replica's restart would end the pair's protection for nothing.
      const halt = await this.#awaitTakeover(to.node, limitsMs.ready);
      if (halt) return halt;
    }
    const current = (await this.#sources.readings.read(database)).filter(({ node }) => node !== from);
    const due = current.flatMap(({ node, status }) =>
      status && (to || isDue(status)) ? [[node, status.startedAt] as const] : [],
    );
    const silent = current.find(({ status }) => !status);
    if (due.length === 0 && silent) return blocked(say("no-status", id, silent.node, silent.error));
    const progress = { move: to ? { to: to.node } : null, startedAt: Object.fromEntries(due) };
    await this.#work.save({ progress });
    return progress;
  }

  async #restartAll(startedAt: RestartProgress["startedAt"]): Promise<DatabaseOutcome | null> {
    for (const [node, at] of Object.entries(startedAt)) {
      const halt = await this.restartStandby(node, at);
      if (halt) return halt;
    }
    return null;
  }

  async #awaitTakeover(to: string, withinMs: number): Promise<DatabaseOutcome | null> {
    const { readings } = this.#sources;
    const database = this.#database;
    const refusal = (): Refusal | null => moveRefusal(this.#sources, database, to);
    // Pacemaker's view can still describe the server from before its restart.
    const isStreaming = async (): Promise<boolean> =>
      (await readings.read(database)).some(
        ({ node, status }) => node === to && status && status.lagBytes !== null,
      );
    await this.#work.save({ activity: say("catching-up", database.id, to) });
    await this.#until(async () => refusal() === null && (await isStreaming()), withinMs);
    const last = refusal();
    return last && blocked(say("cannot-move", database.id, last));
  }

  async #move(to: string): Promise<DatabaseOutcome | null> {
    const { id, pair } = this.#database;
    const actor = controllerActor(jobLabel(this.#work.job.row));
    const order = moveOrder(this.#database, to);
    for (let attempt = 1; ; attempt++) {
      const halt = await this.#awaitTakeover(to, limitsMs.catchUp);
      if (halt) return halt;
      await this.#work.save({ activity: say("moving", id, to) });
      const request = { cluster: pair.cluster, order, confirm: true, isForJob: true } as const;
      const answer = await this.#sources.mscs.command(actor, request);
      if ("missing" in answer) return blocked(say("not-running", id));
      if ("id" in answer && (answer.state === "running" || answer.state === "done"))
        return await this.#awaitMove(answer, to);
      const why = "id" in answer ? answer.message : answer.refusals.map(refusalLine).join(" ");
      if (attempt === moveAttempts) return blocked(say("move-not-begun", id, why));
      await this.#until(() => false, limitsMs.retry);
    }
  }

  /** A move cannot be called back, so a cancellation waits for it. */
  async #awaitMove(begun: PairOperation, to: string): Promise<DatabaseOutcome | null> {
    const { id, pair } = this.#database;
    const operation = (): PairOperation =>
      this.#sources.operations(pair.cluster).find((one) => one.id === begun.id) ?? begun;
    const hasEnded = (): boolean =>
      operation().state === "done" ? this.#primary() === to : operation().state !== "running";
    const withinMs = begun.deadlineAt - begun.startedAt + limitsMs.report;
    await this.#work.job.until(hasEnded, { withinMs, everyMs, ignoresCancel: true });
    const { state, message } = operation();
    if (state === "failed") return harmed(say("move-failed", id, to, message));
    if (state === "refused") return blocked(say("move-not-begun", id, message));
    return this.#primary() === to ? null : blocked(say("move-unconfirmed", id, to));
  }

  #primary(): string | null {
    return stateOf(this.#sources, this.#database).primary;
  }

  #isSteady(): boolean {
    const { seen, primary } = stateOf(this.#sources, this.#database);
    const isMoving = this.#sources
      .operations(this.#database.pair.cluster)
      .some(({ state }) => state === "running");
    return seen !== undefined && !isMoving && (primary !== null || followersOf(seen).length > 0);
  }

  #until(isMet: () => boolean | Promise<boolean>, withinMs: number): Promise<boolean> {
    return this.#work.job.until(isMet, { withinMs, everyMs });
  }
}
