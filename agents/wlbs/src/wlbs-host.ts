/**
 * The main-thread side of a WLBS host, which does all work that is not time-critical: it configures the driver, feeds
 * it connection counts and health results, and assembles the status.
 */

import type { Depth } from "@bulkhead/core/evidence";
import { errorText } from "@bulkhead/core/fleet";
import { resolveSecrets } from "@bulkhead/core/secrets";
import {
  classifierOf,
  classifyConnections,
  type DesiredState,
  forwardsFrames,
  type HostProblem,
  type MemberView,
  ownsConnection,
  type RuleView,
  type WlbsPolicy,
  type WlbsStatus,
} from "@bulkhead/core/wlbs";
import { type CommandResult, type HeartbeatKey, readConnections } from "@bulkhead/protocol";
import { type ModuleContext, NextRead, startTaskLoop, type TaskLoop } from "@bulkhead/runtime";
import { type Args, runCommand } from "./commands.ts";
import { ConnectionPager, listingTimes } from "./connections/connection-pager.ts";
import { IdleCloser } from "./connections/idle-closer.ts";
import type { SupervisedDriver, WlbsDependencies } from "./dependencies.ts";
import type { DriverStatus, KernelSample, MainThreadEvent } from "./driver/driver-types.ts";
import { findOwnHost } from "./find-own-host.ts";
import { checkHooks } from "./hooks/check-hooks.ts";
import { HookRunner } from "./hooks/hook-runner.ts";
import type { Offloads } from "./link/offloads.ts";
import { ReceptionWatch } from "./link/reception-watch.ts";
import { ClientWatch } from "./probes/client-watch.ts";
import { ListenerWatch } from "./probes/listener-watch.ts";
import { ProbeRunner } from "./probes/probe-runner.ts";
import { DrainReloader } from "./reloads/drain-reloader.ts";
import { StateStore } from "./state-store.ts";
import { TrafficTotals } from "./traffic.ts";
import { WorkerRunner } from "./workers/worker-runner.ts";

/** How often counters and connections are read. Peers and admins see data no fresher than this. */
const samplePeriodMs = 1_000;
/** A probe that runs again waits up to this long, because a server may still be carrying out a reload. */
const reloadMs = 1_000;
/** The pause between connection counts, as a multiple of the last count's duration. No pause while draining. */
const countPauseFactor = 1_000;
/** A host is at rest after this long without clients. Its counters show the next one. */
const restAfterMs = 30_000;
/** For clients that the counters take for outside checks, because they use the same source ports. */
const restCountPauseMs = 60_000;
/** For the handover and the last hooks. systemd kills the agent 15 s after asking it to stop. */
const exitLimitMs = 12_000;
/** The share of that time for the workers to stop. */
const workerExitLimitMs = 6_000;

const overridesShutdownDrain: ReadonlySet<string> = new Set([
  "wlbs.start",
  "wlbs.stop",
  "wlbs.drainstop",
  "wlbs.suspend",
]);

const isConflict = ({ kind }: HostProblem): boolean => kind === "duplicate-vip";

export class WlbsHost {
  readonly #context: ModuleContext;
  readonly #dependencies: WlbsDependencies;
  readonly #store: StateStore;
  readonly #driver: SupervisedDriver;
  readonly #probes: ProbeRunner;
  readonly #hooks: HookRunner;
  readonly #reloads: DrainReloader;
  readonly #idle: IdleCloser;
  readonly #workers: WorkerRunner;
  readonly #listeners: ListenerWatch;
  readonly #clients: ClientWatch;
  readonly #link: ReceptionWatch;
  readonly #offloads: Pick<Offloads, "use">;
  readonly #traffic = new TrafficTotals();
  readonly #samples = new NextRead();
  #pager = new ConnectionPager();
  #policy: WlbsPolicy | null = null;
  #driverStatus: DriverStatus | null = null;
  #openConnections = 0;
  #countedAt = 0;
  #nextCountAt = 0;
  #loop: TaskLoop | null = null;
  #sampleProblem: string | null = null;
  /** The current drain is for a shutdown, so it must not outlast the next boot. */
  #isShutdownDrain = false;
  #lastDesired: DesiredState | null = null;
  /** Set during a switch from or to keepalived: a restart returns to the state from before it. */
  #isOnTrial = false;
  /** Set while keepalived is exiting. */
  #areHooksHeld = false;

