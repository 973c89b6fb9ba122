/** A stand-in for systemd, whose workers start at once and stop only when the test says so. */
import type { UnitFacts, WorkerSystem } from "../workers/worker-system.ts";

export class FakeWorkerSystem implements WorkerSystem {
  readonly running = new Set<string>();
  readonly dropIns = new Set<string>();
  readonly disabled = new Set<string>();
  readonly missing = new Set<string>();
  readonly #leases = new Set<string>();
  readonly #guards = new Set<string>();
  isSlowToStop = false;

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
    return {
      units: [worker],
      missing: this.missing.has(worker) ? worker : null,
      activity: isRunning ? "active" : "inactive",
      isStopped: !isRunning,
      guard: this.#guards.has(worker) ? "active" : "inactive",
      exits: [],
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
    if (!this.isSlowToStop) this.running.delete(worker);
  }

  async start(worker: string): Promise<void> {
    if (this.#guards.has(worker)) this.running.add(worker);
  }

  async disable(worker: string): Promise<void> {
    this.disabled.add(worker);
  }
}
