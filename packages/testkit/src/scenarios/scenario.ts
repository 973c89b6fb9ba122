/**
 * One scenario's state: a cluster generated from a seed, the actions applied to it, and the expected outcome.
 * `story.ts` drives it with the actions in `faults.ts`.
 */
import { type HostVerb, type PortRule, type RuleVerb, rangesOf, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { Random } from "../random.ts";
import type { SimHost } from "../wlbs-host.ts";
import { WlbsLab } from "../wlbs-lab.ts";
import { makePolicy, withLaterRules, withPortLists } from "./make-policy.ts";
import { applyHostVerb, applyRuleVerb, type ExpectedState, initialExpectedState } from "./reference-model.ts";
import { Traffic } from "./traffic.ts";

/** Long enough for a data plane that was requested before a rule was re-enabled to be installed. */
const LATE_PLANE_MS = 20_000;
/** Seeds from here on add UDP and single-mode rules without failback. Lower seeds are frozen as regression tests. */
export const laterFrom = 1_000_000;
/** Seeds from here on test firewalls that drop all heartbeats; see `deaf.ts`. */
export const deafFrom = 2_000_000;
/** Seeds from here on have port lists and slow probes, but no deaf hosts. */
export const listsFrom = 3_000_000;
/** Seeds from here on also have direct mode, unicast heartbeats and a failback delay. */
export const directFrom = 4_000_000;
/** The delay outlasts the coverage bound, so that a waiting host is caught if it leaves clients unserved. */
const directSettings = {
  mode: "direct",
  clusterMac: null,
  heartbeatTransport: "unicast",
  failbackDelayS: 20,
} as const;
/** The time that a starting agent takes to reach its controller. */
const CONTROLLER_MS = 1000;

function everyPort(rule: PortRule): number[] {
  return rangesOf(rule).flatMap(({ startPort, endPort }) =>
    Array.from({ length: endPort - startPort + 1 }, (_, i) => startPort + i),
  );
}

export class Scenario {
  readonly lab: WlbsLab;
  readonly random: Random;
  readonly traffic: Traffic;
  /** Keyed by node name. */
  readonly model = new Map<string, ExpectedState>();
  /** Rule numbers are never reused. */
  nextRule = 10;
  /** Whether a kernel has hung on an install since the cluster last settled. */
  hadHungKernel = false;

  constructor(seed: number, hosts: number, change: Partial<WlbsPolicy> = {}) {
    this.lab = new WlbsLab({ seed, hosts });
    this.random = this.lab.random;
    const policy = makePolicy(hosts, this.random);
    const later = seed >= laterFrom ? withLaterRules(policy) : policy;
    this.lab.usePolicy({
      ...(seed >= listsFrom ? withPortLists(policy, this.random) : later),
      ...(seed >= directFrom && directSettings),
      ...change,
    });
    if (seed >= listsFrom) for (const host of this.lab.hosts) host.probeMs = this.random.between(1, 1000);
    for (const host of this.lab.hosts) this.model.set(host.node, initialExpectedState());
    this.traffic = new Traffic(this.lab, 60);
  }

  get detectMs(): number {
    const { periodMs, tolerance } = this.lab.policy.heartbeat;
    return periodMs * tolerance;
  }

  note(text: string): void {
    this.lab.notes.push(`${this.lab.clock.now().toFixed(0)} ${text}`);
  }

  expectedOf(host: SimHost): ExpectedState {
    const model = this.model.get(host.node);
    if (!model) throw new Error(`unknown host ${host.node}`);
    return model;
  }

  /** The hosts that must be cluster members once all faults are cleared. */
  expected(): SimHost[] {
    return this.lab.hosts.filter(
      (host) => host.alive && !host.frozen && ["started", "draining"].includes(this.#runOf(host)),
    );
  }

  /** A drain finishes on its own, which is the only state change that no command causes directly. */
  #runOf(host: SimHost): ExpectedState["run"] {
    const model = this.expectedOf(host);
    if (model.run === "draining" && host.disk?.run === "stopped") model.run = "stopped";
    return model.run;
  }

  /** Starts the agent with unknown probe results and the policy on its disk. It receives the newest policy shortly after. */
  boot(host: SimHost): void {
    this.expectedOf(host).failing.clear();
    host.boot();
    this.lab.clock.after(CONTROLLER_MS, () => this.givePolicy(host));
  }

  command(host: SimHost, verb: HostVerb, deadlineMs: number | null = null): void {
    if (!host.alive || host.frozen) return;
    this.#runOf(host);
    const model = this.expectedOf(host);
    const cuts = verb === "stop" || verb === "suspend" || (verb === "drainstop" && deadlineMs !== null);
    if (cuts && model.run !== "suspended") this.lab.cuts.permitAll(host.node);
    const code = applyHostVerb(model, verb);
    this.#expect(host, { what: verb, code, act: () => host.command(verb, { deadlineMs }) });
  }

  /** Applies to the given rule, or to all rules if it is null. */
  ruleCommand(host: SimHost, verb: RuleVerb, rule: PortRule | null): void {
    if (!host.alive || host.frozen) return;
    this.#runOf(host);
    const rules = rule ? [rule] : (host.policy?.rules ?? []);
    const known = rules.filter((one) => host.policy?.rules.some(({ name }) => name === one.name));
    const model = this.expectedOf(host);
    if (verb === "disable" && model.run === "started") this.#permit(host, known);
    const code = applyRuleVerb(model, verb, known);
    if (code === "ok" && verb !== "disable") this.#forbidLater(host, known);
    const target = { vip: null, port: rule?.startPort ?? null };
    this.#expect(host, {
      what: `${verb} ${rule?.name ?? "all"}`,
      code,
      act: () => host.ruleCommand(verb, target),
    });
  }

  #permit(host: SimHost, rules: readonly PortRule[]): void {
    for (const port of rules.flatMap(everyPort)) this.lab.cuts.permitPort(host.node, port);
  }

  #forbidLater(host: SimHost, rules: readonly PortRule[]): void {
    this.lab.clock.after(LATE_PLANE_MS, () => {
      const model = this.expectedOf(host);
      for (const closed of rules) {
        const { name } = closed;
        const inPolicy = this.lab.policy.rules.find((rule) => rule.name === name);
        if (model.rules.get(name) === "disabled" || inPolicy?.mode === "disabled") continue;
        for (const port of everyPort(closed)) this.lab.cuts.forbidPort(host.node, port);
      }
    });
  }

  /** Checks that the state machine returns the code that the reference model in `reference-model.ts` predicts. */
  #expect(host: SimHost, reported: { what: string; code: string; act(): void }): void {
    const { what, code } = reported;
    const before = host.answers.length;
    reported.act();
    const answer = host.answers[before]?.code ?? "no answer";
    this.note(`${host.node} ${what}: ${answer}`);
    // The model does not know when a host is in its failback delay, which start ends.
    const endsDelay =
      what === "start" && code === "already" && answer === "ok" && host.policy?.failbackDelayS;
    if (answer !== code && !endsDelay)
      this.lab.fail("codes", `${host.node} answers ${what} with ${answer} instead of ${code}`);
  }

  probe(host: SimHost, rule: PortRule, isHealthy: boolean): void {
    if (!host.alive || host.frozen) return;
    const { failing } = this.expectedOf(host);
    if (isHealthy) failing.delete(rule.name);
    else failing.add(rule.name);
    host.probe(rule.name, isHealthy);
    this.note(`${host.node} probe of ${rule.name} ${isHealthy ? "healthy" : "failing"}`);
  }

  /** Delivers the policy to all hosts at staggered times. A dead host gets it after it boots. */
  apply(policy: WlbsPolicy, what: string, closes: readonly number[]): void {
    this.note(`policy: ${what}`);
    const closed = policy.rules.filter(({ startPort }) => closes.includes(startPort));
    for (const host of this.lab.hosts) this.#permit(host, closed);
    this.lab.usePolicy(policy);
    for (const host of this.lab.hosts) {
      const late = this.random.chance(0.1) ? 3 * this.detectMs : 300;
      this.lab.clock.after(this.random.next() * late, () => this.givePolicy(host));
    }
  }

  /** Delivers the newest policy as the controller would. A dead host keeps the one on its disk. */
  givePolicy(host: SimHost): void {
    if (!host.alive) return;
    host.givePolicy(this.lab.policy);
  }
}
