/**
 * Tracks the pair's live state and reports changes within a second. It polls when a trigger fires, repeatedly
 * while groups are moving, and now and then in case a trigger was missed. It also maintains the failover history and
 * enforces failover limits.
 */

import { errorText } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type FailoverHistory,
  failoversOf,
  isSameConfigurationEpoch,
  type MscsPolicy,
  type MscsStatus,
  type PairOperation,
  stepHistory,
  unresponsiveView,
  withFailoverCounts,
  withoutTrials,
  withRetriedAsFailed,
} from "@bulkhead/core/mscs";
import { maxStampAgeMs, type PacemakerRunner } from "@bulkhead/pacemaker";
import { createSerialQueue, type ModuleContext, NextRead } from "@bulkhead/runtime";
import { createFailoverLimiter } from "./failover-limit.ts";
import { createHistoryStore } from "./history-store.ts";
import { checkPeriodMs, createTriggers, daemonNames, type Triggers } from "./triggers.ts";

/**
 * Poll interval during a transition. Pacemaker reports the first change of a burst immediately, and the rest
 * up to 2 s later.
 */
const transitionPollMs = 450;
/**
 * Minimum delay between polls. During a move, back-to-back polls would take CPU time from the move itself.
 */
const minPollGapMs = 200;
/** On a slow machine, the tracker sleeps for twice as long as the last poll took, up to this limit. */
const maxBackoffMs = 3_000;
const fastPollWindowMs = 3_000;
/** The delays that the tracker's timer uses. */
export const trackerDelaysMs: readonly number[] = [transitionPollMs, checkPeriodMs];
/** Poll interval while there is no subscription. */
const pollMs = 1_000;
/** Maximum poll interval, in case a trigger was missed, unless the daemons are known to have done nothing. */
const maxPollGapMs = 10_000;

export interface Tracker {
  status(): MscsStatus;
  /** Polls immediately, for example after a command. */
  refresh(): Promise<ClusterView>;
  /** Resolves after a poll that begins later. Unlike `refresh`, it shares that poll with other triggers. */
  observe(): Promise<void>;
  setError(message: string | null): void;
  /** Sets the differences between the policy and the CIB, one sentence each. */
  setDrift(lines: string[]): void;
  /** Signals that this node's operations have changed. */
  operationsChanged(): void;
  start(): void;
  stop(): void;
}

export interface TrackerOptions {
  context: ModuleContext;
  cluster: string;
  runner: PacemakerRunner;
  /**
   * The pair's policy, which provides network names, preferred owners and failover limits. Absent or null if
   * unknown.
   */
  policy?: () => MscsPolicy | null;
  /** Called on any change to the pair's configuration, but not on status changes. */
  onConfiguration?: () => Promise<void>;
  /** Running and finished operations, newest first. */
  operations?: () => PairOperation[];
  /** Why Corosync is not using the policy's links yet, or null if it is. */
  pendingLinks?: () => string | null;
  /** Called on every new view, and about once a second in between. */
  onView?: (view: ClusterView) => Promise<void>;
  /** Called after each restart of pacemaker-controld, including one from before the agent started. */
  onNewController?: () => void;
  /** Defaults to Pacemaker's subscriptions and alerts. */
  triggers?: Triggers;
}

export function createTracker(options: TrackerOptions): Tracker {
  return new PairTracker(options);
}

class PairTracker implements Tracker {
  readonly #options: TrackerOptions;
  readonly #policy: () => MscsPolicy | null;
  readonly #triggers: Triggers;
  readonly #historyStore: ReturnType<typeof createHistoryStore>;
  readonly #enforceLimits: ReturnType<typeof createFailoverLimiter>;
  readonly #nextPoll = new NextRead();
  #history: FailoverHistory;
  #status: MscsStatus;
  #error: string | null = null;
  #isRunning = false;
  #isTicking = false;
  #cancel = () => {};
  /** Polls are serialized, so that an older result cannot overwrite a newer one. */
  readonly #polls = createSerialQueue();
  #pendingPoll: "nothing" | "pacemaker" | "all" = "all";
  #fastPollUntil = 0;
  #polledAt = Number.NEGATIVE_INFINITY;
  #fullPollAt = Number.NEGATIVE_INFINITY;
  #stampBeforeFullPoll: string | undefined;

