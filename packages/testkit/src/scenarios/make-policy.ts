/** Generates random policies, and small changes that an admin might apply to a running cluster. */

import type { Probe } from "@bulkhead/core/probes";
import type { Affinity, FilteringMode, PortRule, WlbsPolicy } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { labPolicy } from "../lab-policy.ts";
import type { Random } from "../random.ts";

const HEARTBEATS = [
  { periodMs: 100, tolerance: 3 },
  { periodMs: 200, tolerance: 4 },
  { periodMs: 200, tolerance: 5 },
  { periodMs: 50, tolerance: 5 },
] as const;

const SECOND_VIP = { address: "10.77.0.200", prefixLength: 24 };

function makeProbe(random: Random): Probe {
  return {
    check: { kind: "tcp", port: 80 },
    periodMs: 1000,
    timeoutMs: 500,
    rise: 2,
    fall: 3,
    whenAllFail: random.pick(["serve", "stop"]),
  };
}

function makeWeights(hosts: number, random: Random): PortRule["weights"] {
  const weight = () => (random.chance(0.15) ? 0 : random.between(1, 100));
  return Array.from({ length: hosts }, (_, i) => ({ hostId: i + 1, weight: weight() }));
}

function makePriorities(hosts: number, random: Random): PortRule["priorities"] {
  const free = Array.from({ length: hosts }, (_, i) => i + 1);
  return Array.from({ length: hosts }, (_, i) => {
    const priority = free.splice(random.between(0, free.length - 1), 1)[0] ?? 32;
    return { hostId: i + 1, priority };
  });
}

/** A rule on ports `100 n` to `100 n + 9`, so that rules never overlap. */
function makeRule(hosts: number, n: number, random: Random): PortRule {
  const modes: FilteringMode[] = ["multiple", "multiple", "multiple", "single", "disabled"];
  const affinities: Affinity[] = ["none", "single", "network"];
  const affinity = random.pick(affinities);
  const isSticky = affinity !== "none" && random.chance(0.3);
  return sampleRule(hosts, {
    name: `rule-${n}`,
    startPort: 100 * n,
    endPort: 100 * n + 9,
    mode: random.pick(modes),
    affinity,
    affinityTimeoutMin: isSticky ? 1 : 0,
    ...(random.chance(0.5) ? { weights: makeWeights(hosts, random) } : {}),
    priorities: makePriorities(hosts, random),
    probe: random.chance(0.4) ? makeProbe(random) : null,
  });
}

/** Switches sticky rules to UDP, whose clients a drain must keep until idle, and disables failback in single mode. */
export function withLaterRules(policy: WlbsPolicy): WlbsPolicy {
  const rules = policy.rules.map((rule): PortRule => {
    if (rule.mode === "single") return { ...rule, failback: false };
    return rule.affinityTimeoutMin > 0 ? { ...rule, protocol: "udp" } : rule;
  });
  return { ...policy, rules };
}

/** Adds a second range, 5000 higher, to each rule. Most rules differ only in probes, so their tables split and merge. */
export function withPortLists(policy: WlbsPolicy, random: Random): WlbsPolicy {
  const { weights } = sampleRule(policy.hosts.length);
  const rules = policy.rules.map((rule): PortRule => {
    const morePorts = [{ startPort: rule.startPort + 5000, endPort: rule.endPort + 5000 }];
    return { ...rule, morePorts, ...(random.chance(0.7) ? { affinity: "single", weights } : {}) };
  });
  return { ...policy, rules };
}

/** A random policy for this many hosts, with one to four rules. */
export function makePolicy(hosts: number, random: Random): WlbsPolicy {
  const count = random.between(1, 4);
  return labPolicy(hosts, {
    heartbeat: random.pick(HEARTBEATS),
    partition: random.pick(["serve", "majority"]),
    filterIcmp: random.chance(0.3),
    hashSeed: random.between(0, 2 ** 32 - 1),
    rules: Array.from({ length: count }, (_, i) => makeRule(hosts, i + 1, random)),
  });
}

export interface PolicyChange {
  /** A description for the log. */
  what: string;
  policy: WlbsPolicy;
  /** The first port of each rule whose connections this change closes on all hosts. */
  closes: number[];
}

/** `next` is a rule number that this scenario has not used yet. */
export function changePolicy(policy: WlbsPolicy, next: number, random: Random): PolicyChange {
  const hosts = policy.hosts.length;
  const rule = random.pick(policy.rules);
  const others = policy.rules.filter((one) => one !== rule);
  const with_ = (change: Partial<PortRule>): WlbsPolicy => ({
    ...policy,
    rules: policy.rules.map((one) => (one === rule ? { ...one, ...change } : one)),
  });
  const changes: (() => PolicyChange)[] = [
    () => ({
      what: `weights of ${rule.name}`,
      policy: with_({ weights: makeWeights(hosts, random) }),
      closes: [],
    }),
    () => ({
      what: `priorities of ${rule.name}`,
      policy: with_({ priorities: makePriorities(hosts, random) }),
      closes: [],
    }),
    () => ({
      what: "hash seed",
      policy: { ...policy, hashSeed: random.between(0, 2 ** 32 - 1) },
      closes: [],
    }),
    () => addRule(policy, makeRule(hosts, next, random)),
    () => changeMode(policy, rule, random),
    () => ({
      what: `affinity of ${rule.name}`,
      policy: with_({ affinity: random.pick(["none", "single"]), affinityTimeoutMin: 0 }),
      closes: [],
    }),
    () => ({
      what: `probe of ${rule.name}`,
      policy: with_({ probe: rule.probe ? null : makeProbe(random) }),
      closes: [],
    }),
    () =>
      others.length === 0
        ? addVip(policy)
        : { what: `without ${rule.name}`, policy: { ...policy, rules: others }, closes: [] },
    () => addVip(policy),
  ];
  return random.pick(changes)();
}

function addRule(policy: WlbsPolicy, rule: PortRule): PolicyChange {
  const closes = rule.mode === "disabled" ? [rule.startPort] : [];
  return {
    what: `new rule, ${rule.mode}`,
    policy: { ...policy, rules: [...policy.rules, rule] },
    closes,
  };
}

function changeMode(policy: WlbsPolicy, rule: PortRule, random: Random): PolicyChange {
  const mode = random.pick(["multiple", "single", "disabled"] as const);
  const rules = policy.rules.map((one) => (one === rule ? { ...one, mode } : one));
  return {
    what: `${rule.name} is ${mode}`,
    policy: { ...policy, rules },
    closes: mode === "disabled" ? [rule.startPort] : [],
  };
}

/** Adds the second virtual IP if it is missing. */
function addVip(policy: WlbsPolicy): PolicyChange {
  const [first] = policy.vips;
  const vips = first && policy.vips.length === 1 ? [first, SECOND_VIP] : policy.vips;
  return { what: "a second virtual IP", policy: { ...policy, vips }, closes: [] };
}
