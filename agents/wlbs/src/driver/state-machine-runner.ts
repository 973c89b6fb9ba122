/**
 * Runs the state machine: holds its state and timer and feeds it events in order. Events raised while a step is
 * running are queued until that step has finished.
 */
import {
  IdleTracker,
  initialState,
  type MachineStatus,
  type MemberId,
  type ReceivedMessage,
  statusOf,
  step,
  type WlbsEffect,
  type WlbsEvent,
  type WlbsState,
  type WorkerAssignment,
  type WorkerReport,
  workerAssignments,
} from "@bulkhead/core/wlbs";
import { type Clock, createWakeTimer, type WakeTimer } from "@bulkhead/runtime";

/** Cached, because reading it costs more than reading the clock. */
const origin = performance.timeOrigin;

/** Sleeping costs five wakeups per period. With fewer peers, handling each heartbeat at once wakes less often. */
const minPeersForSleep = 7;

/** An event without its timestamp, which is added when the event is processed. */
export type UntimedEvent = WlbsEvent extends infer Event
  ? Event extends { now: number }
    ? Omit<Event, "now">
    : never
  : never;

export interface StateMachineRunnerOptions {
  clock: Clock;
  incarnation: number;
  execute(effect: WlbsEffect): void;
  /** Whether any heartbeats are deferred. `takeDeferred` returns and clears them. */
  hasDeferred(): boolean;
  takeDeferred(): ReceivedMessage[];
  /** Called when something happened that should be reported promptly. */
  onChange(): void;
}

export class StateMachineRunner {
  readonly #options: StateMachineRunnerOptions;
  readonly #timer: WakeTimer;
  #state: WlbsState;
  /** Derived from the current state. */
  #idleTracker: IdleTracker;
  #queue: UntimedEvent[] = [];
  #isStepping = false;
  #isStopped = false;

  constructor(options: StateMachineRunnerOptions) {
    this.#options = options;
    this.#state = initialState({ incarnation: options.incarnation });
    this.#idleTracker = new IdleTracker(this.#state);
    this.#timer = createWakeTimer(options.clock, () => this.#wake());
  }

  /**
   * The state machine's clock: monotonic milliseconds, starting from the Unix time at startup. Integer, because
   * these timestamps appear in reports, and the controller rejects a report with fractions.
   */
  now(): number {
    return Math.floor(origin + this.#options.clock.monotonicMs());
  }

  status(): MachineStatus {
    if (this.#options.hasDeferred()) this.dispatch({ kind: "wake" });
    return statusOf(this.#state, this.now());
  }

  assignWorkers(report: WorkerReport): WorkerAssignment[] {
    this.dispatch({ kind: "workers", ...report });
    return workerAssignments(this.#state, this.now());
  }

  /** How long heartbeats can be left unread, in ms. */
  restMs(): number {
    return this.hasManyPeers ? this.#idleTracker.idleMs(this.now()) : 0;
  }

  /** Whether enough heartbeats arrive that sleeping between batches saves work. */
  get hasManyPeers(): boolean {
    return this.#state.others.peers.size >= minPeersForSleep;
  }

  /** Whether unchanged heartbeats may be deferred. */
  mayBuffer(): boolean {
    return this.#idleTracker.mayBuffer(this.now());
  }

  /** Whether the sender is a confirmed member of our epoch. Other hosts' heartbeats are never deferred. */
  isInOurEpoch(sender: MemberId): boolean {
    return this.#idleTracker.isInOurEpoch(sender);
  }

  /** Records deferred heartbeats and reschedules the next step, which may now be later or immediate. */
  keep(senders: readonly MemberId[], readAt: number): void {
    for (const sender of senders) this.#idleTracker.markBuffered(sender, readAt);
    this.#wake();
  }

  dispatch(event: UntimedEvent): void {
    if (this.#isStopped) return;
    this.#queue.push(event);
    if (this.#isStepping) return;
    this.#isStepping = true;
    try {
      for (let next = this.#queue.shift(); next; next = this.#queue.shift()) this.#process(next);
    } finally {
      this.#isStepping = false;
    }
  }

  /** Stops processing events and leaves the kernel unchanged. */
  stop(): void {
    this.#isStopped = true;
    this.#timer.wakeAt(null);
  }

  /** Deferred heartbeats can postpone the wakeup that the state machine requested. */
  #wake(): void {
    const due = this.#idleTracker.dueAt();
    if (due !== null && due > this.now()) this.#wakeAt(due);
    else this.dispatch({ kind: "wake" });
  }

  #wakeAt(at: number | null): void {
    this.#timer.wakeAt(at === null ? null : at - origin);
  }

  /** Deferred heartbeats are processed before any other event, and count as a wakeup. */
  #process(event: UntimedEvent): void {
    const messages = event.kind === "messages" ? [] : this.#options.takeDeferred();
    if (messages.length > 0) this.#step({ kind: "messages", messages });
    if (messages.length === 0 || event.kind !== "wake") this.#step(event);
  }

  #step(event: UntimedEvent): void {
    const { state, effects, wakeAt } = step(this.#state, { ...event, now: this.now() });
    this.#state = state;
    this.#idleTracker = new IdleTracker(state);
    for (const effect of effects) this.#options.execute(effect);
    this.#wakeAt(wakeAt);
    if (reportableEvents.has(event.kind) || effects.some(isReportableEffect)) this.#options.onChange();
  }
}

/** Events that trigger a status report. Heartbeats don't: there are hundreds a second, nearly all unchanged. */
const reportableEvents: ReadonlySet<UntimedEvent["kind"]> = new Set([
  "policy",
  "command",
  "ruleCommand",
  "installed",
  "health",
  "link",
]);

function isReportableEffect({ kind }: WlbsEffect): boolean {
  return kind !== "send" && kind !== "renewLease" && kind !== "rollCall";
}
