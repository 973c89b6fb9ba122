/**
 * The main thread's proxy for the driver's worker thread. A thread that dies or hangs is terminated, reported and
 * restarted with the same configuration. Meanwhile the kernel lease expires automatically, so no bucket has two
 * owners, and existing connections keep working.
 */
import { Worker } from "node:worker_threads";
import { backoffMs, errorText } from "@bulkhead/core/fleet";
import {
  type DataPlane,
  type DesiredState,
  type Echoes,
  type HostVerb,
  type RuleTarget,
  type RuleVerb,
  timingOf,
  type WorkerAssignment,
  type WorkerReport,
} from "@bulkhead/core/wlbs";
import { type Clock, type Logger, startTaskLoop, type TaskLoop } from "@bulkhead/runtime";
import type {
  CommandReply,
  ConnectionCounts,
  Driver,
  DriverConfig,
  DriverListener,
  KernelSample,
  MainThreadEvent,
} from "./driver-types.ts";
import type { CallName, FromThread, ToThread } from "./thread-messages.ts";

const pingIntervalMs = 1_000;
/** A thread may be unresponsive for as long as the cluster waits for a stuck host. This is the pre-policy default. */
const defaultTimeoutMs = 5_000;
/** Startup takes much longer than a ping, and restarting would not help on a slow machine. */
const startupTimeoutFactor = 12;
/** Restart delay: doubles while threads keep dying, and resets after a minute without a failure. */
const restartMs = { min: 100, max: 5_000, stable: 60_000 } as const;
const reapplyDelayMs = 1_000;
/**
 * The driver needs about 10 MB of heap in a full cluster. Exceeding this limit indicates a bug, and kills the
 * thread rather than the machine.
 */
const heapLimits = { maxOldGenerationSizeMb: 48, maxYoungGenerationSizeMb: 2 } as const;

export interface DriverThreadOptions {
  /** The thread's entry point (`thread-program.ts`). */
  program: URL;
  node: string;
  clock: Clock;
  log: Logger;
  /** Returns an incarnation number that this host has never used. */
  nextIncarnation(): number;
  /** The persisted desired state, from which a new thread resumes. */
  wanted(): DesiredState | null;
  /** Receives the kernel thread ID, so that the thread's priority can be raised. */
  onThread(tid: number): void;
  /** Called when a replacement thread has its configuration but no probe results yet. */
  onReplaced(): void;
}

interface PendingCall {
  resolve(result: unknown): void;
  reject(error: Error): void;
}

export class DriverThread implements Driver {
  readonly #options: DriverThreadOptions;
  readonly #listener: DriverListener;
  readonly #watchdog: TaskLoop;
  readonly #pending = new Map<number, PendingCall>();
  #worker: Worker | null = null;
  #config: DriverConfig | null = null;
  #callCount = 0;
  #missedPings = 0;
  #timeoutMs = defaultTimeoutMs;
  #isReady = false;
  #startedAt = 0;
  #restartDelayMs: number = restartMs.min;
  #problem: string | null = null;
  #isClosed = false;

  constructor(options: DriverThreadOptions, listener: DriverListener) {
    this.#options = options;
    this.#listener = listener;
    const { clock, log } = options;
    this.#start();
    const run = async (): Promise<void> => this.#checkLiveness();
    this.#watchdog = startTaskLoop({ name: "wlbs-driver-watch", clock, log, periodMs: pingIntervalMs, run });
  }

  /** Why there is no thread, or why it was replaced in the last minute; null if healthy. */
  get problem(): string | null {
    return this.#problem;
  }

  /** False between a thread's exit and its restart. */
  get isRunning(): boolean {
    return this.#worker !== null;
  }

  async apply(config: DriverConfig): Promise<void> {
    this.#timeoutMs = timingOf([config.policy]).stuckMs;
    await this.#call("apply", config);
    this.#config = config;
  }

  command(verb: HostVerb, deadlineMs: number | null): Promise<CommandReply> {
    return this.#call("command", verb, deadlineMs) as Promise<CommandReply>;
  }

  ruleCommand(verb: RuleVerb, target: RuleTarget): Promise<CommandReply> {
    return this.#call("ruleCommand", verb, target) as Promise<CommandReply>;
  }

  async dispatch(event: MainThreadEvent): Promise<void> {
    await this.#call("dispatch", event);
  }

  assignWorkers(report: WorkerReport): Promise<WorkerAssignment[]> {
    return this.#call("assignWorkers", report) as Promise<WorkerAssignment[]>;
  }

  sample(isAtRest = false): Promise<KernelSample | null> {
    return this.#call("sample", isAtRest) as Promise<KernelSample | null>;
  }

  testLink(addresses: readonly string[]): Promise<Echoes[]> {
    return this.#call("testLink", addresses) as Promise<Echoes[]>;
  }

  async report(): Promise<void> {
    await this.#call("report");
  }

  plane(): Promise<DataPlane | null> {
    return this.#call("plane") as Promise<DataPlane | null>;
  }

