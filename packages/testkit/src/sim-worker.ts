/** One worker's unit on a simulated host: the agent's part, and the guard, which stops the unit without the agent. */
import { workerAssignments } from "@bulkhead/core/wlbs";
import type { SimHost } from "./wlbs-host.ts";
import type { WlbsLab } from "./wlbs-lab.ts";

const PERIOD_MS = 250;

export class SimWorker {
  readonly host: SimHost;
  isUnavailable = false;
  /** How long the unit needs to finish its work once it is asked to stop. Null for about the stop timeout. */
  workMs: number | null = null;
  /** Makes the unit a persistent timer that is due at each multiple of this. */
  periodMs: number | null = null;
  /** The number of each period in which the timer has run here. */
  readonly runs: number[] = [];
  /** The timer's stamp file. */
  #stampAt: number | null = null;
  readonly #lab: WlbsLab;
  readonly #unit: string;
  #leaseUntil = Number.NEGATIVE_INFINITY;
  #stopTimeoutMs = 0;
  /** How long the current run takes to stop. */
  #stopMs = 0;
  #askedToStopAt = Number.POSITIVE_INFINITY;

  constructor(lab: WlbsLab, host: SimHost, unit: string) {
    this.host = host;
    this.#lab = lab;
    this.#unit = unit;
    lab.clock.after(lab.random.next() * PERIOD_MS, () => this.#exchange());
  }

  /** Includes the time in which the unit stops. */
  get isRunning(): boolean {
    return this.#lab.clock.now() < Math.min(this.#finishedAt, this.#leaseUntil + this.#stopTimeoutMs);
  }

  /** Whether the guard ended the last run before its work was done. */
  get wasKilled(): boolean {
    return !this.isRunning && this.#leaseUntil + this.#stopTimeoutMs < this.#finishedAt;
  }

  get #finishedAt(): number {
    return Math.min(this.#askedToStopAt, this.#leaseUntil) + (this.workMs ?? this.#stopMs);
  }

  losePower(): void {
    this.host.crash();
    this.#leaseUntil = Number.NEGATIVE_INFINITY;
  }

  #runIfDue(now: number): void {
    if (this.periodMs === null) return;
    const period = Math.floor(now / this.periodMs);
    if (this.#stampAt !== null && this.#stampAt >= period * this.periodMs) return;
    this.#stampAt = Math.ceil(now);
    this.runs.push(period);
  }

  #exchange(): void {
    const { host } = this;
    const { clock, random } = this.#lab;
    clock.after(PERIOD_MS, () => this.#exchange());
    if (!host.alive || host.frozen) return;
    const now = clock.now();
    const idle = this.isRunning ? [] : [this.#unit];
    const lastRuns = this.#stampAt === null ? [] : [{ unit: this.#unit, at: this.#stampAt }];
    const unavailable = this.isUnavailable ? [this.#unit] : [];
    host.feed({ kind: "workers", now: 0, idle, unavailable, timers: { lastRuns, wallMs: now } });
    const own = workerAssignments(host.state, host.clock.now()).find(
      ({ worker }) => worker.unit === this.#unit,
    );
    if (own?.role === "run" && !this.isRunning) {
      this.#stopTimeoutMs = own.worker.stopTimeoutS * 1_000;
      this.#stopMs = this.#stopTimeoutMs * (random.chance(0.7) ? 1 : random.next());
      this.#askedToStopAt = Number.POSITIVE_INFINITY;
      this.#leaseUntil = now + own.leaseMs;
      if (this.periodMs !== null) this.#stampAt = own.lastRunAt ?? Math.ceil(now);
    }
    if (own?.role === "run") this.#runIfDue(now);
    if (own?.role !== "run") this.#askedToStopAt = Math.min(this.#askedToStopAt, now);
    // A guard that has begun to stop the unit ignores a new lease.
    if (now < this.#leaseUntil) this.#leaseUntil = now + (own?.leaseMs ?? 0);
  }
}
