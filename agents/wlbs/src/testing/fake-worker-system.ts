/** A stand-in for systemd, whose workers start at once and stop only when the test says so. */
import type { TimerStart } from "@bulkhead/core/wlbs";
import type { TimerFacts, UnitFacts, WorkerSystem } from "../workers/worker-system.ts";

export class FakeWorkerSystem implements WorkerSystem {
  readonly running = new Set<string>();
  readonly dropIns = new Set<string>();
  readonly disabled = new Set<string>();
  readonly missing = new Set<string>();
  readonly #leases = new Set<string>();
  readonly #guards = new Set<string>();
  /** The timers whose service is running. The guard ends it. */
  readonly tasks = new Set<string>();
  /** What every timer reports. */
  readonly timer: TimerFacts = {
    settings: {
      isPersistent: true,
      calendars: ["daily"],
      afterBootMs: null,
      afterStartMs: null,
      intervalMs: null,
    },
    stampAt: null,
    ranMsAgo: null,
    sinceBootMs: 3_600_000,
  };
  isSlowToStop = false;
  /** The next reading shows an exit at a time limit. */
  wasKilled = false;

  hasLease(worker: string): boolean {
    return this.#leases.has(worker) && this.#guards.has(worker);
  }

  installed(): string[] {
    return [...this.dropIns];
  }

  uptimeMs(): number {
    return 0;
  }

  writeLease(worker: string): void {
    this.#leases.add(worker);
  }

  removeLease(worker: string): void {
    this.#leases.delete(worker);
  }

  async read(worker: string): Promise<UnitFacts> {
    const isRunning = this.running.has(worker);
    const { wasKilled } = this;
    this.wasKilled = false;
    return {
      units: [worker],
      missing: this.missing.has(worker) ? worker : null,
      activity: isRunning ? "active" : "inactive",
      isStopped: !isRunning && !this.tasks.has(worker),
      isWorking: worker.endsWith(".timer") ? this.tasks.has(worker) : isRunning,
      wasKilled,
      guard: this.#guards.has(worker) ? "active" : "inactive",
      exits: [],
      ...(worker.endsWith(".timer") && { timer: this.timer }),
    };
  }

  async install(worker: string): Promise<void> {
    this.dropIns.add(worker);
  }

  async uninstall(worker: string): Promise<void> {
    this.dropIns.delete(worker);
  }

  async startGuard(worker: string): Promise<void> {
    if (this.#leases.has(worker)) this.#guards.add(worker);
    else await this.stopGuard(worker);
  }

  async stopGuard(worker: string): Promise<void> {
    this.#guards.delete(worker);
    this.tasks.delete(worker);
    await this.stop(worker);
  }

  async stop(worker: string): Promise<void> {
    if (!this.isSlowToStop) this.running.delete(worker);
  }

  async nextElapse(): Promise<null> {
    return null;
  }

  async start(worker: string, _units: readonly string[], timer: TimerStart | null): Promise<void> {
    if (timer) this.timer.stampAt = timer.stampAt;
    if (this.#guards.has(worker)) this.running.add(worker);
  }

  async disable(worker: string): Promise<void> {
    this.disabled.add(worker);
  }
}
