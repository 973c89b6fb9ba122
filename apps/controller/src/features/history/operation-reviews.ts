/** Holds back a node's "done" until the controller has reviewed the operation's effect. Reviews don't survive a restart. */
import type { PairOperation } from "@bulkhead/core/mscs";
import type { Base } from "../../base/feature.ts";

/** Resolves to why the operation has failed after all, or to null. Never rejects. */
export type Review = () => Promise<string | null>;

interface Entry {
  review: Review;
  settled: Promise<unknown> | null;
  outcome: { failure: string | null; tookMs: number } | null;
}

/** A status report lists at most 16 operations. */
const entriesMax = 1_000;

export class OperationReviews {
  readonly #options: Pick<Base, "clock" | "feed">;
  readonly #entries = new Map<string, Entry>();

  constructor(options: Pick<Base, "clock" | "feed">) {
    this.#options = options;
  }

  /** Call it before the command is sent. */
  add(id: string, review: Review): void {
    this.#entries.set(id, { review, settled: null, outcome: null });
    if (this.#entries.size > entriesMax) this.#entries.delete([...this.#entries.keys()][0] ?? "");
  }

  /** The operation as users see it. */
  shown<Operation extends PairOperation>(act: Operation): Operation {
    const entry = act.state === "done" ? this.#entries.get(act.id) : undefined;
    if (!entry) return act;
    if (!entry.outcome)
      return { ...act, state: "running", endedAt: null, message: "Checking that clients can connect." };
    const { failure, tookMs } = entry.outcome;
    const endedAt = (act.endedAt ?? act.startedAt) + tookMs;
    return failure === null ? act : { ...act, state: "failed", endedAt, message: failure };
  }

  /** Null if the operation needs no review. Otherwise starts it, unless it has begun, and resolves when it is over. */
  settle({ id, state }: PairOperation): Promise<unknown> | null {
    const { clock, feed } = this.#options;
    const entry = state === "done" ? this.#entries.get(id) : undefined;
    if (!entry) return null;
    const startedAt = clock.nowMs();
    entry.settled ??= entry.review().then((failure) => {
      entry.outcome = { failure, tookMs: clock.nowMs() - startedAt };
      feed.notify();
    });
    return entry.settled;
  }
}
