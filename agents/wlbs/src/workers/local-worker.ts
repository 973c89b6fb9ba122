/** One worker's unit on this host: makes it run while the host has its lease, and confirms that it is stopped otherwise. */
import { errorText } from "@bulkhead/core/fleet";
import {
  afterStop,
  judgeRuns,
  noRuns,
  type RunRecord,
  type WorkerAssignment,
  type WorkerFailure,
  type WorkerView,
} from "@bulkhead/core/wlbs";
import type { ModuleContext } from "@bulkhead/runtime";
import type { UnitFacts, WorkerSystem } from "./worker-system.ts";

/** The pause between two checks. Each starts a program, so a standby checks rarely. */
const pauseMs = { changing: 0, running: 1_000, standby: 5_000 } as const;
/** For a unit whose worker was removed while the agent was down. */
const defaultStopTimeoutS = 5;

export class LocalWorker {
  readonly unit: string;
  readonly #system: WorkerSystem;
  readonly #context: Pick<ModuleContext, "clock" | "log">;
  #assignment: WorkerAssignment | null = null;
  #stopTimeoutS = defaultStopTimeoutS;
  #isGranted = false;
  /** Counts the changes of the grant, so that a check which overlaps one is discarded. */
  #changes = 0;
  #status: "unknown" | "busy" | "stopped" = "unknown";
  #runs: RunRecord = noRuns;
  /** Why the unit cannot even be started here. */
  #obstacle: WorkerFailure | null = null;
  #nextCheckAt = 0;

  constructor(unit: string, system: WorkerSystem, context: Pick<ModuleContext, "clock" | "log">) {
    this.unit = unit;
    this.#system = system;
    this.#context = context;
  }

  get isStopped(): boolean {
    return this.#status === "stopped";
  }

  get isChecked(): boolean {
    return this.#status !== "unknown";
  }

  /** The worker is no longer in the policy. */
  get isRemoved(): boolean {
    return this.#assignment === null;
  }

  get isUnavailable(): boolean {
    return this.#obstacle !== null || this.#context.clock.monotonicMs() < this.#runs.retryAt;
  }

  /** `askedAtUptimeMs` is from before the assignment was requested, so a delay only shortens the lease. */
  assign(assignment: WorkerAssignment | null, askedAtUptimeMs: number): void {
    const wasGranted = this.#isGranted;
    this.#assignment = assignment;
    this.#stopTimeoutS = assignment?.worker.stopTimeoutS ?? this.#stopTimeoutS;
    this.#isGranted = assignment?.role === "run";
    if (this.#isGranted !== wasGranted) {
      this.#context.log.info({ unit: this.unit }, wasGranted ? "stopping a worker" : "starting a worker");
      this.#changes += 1;
      this.#status = "busy";
      this.#runs = afterStop(this.#runs);
      this.#nextCheckAt = 0;
    }
    try {
      if (assignment?.role === "run")
        this.#system.writeLease(this.unit, askedAtUptimeMs + assignment.leaseMs, this.#stopTimeoutS);
      else if (wasGranted) this.#system.removeLease(this.unit);
    } catch (error) {
      this.#noteError(error);
    }
  }

  /** An admin may have repaired the unit. */
  retryNow(): void {
    this.#runs = { ...this.#runs, retryAt: noRuns.retryAt };
    this.#nextCheckAt = 0;
  }

  /** Never rejects. */
  async check(): Promise<void> {
    const { clock } = this.#context;
    if (clock.monotonicMs() < this.#nextCheckAt) return;
    const changes = this.#changes;
    let pause: number = pauseMs.running;
    try {
      const facts = await this.#system.read(this.unit);
      const hindrance = this.isRemoved ? null : await this.#install(facts);
      if (changes !== this.#changes) return;
      this.#obstacle = hindrance;
      pause = await (this.#isGranted ? this.#keepRunning(facts) : this.#keepStopped(facts));
    } catch (error) {
      // One slow answer from systemd, as during a reload, must not move a running worker.
      if (this.#runs.isRunning)
        this.#context.log.warn({ problem: errorText(error) }, "cannot check a worker");
      else this.#noteError(error);
      this.#runs = { ...this.#runs, isRunning: false };
    }
    if (changes === this.#changes) this.#nextCheckAt = clock.monotonicMs() + pause;
  }

  async #install({ units, missing }: UnitFacts): Promise<WorkerFailure | null> {
    try {
      await this.#system.install(this.unit, units);
    } catch (error) {
      return this.#unmanaged(error);
    }
    return missing === null
      ? null
      : { cause: "missing", text: `${missing} is not installed, is masked, or is invalid` };
  }

  async #keepRunning({ guard, units, activity, exits }: UnitFacts): Promise<number> {
    if (this.isUnavailable) return pauseMs.running;
    if (guard !== "active") {
      this.#runs = afterStop(this.#runs);
      if (guard === "inactive") await this.#system.startGuard(this.unit, units, this.#stopTimeoutS);
      return pauseMs.changing;
    }
    const now = this.#context.clock.monotonicMs();
    this.#runs = judgeRuns(this.#runs, { now, unit: this.unit, activity, exits });
    if (this.isUnavailable)
      this.#context.log.warn({ problem: this.#runs.failure?.text }, "a worker keeps failing");
    if (!this.#runs.isStartPending || activity !== "inactive") return pauseMs.running;
    await this.#system.start(this.unit, units);
    return pauseMs.changing;
  }

  async #keepStopped({ guard, units, isStopped }: UnitFacts): Promise<number> {
    this.#status = guard === "inactive" && isStopped ? "stopped" : "busy";
    if (this.isStopped) return pauseMs.standby;
    if (guard === "active") await this.#system.stopGuard(this.unit);
    if (guard === "inactive") await this.#system.startGuard(this.unit, units, this.#stopTimeoutS);
    return pauseMs.changing;
  }

  #unmanaged(error: unknown): WorkerFailure {
    return { cause: "unmanaged", text: `the agent cannot control ${this.unit}: ${errorText(error)}` };
  }

  #noteError(error: unknown): void {
    this.#obstacle = this.#unmanaged(error);
  }

  /** Null for a removed worker. */
  view(): WorkerView | null {
    if (!this.#assignment) return null;
    const { worker, state, owner, role } = this.#assignment;
    const failure = this.#obstacle ?? this.#runs.failure;
    return {
      name: worker.name,
      unit: this.unit,
      state,
      phase: this.#phase(role),
      owner,
      ...(failure && { failure }),
    };
  }

  #phase(role: WorkerAssignment["role"]): WorkerView["phase"] {
    if (role === "run") return this.#runs.isRunning ? "running" : "starting";
    if (this.#status === "busy") return "stopping";
    if (this.isUnavailable) return "failed";
    return this.#status === "unknown" ? "unknown" : role;
  }
}
