/**
 * Audits the result of each operation on a pair once, attributed to the person who started it. This includes operations started on a
 * node or by its policy.
 */
import type { AuditOutcome } from "@bulkhead/core/audit";
import type { MscsStatus, PairOperation } from "@bulkhead/core/mscs";
import type { Db } from "@bulkhead/db";
import { type Clock, createSerialQueue, type Logger } from "@bulkhead/runtime";
import { AttemptLimit } from "../../base/attempt-limit.ts";
import type { LiveFleet, Receipt } from "../../base/reports/live-fleet.ts";
import { receiptOfReport } from "../../base/reports/receipts.ts";
import type { OperationReviews } from "./operation-reviews.ts";
import { recordOnce } from "./record-once.ts";

export interface OperationLogOptions {
  db: Pick<Db, "mscs" | "change">;
  reviews: Pick<OperationReviews, "settle" | "shown">;
  live: LiveFleet;
  clock: Clock;
  log: Logger;
}

/** The number of audited operation IDs to remember. A status report lists at most 16. */
const auditedMax = 1_000;

const outcomes: Record<Exclude<PairOperation["state"], "running">, AuditOutcome> = {
  done: "done",
  refused: "refused",
  failed: "failed",
  timeout: "failed",
};

export class OperationLog {
  readonly #options: OperationLogOptions;
  readonly #limit: AttemptLimit;
  readonly #mutex = createSerialQueue();
  readonly #told = new Set<string>();

  constructor(options: OperationLogOptions) {
    this.#options = options;
    this.#limit = new AttemptLimit(options.clock, { attempts: 60, windowMs: 60_000 });
  }

  /** Call this with every status report from a pair's node. */
  seen(node: string, { cluster, acts }: MscsStatus): void {
    const receipt = receiptOfReport(this.#options.live, node);
    for (const act of acts) this.ended({ pair: cluster, node, act }, receipt);
  }

  /** Also called with a node's immediate response. Ignores running operations. */
  ended(row: { pair: string; node: string; act: PairOperation }, receipt: Receipt): void {
    const { act, node } = row;
    const key = `${node} ${act.id}`;
    const { reviews } = this.#options;
    const review = reviews.settle(act, receipt);
    if (act.state === "running" || this.#told.has(key) || !this.#limit.allows(node)) return;
    this.#told.add(key);
    if (this.#told.size > auditedMax) this.#told.delete([...this.#told][0] ?? "");
    const tell = () =>
      this.#mutex.run(() => {
        const shown = reviews.shown(act);
        return this.#tell({ ...row, act: shown }, outcomes[shown.state as keyof typeof outcomes]);
      });
    (review?.then(tell) ?? tell()).catch((error: unknown) => {
      this.#told.delete(key);
      this.#options.log.error({ node, err: error }, "could not audit the result of a command");
    });
  }

  /** Waits for pending writes. */
  async settled(): Promise<void> {
    await this.#mutex.idle();
  }

  async #tell(row: { pair: string; node: string; act: PairOperation }, outcome: AuditOutcome): Promise<void> {
    const { db, clock } = this.#options;
    const { node } = row;
    const begun = await db.mscs.act(row.act.id);
    // Both nodes take part in evict and rebuild. Only the node recorded at the start reports the result.
    if (begun && begun.node !== node) return;
    // The event is in a person's name, so the node reports only the result and cannot change what was commanded.
    const pair = begun?.pair ?? row.pair;
    const act = begun ? { ...row.act, order: begun.act.order, by: begun.act.by } : row.act;
    const actor = begun?.actor ?? { kind: "node" as const, id: node, name: node };
    const event = { at: clock.nowMs(), actor, outcome, ...resultEvent({ pair, node, act }) };
    await recordOnce(db, event, (mscs) => mscs.endAct({ pair, node, act }));
  }
}

function resultEvent({ pair, node, act }: { pair: string; node: string; act: PairOperation }) {
  const { id, order, by, state, startedAt, endedAt, message, steps } = act;
  return {
    action: `mscs.${order.verb}`,
    object: {
      kind: order.object.kind === "pair" ? "mscs-cluster" : order.object.kind,
      name: order.object.name,
    },
    detail: {
      phase: "end",
      cluster: pair,
      node,
      id,
      by,
      state,
      message,
      tookMs: endedAt === null ? null : endedAt - startedAt,
      steps: steps.map(({ text }) => text),
    },
  };
}
