/**
 * One simulated WLBS host: the real state machine, a driver that executes kernel effects in order like the real one,
 * and a kernel model that outlives the agent.
 */
import {
  type DataPlane,
  type DesiredState,
  type HostVerb,
  initialState,
  type RuleTarget,
  type RuleVerb,
  step,
  type WlbsEffect,
  type WlbsEvent,
  type WlbsMessage,
  type WlbsPolicy,
  type WlbsState,
} from "@bulkhead/core/wlbs";
import { HostClock } from "./host-clock.ts";
import type { HostPorts, InstallFault } from "./host-ports.ts";
import { MessageBatcher } from "./message-batcher.ts";
import { SimKernel } from "./sim-kernel.ts";

/** How often the driver reports connections and sticky clients. */
const COUNT_PERIOD_MS = 1000;
/** The duration of a count that the state machine requests. */
const COUNT_MS = 10;

export class SimHost {
  readonly node: string;
  readonly hostId: number;
  readonly kernel = new SimKernel();
  readonly clock: HostClock;
  state: WlbsState;
  /** The last policy received from the controller, which is stored on disk. */
  policy: WlbsPolicy | null = null;
  /** The state that `remember` saved to disk. */
  disk: DesiredState | null = null;
  alive = false;
  /** The simulation time of the agent's last start. */
  startedAt = 0;
  frozen = false;
  installFault: InstallFault = "none";
  /** The duration of an install. Up to 46 ms was measured for 4096 buckets. */
  installMs: [min: number, max: number] = [5, 45];
  /** The duration of a probe that the state machine requests. */
  probeMs = 5;
  /** Rules whose service is down on this host. Cleared when the agent starts. */
  readonly failing = new Set<string>();
  log: string[] = [];
  answers: { id: string; code: string; message: string }[] = [];
  installs = 0;
  /** The pages of connections whose clients this host was asked to prompt. */
  readonly prompted: Uint8Array[] = [];
  /** False imitates an nft that rejects the rule. */
  answersRollCall = true;
  #bootCount = 0;
  #crashCount = 0;
  /** Rules with a running probe. */
  #probed: string[] = [];
  #queue: WlbsEffect[] = [];
  #busy = false;
  #inbox: WlbsEvent[] = [];
  readonly #ports: HostPorts;
  readonly #batcher: MessageBatcher;

