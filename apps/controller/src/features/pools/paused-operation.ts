/** Accompanies one operation of a pair: pauses the pools just before a group stops, and resumes them when it accepts writes. */
import { isDeepStrictEqual } from "node:util";
import type { LongTransactionChoice } from "@bulkhead/core/fleet";
import { demotionHoldS } from "@bulkhead/core/mscs";
import {
  canPause,
  type GroupStop,
  type HandoverStops,
  isSessionMode,
  longTransactions,
  type PoolAnswer,
  type Pooler,
  resumedNotes,
  unpausedNotes,
  withCommonTimes,
} from "@bulkhead/core/pools";
import { readHandoverStops } from "@bulkhead/protocol";
import type { PoolNotes } from "./pool-notes.ts";
import { type PoolOptions, PoolSessions, stepTimeoutMs } from "./pool-sessions.ts";

export interface Operation {
  id: string;
  /** The node that runs it. */
  node: string;
  isRestart: boolean;
  /** The groups that it probably stops first. */
  expectedGroups: string[];
  /** A job has no option for long transactions. */
  isForJob: boolean;
  choice: LongTransactionChoice | undefined;
  /** How long it may wait for long transactions. */
  patienceMs: number;
  notes: PoolNotes;
  poolersOf(groups: string[]): Pooler[];
  setWaiting(group: string, isWaiting: boolean): void;
}

interface Opening {
  poolers: Pooler[];
  sessions: PoolSessions;
  opened: Promise<PoolAnswer[]>;
}

interface Objection {
  text: string;
  /** The admin chose to give up, so a job must not try again. */
  isFinal: boolean;
}

interface Pause {
  pools: PoolAnswer[];
  hasMetLong: boolean;
  /** With one, the pools are not paused. */
  objection?: Objection;
}

/** The node answers when the operation's step ends, at the latest at its deadline. */
const answerTimeoutMs = 86_400_000;
const watchEveryMs = 500;
/** A session without requests exits, and other groups can take long to stop. */
const keepOpenMs = 15_000;
/** A busy client can look like one long transaction, so only another pause can tell. */
const pauseAgainMs = 15_000;
/** The last pause must begin while the demotion still waits, even if a machine is slow to answer. */
const latePatienceMs = demotionHoldS * 1000 - stepTimeoutMs - 2_000;

export class PausedOperation {
  readonly notes: PoolNotes;
  readonly #options: PoolOptions;
  readonly #operation: Operation;
  readonly #decision = Promise.withResolvers<Objection | null>();
  /** Resolves when the first group stops, or with the reason why it doesn't. */
  readonly decided = this.#decision.promise;
  /** Sessions take about a second to start, so they start while the node runs its checks. */
  #early: Opening | null = null;

  constructor(options: PoolOptions, operation: Operation) {
    this.#options = options;
    this.#operation = operation;
    this.notes = operation.notes;
  }

