/** The failover history. Both nodes report their recent failovers, the database stores them, and each result is audited once. */
import { type FailoverRecord, fromReported, type MscsStatus, requestedCause } from "@bulkhead/core/mscs";
import type { Db } from "@bulkhead/db";
import { type Clock, createSerialQueue, type Logger } from "@bulkhead/runtime";
import { AttemptLimit } from "../../base/attempt-limit.ts";
import type { Base } from "../../base/feature.ts";
import { byOurClock, pairOperations } from "../../base/reports/pair-operations.ts";
import { joinFailovers } from "./join-failovers.ts";
import { recordOnce } from "./record-once.ts";

/** The number of failovers in the snapshot. `mscs.history` returns all of them. */
const recentMax = 32;
/** A little over a year, so that the same period last year is available for comparison. */
export const retentionMs = 400 * 24 * 3_600_000;
const cleanupIntervalMs = 24 * 3_600_000;

export interface FailoverHistoryOptions extends Pick<Base, "fleetCache" | "live"> {
  db: Pick<Db, "mscs" | "change">;
  clock: Clock;
  log: Logger;
}

export class FailoverHistory {
  readonly #options: FailoverHistoryOptions;
  readonly #limit: AttemptLimit;
  readonly #mutex = createSerialQueue();
  readonly #pairs = new Map<string, FailoverRecord[]>();
  /** The last record written for each `pair id`, so that an unchanged report causes no write. */
  readonly #written = new Map<string, string>();
  #forgottenMs = Number.NEGATIVE_INFINITY;

  constructor(options: FailoverHistoryOptions) {
    this.#options = options;
    this.#limit = new AttemptLimit(options.clock, { attempts: 60, windowMs: 60_000 });
  }

  /** Loads a pair's stored failovers. */
  async open(pair: string): Promise<void> {
    const query = { pair, group: null, before: null, limit: recentMax };
    this.#pairs.set(pair, await this.#options.db.mscs.failovers(query));
  }

  /** Newest first, at most 32. */
  recent(pair: string): readonly FailoverRecord[] {
    return this.#pairs.get(pair) ?? [];
  }

  /** Call this with every status report from a pair's node. */
  seen(node: string, status: MscsStatus): void {
    const { cluster } = status;
    const known = this.#pairs.get(cluster) ?? [];
    const joined = joinFailovers(known, this.#withRequesters(node, status));
    this.#pairs.set(cluster, joined.slice(0, recentMax));
    for (const record of joined) this.#keep(node, cluster, record);
  }

  /** Waits for pending writes. */
  async settled(): Promise<void> {
    await this.#mutex.idle();
  }

  #withRequesters(node: string, { failovers, view }: MscsStatus): FailoverRecord[] {
    const { fleetCache, live } = this.#options;
    const records = failovers.map(fromReported);
    const policy = fleetCache.policyOf(node);
    if (policy?.service !== "mscs") return records;
    const pair = { policy: policy.mscs, view, operations: pairOperations(policy.mscs, live) };
    return records.map((record) => ({
      ...record,
      ...requestedCause(byOurClock(record, live.get(node)), pair),
    }));
  }

  #keep(node: string, pair: string, record: FailoverRecord): void {
    // An idle pair can report failovers beyond the retention period, which would be audited again after each cleanup.
    if (record.startedAt < this.#options.clock.nowMs() - retentionMs) return;
    const key = `${pair} ${record.id}`;
    const text = JSON.stringify(record);
    if (this.#written.get(key) === text) return;
    this.#written.set(key, text);
    this.#mutex
      .run(() => this.#write(node, pair, record))
      .catch((error: unknown) => {
        this.#written.delete(key);
        this.#options.log.error({ pair, err: error }, "could not store a failover");
      });
  }

  async #write(node: string, pair: string, record: FailoverRecord): Promise<void> {
    const { db, clock } = this.#options;
    await this.#forget();
    const isTold = record.endedAt === null || !this.#limit.allows(pair);
    if (isTold) return await db.mscs.noteFailover(pair, record);
    const event = { at: clock.nowMs(), ...failoverEvent(node, pair, record) };
    if (await recordOnce(db, event, (mscs) => mscs.endFailover(pair, record))) return;
    await db.mscs.noteFailover(pair, record);
  }

  async #forget(): Promise<void> {
    const { db, clock } = this.#options;
    if (clock.monotonicMs() - this.#forgottenMs < cleanupIntervalMs) return;
    this.#forgottenMs = clock.monotonicMs();
    this.#written.clear();
    await db.mscs.forgetBefore(clock.nowMs() - retentionMs);
  }
}

function failoverEvent(node: string, pair: string, record: FailoverRecord) {
  const { id, group, cause, detail, by = null, from, to, startedAt, endedAt, outcome } = record;
  return {
    actor: { kind: "node" as const, id: node, name: node },
    action: "mscs.failover",
    object: { kind: "group", name: group },
    outcome: outcome === "failed" ? ("failed" as const) : ("done" as const),
    detail: {
      cluster: pair,
      id,
      cause,
      said: detail,
      ...(by === null ? {} : { by }),
      from,
      to,
      state: outcome,
      startedAt: new Date(startedAt).toISOString(),
      tookMs: endedAt === null ? null : endedAt - startedAt,
    },
  };
}
