/**
 * The driver: connects the state machine in core/wlbs to a real kernel and network. It makes no decisions; see
 * `packages/core/src/wlbs/state/events.ts` for the effects that it executes.
 */

import { errorText } from "@bulkhead/core/fleet";
import type {
  DataPlane,
  DesiredState,
  Echoes,
  HostState,
  HostVerb,
  Observation,
  RuleTarget,
  RuleVerb,
  WlbsEffect,
  WlbsMessage,
  WlbsPolicy,
  WorkerAssignment,
  WorkerReport,
} from "@bulkhead/core/wlbs";
import { classifierOf, timingOf } from "@bulkhead/core/wlbs";
import { sleep, startTaskLoop, type TaskLoop } from "@bulkhead/runtime";
import { findOwnHost } from "../find-own-host.ts";
import type {
  CommandReply,
  ConnectionCounts,
  Driver,
  DriverConfig,
  DriverListener,
  DriverOptions,
  DriverStatus,
  KernelSample,
  MainThreadEvent,
} from "./driver-types.ts";
import { DroppedHeartbeatDetector } from "./dropped-heartbeats.ts";
import { HeartbeatChannel } from "./heartbeat-channel.ts";
import { KernelQueue } from "./kernel-queue.ts";
import { LeaseGapLog } from "./lease-gap-log.ts";
import { LinkWatcher } from "./link-watcher.ts";
import { StateMachineRunner } from "./state-machine-runner.ts";
import { StatusScheduler } from "./status-scheduler.ts";
import { blockedMs } from "./unicast-heartbeats.ts";

const repairPeriodMs = 5_000;
const probePeriodMs = 1_000;
const leaveAnnouncementMs = 500;
/** The wait for a handover grows with the heartbeat timers, but systemd kills the agent 15 s after asking it to stop. */
const maxHandoverMs = 10_000;

export class WlbsDriver implements Driver {
  readonly #options: DriverOptions;
  readonly #listener: DriverListener;
  readonly #machine: StateMachineRunner;
  readonly #heartbeats: HeartbeatChannel;
  readonly #kernel: KernelQueue;
  readonly #link: LinkWatcher;
  readonly #dropDetector: DroppedHeartbeatDetector;
  #timing: WlbsPolicy["heartbeat"] | null = null;
  readonly #statusScheduler: StatusScheduler;
  readonly #replies = new Map<string, CommandReply>();
  #loops: TaskLoop[] = [];
  #handoverMs = 0;
  #commandCount = 0;
  #isSleepScheduled = false;
  /** The claims and probe frames last reported to the state machine. */
  #lastSeen = "";
  #wasAnyBlocked = false;
  /** State changes during shutdown were not requested by the admin, so they are not persisted. */
  #isStopping = false;