  /** Call it right after the command is sent. */
  async run(): Promise<void> {
    try {
      const early = (this.#early = this.#open(this.#operation.expectedGroups));
      let stops = await this.#keepingOpen(this.#say("next"), () => void early.sessions.send("watch"));
      while (stops) stops = await this.#accompany(stops);
      if (stops === null) await this.#go();
    } finally {
      this.#decision.resolve(null);
      this.#closeEarly();
    }
  }

  #open(groups: string[]): Opening {
    const poolers = withCommonTimes(this.#operation.poolersOf(groups));
    const early = this.#early;
    if (early && isDeepStrictEqual(early.poolers, poolers)) {
      this.#early = null;
      return early;
    }
    this.#closeEarly();
    const sessions = new PoolSessions(this.#options, poolers);
    return { poolers, sessions, opened: sessions.send("open") };
  }

  #closeEarly(): void {
    const early = this.#early;
    this.#early = null;
    void early?.opened.then(() => early.sessions.send("close"));
  }

  async #accompany(stops: GroupStop[]): Promise<HandoverStops | undefined> {
    const { poolersOf, choice } = this.#operation;
    const { poolers, sessions, opened: opening } = this.#open(stops.map(({ group }) => group));
    const pooled = stops.filter(({ group }) => poolersOf([group]).length > 0);
    // A demotion cannot be canceled.
    const mayGiveUp = poolers.some(({ settings }) => (choice ?? settings.longTransactions) === "give-up");
    const held = pooled.length === 1 && !mayGiveUp ? pooled[0] : undefined;
    let next: Promise<HandoverStops | undefined>;
    try {
      this.#hold([]);
      const [opened, isHeld] = await Promise.all([opening, this.#holdDemotion(held, "set")]);
      this.notes.add(opened, unpausedNotes);
      const unpaused = opened.filter(isSessionMode);
      let pause = await this.#pause(sessions, opened.filter(canPause));
      this.#decision.resolve(pause.objection ?? null);
      if (pause.objection) return await this.#say("stop", { text: pause.objection.text });
      // Without long transactions, that was only a trial: clients are served again while Pacemaker prepares.
      const isLate = isHeld && !pause.hasMetLong && pause.pools.length > 0;
      if (isLate) await sessions.send("release", pause.pools);
      next = this.#go();
      // If the operation's agent dies, Pacemaker still finishes the move.
      const isOver = next.then((answer) => answer !== undefined);
      const keepOpen = (): void => void sessions.send("watch", [...pause.pools, ...unpaused]);
      if (isLate && !(await this.#awaitDemotion(held, isOver, keepOpen))) {
        this.notes.results.push("PgBouncer was not paused, because no demotion waited for it.");
        return await next;
      }
      const writable = this.#awaitWrites(pooled, [...pause.pools, ...unpaused]);
      if (isLate) pause = await this.#pause(sessions, pause.pools, held);
      void this.#holdDemotion(held, "release");
      await anyTrue([writable, isOver]);
      // After a login that failed during the move, PgBouncer would reject clients for `server_login_retry`.
      const reconnected = sessions.send("reconnect", unpaused);
      this.notes.add(await sessions.send("resume", pause.pools), resumedNotes);
      await reconnected;
    } finally {
      void this.#holdDemotion(held, "release");
      void sessions.send("close");
    }
    return await next;
  }

  /** Once a `demotion` has begun, there can be no objection. */
  async #pause(sessions: PoolSessions, opened: PoolAnswer[], demotion?: GroupStop): Promise<Pause> {
    const { clock } = this.#options;
    const endsAt = clock.monotonicMs() + (demotion ? latePatienceMs : this.#operation.patienceMs);
    for (let pools = opened, hasMetLong = false; ;) {
      if (!demotion) this.#hold(pools);
      const answers = await sessions.send("pause", pools);
      const failed = answers.filter(({ report }) => !report);
      // Its pause may still take effect.
      void sessions.send("close", failed);
      this.notes.add(failed, unpausedNotes);
      pools = answers.filter(canPause);
      const long = longTransactions(pools, this.#operation.choice);
      if (long === null) return { pools, hasMetLong };
      hasMetLong = true;
      const which = this.notes.text(pools, (all) => [longTransactions(all, long.choice)?.text ?? ""]);
      if (long.choice === "proceed" || (demotion && clock.monotonicMs() >= endsAt)) {
        this.notes.results.push(
          `${long.choice === "proceed" ? "Did not wait" : "Could not wait any longer"} for ${which}.`,
        );
        return { pools, hasMetLong };
      }
      await sessions.send("release", pools);
      const isFinal = long.choice === "give-up";
      if (!isFinal) {
        this.#hold(pools, `Waiting for ${which}`);
        if (demotion) this.#operation.setWaiting(demotion.group, true);
        await this.#watch(sessions, pools, Math.min(endsAt, clock.monotonicMs() + pauseAgainMs));
        if (demotion) this.#operation.setWaiting(demotion.group, false);
      }
      const how = this.#operation.isForJob
        ? "by setting pgbouncer.longTransactions to proceed in the fleet file"
        : 'with the choice "proceed"';
      const text = `Nothing was stopped, because of ${which}. Try again later, or let long transactions fail ${how}`;
      if (!demotion && (isFinal || clock.monotonicMs() >= endsAt))
        return { pools, hasMetLong, objection: { isFinal, text } };
    }
  }

  async #holdDemotion(stop: GroupStop | undefined, step: "set" | "await" | "release"): Promise<boolean> {
    if (!stop) return false;
    const { code } = await this.#options.hub.command({
      node: stop.from,
      verb: "mscs.holdDemotion",
      args: { group: stop.group, step },
      timeoutMs: step === "await" ? answerTimeoutMs : stepTimeoutMs,
    });
    return code === "ok";
  }

  /** False if the step is over first. If the primary's agent is lost, the pause is due at once. */
  async #awaitDemotion(
    stop: GroupStop | undefined,
    isOver: Promise<boolean>,
    keepOpen: () => void,
  ): Promise<boolean> {
    const isDue = this.#holdDemotion(stop, "await").then(() => true);
    return await this.#keepingOpen(
      Promise.race([isDue, isOver.then((is) => (is ? false : isDue))]),
      keepOpen,
    );
  }

  async #keepingOpen<T>(result: Promise<T>, keepOpen: () => void): Promise<T> {
    const isSettled = result.then(() => true);
    while (!(await Promise.race([isSettled, this.#sleep(keepOpenMs)]))) keepOpen();
    return await result;
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#options.clock.after(ms, resolve));
  }

  /** Clients are served meanwhile. */
  async #watch(sessions: PoolSessions, pools: readonly PoolAnswer[], endsAt: number): Promise<void> {
    const { clock } = this.#options;
    const isBusy = ({ report }: PoolAnswer): boolean => Boolean(report?.transactions?.length);
    for (let busy = pools.filter(isBusy); busy.length > 0 && clock.monotonicMs() < endsAt;) {
      await this.#sleep(watchEveryMs);
      this.#hold(pools);
      busy = (await sessions.send("watch", busy)).filter(isBusy);
    }
  }

  async #awaitWrites(pooled: readonly GroupStop[], pools: readonly PoolAnswer[]): Promise<boolean> {
    if (pools.length === 0) return true;
    const { isRestart } = this.#operation;
    const limitMs = latePatienceMs + Math.max(...pools.map(({ pooler }) => pooler.settings.maxPauseS * 1000));
    const answers = pooled.map(async ({ group, to: node }) => {
      const args = { group, limitMs: String(limitMs), isRestart: String(isRestart) };
      return (
        (await this.#options.hub.command({ node, verb: "mscs.awaitWrites", args, timeoutMs: limitMs }))
          .code === "ok"
      );
    });
    return (await Promise.all(answers)).every(Boolean);
  }

  /** Keeps the node waiting for the next two steps. */
  #hold(pools: readonly PoolAnswer[], text = ""): void {
    const finishMs = Math.max(0, ...pools.map(({ pooler }) => pooler.settings.finishS * 1000));
    void this.#say("wait", { text, limitMs: String(finishMs + 2 * stepTimeoutMs) });
  }

  #go(): Promise<HandoverStops | undefined> {
    return this.#say("go", { text: this.notes.results.join(" ").slice(0, 1_000) });
  }

  /** Undefined if the node doesn't answer. */
  async #say(say: string, more: Record<string, string> = {}): Promise<HandoverStops | undefined> {
    const { id, node } = this.#operation;
    const args = { id, say, ...more };
    const { code, data } = await this.#options.hub.command({
      node,
      verb: "mscs.handover",
      args,
      timeoutMs: answerTimeoutMs,
    });
    const stops = readHandoverStops(data);
    return code === "ok" && stops.ok ? stops.value : undefined;
  }
}

/** Resolves at the first true result, or after the last false one. */
function anyTrue(results: readonly Promise<boolean>[]): Promise<unknown> {
  const all = Promise.all(results);
  return Promise.race(results.map(async (result) => (await result) || all));
}
