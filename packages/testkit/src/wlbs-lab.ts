/**
 * A whole WLBS cluster in one process under a fake clock: N simulated hosts, a seeded faulty network, and checkers that
 * inspect the kernels, rather than the agents' view, whenever one of them may have gained buckets.
 */
import { statusOf, type WlbsMessage, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { DropChecker } from "./checks/connections.ts";
import { ownedShare } from "./checks/coverage.ts";
import { EpochChecker } from "./checks/epochs.ts";
import { overlapOf } from "./checks/overlap.ts";
import { ResetChecker } from "./checks/resets.ts";
import type { CheckName, Violation } from "./checks/violation.ts";
import { FakeClock } from "./fake-clock.ts";
import type { HeartbeatRecords } from "./heartbeat-records.ts";
import { labPolicy } from "./lab-policy.ts";
import { type Random, randomFrom } from "./random.ts";
import type { Flow } from "./sim-kernel.ts";
import { type Deafness, SimNetwork, STEADY } from "./sim-network.ts";
import { SimHost } from "./wlbs-host.ts";

/** Sticky clients are read, announced and collected at one-second intervals each, and then installed. */
export const STICKY_SETTLE_MS = 3500;

/** The maximum error of host clocks and timers over one detection time. */
const SLACK_MS = 2;

/**
 * Peers stop waiting for a host after the detection time minus 1.75 periods (at least 1.1 periods), and declare it lost
 * after the full detection time. The first missing message was due up to one period after the last one received.
 */
function deafnessOf({ heartbeat: { periodMs, tolerance } }: WlbsPolicy): Deafness {
  const silence = Math.max(1.1, tolerance - 1.75);
  return { shortMs: (silence - 1) * periodMs - SLACK_MS, longMs: (tolerance - 1) * periodMs - SLACK_MS };
}

export class WlbsLab {
  readonly seed: number;
  readonly clock = new FakeClock();
  readonly random: Random;
  readonly network: SimNetwork;
  readonly hosts: SimHost[] = [];
  /** The newest policy that any host has been given. */
  policy: WlbsPolicy;
  /** Invariant violations. Must stay empty. */
  readonly violations: Violation[] = [];
  /** Null unless the kernels record the heartbeats that firewalls drop. */
  heartbeatRecords: HeartbeatRecords | null = null;
  readonly cuts = new DropChecker();
  readonly resets = new ResetChecker(this);
  readonly epochs = new EpochChecker();
  /** How often two partitioned kernels accepted the same new flows, which is the cost of partition policy `serve`. */
  splitOverlaps = 0;
  /**
   * The same under `majority`, where a host that had lost its vote in the old cluster helped form a new one across a
   * partition. See docs/internals/simulation.md.
   */
  forgottenOverlaps = 0;
  /** How often two hosts answered a client that one of them remembers, before they had exchanged that information. */
  clientOverlaps = 0;
  readonly #forgotAt = new Map<number, number>();
  messages = 0;
  #flows = 0;
  /** The scenario's actions, for failure reports. */
  readonly notes: string[] = [];
  /** How many lines of each log a report shows. */
  logLines = 6;

  readonly #isSteady: boolean;

  /** @param options.steady Disables randomness: every datagram takes 0.5 ms and every install 20 ms. */
  constructor(options: { seed: number; hosts: number; policy?: Partial<WlbsPolicy>; steady?: boolean }) {
    this.seed = options.seed;
    this.#isSteady = options.steady ?? false;
    this.random = randomFrom(options.seed);
    this.policy = labPolicy(options.hosts, options.policy);
    this.network = new SimNetwork({
      clock: this.clock,
      random: this.random,
      deafness: deafnessOf(this.policy),
    });
    if (this.#isSteady) this.network.conditions = STEADY;
    for (const { node, hostId } of this.policy.hosts) this.hosts.push(this.#makeHost(node, hostId));
  }

  /** Sets the policy that hosts receive from now on, at boot and through `givePolicy`. */
  usePolicy(policy: WlbsPolicy): void {
    this.policy = policy;
    this.network.deafness = deafnessOf(policy);
  }

  #makeHost(node: string, hostId: number): SimHost {
    const host: SimHost = new SimHost(
      { node, hostId },
      {
        clock: this.clock,
        random: this.random,
        isSteady: this.#isSteady,
        send: (message) => this.#broadcast(host, message),
        say: (word) => this.heartbeatRecords?.said(host, word),
        rollCall: (address) => this.#callRoll(host, address),
        onBoot: () => this.heartbeatRecords?.booted(host),
        onKernel: (cut, grew) => this.#onKernel(host, cut, grew),
        onStep: () => this.#onStep(host),
      },
    );
    return host;
  }

  /** Adds a machine that is not in the host list or that claims an ID already in use. */
  addStranger(node: string, hostId: number): SimHost {
    const host = this.#makeHost(node, hostId);
    this.hosts.push(host);
    return host;
  }

  #callRoll(from: SimHost, address: string): void {
    const to = this.hosts.find(({ kernel }) => kernel.plane?.dedicatedIp === address);
    if (to?.answersRollCall)
      this.network.roundTrip(from.node, to.node, () => from.feed({ kind: "present", now: 0, address }));
  }

  #broadcast(from: SimHost, message: WlbsMessage): void {
    this.messages += 1;
    for (const to of this.hosts) {
      if (to !== from)
        this.network.carry(from.node, to.node, {
          isThere: () => to.alive,
          arrive: () => {
            this.heartbeatRecords?.heard(to);
            to.receive(message);
          },
        });
    }
    if (message.kind === "beat") this.heartbeatRecords?.sent(from, this.policy);
  }

  host(node: string): SimHost {
    const found = this.hosts.find((host) => host.node === node);
    if (!found) throw new Error(`the lab has no host ${node}`);
    return found;
  }

  bootAll(): void {
    for (const host of this.hosts) host.boot(this.policy);
  }

  run(ms: number): void {
    this.clock.advance(ms);
  }

  /** Advances until `condition` holds and returns the elapsed time. Throws with the seed after `ms`. */
  until(condition: () => boolean, what: string, ms = 10_000): number {
    const start = this.clock.now();
    while (!condition()) {
      if (this.clock.now() - start > ms) throw new Error(this.report(`timed out after ${ms} ms: ${what}`));
      this.clock.advance(5);
    }
    return this.clock.now() - start;
  }

  /** Whether this host currently accepts new flows. */
  serves(host: SimHost): boolean {
    return host.kernel.serves(this.clock.now());
  }

  /** Whether exactly these hosts form one stable epoch. */
  isTogether(nodes: readonly string[]): boolean {
    return nodes.every((node) => {
      const { view, phase } = this.host(node).state.standing;
      return view?.order === "stable" && phase === "applied" && view.members.length === nodes.length;
    });
  }

  /** Like `isTogether`, but also requires exactly one owner for every bucket of every rule. */
  isConverged(nodes: readonly string[]): boolean {
    return this.isTogether(nodes) && this.policy.rules.every((_, slot) => this.ownedOnce(slot) === 4096);
  }

  /** The number of buckets of this slot's rule with exactly one serving owner, or -1 if any has two. */
  ownedOnce(slot: number): number {
    const planes = this.hosts.filter((host) => this.serves(host)).map((host) => host.kernel.plane);
    return ownedShare(
      planes.filter((plane) => plane !== null),
      slot,
    );
  }

  /** Returns a flow from a new client to this port of the primary virtual IP. */
  nextFlow(port: number): Flow {
    this.#flows += 1;
    return {
      id: this.#flows,
      vip: this.policy.vips[0]?.address ?? "",
      port,
      client: 0xc6336400 + this.#flows,
      clientPort: 1024 + (this.#flows % 60_000),
    };
  }

  fail(check: CheckName, text: string): void {
    this.violations.push({ check, at: this.clock.now(), text });
  }

  #onKernel(host: SimHost, cut: readonly Flow[], grew: boolean): void {
    for (const flow of cut) {
      const why = this.cuts.whyWrong(host.node, flow);
      if (why) this.fail("connections", why);
    }
    if (grew) this.#checkOwners(host);
    const why = this.resets.whyWrong(host);
    if (why) this.fail("resets", why);
  }

  #onStep(host: SimHost): void {
    const { state } = host;
    const { stage } = state.standing;
    const now = this.clock.now();
    if (stage === "leaving" || stage === "failed") this.noteForgetting(host);
    const wrong = this.epochs.note(host.node, {
      state,
      now,
      status: () => statusOf(state, host.clock.now()),
    });
    for (const { check, text } of wrong) this.fail(check, text);
  }

  #checkOwners(changed: SimHost): void {
    const { plane } = changed.kernel;
    if (!plane || !this.serves(changed)) return;
    for (const other of this.hosts) {
      if (other === changed || !this.serves(other) || !other.kernel.plane) continue;
      const common = overlapOf(plane, other.kernel.plane);
      if (common) this.noteOverlap(changed, other, common);
    }
  }

  /** Records that two hosts would accept the same new flow: expected across a partition under `serve`, else a bug. */
  noteOverlap(a: SimHost, b: SimHost, what: string): void {
    const isSplit = this.#wereSplit(a, b, 0);
    const isServe = this.policy.partition === "serve";
    if (isServe && (isSplit || this.#isStranger(a, b) || this.#isStranger(b, a))) this.splitOverlaps += 1;
    else if (isSplit && this.#haveForgotten(a, b)) this.forgottenOverlaps += 1;
    else this.fail("owners", `${a.node} and ${b.node} both take ${what}`);
  }

  /**
   * Records that two hosts would answer the same sticky client, at least one because it remembers the client. Hosts exchange
   * sticky clients once a second, so this is allowed briefly after a partition or an epoch change.
   */
  noteClientOverlap(a: SimHost, b: SimHost, what: string): void {
    const movedAt = Math.max(this.epochs.movedAt(a.node), this.epochs.movedAt(b.node));
    const isRecent = this.clock.now() - movedAt < STICKY_SETTLE_MS || this.#wereSplit(a, b, STICKY_SETTLE_MS);
    if (isRecent) this.clientOverlaps += 1;
    else this.fail("sticky", `${a.node} and ${b.node} both take ${what}`);
  }

  /**
   * A newly started agent joins the hosts that it hears. It may never have heard the other side of a partition, and that
   * side may not have heard of its membership yet, or ever, if the agent has since died.
   */
  #isStranger(newcomer: SimHost, other: SimHost): boolean {
    const [one, two] = [newcomer.node, other.node];
    const hasHeard = this.network.hasArrived(two, one, newcomer.startedAt);
    return !hasHeard && !this.network.hasHeardSentAfter(one, two, this.epochs.movedAt(one));
  }

  #wereSplit(a: SimHost, b: SimHost, longerMs: number): boolean {
    const { periodMs, tolerance } = this.policy.heartbeat;
    return this.network.werePartitioned(a.node, b.node, 3 * periodMs * tolerance + longerMs);
  }

  /** Records that this host lost its vote in its old cluster, because it left or its kernel rejected an install. */
  noteForgetting(host: SimHost): void {
    this.#forgotAt.set(host.hostId, this.clock.now());
  }

  /** Whether any host on either side has lost its vote since the two last shared an epoch. */
  #haveForgotten(a: SimHost, b: SimHost): boolean {
    const since = Math.max(this.epochs.together(a.node, b.hostId), this.epochs.together(b.node, a.hostId));
    const members = [a, b].flatMap(
      (host) => host.state.standing.view?.members.map(({ hostId }) => hostId) ?? [],
    );
    return members.some((hostId) => (this.#forgotAt.get(hostId) ?? Number.NEGATIVE_INFINITY) > since);
  }

  /** The failure report: the seed, then the scenario's actions, then each host's state and log. */
  report(problem: string): string {
    const lines = this.hosts.map((host) => {
      if (!host.alive) return `  ${host.node}: dead`;
      const { state, epoch, cause, ownedCount } = statusOf(host.state, host.clock.now());
      const recent = host.log.slice(-this.logLines).map((line) => `      ${line}`);
      return [`  ${host.node}: ${state}, epoch ${epoch}, owns ${ownedCount}, ${cause}`, ...recent].join("\n");
    });
    const report = this.notes.slice(-4 * this.logLines).map((note) => `  ${note}`);
    return [`seed ${this.seed}: ${problem} at ${this.clock.now().toFixed(1)}`, ...report, ...lines].join(
      "\n",
    );
  }
}
