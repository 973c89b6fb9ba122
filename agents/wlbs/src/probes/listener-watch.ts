/** Checks whether anything listens on the virtual IPs of a port rule, which a probe may not show. Only through a probe does it move clients. */

import { isHandshake, type Listener, type ProbeCheck, probesOf, unacceptedMs } from "@bulkhead/core/probes";
import {
  addressesOf,
  commonPorts,
  listenersOf,
  type MachineStatus,
  nextSeenPorts,
  opensOnDemand,
  type PendingRule,
  type PortRange,
  type PortRule,
  probesOwnPort,
  type RuleTraffic,
  type RuleView,
  type SeenPorts,
  trafficKey,
  type WlbsPolicy,
} from "@bulkhead/core/wlbs";
import type { Clock } from "@bulkhead/runtime";
import { StallWatch } from "@bulkhead/runtime/probes";
import type { WlbsDependencies } from "../dependencies.ts";
import type { KernelSample } from "../driver/driver-types.ts";

type Sources = Pick<WlbsDependencies, "readListeners" | "readUnaccepted" | "readForwardedPorts">;
type Rules = Pick<MachineStatus, "rules" | "pendingRules">;

/** The addresses and ports of one rule. */
interface Target {
  key: string;
  addresses: string[];
  rule: RuleTraffic;
}

/** Firewall rules rarely change, and listing them costs more than listing sockets. */
const forwardingMaxAgeMs = 5_000;
/** For rules whose probe connects to their port. Only the server's address is in doubt, and that rarely changes. */
const probedPeriodMs = 5_000;

export class ListenerWatch {
  readonly #sources: Sources;
  readonly #clock: Clock;
  readonly #stalls: StallWatch;
  /** By rule, for the newest policy and for the data plane. They differ until all hosts have that policy. */
  #newest = new Map<string, Target>();
  #installed = new Map<string, Target>();
  /** The rules that the fleet file disables. */
  #disabled: string[] = [];
  /** The rules whose probes connect to one of their ports. */
  #connected: string[] = [];
  /** The ports of the probes that only connect. */
  #handshakePorts: number[] = [];
  #hasDnat = false;
  /** By key, so that a result never outlives the ports that it is about. Null if the sockets could not be listed. */
  #results = new Map<string, RuleView["listener"] | null>();
  /** The targets that a local socket has served. */
  readonly #hadSocket = new Set<string>();
  /** The targets that have a socket on the dedicated IP. */
  #onDedicatedIp = new Set<string>();
  #seenPorts = new Map<string, SeenPorts>();
  #rules: readonly PortRule[] = [];
  #dedicatedIp = "";
  #listedAt = Number.NEGATIVE_INFINITY;
  #forwarding: { ports: PortRange[] | null; at: number } | null = null;

  constructor(sources: Sources, clock: Clock) {
    this.#sources = sources;
    this.#clock = clock;
    this.#stalls = new StallWatch(sources);
  }

