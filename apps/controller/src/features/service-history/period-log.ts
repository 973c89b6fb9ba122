/**
 * Records the states of services as periods. An ongoing period is stored with the time of the latest evidence as its end, so a
 * controller that is killed leaves a gap rather than a state that nobody observed.
 */
import { periodsWithin, type StatePeriod, type TimeRange } from "@bulkhead/core/history";
import type { Service } from "@bulkhead/core/services";
import type { Db, ServicePeriodRow } from "@bulkhead/db";
import type { Clock, Logger } from "@bulkhead/runtime";
import { BatchWriter } from "./batch-writer.ts";

/** How often the end of an ongoing period is stored, and so how much of it a killed controller loses. */
const checkpointMs = { outages: 5_000, all: 60_000 };
/** A longer time between two ticks means that the process was suspended, or that the clock was set. */
const tickGapMsMax = 10_000;
/** Bounds memory while the database is down. */
const unsavedMax = 20_000;
/** Enough for the reports of a whole cluster that precede an outage. */
const recentMax = 64;
const marginMs = 24 * 3_600_000;
const reasonLengthMax = 300;

interface Change {
  id: string;
  at: number;
  /** Null if the service was removed. */
  service: Pick<Service, "state" | "affectsClients" | "reason" | "isNew" | "since"> | null;
}

/** A service's records, as the input for `periodsWithin`. */
interface Records {
  /** When it first served clients; the end of the range if it never has. Earlier time does not count. */
  workedAt: number;
  /** The stored periods, and then their newer versions in memory. */
  periods: StatePeriod[];
}

export interface PeriodLogOptions {
  db: { serviceHistory: Pick<Db["serviceHistory"], "putPeriods" | "periods" | "firstWorked"> };
  clock: Clock;
  log: Logger;
}

export class PeriodLog {
  readonly #options: PeriodLogOptions;
  readonly #writer: BatchWriter;
  /** By service. Their `to` is not maintained: they all last until `#seenAt`. */
  readonly #ongoing = new Map<string, ServicePeriodRow>();
  /** By service: the latest periods that have ended, oldest first. */
  readonly #recent = new Map<string, ServicePeriodRow[]>();
  /** By service and start, oldest first. */
  readonly #unsaved = new Map<string, ServicePeriodRow>();
  readonly #checkpointedMs = { outages: 0, all: 0 };
  #seenAt: number;

  constructor(options: PeriodLogOptions) {
    this.#options = options;
    this.#seenAt = options.clock.nowMs();
    this.#writer = new BatchWriter(options, () => this.#write());
  }

  /** `at` can be in the past, because evidence trails what clients see. */
  changed({ id, at, service }: Change): void {
    this.#advance();
    const last = this.#ongoing.get(id);
    const from = Math.min(Math.max(at, last?.from ?? 0), this.#seenAt);
    if (last) this.#save(last, from);
    this.#ongoing.delete(id);
    const ended = last ? [...(this.#recent.get(id) ?? []), { ...last, to: from }] : [];
    this.#recent.delete(id);
    if (!service) return;
    const { state, affectsClients, reason, isNew, since } = service;
    const row = { service: id, state, affectsClients, reason: reason.slice(0, reasonLengthMax), isNew };
    if (state === "down")
      // Periods are never deleted. The outage overwrites them, and adjacent outages read as one.
      for (const old of ended.filter(({ to }) => to > since))
        this.#save({ ...row, from: Math.max(old.from, since), to: old.to }, old.to);
    else this.#recent.set(id, ended.slice(-recentMax));
    this.#begin({ ...row, from, to: from });
  }

  /** Call this every second. */
  check(): void {
    this.#advance();
    const nowMs = this.#options.clock.monotonicMs();
    for (const kind of ["outages", "all"] as const) {
      if (nowMs - this.#checkpointedMs[kind] < checkpointMs[kind]) continue;
      this.#checkpointedMs[kind] = nowMs;
      for (const period of this.#ongoing.values())
        if (kind === "all" || period.affectsClients) this.#save(period, this.#seenAt);
    }
    this.#writer.check(this.#unsaved.size > 0);
  }

  /** A service's states in the range since it first worked, without gaps. Rejects while the database is down. */
  async between(service: string, from: number, to: number): Promise<StatePeriod[]> {
    const { workedAt = to, periods = [] } = (await this.recorded([service], { from, to })).get(service) ?? {};
    return periodsWithin(periods, { from: Math.max(from, workedAt), to });
  }

  /** Like `between`, but reads beyond both ends, so that an outage that crosses one keeps its whole length. */
  around(service: string, from: number, to: number): Promise<StatePeriod[]> {
    return this.between(service, from - marginMs, Math.min(to + marginMs, this.#options.clock.nowMs()));
  }

  async recorded(services: readonly string[], range: TimeRange): Promise<Map<string, Records>> {
    const { serviceHistory } = this.#options.db;
    this.#advance();
    // Copied before the queries, because a period that is saved meanwhile would be in neither.
    const ongoing = [...this.#ongoing.values()].map((period) => ({ ...period, to: this.#seenAt }));
    const recent = [...this.#unsaved.values(), ...ongoing];
    const [stored, firsts] = await Promise.all([
      serviceHistory.periods(services, range),
      serviceHistory.firstWorked(services),
    ]);
    const byService = new Map(
      services.map((id): [string, Records] => [id, { workedAt: range.to, periods: [] }]),
    );
    for (const { service, from } of [...firsts, ...recent.filter(hasWorked)]) {
      const records = byService.get(service);
      if (records) records.workedAt = Math.min(records.workedAt, from);
    }
    // A service that was removed and deployed again is new again.
    for (const period of [...stored, ...recent])
      if (!period.isNew) byService.get(period.service)?.periods.push(period);
    return byService;
  }

  async close(): Promise<void> {
    this.#advance();
    for (const period of this.#ongoing.values()) this.#save(period, this.#seenAt);
    await this.#writer.close();
  }

  #advance(): void {
    const [before, now] = [this.#seenAt, this.#options.clock.nowMs()];
    this.#seenAt = now;
    if (now >= before && now - before <= tickGapMsMax) return;
    for (const period of this.#ongoing.values()) {
      this.#save(period, before);
      this.#begin({ ...period, from: now });
    }
    this.#recent.clear();
  }

  #begin(period: ServicePeriodRow): void {
    this.#ongoing.set(period.service, period);
    this.#save(period, this.#seenAt);
  }

  #save(period: ServicePeriodRow, to: number): void {
    this.#unsaved.set(`${period.from} ${period.service}`, { ...period, to });
    if (this.#unsaved.size <= unsavedMax) return;
    // Uptime is dropped along with downtime, so that the loss does not skew availability.
    const [oldest = ""] = this.#unsaved.keys();
    this.#unsaved.delete(oldest);
  }

  async #write(): Promise<void> {
    const batch = [...this.#unsaved];
    if (batch.length === 0) return;
    await this.#options.db.serviceHistory.putPeriods(batch.map(([, period]) => period));
    for (const [key, period] of batch) if (this.#unsaved.get(key) === period) this.#unsaved.delete(key);
  }
}

function hasWorked({ state, isNew }: ServicePeriodRow): boolean {
  return !isNew && (state === "up" || state === "degraded");
}
