/** Accompanies one operation of a pair: pauses the pools just before a group stops, and resumes them when it accepts writes. */
import type { LongTransactionChoice } from "@bulkhead/core/fleet";
import {
  canPause,
  type HandoverStops,
  longTransactions,
  type PoolAnswer,
  type Pooler,
  resumedNotes,
  unpausedNotes,
} from "@bulkhead/core/pools";
import { readHandoverStops } from "@bulkhead/protocol";
import { canPausePools, type PoolOptions, PoolSessions, stepTimeoutMs } from "./pool-sessions.ts";

export interface Operation {
  id: string;
  /** The node that runs it. */
  node: string;
  isRestart: boolean;
  choice: LongTransactionChoice | undefined;
  /** How long it may wait for long transactions. */
  patienceMs: number;
  poolersOf(groups: string[]): Pooler[];
}

interface Objection {
  text: string;
  /** The admin chose to give up, so a job must not try again. */
  isFinal: boolean;
}

type Stops = NonNullable<HandoverStops>;

/** The node answers when the operation's step ends, at the latest at its deadline. */
const answerTimeoutMs = 86_400_000;
const watchEveryMs = 500;
/** A busy client can look like one long transaction, so only another pause can tell. */
const pauseAgainMs = 15_000;

export class PausedOperation {
  readonly notes: string[] = [];
  readonly #options: PoolOptions;
  readonly #operation: Operation;
  readonly #decision = Promise.withResolvers<Objection | null>();
  /** Resolves when the first group stops, or with the reason why it doesn't. */
  readonly decided = this.#decision.promise;

  constructor(options: PoolOptions, operation: Operation) {
    this.#options = options;
    this.#operation = operation;
  }

  /** Call it right after the command is sent. */
  async run(): Promise<void> {
    try {
      let stops = await this.#say("next");
      while (stops) stops = await this.#accompany(stops);
      if (stops === null) await this.#go();
    } finally {
      this.#decision.resolve(null);
    }
  }

  async #accompany(stops: Stops): Promise<HandoverStops | undefined> {
    const sessions = new PoolSessions(
      this.#options,
      this.#operation.poolersOf(stops.map(({ group }) => group)),
    );
    let next: Promise<HandoverStops | undefined>;
    try {
      this.#hold([]);
      const paused = await this.#pause(sessions, await sessions.send("open"));
      if ("text" in paused) {
        this.#decision.resolve(paused);
        return await this.#say("stop", { text: paused.text });
      }
      this.#decision.resolve(null);
      const limitMs = Math.max(0, ...paused.map(({ pooler }) => pooler.settings.maxPauseS * 1000));
      const writable = paused.length === 0 ? Promise.resolve(true) : this.#awaitWrites(stops, limitMs);
      next = this.#go();
      // If the operation's agent dies, Pacemaker still finishes the move.
      await anyTrue([writable, next.then((answer) => answer !== undefined)]);
      this.notes.push(...resumedNotes(await sessions.send("resume", paused)));
    } finally {
      void sessions.send("close");
    }
    return await next;
  }

  async #pause(sessions: PoolSessions, opened: readonly PoolAnswer[]): Promise<PoolAnswer[] | Objection> {
    const { clock } = this.#options;
    const endsAt = clock.monotonicMs() + this.#operation.patienceMs;
    const notes = unpausedNotes(opened);
    for (let pools = opened.filter(canPause); ; ) {
      this.#hold(pools);
      const answers = await sessions.send("pause", pools);
      const failed = answers.filter(({ report }) => !report);
      // Its pause may still take effect.
      void sessions.send("close", failed);
      notes.push(...unpausedNotes(failed));
      pools = answers.filter(canPause);
      const long = longTransactions(pools, this.#operation.choice);
      if (long === null || long.choice === "proceed") {
        this.notes.push(...notes, ...(long ? [`Did not wait for ${long.text}.`] : []));
        return pools;
      }
      await sessions.send("release", pools);
      const isFinal = long.choice === "give-up";
      if (!isFinal) {
        this.#hold(pools, `Waiting for ${long.text}`);
        await this.#watch(sessions, pools, Math.min(endsAt, clock.monotonicMs() + pauseAgainMs));
      }
      if (isFinal || clock.monotonicMs() >= endsAt)
        return {
          isFinal,
          text: `Nothing was stopped, because of ${long.text}. Try again later, or let long transactions fail with the choice "proceed"`,
        };
    }
  }

  /** Clients are served meanwhile. */
  async #watch(sessions: PoolSessions, pools: readonly PoolAnswer[], endsAt: number): Promise<void> {
    const { clock } = this.#options;
    const isBusy = ({ report }: PoolAnswer): boolean => Boolean(report?.transactions?.length);
    for (let busy = pools.filter(isBusy); busy.length > 0 && clock.monotonicMs() < endsAt; ) {
      await new Promise<void>((resolve) => void clock.after(watchEveryMs, resolve));
      this.#hold(pools);
      busy = (await sessions.send("watch", busy)).filter(isBusy);
    }
  }

  async #awaitWrites(stops: Stops, limitMs: number): Promise<boolean> {
    const { isRestart } = this.#operation;
    const pooled = stops.filter(({ group }) => this.#operation.poolersOf([group]).length > 0);
    const answers = pooled.map(async ({ group, to: node }) => {
      if (!canPausePools(this.#options, node)) return false;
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
    return this.#say("go", { text: this.notes.join(" ").slice(0, 1_000) });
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
