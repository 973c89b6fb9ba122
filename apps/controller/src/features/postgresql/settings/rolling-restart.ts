/** Restarts a replicated database with one interruption. `packages/core/src/mscs/databases/restart.ts` explains and decides each step. */
import { type Message, type Refusal, render } from "@bulkhead/core/fleet";
import {
  chooseTakeover,
  type Database,
  type DatabaseOutcome,
  type DatabaseStatus,
  isRestartable,
  judgeStandbyRestart,
  judgeTakeover,
  type PairOperation,
  planRestart,
  type RestartProgress,
  refusePairCommand,
  sayRestart,
} from "@bulkhead/core/mscs";
import { pairUnreachable } from "../../commands/mscs/pairs.ts";
import { controllerActor } from "../../deployments/apply.ts";
import type { DatabaseWork } from "../../deployments/lane-databases.ts";
import { jobLabel } from "../../jobs/job-kind.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe, pairView } from "../catalog.ts";
import { commandPair, groupCommand, type PostgresqlContext } from "../context.ts";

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

/** Why the database could not move to its other node now. */
export function moveRefusal(context: PostgresqlContext, database: Database, to: string): Refusal | null {
  const [view, policy] = [pairView(context, database), database.pair];
  return view
    ? refusePairCommand({ policy, view, order: groupCommand(database, "move", to) })
    : pairUnreachable(policy.cluster);
}

export class RollingRestart {
  readonly #context: PostgresqlContext;
  readonly #database: Database;
  readonly #work: DatabaseWork;

  constructor(context: PostgresqlContext, database: Database, work: DatabaseWork) {
    this.#context = context;
    this.#database = database;
    this.#work = work;
  }

  /** Restarts the servers for which `isDue` holds. If the primary is among them, all are restarted. Safe to repeat. */
  async run(isDue: (status: DatabaseStatus) => boolean): Promise<DatabaseOutcome> {
    const { id } = this.#database;
    await this.#until(() => this.isSteady(), limitsMs.steady);
    const progress = this.#work.progress ?? (await this.#begin(isDue));
    if ("result" in progress) return progress;
    const { move, startedAt } = progress;
    const hasMoved = move !== null && this.#primary() === move.to;
    const halt = hasMoved
      ? null
      : ((await this.#restartAll(startedAt)) ?? (move && (await this.move(move.to))));
    if (halt) return halt;
    const message = move
      ? sayRestart("restarted", id, move.to)
      : sayRestart("replica-restarted", id, Object.keys(startedAt));
    return { result: "done", message };
  }

  /** Restarts one standby, unless it has restarted since `startedAt`. Null if it runs again. */
  async restartStandby(node: string, startedAt: number): Promise<DatabaseOutcome | null> {
    const [context, database] = [this.#context, this.#database];
    const { id } = database;
    const read = async () => {
      const reading = (await context.readings.read(database)).find((one) => one.node === node);
      return reading ?? { node, status: null, error: null };
    };
    await this.#work.save({ activity: sayRestart("restarting", id, node) });
    let server = await read();
    // After a failover, it is the primary, which has not restarted.
    if (server.status?.isPrimary) return blocked(sayRestart("replica-not-restarted", id, node, null));
    const wasOutdated = server.status?.startedAt === startedAt && !server.status.isCurrent;
    if (server.status?.startedAt === startedAt) {
      const answer = await askDatabase(context, node, { ask: "restartReplica", ...database.target });
      if (!answer.ok && answer.code !== "timeout")
        return blocked(sayRestart("replica-not-restarted", id, node, answer.message));
    }
    const judge = () => {
      const instance = observe(context, database)?.instances.find((one) => one.node === node);
      return judgeStandbyRestart({
        id,
        startedAt,
        wasOutdated,
        server,
        instance,
        isOnline: context.hub.isOnline(node),
      });
    };
    await this.#until(async () => {
      server = await read();
      return judge().awaits !== "server";
    }, limitsMs.restart);
    await this.#until(() => judge().awaits !== "cause", limitsMs.retry);
    return judge().halt;
  }

  async #begin(isDue: (status: DatabaseStatus) => boolean): Promise<RestartProgress | DatabaseOutcome> {
    const { id } = this.#database;
    const read = () => this.#context.readings.read(this.#database);
    if (!this.isSteady()) return blocked(sayRestart("not-running", id));
    const servers = await read();
    const request = { id, primary: this.#primary(), isDue };
    const choice = chooseTakeover(request, servers);
    if ("result" in choice) return choice;
    // The replica's restart would end the pair's protection for nothing.
    const halt = choice.move && (await this.#awaitTakeover(choice.move.to, limitsMs.ready));
    const progress = halt ?? planRestart(request, await read(), choice.move);
    if (!("result" in progress)) await this.#work.save({ progress });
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
    const { readings } = this.#context;
    const database = this.#database;
    const refusal = (): Refusal | null => moveRefusal(this.#context, database, to);
    // Pacemaker's view can still describe the server from before its restart.
    const isStreaming = async (): Promise<boolean> =>
      (await readings.read(database)).some(
        ({ node, status }) => node === to && status && status.lagBytes !== null,
      );
    await this.#work.save({ activity: sayRestart("catching-up", database.id, to) });
    await this.#until(async () => refusal() === null && (await isStreaming()), withinMs);
    const last = refusal();
    return last && blocked(sayRestart("cannot-move", database.id, last));
  }

  /** Waits until `to` can take over. Null once it has. */
  move(to: string): Promise<DatabaseOutcome | null> {
    const { job } = this.#work;
    const { id } = this.#database;
    const request = {
      order: groupCommand(this.#database, "move", to),
      actor: controllerActor(jobLabel(job.row)),
    };
    return job.poll<DatabaseOutcome | null>(async (sender) => {
      const halt = await this.#awaitTakeover(to, limitsMs.catchUp);
      if (halt) return { result: halt };
      await this.#work.save({ activity: sayRestart("moving", id, to) });
      const answer = await sender.send(() => commandPair(this.#context, this.#database, request));
      if (answer.error === null) return { result: await this.#awaitMove(answer.operation, to) };
      if (sender.attempts < moveAttempts) return { pauseMs: limitsMs.retry };
      return { result: blocked(sayRestart("move-not-begun", id, render(answer.error))) };
    });
  }

  /** A move cannot be called back, so a cancellation waits for it. */
  async #awaitMove(begun: PairOperation, to: string): Promise<DatabaseOutcome | null> {
    const judge = () =>
      judgeTakeover(
        { id: this.#database.id, to, primary: this.#primary() },
        this.#operations().find(({ id }) => id === begun.id) ?? begun,
      );
    const withinMs = begun.deadlineAt - begun.startedAt + limitsMs.report;
    await this.#work.job.until(() => judge().hasEnded, { withinMs, everyMs, ignoresCancel: true });
    return judge().halt;
  }

  #primary(): string | null {
    return observe(this.#context, this.#database)?.primary ?? null;
  }

  /** A move stays running until its result has been checked from outside. */
  #operations(): readonly PairOperation[] {
    return (
      this.#context.snapshots.now().mscs.find(({ name }) => name === this.#database.pair.cluster)?.acts ?? []
    );
  }

  /** The database runs, and no operation does. */
  isSteady(): boolean {
    const isMoving = this.#operations().some(({ state }) => state === "running");
    return !isMoving && isRestartable(observe(this.#context, this.#database));
  }

  #until(isMet: () => boolean | Promise<boolean>, withinMs: number): Promise<boolean> {
    return this.#work.job.until(isMet, { withinMs, everyMs });
  }
}
