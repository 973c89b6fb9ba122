/** Holds back a node's "done" until the controller has seen and reviewed the operation's effect. Reviews don't survive a restart. */
import { unconfirmedText } from "@bulkhead/core/evidence";
import type { PairOperation } from "@bulkhead/core/mscs";
import type { Base } from "../../base/feature.ts";
import type { Receipt } from "../../base/reports/live-fleet.ts";
import type { Confirmations } from "../nodes/confirmations.ts";

/** Resolves to why the operation has failed after all, or to null. Never rejects. */
export type Review = () => Promise<string | null>;

interface Options extends Pick<Base, "clock" | "feed"> {
  confirmations: Pick<Confirmations, "confirm">;
}

type Correction = Pick<PairOperation, "state" | "message" | "isUnconfirmed">;

interface Entry {
  review: Review | null;
  settled: Promise<unknown> | null;
  outcome: { correction: Correction | null; tookMs: number } | null;
}

/** A status report lists at most 16 operations. */
const entriesMax = 1_000;

export class OperationReviews {
  readonly #options: Options;
  readonly #entries = new Map<string, Entry>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Call it before the command is sent. `review` runs once the reports show the operation's end. */
  add(id: string, review: Review | null): void {
    this.#entries.set(id, { review, settled: null, outcome: null });
    if (this.#entries.size > entriesMax) this.#entries.delete([...this.#entries.keys()][0] ?? "");
  }

  /** The operation as users see it. */
  shown<Operation extends PairOperation>(act: Operation): Operation {
    const entry = act.state === "done" ? this.#entries.get(act.id) : undefined;
    if (!entry) return act;
    if (!entry.outcome) {
      const message = entry.review
        ? "Checking that clients can connect."
        : "Waiting for the nodes to report the result.";
      return { ...act, state: "running", endedAt: null, message };
    }
    const { correction, tookMs } = entry.outcome;
    return correction ? { ...act, ...correction, endedAt: (act.endedAt ?? act.startedAt) + tookMs } : act;
  }

  /** Null if the operation needs no review. Otherwise starts it, unless it has begun, and resolves when it is over. */
  settle({ id, state }: PairOperation, receipt: Receipt): Promise<unknown> | null {
    const { clock, feed } = this.#options;
    const entry = state === "done" ? this.#entries.get(id) : undefined;
    if (!entry) return null;
    const startedAt = clock.nowMs();
    entry.settled ??= this.#correct(entry, { ...receipt, operation: id }).then((correction) => {
      entry.outcome = { correction, tookMs: clock.nowMs() - startedAt };
      feed.notify();
    });
    return entry.settled;
  }

  async #correct({ review }: Entry, receipt: Receipt): Promise<Correction | null> {
    const confirmation = await this.#options.confirmations.confirm(receipt);
    if (confirmation.state === "unconfirmed")
      return { state: "timeout", message: unconfirmedText(confirmation.node), isUnconfirmed: true };
    const failure = (await review?.()) ?? null;
    return failure === null ? null : { state: "failed", message: failure };
  }
}