  constructor(options: TrackerOptions) {
    const { context, cluster, runner } = options;
    this.#options = options;
    this.#policy = options.policy ?? (() => null);
    const { node, clock, log } = context;
    this.#triggers = options.triggers ?? createTriggers({ clock, log, policy: this.#policy });
    this.#historyStore = createHistoryStore(context);
    this.#enforceLimits = createFailoverLimiter({ node, clock, log, edit: (change) => runner.edit(change) });
    this.#history = this.#historyStore.load();
    this.#status = {
      cluster,
      node,
      view: unresponsiveView(cluster, "Pacemaker has not been queried yet", null),
      daemons: daemonNames.map((name) => ({ name, running: false })),
      lastError: null,
      drift: [],
      acts: [],
      failovers: failoversOf(this.#history),
    };
  }

  status(): MscsStatus {
    return this.#status;
  }

  refresh(): Promise<ClusterView> {
    return this.#poll("all");
  }

  observe(): Promise<void> {
    const polled = this.#nextPoll.wait();
    this.#pollSoon("pacemaker");
    return polled;
  }

  setError(message: string | null): void {
    this.#error = message;
    this.#update({});
  }

  setDrift(lines: string[]): void {
    this.#update({ drift: lines });
  }

  /** The end of an operation waits for the next poll, so that "done" never comes with a view that was read before it. */
  operationsChanged(): void {
    const acts = (this.#options.operations?.() ?? []).map((act) =>
      act.endedAt === null ? act : (this.#status.acts.find(({ id }) => id === act.id) ?? act),
    );
    this.#update({ acts });
    this.#pollSoon("pacemaker");
  }

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#triggers.start({
      onPacemaker: () => this.#pollSoon("pacemaker"),
      onLinks: () => this.#pollSoon("all"),
      onNewController: () => this.#options.onNewController?.(),
    });
    void this.#tick();
  }

  stop(): void {
    this.#isRunning = false;
    this.#cancel();
    this.#nextPoll.release();
    this.#triggers.stop();
    this.#historyStore.close(this.#history);
  }

  /** Polls immediately after a change, and keeps polling for a while. */
  #pollSoon(what: "pacemaker" | "all"): void {
    this.#fastPollUntil = this.#now() + fastPollWindowMs;
    const isPlanned = this.#pendingPoll !== "nothing";
    this.#pendingPoll = this.#pendingPoll === "all" ? "all" : what;
    if (!this.#isRunning || this.#isTicking || isPlanned) return;
    this.#cancel();
    void this.#tick();
  }

  async #tick(): Promise<void> {
    this.#isTicking = true;
    const startedAt = this.#now();
    try {
      await this.#checkAndPoll();
    } catch (error) {
      this.#options.context.log.error({ error: errorText(error) }, "cannot read the pair's state");
    }
    this.#isTicking = false;
    if (!this.#isRunning) return;
    const delayMs =
      this.#pendingPoll !== "nothing" ? minPollGapMs : this.#isMoving() ? transitionPollMs : checkPeriodMs;
    const restMs = Math.min(2 * (this.#now() - startedAt), maxBackoffMs);
    this.#cancel = this.#options.context.clock.after(Math.max(delayMs, restMs), () => void this.#tick());
  }

  async #checkAndPoll(): Promise<void> {
    const { daemons, isChanged, stamp } = await this.#triggers.check();
    if (isChanged) this.#pollSoon("all");
    this.#update({ daemons });
    const age = this.#now() - this.#polledAt;
    const gapMs = stamp !== undefined && stamp === this.#stampBeforeFullPoll ? maxStampAgeMs : maxPollGapMs;
    const isDue = this.#isMoving() || age >= (this.#triggers.isSubscribed() ? gapMs : pollMs);
    if (this.#pendingPoll === "nothing" && !isDue) {
      this.#markSeen();
      await this.#options.onView?.(this.#status.view);
      return;
    }
    const isAll = this.#pendingPoll === "all" || this.#now() - this.#fullPollAt >= maxPollGapMs;
    this.#pendingPoll = "nothing";
    this.#stampBeforeFullPoll = undefined;
    const view = await this.#poll(isAll ? "all" : "pacemaker");
    if (isAll && isComplete(view, this.#policy())) this.#stampBeforeFullPoll = stamp;
  }

  /** True during a failover, and shortly after any change. */
  #isMoving(): boolean {
    return this.#now() < this.#fastPollUntil || Object.keys(this.#history.open).length > 0;
  }

  #poll(what: "pacemaker" | "all"): Promise<ClusterView> {
    return this.#polls.run(() => this.#pollNow(what));
  }

  async #pollNow(what: "pacemaker" | "all"): Promise<ClusterView> {
    const { runner, onConfiguration, onView } = this.#options;
    const before = this.#status.view;
    this.#polledAt = this.#now();
    if (what === "all") this.#fullPollAt = this.#polledAt;
    const onPolled = this.#nextPoll.begin();
    const readAt = this.#options.context.clock.nowMs();
    const ended = (this.#options.operations?.() ?? []).filter(({ endedAt }) => endedAt !== null);
    const seen = what === "all" ? await runner.readAll() : await runner.read();
    const view = await this.#updateHistory(withRetriedAsFailed(seen, before), readAt);
    const acts = this.#status.acts.map((act) => ended.find(({ id }) => id === act.id) ?? act);
    this.#update({ view, acts, failovers: failoversOf(this.#history) });
    this.#markSeen();
    onPolled();
    if (await this.#enforceLimits(this.#policy(), view)) this.#pollSoon("pacemaker");
    if (isReconfigured(before, view)) await onConfiguration?.();
    await onView?.(view);
    return view;
  }

  /** Updates the history, and returns the view with its failover counts. */
  async #updateHistory(seen: ClusterView, readAt: number): Promise<ClusterView> {
    const at = this.#options.context.clock.nowMs();
    const policy = this.#policy();
    for (const alert of await this.#triggers.alerts())
      this.#history = stepHistory(this.#history, { kind: "alert", alert });
    const acts = this.#options.operations?.() ?? [];
    // A resource on trial causes no failover, and must not count toward the limit.
    this.#history = stepHistory(this.#history, {
      kind: "view",
      at,
      readAt,
      view: withoutTrials(seen),
      policy,
      acts,
    });
    this.#historyStore.keep(this.#history);
    return withFailoverCounts(seen, policy, { history: this.#history, now: at });
  }

  /** Updates the timestamp without a notification, because the status is sent every second anyway. */
  #markSeen(): void {
    this.#status = { ...this.#status, seenAt: this.#options.context.clock.nowMs() };
  }

  #update(part: Partial<MscsStatus>): void {
    const before = this.#status;
    const { pendingLinks: _, ...known } = before;
    const pendingLinks = this.#options.pendingLinks?.() ?? null;
    const lastError = this.#error ?? this.#historyStore.problem();
    const next = { ...known, ...part, lastError, ...(pendingLinks === null ? {} : { pendingLinks }) };
    const keys = [...Object.keys(next), "pendingLinks"] as (keyof MscsStatus)[];
    // Comparing the whole status would serialize the view in every round.
    const isSame = (key: keyof MscsStatus): boolean =>
      next[key] === before[key] || JSON.stringify(next[key]) === JSON.stringify(before[key]);
    if (keys.every(isSame)) return;
    this.#status = next;
    this.#options.context.onStatus();
  }

  #now(): number {
    return this.#options.context.clock.monotonicMs();
  }
}

/** Any other view may come from a tool that has failed, so it is read again although nothing has changed. */
function isComplete(
  { engineBlind, cibEpoch, networks, witnessVotes }: ClusterView,
  policy: MscsPolicy | null,
): boolean {
  const hasVotes = policy?.witness === null || witnessVotes === true;
  return (
    engineBlind === null && cibEpoch !== null && hasVotes && networks.every(({ state }) => state === "up")
  );
}

/** Both epochs must be known, so that a Pacemaker restart does not count as a configuration change. */
function isReconfigured(before: ClusterView, after: ClusterView): boolean {
  if (before.cibEpoch === null || after.cibEpoch === null) return false;
  return !isSameConfigurationEpoch(before.cibEpoch, after.cibEpoch);
}
