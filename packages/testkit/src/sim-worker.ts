/** One worker's unit on a simulated host: the agent's part, and the guard, which stops the unit without the agent. */
import { workerAssignments } from "@bulkhead/core/wlbs";
import type { SimHost } from "./wlbs-host.ts";
import type { WlbsLab } from "./wlbs-lab.ts";

const PERIOD_MS = 250;

export class SimWorker {
  readonly host: SimHost;
  isUnavailable = false;
  readonly #lab: WlbsLab;
  readonly #unit: string;
  #leaseUntil = Number.NEGATIVE_INFINITY;
  /** How long the current run takes to stop. */
  #stopMs = 0;

  constructor(lab: WlbsLab, host: SimHost, unit: string) {
    this.host = host;
    this.#lab = lab;
    this.#unit = unit;
    lab.clock.after(lab.random.next() * PERIOD_MS, () => this.#exchange());
  }

  /** Includes the time in which the unit stops. */
  get isRunning(): boolean {
    return this.#lab.clock.now() < this.#leaseUntil + this.#stopMs;
  }

  losePower(): void {
    this.host.crash();
    this.#leaseUntil = Number.NEGATIVE_INFINITY;
  }

  #exchange(): void {
    const { host } = this;
    const { clock, random } = this.#lab;
    clock.after(PERIOD_MS, () => this.#exchange());
    if (!host.alive || host.frozen) return;
    const now = clock.now();
    const idle = this.isRunning ? [] : [this.#unit];
    host.feed({ kind: "workers", now: 0, idle, unavailable: this.isUnavailable ? [this.#unit] : [] });
    const own = workerAssignments(host.state, host.clock.now()).find(
      ({ worker }) => worker.unit === this.#unit,
    );
    if (own?.role !== "run") this.#leaseUntil = Math.min(this.#leaseUntil, now);
    else if (now < this.#leaseUntil || !this.isRunning) {
      if (!this.isRunning)
        this.#stopMs = own.worker.stopTimeoutS * 1_000 * (random.chance(0.7) ? 1 : random.next());
      this.#leaseUntil = now + own.leaseMs;
    }
  }
}