  constructor(identity: { node: string; hostId: number }, ports: HostPorts) {
    this.node = identity.node;
    this.hostId = identity.hostId;
    this.#ports = ports;
    const { random } = ports;
    this.clock = new HostClock(ports.clock, {
      zero: ports.isSteady ? ports.clock.now() : random.between(1_000_000, 9_000_000),
      rate: ports.isSteady ? 1 : 1 + (random.next() - 0.5) * 0.0004,
    });
    if (ports.isSteady) this.installMs = [20, 20];
    this.state = initialState({ incarnation: 1 });
    this.#batcher = new MessageBatcher({
      now: () => this.clock.now(),
      state: () => this.state,
      isFrozen: () => this.frozen,
      // In a deterministic run, every step is recorded, so nothing is deferred.
      neverSleeps: ports.isSteady,
      isBusy: () => !this.alive || this.#busy || this.#queue.length > 0,
      after: (ms, run) => ports.clock.after(ms, run),
      afterLocal: (at, run) => ports.clock.after(this.clock.toTrue(at) - ports.clock.now() + 0.01, run),
      feed: (event) => this.feed(event),
    });
  }

  /** Starts the agent process. The kernel keeps whatever an earlier one left behind. */
  boot(policy: WlbsPolicy | null = this.policy): void {
    this.#bootCount += 1;
    this.alive = true;
    this.startedAt = this.#ports.clock.now();
    this.frozen = false;
    this.#queue = [];
    this.#busy = false;
    this.#inbox = [];
    this.#batcher.forget();
    this.failing.clear();
    this.#probed = [];
    this.state = initialState({ incarnation: this.#ports.random.between(1, 2 ** 31) });
    this.#ports.onBoot();
    if (policy) this.givePolicy(policy);
    this.setLink(true);
    this.#countLater(this.#bootCount);
  }

  givePolicy(policy: WlbsPolicy): void {
    this.policy = policy;
    this.feed({
      kind: "policy",
      now: 0,
      policy,
      node: this.node,
      resume: this.disk,
      isReturning: this.#bootCount > 1,
    });
    const before = this.#probed;
    this.#probed = policy.rules.flatMap(({ name, probe, mode }) =>
      probe && mode !== "disabled" ? [name] : [],
    );
    // A newly added probe also fails if its service is down.
    this.#probeLater(this.#probed.filter((rule) => !before.includes(rule) && this.failing.has(rule)));
  }

  /** Reports the link state to the state machine. The caller must change the simulated network to match. */
  setLink(up: boolean): void {
    const mac = `02:00:00:00:00:${this.hostId.toString(16).padStart(2, "0")}`;
    this.feed({ kind: "link", now: 0, up, mac });
  }

  /** Simulates SIGKILL. */
  kill(): void {
    this.#bootCount += 1;
    this.alive = false;
  }

  /** Simulates a power failure, which also clears the kernel state and all connections. */
  crash(): void {
    this.kill();
    this.#crashCount += 1;
    this.kernel.flows.clear();
    this.kernel.seen.clear();
    this.kernel.set(null, { leaseUntil: 0, now: 0 });
    this.#ports.onKernel([], false);
  }

  /** Simulates SIGSTOP. Messages queue up in the socket. */
  freeze(): void {
    this.frozen = true;
  }

  thaw(): void {
    if (!this.frozen) return;
    this.frozen = false;
    const waiting = this.#inbox;
    this.#inbox = [];
    this.#batcher.alarm();
    this.#batcher.awake();
    for (const event of waiting) this.feed(event);
    this.#work();
  }

  command(verb: HostVerb, options: { id?: string; deadlineMs?: number | null } = {}): void {
    this.feed({
      kind: "command",
      now: 0,
      verb,
      deadlineMs: options.deadlineMs ?? null,
      id: options.id ?? verb,
    });
  }

  ruleCommand(verb: RuleVerb, target: RuleTarget, id: string = verb): void {
    this.feed({ kind: "ruleCommand", now: 0, verb, target, id });
  }

  /** Changes a probe's verdict. */
  probe(rule: string, isHealthy: boolean): void {
    if (isHealthy) this.failing.delete(rule);
    else this.failing.add(rule);
    const health = isHealthy ? "healthy" : "failing";
    this.feed({ kind: "health", now: 0, rule, health, text: isHealthy ? null : "connection refused" });
  }

  #probeLater(rules: readonly string[]): void {
    this.#later(this.probeMs, () => {
      for (const rule of rules) this.probe(rule, !this.failing.has(rule));
    });
  }

  /** Runs a task after `ms`, unless the agent exits first. */
  #later(ms: number, run: () => void): void {
    const bootCount = this.#bootCount;
    this.#ports.clock.after(ms, () => bootCount === this.#bootCount && run());
  }

  /** The result code of the last command, or "" if there was none. */
  get lastCode(): string {
    return this.answers.at(-1)?.code ?? "";
  }

  countConnections(): void {
    this.feed({ kind: "connections", now: 0, ...this.kernel.count() });
  }

  #countLater(bootCount: number): void {
    const { clock, random, isSteady } = this.#ports;
    clock.after(COUNT_PERIOD_MS, () => {
      if (bootCount !== this.#bootCount) return;
      const { plane } = this.kernel;
      const counted = this.kernel.count();
      const lateMsMax = isSteady ? 0 : random.chance(0.2) ? 400 : 30;
      // Counts arrive a little late, or much later on a busy host, and connections open and close in the meantime.
      clock.after(random.next() * lateMsMax, () => {
        // Like a real host, discard a count made under replaced rules: it would mark the wrong buckets as busy.
        if (bootCount === this.#bootCount && plane === this.kernel.plane)
          this.feed({ kind: "connections", now: 0, ...counted });
      });
      this.#reportSticky();
      this.#countLater(bootCount);
    });
  }

  #reportSticky(): void {
    const rules = this.kernel.sticky(this.#ports.clock.now());
    if (rules.length > 0) this.feed({ kind: "sticky", now: 0, rules });
  }

  receive(message: WlbsMessage): void {
    if (this.alive) this.#batcher.take(message);
  }

  /** Feeds one event to the state machine, stamped with this host's current time. */
  feed(event: WlbsEvent): void {
    if (!this.alive) return;
    if (this.frozen) return void this.#inbox.push(event);
    const messages = this.#batcher.takeKept();
    if (messages.length > 0) this.#step({ kind: "messages", now: 0, messages });
    this.#step(event);
  }

  #step(event: WlbsEvent): void {
    const result = step(this.state, { ...event, now: this.clock.now() });
    this.state = result.state;
    // Heartbeats don't wait for a slow kernel, because the driver has a separate queue for kernel effects.
    const isForKernel = ({ kind }: WlbsEffect) =>
      kind === "install" || kind === "remove" || kind === "renewLease";
    this.#queue.push(...result.effects.filter(isForKernel));
    for (const effect of result.effects) if (!isForKernel(effect)) this.#execute(effect);
    this.#batcher.wakeAt(result.wakeAt);
    this.#ports.onStep();
    this.#work();
  }

  /** Executes queued effects in order, each taking as long as on a real host. */
  #work(): void {
    if (this.#busy || this.frozen || !this.alive) return;
    const effect = this.#queue.shift();
    if (!effect) return;
    const { random, clock, isSteady } = this.#ports;
    const takesMs = effect.kind === "renewLease" ? 0.3 : random.between(...this.installMs);
    this.#busy = true;
    const [bootCount, crashCount] = [this.#bootCount, this.#crashCount];
    const answer = this.#prepare(effect);
    // The kernel applies the change at some point during the call, and the reply comes at the end.
    clock.after(takesMs * (isSteady ? 0.5 : random.next()), () => {
      // A command already sent to nft takes effect even if the agent dies, but not without power or once a new agent has started.
      if (bootCount === this.#bootCount || (!this.alive && crashCount === this.#crashCount)) answer.act();
    });
    clock.after(takesMs, () => {
      if (bootCount !== this.#bootCount) return;
      this.#busy = false;
      answer.tell();
      this.#work();
    });
  }

  /** Computes an effect's lease at the time the command is sent to the kernel. */
  #prepare(effect: WlbsEffect): { act(): void; tell(): void } {
    if (effect.kind === "renewLease") {
      const until = this.clock.toTrue(effect.leaseUntil);
      return { act: () => this.#setLease(until), tell: () => {} };
    }
    if (effect.kind === "install") {
      const { plane } = effect;
      const until = this.clock.toTrue(effect.leaseUntil);
      const fault = this.installFault;
      const error = fault === "error" ? "netlink: permission denied" : null;
      return {
        act: () => fault === "none" && this.#setPlane(plane, until),
        tell: () => fault !== "silent" && this.#answer(plane.generation, error),
      };
    }
    const generation = effect.kind === "remove" ? effect.generation : 0;
    return { act: () => this.#setPlane(null, 0), tell: () => this.#answer(generation, null) };
  }

  #answer(generation: number, error: string | null): void {
    this.feed({ kind: "installed", now: 0, generation, error });
  }

  #execute(effect: WlbsEffect): void {
    const { clock, random } = this.#ports;
    if (effect.kind === "send") this.#ports.send(effect.message);
    else if (effect.kind === "say") this.#ports.say(effect.word);
    else if (effect.kind === "rollCall") this.#ports.rollCall(effect.address);
    else if (effect.kind === "promptClients") this.prompted.push(...effect.pages);
    else if (effect.kind === "log") this.log.push(`${clock.now().toFixed(1)} ${effect.message}`);
    else if (effect.kind === "remember") this.disk = effect.wanted;
    else if (effect.kind === "commandDone")
      this.answers.push({ id: effect.id, code: effect.code, message: effect.message });
    else if (effect.kind === "probeNow") this.#probeLater(effect.rules);
    else if (effect.kind === "countNow") this.#later(COUNT_MS, () => this.frozen || this.countConnections());
    else if (effect.kind === "readSticky")
      this.#later(random.next() * 10, () =>
        this.feed({ kind: "sticky", now: 0, rules: this.kernel.sticky(clock.now()) }),
      );
  }

  #setLease(until: number): void {
    if (!this.kernel.plane) return;
    const wasDead = this.kernel.leaseUntil <= this.#ports.clock.now();
    this.kernel.leaseUntil = until;
    if (wasDead) this.#ports.onKernel([], true);
  }

  #setPlane(plane: DataPlane | null, leaseUntil: number): void {
    this.installs += 1;
    const now = this.#ports.clock.now();
    this.#ports.onKernel(this.kernel.set(plane, { leaseUntil, now }), true);
  }
}