  /** Does nothing until `apply` is called. */
  constructor(options: DriverOptions, listener: DriverListener) {
    const { clock, log, openMulticast, openUnicast, backend, incarnation } = options;
    this.#options = options;
    this.#listener = listener;
    this.#statusScheduler = new StatusScheduler(clock, () => this.#report());
    this.#machine = new StateMachineRunner({
      clock,
      incarnation,
      execute: (effect) => this.#execute(effect),
      hasDeferred: () => this.#heartbeats.hasDeferred,
      takeDeferred: () => this.#heartbeats.takeDeferred(),
      onChange: () => this.#statusScheduler.changed(),
    });
    this.#heartbeats = new HeartbeatChannel({
      openMulticast,
      ...(openUnicast && { openUnicast }),
      clock,
      log,
      machine: this.#machine,
      onMessages: (messages) => {
        this.#machine.dispatch({ kind: "messages", messages });
        this.#scheduleSleep();
      },
      onDeferred: () => this.#sleep(),
      onComplaint: () => listener.onRequest({ kind: "testLink" }),
      onPresent: (address) => this.#machine.dispatch({ kind: "present", address }),
    });
    this.#dropDetector = new DroppedHeartbeatDetector({
      clock,
      log,
      read: () => backend.beatsSeen(),
      onDropped: (from) => this.#machine.dispatch({ kind: "unheard", from }),
    });
    const leaseGaps = new LeaseGapLog(clock, log);
    this.#kernel = new KernelQueue({
      backend,
      log,
      now: () => this.#machine.now(),
      onInstalled: (generation, error) => this.#machine.dispatch({ kind: "installed", generation, error }),
      onLeaseGap: (outMs) => leaseGaps.record(outMs),
      beforeRemoval: async () => this.#listener.onFinalCounters(await backend.counters()),
    });
    this.#link = new LinkWatcher({
      links: options.links,
      clock,
      log,
      onLink: (link) => {
        this.#heartbeats.useLink(link);
        this.#machine.dispatch({ kind: "link", ...link });
      },
      repair: () => this.#kernel.repair(),
    });
  }

  async apply({ policy, keys, resume, isReturning = false }: DriverConfig): Promise<void> {
    this.#heartbeats.useKeys(keys);
    const me = findOwnHost(policy, this.#options.node);
    await this.#link.follow(me);
    await this.#heartbeats.moveTo(policy, me);
    this.#timing = policy.heartbeat;
    this.#handoverMs = Math.min(timingOf([policy]).refusedMs, maxHandoverMs);
    this.#machine.dispatch({ kind: "policy", policy, node: this.#options.node, resume, isReturning });
    if (this.#loops.length === 0) this.#startLoops();
    this.#statusScheduler.now();
  }

  async command(verb: HostVerb, deadlineMs: number | null): Promise<CommandReply> {
    return this.#runCommand((id) => this.#machine.dispatch({ kind: "command", verb, deadlineMs, id }));
  }

  async ruleCommand(verb: RuleVerb, target: RuleTarget): Promise<CommandReply> {
    return this.#runCommand((id) => this.#machine.dispatch({ kind: "ruleCommand", verb, target, id }));
  }

  async dispatch(event: MainThreadEvent): Promise<void> {
    this.#machine.dispatch(event);
  }

  async assignWorkers(report: WorkerReport): Promise<WorkerAssignment[]> {
    return this.#machine.assignWorkers(report);
  }

  async sample(isAtRest = false): Promise<KernelSample | null> {
    const plane = this.#kernel.plane;
    if (!plane) return null;
    const observation = await this.#options.backend.counters(isAtRest);
    this.#forwardObservation(observation);
    this.#statusScheduler.now();
    const { traffic, clients, hasDnat, isSolicited = false } = observation;
    return { traffic, clients, sorting: classifierOf(plane), hasDnat, isSolicited };
  }

  testLink(addresses: readonly string[]): Promise<Echoes[]> {
    return this.#heartbeats.testLink(addresses);
  }

  async report(): Promise<void> {
    await this.#kernel.idle();
    this.#statusScheduler.now();
  }

  async plane(): Promise<DataPlane | null> {
    return this.#kernel.plane;
  }

  /** Ignores counts classified by rules that have since been replaced: they would mark the wrong buckets as busy. */
  async counted({ generation, rules, ...counts }: ConnectionCounts): Promise<void> {
    if (generation !== this.#kernel.plane?.generation) return;
    // A stopping agent retains no sessions: without its lease, no host would answer those clients.
    const retained = this.#isStopping ? rules.map((rule) => ({ ...rule, moved: [] })) : rules;
    this.#machine.dispatch({ kind: "connections", ...counts, rules: retained });
  }

  async leave(): Promise<void> {
    this.#isStopping = true;
    const { clock } = this.#options;
    const deadline = clock.monotonicMs() + this.#handoverMs;
    await this.#waitUntil(this.#handoverMs, () => this.#hasSuccessor() || !this.#expectsSuccessor());
    if (this.#hasSuccessor()) {
      await this.command("drainstop", null);
      await this.#waitUntil(deadline - clock.monotonicMs(), () => this.#isHandedOver());
    }
    await this.#shutDown();
    this.#options.backend.close();
  }

  async release(): Promise<void> {
    this.#isStopping = true;
    await this.command("stop", null);
    // The farewell is sent after the removal and repeated, because datagrams can be lost. It lets peers take over
    // immediately instead of after the detection time.
    await this.#kernel.idle();
    if (this.#loops.length > 0) await this.#waitUntil(leaveAnnouncementMs, () => false);
    await this.#shutDown();
    // Also removes an earlier process's leftovers if this one never had a policy.
    await this.#options.backend.set(null, () => 0);
    this.#options.backend.close();
  }

  async #shutDown(): Promise<void> {
    this.#statusScheduler.close();
    this.#machine.stop();
    await Promise.all(this.#loops.map((loop) => loop.stop()));
    await this.#link.close();
    await this.#heartbeats.close();
  }

  #status(): DriverStatus {
    return {
      machine: this.#machine.status(),
      kernelError: this.#kernel.lastError,
      leaseAlive: this.#kernel.isLeaseAlive,
      rejectedBeats: this.#heartbeats.rejections.counts(),
    };
  }

  #report(): boolean {
    const status = this.#status();
    this.#listener.onStatus(status);
    const { state, members } = status.machine;
    return state === "converging" || members.some((member) => member.state === "converging");
  }

  #hasSuccessor(): boolean {
    const { state, hostId, members } = this.#machine.status();
    if (state !== "converged") return false;
    return members.some((member) => member.hostId !== hostId && member.state === "converged");
  }

  /** A peer can take this host's clients once the cluster has converged, for example after that peer's own restart. */
  #expectsSuccessor(): boolean {
    const { state, hostId, members, ownedCount } = this.#machine.status();
    const isStarted = (each: HostState): boolean => each === "converging" || each === "converged";
    return (
      ownedCount > 0 &&
      isStarted(state) &&
      members.some((peer) => peer.hostId !== hostId && isStarted(peer.state))
    );
  }

  /** True once peers own our buckets and no longer need this host to finish the epoch. */
  #isHandedOver(): boolean {
    const { state, hostId, members, ownedCount } = this.#machine.status();
    if (state === "stopped") return true;
    const areSettled = members.every((member) => member.hostId === hostId || member.state !== "converging");
    return ownedCount === 0 && areSettled && !this.#kernel.isBusy;
  }

  async #waitUntil(limitMs: number, condition: () => boolean): Promise<void> {
    const { clock } = this.#options;
    for (const end = clock.monotonicMs() + limitMs; !condition() && clock.monotonicMs() < end;) {
      await sleep(clock, 20);
    }
  }

  /** The state machine answers synchronously. The new status is reported before the answer is returned. */
  #runCommand(dispatch: (id: string) => void): CommandReply {
    this.#commandCount += 1;
    const id = `local-${this.#commandCount}`;
    dispatch(id);
    this.#statusScheduler.now();
    const answer = this.#replies.get(id);
    this.#replies.delete(id);
    return answer ?? { code: "failed", message: "The agent is stopping." };
  }

  #execute(effect: WlbsEffect): void {
    if (effect.kind === "send") this.#send(effect.message);
    else if (effect.kind === "say") this.#heartbeats.sendSignal(effect.word);
    else if (effect.kind === "rollCall") this.#heartbeats.callRoll(effect.address);
    else if (effect.kind === "commandDone")
      this.#replies.set(effect.id, { code: effect.code, message: effect.message });
    else if (effect.kind === "log") this.#options.log[effect.level]({}, effect.message);
    else if (effect.kind === "remember") this.#persist(effect.wanted);
    else if (effect.kind === "readSticky") void this.#readSticky();
    else if (effect.kind === "countNow" || effect.kind === "probeNow" || effect.kind === "promptClients")
      this.#listener.onRequest(effect);
    else {
      this.#kernel.execute(effect);
      void this.#kernel.idle().then(() => this.#scheduleSleep());
    }
  }

  #send(message: WlbsMessage): void {
    this.#heartbeats.send(message);
    if (message.kind !== "beat" || !this.#timing || !this.#kernel.plane) return;
    this.#kernel.checkForHang();
    this.#dropDetector.poll(() => this.#heartbeats.heardAt(), this.#timing);
  }

  /** Sleeps after pending datagrams are read, but not during a kernel call: leases depend on timing its reply. */
  #scheduleSleep(): void {
    if (this.#isSleepScheduled || !this.#machine.hasManyPeers) return;
    this.#isSleepScheduled = true;
    setImmediate(() => {
      this.#isSleepScheduled = false;
      this.#sleep();
    });
  }

  #sleep(): void {
    const forMs = this.#kernel.isBusy ? 0 : this.#machine.restMs();
    if (forMs >= 1) this.#options.rest?.(forMs);
  }

  #persist(wanted: DesiredState): void {
    if (!this.#isStopping) this.#listener.onPersist(wanted);
  }

  /** If this fails, the state machine waits for one detection time and then continues. */
  async #readSticky(): Promise<void> {
    try {
      this.#reportSticky(await this.#options.backend.counters());
    } catch (error) {
      this.#options.log.warn({ problem: errorText(error) }, "cannot read the extended affinity clients");
    }
  }

  /** Forwards only changes, because every event makes the state machine reevaluate everything. */
  #forwardObservation(observation: Observation): void {
    const { probesHeardFrom, claims, sticky } = observation;
    const seen = JSON.stringify([probesHeardFrom, claims]);
    if (seen !== this.#lastSeen) this.#machine.dispatch({ kind: "seen", probesHeardFrom, claims });
    this.#lastSeen = seen;
    if (sticky.length > 0) this.#reportSticky(observation);
  }

  #reportSticky({ sticky }: Observation): void {
    this.#machine.dispatch({
      kind: "sticky",
      rules: sticky.map(({ rule, clients }) => ({ name: rule, clients })),
    });
  }

  #startLoops(): void {
    const { clock, log } = this.#options;
    const loop = (name: string, periodMs: number, run: () => Promise<void>): TaskLoop =>
      startTaskLoop({ name, clock, log, periodMs, run });
    this.#loops = [
      loop("wlbs-repair", repairPeriodMs, () => this.#kernel.repair()),
      loop("wlbs-probe-frames", probePeriodMs, () => this.#runProbes()),
    ];
  }

  async #runProbes(): Promise<void> {
    if (this.#kernel.plane?.clusterMac) this.#heartbeats.probe();
    this.#reportRejected();
    await this.#reportBlocked();
  }

  async #reportBlocked(): Promise<void> {
    const addresses = this.#heartbeats.blocked();
    // An unresponsive nft is reported elsewhere.
    const seenAtNic = addresses.length > 0 ? await this.#options.backend.beatsSeen().catch(() => []) : [];
    const from = addresses.map((address) => ({
      address,
      isAtCard: seenAtNic.some(
        (seen) => seen.from === address && seen.agoMs < blockedMs(this.#timing?.periodMs ?? 0),
      ),
    }));
    // Repeated, because it counts only while both hosts have the same policy.
    if (from.length > 0 || this.#wasAnyBlocked) this.#machine.dispatch({ kind: "blocked", from });
    this.#wasAnyBlocked = from.length > 0;
  }

  #reportRejected(): void {
    const { rejections } = this.#heartbeats;
    const counts = rejections.counts();
    if (Object.keys(counts).length > 0)
      this.#machine.dispatch({ kind: "rejected", counts, last: rejections.last() });
  }
}
