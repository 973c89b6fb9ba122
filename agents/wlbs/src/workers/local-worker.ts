/** One worker's unit on this host: makes it run or finish while the host has its lease, and confirms that it is stopped otherwise. */
import { errorText } from "@bulkhead/core/fleet";
import {
  afterStop,
  judgeRuns,
  noRuns,
  type RunRecord,
  type WorkerAssignment,
  type WorkerFailure,
  type WorkerView,
  workerFinishMaxMs,
} from "@bulkhead/core/wlbs";
import type { ModuleContext } from "@bulkhead/runtime";
import { TimerSchedule } from "./timer-schedule.ts";
import type { UnitFacts, WorkerSystem } from "./worker-system.ts";

/** The pause between two checks. Each starts a program, so a standby checks rarely. */
const pauseMs = { changing: 0, finishing: 500, running: 1_000, standby: 5_000 } as const;
/** For a unit whose worker was removed while the agent was down. */
const defaultStopTimeoutS = 5;

export class LocalWorker {
  readonly unit: string;
  readonly #system: WorkerSystem;
  readonly #context: Pick<ModuleContext, "clock" | "log">;
  readonly #schedule: TimerSchedule;
  /** In epoch ms. */
  #grantedAt = 0;
  #assignment: WorkerAssignment | null = null;
  #stopTimeoutS = defaultStopTimeoutS;
  #isGranted = false;
  /** Set while the unit may finish its work. */
  #finishUntil: number | null = null;
  /** The unit has had the grant since it was last confirmed to be stopped. */
  #hasWorked = false;
  #cutOff: WorkerView["cutOff"];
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
    this.#schedule = new TimerSchedule(system, context.clock);
  }

  /** When a timer last ran on this host, in epoch ms. */
  get lastRunAt(): number | null {
    return this.#schedule.lastRunAt;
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

  /** The agent is about to exit, so the lease cannot last. */
  stopFinishing(): void {
    if (this.#finishUntil === null) return;
    this.#finishUntil = null;
    this.#nextCheckAt = 0;
    this.#removeLease();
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
      this.#finishUntil = wasGranted ? this.#context.clock.monotonicMs() + workerFinishMaxMs : null;
      this.#hasWorked = true;
      if (this.#isGranted) [this.#cutOff, this.#grantedAt] = [undefined, this.#context.clock.nowMs()];
    }
    if (assignment?.role !== "finish") this.stopFinishing();
    if (!assignment || (!this.#isGranted && this.#finishUntil === null)) return;
    try {
      this.#system.writeLease(this.unit, askedAtUptimeMs + assignment.leaseMs, this.#stopTimeoutS);
    } catch (error) {
      this.#noteError(error);
    }
  }

  #removeLease(): void {
    try {
      this.#system.removeLease(this.unit);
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
      if (facts.timer) this.#schedule.observe(facts.timer);
      const hindrance = this.isRemoved ? null : await this.#install(facts);
      if (changes !== this.#changes) return;
      this.#obstacle = hindrance;
      if (this.#isGranted) pause = await this.#keepRunning(facts);
      else pause = await ((await this.#letFinish(facts)) ? pauseMs.finishing : this.#keepStopped(facts));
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

  async #keepRunning({ guard, units, activity, exits, timer }: UnitFacts): Promise<number> {
    if (this.isUnavailable) return pauseMs.running;
    if (guard !== "active") {
      this.#runs = afterStop(this.#runs);
      if (guard === "inactive") await this.#system.startGuard(this.unit, units, this.#stopTimeoutS);
      return pauseMs.changing;
    }
    const { clock } = this.#context;
    const history = { sharedRunAt: this.#assignment?.lastRunAt ?? null, grantedAt: this.#grantedAt };
    const start = timer && activity === "inactive" ? await this.#schedule.plan(timer, history) : null;
    if (!this.#isGranted) return pauseMs.changing;
    // The agent stands in for a timer that would fire too early.
    const isWaiting = start !== null && start.at > clock.nowMs();
    const seen = { now: clock.monotonicMs(), unit: this.unit, exits };
    this.#runs = judgeRuns(this.#runs, { ...seen, activity: isWaiting ? "active" : activity });
    if (this.isUnavailable)
      this.#context.log.warn({ problem: this.#runs.failure?.text }, "a worker keeps failing");
    if (!this.#runs.isStartPending || activity !== "inactive") return pauseMs.running;
    await this.#system.start(this.unit, units, start);
    return pauseMs.changing;
  }

  /** Returns false once the guard must take over. */
  async #letFinish(facts: UnitFacts): Promise<boolean> {
    const { guard, activity, isWorking } = facts;
    const isInTime = this.#finishUntil !== null && this.#context.clock.monotonicMs() < this.#finishUntil;
    const mayFinish = isInTime && guard === "active" && (isWorking || activity !== "inactive");
    const isTimer = this.unit.endsWith(".timer");
    // A service is asked to stop either way, but a task gets a signal only from a limit.
    if (facts.wasKilled || (isTimer && isWorking && !mayFinish)) this.#noteCutOff(facts);
    if (!mayFinish) this.stopFinishing();
    else if (activity !== "inactive") await this.#system.stop(this.unit);
    return mayFinish;
  }

  #noteCutOff({ units }: UnitFacts): void {
    if (!this.#hasWorked || this.#cutOff) return;
    const { clock, log } = this.#context;
    const text = `${units.at(-1)} reached a time limit, and was killed with its work unfinished`;
    this.#cutOff = { at: clock.nowMs(), text };
    log.warn({ unit: this.unit }, text);
  }

  async #keepStopped({ guard, units, isStopped }: UnitFacts): Promise<number> {
    this.#status = guard === "inactive" && isStopped ? "stopped" : "busy";
    if (this.isStopped) this.#hasWorked = false;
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
      ...(this.#finishUntil !== null && { isFinishing: true }),
      ...(this.#cutOff && { cutOff: this.#cutOff }),
    };
  }

  #phase(role: WorkerAssignment["role"]): WorkerView["phase"] {
    if (role === "run") return this.#runs.isRunning ? "running" : "starting";
    if (this.#status === "busy") return "stopping";
    if (this.isUnavailable) return "failed";
    if (this.#status === "unknown") return "unknown";
    return role === "finish" ? "standby" : role;
  }
}