  constructor(context: ModuleContext, dependencies: WlbsDependencies) {
    const { clock, log } = context;
    this.#context = context;
    this.#dependencies = dependencies;
    this.#store = new StateStore(context.stateDir);
    if (this.#store.problem !== null) log.warn({}, this.#store.problem);
    this.#driver = dependencies.createDriver(
      {
        context,
        nextIncarnation: () => this.#store.nextIncarnation(clock.nowMs()),
        wanted: () => this.#store.wanted,
        onReplaced: () => {
          this.#pager = new ConnectionPager();
          this.#resendVerdicts();
        },
      },
      {
        onStatus: (status) => this.#onDriverStatus(status),
        onPersist: (wanted) => this.#persist(wanted),
        onRequest: (request) => {
          if (request.kind === "probeNow") this.#probes.probeNow(request.rules);
          else if (request.kind === "testLink") this.#link.suspect();
          else if (request.kind === "promptClients") void this.#promptClients(request.pages);
          else void this.#countNow();
        },
        onFinalCounters: ({ traffic }) => {
          this.#traffic.update(traffic);
          // Removing the data plane also drops the connections.
          this.#openConnections = 0;
        },
      },
    );
    this.#hooks = new HookRunner(context, dependencies.hookLauncher);
    this.#reloads = new DrainReloader(context, dependencies.reloadUnit);
    this.#idle = new IdleCloser(dependencies, log);
    this.#workers = new WorkerRunner(context, dependencies.createWorkerSystem(context.stateDir), (report) =>
      this.#driver.assignWorkers(report),
    );
    this.#listeners = new ListenerWatch(dependencies, clock);
    this.#clients = new ClientWatch(clock);
    this.#offloads = dependencies.createOffloads(context);
    this.#link = new ReceptionWatch({
      clock,
      log,
      sources: dependencies,
      driver: this.#driver,
      onChange: () => this.#sendReception(),
    });
    this.#probes = new ProbeRunner({
      clock,
      log,
      runCheck: async (check, target) =>
        this.#listeners.disproves(check)
          ? { ok: false, text: "the server accepts no connections", refused: false }
          : dependencies.runCheck(check, target),
      random: Math.random,
      onVerdict: (verdict) => this.#dispatch({ kind: "health", ...verdict }),
    });
  }

  /** Rejects if this host could not carry out a new policy. */
  check(policy: WlbsPolicy): Promise<void> {
    return checkHooks(this.#dependencies.hookLauncher, policy, this.#policy);
  }

  /** Only probes and hooks get the values of `secrets`. The policy's digest is public, and could be used to test guesses. */
  async apply(
    policy: WlbsPolicy,
    keys: readonly HeartbeatKey[],
    secrets: Record<string, string>,
  ): Promise<void> {
    const me = findOwnHost(policy, this.#context.node);
    // Before the host takes clients, because some drivers reset the NIC for this.
    if (this.#policy === null) await this.#useOffloads(policy);
    if (this.#policy === null && this.#store.isReturning) {
      await this.#link.listen(me.interface);
      this.#sendReception();
    }
    await this.#driver.apply({
      policy,
      keys,
      resume: this.#store.wanted,
      isReturning: this.#store.isReturning,
    });
    this.#policy = policy;
    this.#listeners.use(policy, me.dedicatedIp);
    const rules = resolveSecrets(policy.rules, secrets);
    this.#probes.use(rules, { dedicatedIp: me.dedicatedIp, vip: policy.vips[0]?.address ?? "" });
    this.#hooks.use(policy, secrets);
    this.#workers.use(policy);
    this.#reloads.use(policy);
    const { clock, log } = this.#context;
    const run = (): Promise<void> => this.#sample();
    this.#loop ??= startTaskLoop({ name: "wlbs-sample", clock, log, periodMs: samplePeriodMs, run });
  }

  /** Null until the driver's first report. */
  status(): WlbsStatus | null {
    if (!this.#driverStatus) return null;
    const { machine, kernelError, leaseAlive, rejectedBeats } = this.#driverStatus;
    const pendingProbes = this.#probes.pending();
    const probeFailures = this.#probes.failures();
    const described = this.#listeners.describe(machine, (rule) => this.#clients.wasUsed(rule));
    return {
      ...machine,
      ...described,
      rules: described.rules.map((view) => this.#withClientEvidence(view)),
      ...this.#workers.status(),
      ...(pendingProbes.length > 0 && { pendingProbes }),
      ...(probeFailures.length > 0 && { probeFailures }),
      ...(this.#link.loss && { linkLoss: this.#link.loss }),
      // Both sides answer for a moment during a switch, which checks for a lasting conflict itself.
      findings: [
        ...machine.findings.filter((one) => !this.#isOnTrial || !isConflict(one)),
        ...this.#hooks.problems(),
        ...this.#reloads.problems(),
      ],
      lastError:
        this.#driver.problem ??
        machine.lastError ??
        kernelError ??
        this.#store.problem ??
        this.#sampleProblem,
      openConnections: this.#openConnections,
      ...(this.#sampleProblem !== null && { isCountUnknown: true }),
      // The state machine's count may be outdated, so show the latest one.
      drain: machine.drain && { ...machine.drain, openConnections: this.#openConnections },
      leaseAlive: leaseAlive && this.#driver.isRunning,
      rejectedBeats,
      traffic: this.#traffic.total,
    };
  }

  async observe(depth: Depth): Promise<void> {
    await this.#workers.refresh();
    await this.#driver.report();
    if (depth === "state" || this.#loop === null) return;
    // A hook may start or stop a server.
    await this.#hooks.idle();
    await this.#probes.recheck(depth === "health-now" ? 0 : reloadMs);
    if (depth === "health") await this.#driver.dispatch({ kind: "repaired" });
    await this.#driver.report();
    this.#listeners.expire();
    const sampled = this.#samples.wait();
    this.#loop.nudge();
    await sampled;
  }

  #withClientEvidence(view: RuleView): RuleView {
    const rule = this.#policy?.rules.find(({ name }) => name === view.name);
    if (!rule) return view;
    const certificate = this.#probes.certificate(rule);
    return {
      ...view,
      ...this.#clients.describe(rule, this.#listeners.hasSocket(rule.name)),
      ...(certificate && { certificate }),
    };
  }

  async command(verb: string, args: Args): Promise<CommandResult> {
    const status = (): WlbsStatus => {
      const now = this.status();
      if (!now) throw new Error("Heartbeats on this host are still starting. Try again in a second.");
      return now;
    };
    const commandContext = { driver: this.#driver, status, policy: () => this.#policy };
    try {
      if (verb === "wlbs.shutdown") return await this.#drainForShutdown(status());
      if (verb === "wlbs.trial") return { code: "ok", message: await this.#trial(args["action"]) };
      if (verb === "wlbs.start" || verb === "wlbs.enable") this.#workers.retryNow();
      if (overridesShutdownDrain.has(verb)) this.#adoptShutdownDrain();
      // When idle, the count may be seconds old, and an admin who reads "0 open" will reboot.
      if (verb === "wlbs.drainstop" || verb === "wlbs.drain") await this.#countNow();
      return await runCommand(commandContext, verb, args);
    } catch (error) {
      return { code: "failed", message: errorText(error) };
    }
  }

  /** This host's part of a switch from or to keepalived. Returns a message for `conflict`, if there is one. */
  async #trial(action: string | undefined): Promise<string> {
    if (action === "conflict") return this.#driverStatus?.machine.findings.find(isConflict)?.text ?? "";
    if (action === "hold-hooks" || action === "run-hooks") {
      this.#areHooksHeld = action === "hold-hooks";
      this.#onChange();
      return "";
    }
    if (action === "end") this.#areHooksHeld = false;
    // The hooks of the final state run again, because a notify script of keepalived may have run after them.
    if (action === "end" && this.#isOnTrial) this.#hooks.forget();
    if (action === "begin" || action === "end") this.#isOnTrial = action === "begin";
    if (action === "end" && this.#lastDesired) this.#persist(this.#lastDesired);
    // No host stays quiet after the end, not even a stopped one.
    if (action !== "begin") await this.#driver.dispatch({ kind: "announce", isQuiet: action === "quiet" });
    return "";
  }

  /** `ok` means that the host is draining and the shutdown should wait for it. */
  async #drainForShutdown({ state, hostId, members }: WlbsStatus): Promise<CommandResult> {
    if (state === "stopped" || state === "suspended")
      return { code: "stopped", message: `This host is ${state}; there is nothing to drain.` };
    if (state === "draining") return { code: "ok", message: "This host is already draining." };
    const canTakeOver = (member: MemberView): boolean =>
      member.hostId !== hostId &&
      (member.state === "converged" || (member.isMember && member.state === "converging"));
    // Refusing new clients while it waits would only make the outage longer.
    if (!members.some(canTakeOver))
      return { code: "refused", message: "Not draining: no other host can take over the clients." };
    await this.#countNow();
    this.#isShutdownDrain = true;
    return this.#driver.command("drainstop", null);
  }

  /** A command issued during a shutdown persists across the reboot, like any other. */
  #adoptShutdownDrain(): void {
    if (!this.#isShutdownDrain) return;
    this.#isShutdownDrain = false;
    if (this.#lastDesired) this.#store.save(this.#lastDesired);
  }

  #persist(wanted: DesiredState): void {
    this.#lastDesired = wanted;
    if (this.#isOnTrial) return;
    this.#store.save(this.#isShutdownDrain ? { ...wanted, run: "started" } : wanted);
  }

  /** Prepares for agent exit and leaves connections open. */
  async leave(): Promise<void> {
    const { clock } = this.#context;
    const deadline = clock.monotonicMs() + exitLimitMs;
    await this.#workers.leave(workerExitLimitMs);
    await this.#stopLoops();
    // A restart must not cut a failback delay short.
    if (this.#driverStatus && this.#driverStatus.machine.failbackAt === undefined) this.#store.leave();
    try {
      await this.#driver.leave();
    } catch (error) {
      // The kernel lease expires automatically, so no further cleanup is needed.
      this.#context.log.warn({ problem: errorText(error) }, "could not hand over the buckets");
    }
    await this.#hooks.leave(deadline - clock.monotonicMs());
  }

  async release(): Promise<void> {
    await this.#workers.release(exitLimitMs);
    await this.#stopLoops();
    await this.#driver.release();
    await this.#offloads.use(null);
    await this.#hooks.release(exitLimitMs);
    this.#store.remove();
  }

  async #stopLoops(): Promise<void> {
    this.#hooks.freeze();
    this.#probes.stop();
    await this.#loop?.stop();
  }

  #onDriverStatus(status: DriverStatus): void {
    this.#driverStatus = status;
    this.#probes.dropRemoved(status.machine.rules);
    this.#onChange();
  }

  #onChange(): void {
    this.#reloads.observe(() => this.status());
    const status = this.#hooks.hasRules ? this.status() : null;
    // keepalived is taking over, and a hook must not stop the server that it needs.
    if (this.#isOnTrial && (status?.state === "draining" || status?.state === "stopped"))
      this.#hooks.forget();
    else if (status && !this.#areHooksHeld) this.#hooks.observe(status, (rule) => this.#probes.failing(rule));
    this.#context.onStatus();
  }

  async #sample(): Promise<void> {
    const onSampled = this.#samples.begin();
    this.#store.retry();
    if (this.#policy) void this.#useOffloads(this.#policy);
    if (this.#policy) await this.#idle.run(this.#policy, () => this.status());
    try {
      await this.#readKernel();
    } catch (error) {
      this.#noteCountFailure(error);
    }
    if (this.#driverStatus) await this.#listeners.check(this.#driverStatus.machine);
    this.#onChange();
    onSampled();
  }

  async #readKernel(): Promise<void> {
    const sample = await this.#driver.sample(this.#isAtRest);
    await this.#checkLink(sample);
    if (!sample) {
      this.#openConnections = 0;
      this.#sampleProblem = null;
      return;
    }
    this.#traffic.update(sample.traffic);
    this.#listeners.sampled(sample);
    this.#clients.sampled(sample);
    const { clock } = this.#context;
    const startedAt = clock.monotonicMs();
    if (startedAt < this.#nextCountAt && !this.#isDraining) return;
    if (this.#isAtRest && startedAt - this.#countedAt < restCountPauseMs) return;
    await this.#countConnections(sample);
    this.#countedAt = startedAt;
    // The kernel scans its whole socket table for this, which takes longer on machines with more memory.
    const costMs = clock.monotonicMs() - startedAt;
    this.#nextCountAt =
      startedAt + Math.min(listingTimes(this.#openConnections).countPauseMs, costMs * countPauseFactor);
  }

  async #checkLink(sample: KernelSample | null): Promise<void> {
    const [policy, status] = [this.#policy, this.#driverStatus?.machine];
    if (!policy || !status) return;
    await this.#link.check({ policy, status, device: this.#deviceUnder(policy) }, sample);
  }

  #deviceUnder(policy: WlbsPolicy): string {
    return this.#driverStatus?.machine.interface ?? findOwnHost(policy, this.#context.node).interface;
  }

  #useOffloads(policy: WlbsPolicy): Promise<void> {
    return this.#offloads.use(forwardsFrames(policy) ? this.#deviceUnder(policy) : null);
  }

  #sendReception(): void {
    this.#dispatch({ kind: "reception", reception: this.#link.reception });
  }

  /** True while a drain is waiting for connections to close, or shortly after a redistribution. */
  get #isDraining(): boolean {
    const machine = this.#driverStatus?.machine;
    return !machine || machine.drain !== null || machine.state !== "converged" || machine.drainingCount > 0;
  }

  get #isAtRest(): boolean {
    const isEmpty = this.#openConnections === 0 && this.#sampleProblem === null;
    return (
      isEmpty && this.#clients.idleMs >= restAfterMs && !this.#isDraining && this.#link.reception === "good"
    );
  }

  #noteCountFailure(error: unknown): void {
    const problem = `Open connections cannot be counted, so a drain cannot finish: ${errorText(error).replace(/\.$/, "")}.`;
    if (problem !== this.#sampleProblem) this.#context.log.warn({}, problem);
    this.#sampleProblem = problem;
    this.#nextCountAt = 0;
    this.#dispatch({ kind: "countFailed" });
  }

  /** Never rejects. */
  async #countNow(): Promise<void> {
    try {
      const sample = await this.#driver.sample();
      if (sample) await this.#countConnections(sample);
    } catch (error) {
      this.#noteCountFailure(error);
    }
  }

  async #countConnections({ sorting, hasDnat }: KernelSample): Promise<void> {
    const connections = await this.#dependencies.readConnections(sorting.vips, hasDnat);
    this.#sampleProblem = null;
    const sorted = classifyConnections(sorting, connections);
    this.#openConnections = sorted.open;
    const pages = this.#pager.update(connections, this.#context.clock.monotonicMs());
    if (pages.length > 0) this.#dispatch({ kind: "listed", pages });
    await this.#driver.counted({ ...sorted, generation: sorting.generation });
  }

  /** Never rejects. */
  async #promptClients(pages: readonly Uint8Array[]): Promise<void> {
    try {
      const plane = await this.#driver.plane();
      if (!plane) return;
      const classifier = classifierOf(plane);
      const own = pages.flatMap(readConnections).filter((one) => ownsConnection(classifier, one));
      await this.#dependencies.tickle(own);
    } catch (error) {
      this.#context.log.warn(
        { problem: errorText(error) },
        "cannot reset the idle connections of a lost host",
      );
    }
  }

  /** If the driver has just exited, `#resendVerdicts` resends the verdicts to its replacement. */
  #dispatch(event: MainThreadEvent): void {
    this.#driver.dispatch(event).catch(() => undefined);
  }

  #resendVerdicts(): void {
    this.#sendReception();
    for (const verdict of this.#probes.verdicts()) this.#dispatch({ kind: "health", ...verdict });
  }
}