  use(policy: WlbsPolicy, dedicatedIp: string): void {
    this.#rules = policy.rules;
    this.#dedicatedIp = dedicatedIp;
    this.expire();
    this.#newest = new Map(
      policy.rules.map((rule) => [rule.name, targetOf(addressesOf(policy, rule), rule)]),
    );
    this.#disabled = policy.rules.filter(({ mode }) => mode === "disabled").map(({ name }) => name);
    this.#connected = policy.rules.filter(probesOwnPort).map(({ name }) => name);
    this.#handshakePorts = policy.rules
      .flatMap(probesOf)
      .flatMap(({ check }) => (check.kind === "tcp" && isHandshake(check) ? check.port : []));
  }

  /** Whether only the kernel answers this probe, while the server hangs. */
  disproves(check: ProbeCheck): boolean {
    return (
      check.kind === "tcp" &&
      isHandshake(check) &&
      this.#stalls.stalledMs(check.port, this.#listedAt) >= unacceptedMs
    );
  }

  /** Makes the next check list the sockets. */
  expire(): void {
    this.#listedAt = Number.NEGATIVE_INFINITY;
  }

  sampled({ sorting: { vips, rules }, hasDnat }: Pick<KernelSample, "sorting" | "hasDnat">): void {
    this.#installed = new Map(rules.map((rule) => [rule.name, targetOf(rule.vip ? [rule.vip] : vips, rule)]));
    this.#hasDnat = hasDnat;
  }

  /** Never rejects. */
  async check(status: Rules): Promise<void> {
    const targetsOf = (views: readonly RuleView[]) =>
      views.flatMap(({ name }) => this.#inEffect(name, status) ?? []);
    const watched = [
      ...targetsOf(status.rules.filter((view) => this.#isWatched(view))),
      ...(status.pendingRules ?? []).flatMap(({ name }) => this.#newest.get(name) ?? []),
    ];
    const probed = targetsOf(
      status.rules.filter((view) => !this.#isWatched(view) && view.health === "healthy"),
    );
    const at = this.#clock.monotonicMs();
    const isDoubted = ({ key }: Target) => !this.#results.has(key) || this.#isMisbound(key);
    const isUrgent = watched.length > 0 || this.#stalls.hasQueue || probed.some(isDoubted);
    if (!isUrgent && at - this.#listedAt < probedPeriodMs) return;
    const isFresh = this.#listedAt === Number.NEGATIVE_INFINITY;
    this.#listedAt = at;
    const targets = [...watched, ...probed];
    const listeners =
      targets.length + this.#handshakePorts.length > 0 ? await this.#sources.readListeners(isFresh) : null;
    const socketsOf = ({ addresses, rule }: Target) => listenersOf(addresses, rule, listeners ?? []);
    const unasked = listeners?.filter(({ port }) => this.#handshakePorts.includes(port)) ?? [];
    await this.#stalls.check(new Set([...watched.flatMap(socketsOf), ...unasked]), at);
    const results = new Map<string, RuleView["listener"] | null>();
    for (const target of targets)
      results.set(target.key, listeners && (await this.#resultOf(target, socketsOf(target))));
    this.#results = results;
    const dedicated = listeners?.filter(({ address }) => address === this.#dedicatedIp) ?? [];
    this.#onDedicatedIp = new Set(
      targets
        .filter(({ rule }) => listenersOf([this.#dedicatedIp], rule, dedicated).length > 0)
        .map(({ key }) => key),
    );
    this.#seenPorts = new Map(
      watched.map((target) => [
        target.key,
        nextSeenPorts(
          this.#seenPorts.get(target.key),
          socketsOf(target).map(({ port }) => port),
        ),
      ]),
    );
  }

  /** Adds the results to a report's rules. `wasUsed` says whether a server has answered a client of the rule. */
  describe(status: Rules, wasUsed: (rule: string) => boolean): Rules {
    const { rules, pendingRules } = status;
    return {
      rules: rules.map((view) => {
        const target = this.#inEffect(view.name, status);
        return this.#isWatched(view)
          ? this.#withResult(view, target, wasUsed)
          : this.#withBinding(view, target);
      }),
      ...(pendingRules && {
        pendingRules: pendingRules.map((view) =>
          this.#withResult(view, this.#newest.get(view.name), wasUsed),
        ),
      }),
    };
  }

  hasSocket(rule: string): boolean {
    return this.#results.get(this.#installed.get(rule)?.key ?? "") === "listening";
  }

  #isMisbound(key: string): boolean {
    return this.#results.get(key) === "none" && this.#onDedicatedIp.has(key);
  }

  #withBinding<View extends PendingRule>(view: View, target: Target | undefined): View {
    return target && this.#isMisbound(target.key) ? { ...view, isBoundToDedicatedIp: true } : view;
  }

  #isWatched({ name, health, isProbeOnTrial }: RuleView): boolean {
    const isUnproven = health === "none" || isProbeOnTrial === true || !this.#connected.includes(name);
    return isUnproven && !this.#disabled.includes(name);
  }

  #inEffect(name: string, { pendingRules = [] }: Rules): Target | undefined {
    const isChanging = pendingRules.some((rule) => rule.name === name);
    return (isChanging ? undefined : this.#newest.get(name)) ?? this.#installed.get(name);
  }

  #withResult<View extends PendingRule>(
    view: View,
    target: Target | undefined,
    wasUsed: (rule: string) => boolean,
  ): View {
    const result = target && this.#results.get(target.key);
    if (result === null) return view;
    const rule = this.#rules.find(({ name }) => name === view.name);
    const isOnDemand =
      result === "none" && rule && opensOnDemand(rule, this.#rules, this.#seenPorts.get(target?.key ?? ""));
    return {
      ...this.#withBinding(view, target),
      listener: result ?? "pending",
      ...(isOnDemand && { onDemand: wasUsed(view.name) ? "used" : "idle" }),
    };
  }

  /** One socket is enough: servers open the ports of a range on demand, and few use every protocol and virtual IP of a rule. */
  async #resultOf(target: Target, sockets: readonly Listener[]): Promise<RuleView["listener"]> {
    if (sockets.length === 0) return (await this.#mayBeForwarded(target)) ? "forwarded" : "none";
    this.#hadSocket.add(target.key);
    return sockets.some((socket) => this.#stalls.isStalled(socket)) ? "stalled" : "listening";
  }

  async #mayBeForwarded({ key, rule }: Target): Promise<boolean> {
    const at = this.#clock.monotonicMs();
    // Docker closes its socket and removes its NAT rule together.
    const hasJustClosed = this.#results.get(key) === "listening";
    if (!this.#forwarding || hasJustClosed || at - this.#forwarding.at >= forwardingMaxAgeMs)
      this.#forwarding = { ports: await this.#sources.readForwardedPorts(), at };
    const { ports } = this.#forwarding;
    if (ports) return ports.some((range) => commonPorts(range, rule).length > 0);
    // NAT that has never been used for a virtual IP does not explain a socket that has closed.
    return this.#hasDnat || !this.#hadSocket.has(key);
  }
}

function targetOf(addresses: string[], rule: RuleTraffic): Target {
  return { key: trafficKey(addresses, rule), addresses, rule };
}
