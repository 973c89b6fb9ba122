/**
 * Runs this host's workers as the state machine assigns them. The leases have a loop of their own, so that a slow systemd doesn't
 * let them expire.
 */
import type { WlbsPolicy, WlbsStatus, WorkerAssignment, WorkerReport } from "@bulkhead/core/wlbs";
import {
  createSerialQueue,
  type ModuleContext,
  sleep,
  startTaskLoop,
  type TaskLoop,
} from "@bulkhead/runtime";
import { LocalWorker } from "./local-worker.ts";
import type { WorkerSystem } from "./worker-system.ts";

const periodMs = 250;

type Context = Pick<ModuleContext, "clock" | "log" | "onStatus">;

export class WorkerRunner {
  readonly #context: Context;
  readonly #system: WorkerSystem;
  readonly #ask: (report: WorkerReport) => Promise<WorkerAssignment[]>;
  /** By unit. */
  readonly #workers = new Map<string, LocalWorker>();
  #loops: { leases: TaskLoop; units: TaskLoop } | null = null;
  readonly #exchanges = createSerialQueue();
  #hasAssignments = false;
  #isLeaving = false;
  #lastViews = "";

  constructor(
    context: Context,
    system: WorkerSystem,
    ask: (report: WorkerReport) => Promise<WorkerAssignment[]>,
  ) {
    this.#context = context;
    this.#system = system;
    this.#ask = ask;
  }

  /** Costs nothing on a host that has never had a worker. */
  use({ workers }: Pick<WlbsPolicy, "workers">): void {
    if (this.#loops) return;
    for (const unit of this.#system.installed()) this.#add(unit);
    if (!workers && this.#workers.size === 0) return;
    const { clock, log } = this.#context;
    const loop = (name: string, run: () => Promise<void>): TaskLoop =>
      startTaskLoop({ name, clock, log, periodMs, run });
    this.#loops = {
      leases: loop("wlbs-worker-leases", () => this.#renew()),
      units: loop("wlbs-worker-units", () => this.#checkUnits()),
    };
  }

  status(): Pick<WlbsStatus, "workers"> {
    const views = [...this.#workers.values()].flatMap((worker) => worker.view() ?? []);
    return views.length > 0 ? { workers: views.sort((a, b) => (a.name < b.name ? -1 : 1)) } : {};
  }

  /** Brings the assignments in `status` up to date after a command. */
  async refresh(): Promise<void> {
    if (this.#loops) await this.#renew();
  }

  /** Ends the backoff of the workers that have failed here. */
  retryNow(): void {
    for (const worker of this.#workers.values()) worker.retryNow();
  }

  /** Hands the workers over before the agent exits. After `limitMs`, the guards finish the stop, and the other hosts wait for them. */
  async leave(limitMs: number): Promise<void> {
    const { clock } = this.#context;
    if (!this.#loops) return;
    this.#isLeaving = true;
    const isStopped = (): boolean => [...this.#workers.values()].every((worker) => worker.isStopped);
    for (const end = clock.monotonicMs() + limitMs; !isStopped() && clock.monotonicMs() < end;)
      await sleep(clock, 50);
    await Promise.all(Object.values(this.#loops).map((loop) => loop.stop()));
    await this.#renew();
  }

  /** The other hosts keep running the workers, so the units must not start here at the next boot. */
  async release(limitMs: number): Promise<void> {
    await this.leave(limitMs);
    for (const unit of this.#system.installed()) {
      await this.#system.disable(unit);
      await this.#system.uninstall(unit);
    }
  }

  #add(unit: string): void {
    if (!this.#workers.has(unit)) this.#workers.set(unit, new LocalWorker(unit, this.#system, this.#context));
  }

  /** One exchange at a time, because each report must account for the previous answer. */
  #renew(): Promise<void> {
    return this.#exchanges.run(() => this.#exchangeOnce());
  }

  async #exchangeOnce(): Promise<void> {
    const all = [...this.#workers.values()];
    // A removed unit may be the former unit of any worker.
    const hasLeftovers = all.some((worker) => worker.isRemoved);
    const askedAt = this.#system.uptimeMs();
    const assignments = await this.#ask({
      idle: all.flatMap(({ unit, isStopped }) => (isStopped && !hasLeftovers ? [unit] : [])),
      unavailable: all.flatMap(({ unit, isUnavailable }) => (isUnavailable || this.#isLeaving ? [unit] : [])),
      timers: {
        lastRuns: all.flatMap(({ unit, lastRunAt: at }) => (at === null ? [] : { unit, at })),
        wallMs: this.#context.clock.nowMs(),
      },
    }).catch(() => null);
    // Without the driver, the leases expire.
    if (!assignments) return;
    for (const { worker } of assignments) this.#add(worker.unit);
    for (const local of this.#workers.values())
      local.assign(assignments.find(({ worker }) => worker.unit === local.unit) ?? null, askedAt);
    if (this.#isLeaving) for (const local of this.#workers.values()) local.stopFinishing();
    this.#hasAssignments = true;
    if (this.#reportChange()) this.#loops?.units.nudge();
  }

  async #checkUnits(): Promise<void> {
    if (!this.#hasAssignments) return;
    const all = [...this.#workers.values()];
    // A removed timer and its successor may share a service, whose drop-in must not change while it runs.
    const removed = all.filter((worker) => worker.isRemoved);
    const due = removed.length > 0 ? all.filter((worker) => worker.isRemoved || worker.isChecked) : all;
    await Promise.all(due.map((worker) => worker.check()));
    for (const worker of removed.filter(({ isStopped }) => isStopped)) {
      await this.#system.uninstall(worker.unit);
      if (worker.isRemoved) this.#workers.delete(worker.unit);
    }
    if (this.#reportChange()) this.#loops?.leases.nudge();
  }

  #reportChange(): boolean {
    const views = JSON.stringify(this.status());
    if (views === this.#lastViews) return false;
    this.#lastViews = views;
    this.#context.onStatus();
    return true;
  }
}