  async counted(counted: ConnectionCounts): Promise<void> {
    await this.#call("counted", counted);
  }

  leave(): Promise<void> {
    return this.#shutDown("leave");
  }

  release(): Promise<void> {
    return this.#shutDown("release");
  }

  async #shutDown(name: "leave" | "release"): Promise<void> {
    try {
      await this.#call(name);
    } finally {
      this.#isClosed = true;
      await this.#watchdog.stop();
      await this.#worker?.terminate();
    }
  }

  #call(name: CallName, ...args: unknown[]): Promise<unknown> {
    const worker = this.#worker;
    if (!worker) return Promise.reject(new Error(this.#problem ?? "The driver has stopped."));
    this.#callCount += 1;
    const id = this.#callCount;
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
      worker.postMessage({ kind: "call", id, name, args } satisfies ToThread);
    });
  }

  #start(): void {
    const { program, node, nextIncarnation, clock } = this.#options;
    this.#missedPings = 0;
    this.#isReady = false;
    this.#startedAt = clock.monotonicMs();
    const worker = new Worker(program, {
      workerData: { node, incarnation: nextIncarnation() },
      resourceLimits: heapLimits,
    });
    let reason = "it quit unexpectedly";
    this.#worker = worker;
    worker.on("message", (message: FromThread) => this.#onMessage(message));
    worker.on("error", (error) => {
      reason = errorText(error);
    });
    worker.on("exit", () => this.#onExit(worker, reason));
  }

  #onMessage(message: FromThread): void {
    if (message.kind === "status") this.#listener.onStatus(message.status);
    else if (message.kind === "remember") this.#listener.onPersist(message.wanted);
    else if (message.kind === "lastCount") this.#listener.onFinalCounters(message.observation);
    else if (message.kind === "request") this.#listener.onRequest(message.request);
    else if (message.kind === "log") this.#options.log[message.level](message.fields, message.message);
    else if (message.kind === "pong") this.#missedPings = 0;
    else if (message.kind === "ready") {
      this.#isReady = true;
      this.#missedPings = 0;
      if (message.tid !== null) this.#options.onThread(message.tid);
    } else this.#settle(message);
  }

  #settle(message: Extract<FromThread, { id: number }>): void {
    const pending = this.#pending.get(message.id);
    this.#pending.delete(message.id);
    if (message.kind === "answer") pending?.resolve(message.result);
    else pending?.reject(new Error(message.message));
  }

  /** Counts loop iterations, not time, so that the thread is not blamed when the whole process was paused. */
  #checkLiveness(): void {
    if (this.#isStable()) this.#problem = null;
    if (!this.#worker) return;
    const limitMs = this.#timeoutMs * (this.#isReady ? 1 : startupTimeoutFactor);
    if (this.#missedPings * pingIntervalMs >= limitMs) {
      const failure = this.#isReady ? "respond for" : "start within";
      this.#onExit(this.#worker, `it did not ${failure} ${Math.round(limitMs / 1_000)} s`);
      return;
    }
    this.#missedPings += 1;
    this.#worker.postMessage({ kind: "ping" } satisfies ToThread);
  }

  #isStable(): boolean {
    return this.#worker !== null && this.#options.clock.monotonicMs() - this.#startedAt >= restartMs.stable;
  }

  /** Also called when an already abandoned worker exits, which is ignored. */
  #onExit(worker: Worker, reason: string): void {
    if (worker !== this.#worker) return;
    this.#worker = null;
    void worker.terminate();
    const text = `The heartbeat thread exited: ${reason}.`;
    for (const { reject } of this.#pending.values()) reject(new Error(text));
    this.#pending.clear();
    if (this.#isClosed) return;
    const { clock, log } = this.#options;
    this.#restartDelayMs =
      clock.monotonicMs() - this.#startedAt >= restartMs.stable
        ? restartMs.min
        : backoffMs(1, { firstMs: this.#restartDelayMs, maxMs: restartMs.max });
    this.#problem = `${text} It is being restarted; until then, the kernel lease keeps this host from accepting new connections.`;
    log.error({ why: reason, waitMs: this.#restartDelayMs }, "the heartbeat thread exited; restarting it");
    clock.after(this.#restartDelayMs, () => this.#replace());
  }

  #replace(): void {
    if (this.#isClosed) return;
    this.#start();
    if (this.#config) void this.#reapply(this.#config);
  }

  async #reapply(config: DriverConfig): Promise<void> {
    const worker = this.#worker;
    try {
      await this.#call("apply", { ...config, resume: this.#options.wanted(), isReturning: true });
      this.#options.onReplaced();
    } catch (error) {
      this.#options.log.error({ problem: errorText(error) }, "the new thread cannot apply the policy yet");
      this.#options.clock.after(reapplyDelayMs, () => {
        if (worker !== null && worker === this.#worker) void this.#reapply(this.#config ?? config);
      });
    }
  }
}
