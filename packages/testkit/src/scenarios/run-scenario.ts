/**
 * Runs one seeded scenario: several rounds of faults, each followed by a quiet period in which the cluster must settle
 * within the time bound and then stay stable.
 */
import {
  whyBucketUnreachable,
  whyClientUnreachable,
  whyConnectionUnreachable,
} from "../checks/forwarding.ts";
import type { Violation } from "../checks/violation.ts";
import { cutsOf } from "../shapes.ts";
import type { SimHost } from "../wlbs-host.ts";
import { STICKY_SETTLE_MS } from "../wlbs-lab.ts";
import { runDeafRounds, useFirewalls } from "./deaf.ts";
import { clearFaults, runRandomAction } from "./faults.ts";
import { deafFrom, listsFrom, Scenario } from "./scenario.ts";
import {
  checkReports,
  whyNotSettled,
  whyRefusedClient,
  whyStrayClient,
  whyUncovered,
} from "./steady-state.ts";

export interface ScenarioResult {
  seed: number;
  violations: Violation[];
  /** The scenario's actions and each host's log. Empty if nothing failed. */
  report: string;
  hosts: number;
  simulatedMs: number;
  /** The longest time that the cluster took to settle after the faults stopped. */
  settleMsMax: number;
  epochs: number;
  connections: number;
  unanswered: number;
  splitOverlaps: number;
  forgottenOverlaps: number;
  clientOverlaps: number;
}

/** A drain may finish right at the coverage bound and move its buckets, so coverage is checked from this much earlier. */
const HANDOVER_MS = 500;

/** The longest delay before a failed install is retried or an expelled host is readmitted. */
const OUTSIDE_MS = 31_000;

/**
 * The coverage bound: how long after the last fault every eligible bucket must have an owner. Two hosts that were
 * partitioned need one detection time to notice, one to listen, at most three until the second-lowest forms a cluster,
 * and one for leases. Agreement itself takes a few heartbeats and installs. The cluster also waits 5 s, or four detection
 * times, for a hung kernel and, under `majority`, for an invited host that may not follow.
 */
function coverBoundMs(scenario: Scenario): number {
  const isWaitedFor = scenario.hadHungKernel || scenario.lab.policy.partition === "majority";
  const hungMs = isWaitedFor ? Math.max(5000, 4 * scenario.detectMs) : 0;
  return 8 * scenario.detectMs + 2000 + hungMs;
}

/** Most clusters are small, because that is where the edge cases are. A few have up to 32 hosts and shorter runs. */
function sizeOf(seed: number): { hosts: number; rounds: number; actions: number } {
  if (seed % 120 === 79) return { hosts: 32, rounds: 1, actions: 3 };
  if (seed % 20 === 19) return { hosts: 8 + (seed % 17), rounds: 1, actions: 6 };
  return { hosts: 2 + (seed % 5), rounds: 3, actions: 14 };
}

/**
 * Runs this seed's scenario to its end or to the first violation. The result includes the log if there was a violation,
 * or if `logLines` (the number of lines to show) is given.
 */
export function runScenario(seed: number, { logLines }: { logLines?: number } = {}): ScenarioResult {
  const { hosts, rounds, actions } = sizeOf(seed);
  const scenario = new Scenario(seed, hosts);
  const { lab } = scenario;
  if (logLines !== undefined) lab.logLines = logLines;
  const start = lab.clock.now();
  let settleMsMax = 0;
  try {
    const isDeaf = seed >= deafFrom && seed < listsFrom;
    if (isDeaf) useFirewalls(scenario);
    lab.bootAll();
    settleMsMax = Math.max(settleMsMax, settle(scenario));
    if (isDeaf)
      settleMsMax = Math.max(
        settleMsMax,
        runDeafRounds(scenario, () => coverBoundMs(scenario)),
      );
    for (let round = 0; round < rounds && !isDeaf && lab.violations.length === 0; round += 1) {
      injectFaults(scenario, actions);
      const everybody = round === rounds - 1 || lab.policy.partition === "majority";
      endFaults(scenario, everybody);
      settleMsMax = Math.max(settleMsMax, settle(scenario));
      if (everybody && scenario.random.chance(0.4)) cleanSplit(scenario);
    }
  } catch (error) {
    lab.fail("alive", error instanceof Error ? (error.stack ?? error.message) : String(error));
  }
  scenario.traffic.stop();
  const first = lab.violations[0];
  return {
    seed,
    violations: lab.violations,
    report:
      first || logLines !== undefined ? lab.report(first ? `${first.check}: ${first.text}` : "passed") : "",
    hosts,
    simulatedMs: lab.clock.now() - start,
    settleMsMax,
    epochs: lab.epochs.entered,
    connections: scenario.traffic.opened,
    unanswered: scenario.traffic.unanswered,
    splitOverlaps: lab.splitOverlaps,
    forgottenOverlaps: lab.forgottenOverlaps,
    clientOverlaps: lab.clientOverlaps,
  };
}

/** Clears the faults and waits for the last message that they delayed. */
function endFaults(scenario: Scenario, everybody: boolean): void {
  const { delayMsMax } = scenario.lab.network.conditions;
  clearFaults(scenario, everybody);
  scenario.lab.run(delayMsMax);
}

function injectFaults(scenario: Scenario, actions: number): void {
  const { lab, random } = scenario;
  for (let action = 0; action < actions && lab.violations.length === 0; action += 1) {
    lab.run(random.next() * (random.chance(0.5) ? 0.5 : 2) * scenario.detectMs);
    runRandomAction(scenario);
  }
}

/** Waits for the cluster to settle, checks that it stays stable, and returns the time it took. */
function settle(scenario: Scenario): number {
  const took = waitFor(scenario, () => scenario.expected());
  if (took === null) return 0;
  scenario.hadHungKernel = false;
  const settledAt = scenario.lab.clock.now();
  const hosts = scenario.expected();
  const before = hosts.map((host) => host.state.standing.view?.epoch.counter);
  checkReports(scenario, hosts);
  watchClients(scenario, () => scenario.lab.run(3 * scenario.detectMs));
  const isSame = hosts.every((host, i) => host.state.standing.view?.epoch.counter === before[i]);
  // A new epoch is legitimate if a drain finishes meanwhile or a dead host returns, even just to drain and stop.
  const cameBack = scenario.lab.hosts.some(({ startedAt }) => startedAt > settledAt);
  const areSame =
    scenario.expected().every((host, i) => host === hosts[i]) && hosts.length === scenario.expected().length;
  if (!isSame && areSame && !cameBack)
    scenario.lab.fail("alive", "the cluster redistributed buckets for no reason");
  return took;
}

/** In steady state, each connection and sticky client must reach its host, and none may wait on a closed session. */
function watchClients(scenario: Scenario, during: () => void): void {
  const { lab, traffic } = scenario;
  lab.run(STICKY_SETTLE_MS);
  const cut = whyConnectionUnreachable(scenario.expected());
  if (cut) lab.fail("forwarding", cut);
  traffic.onAccept = (host, flow) => {
    const why = whyStrayClient(scenario, host, flow);
    if (why) lab.fail("sticky", why);
    const lost = whyClientUnreachable(scenario.expected(), host, flow);
    if (lost) lab.fail("forwarding", lost);
  };
  traffic.onRepeatLost = (flow) => {
    const why = whyRefusedClient(scenario, flow);
    if (why) lab.fail("sessions", why);
  };
  during();
  traffic.onAccept = () => {};
  traffic.onRepeatLost = () => {};
}

/** Records a violation and returns null if the cluster does not settle within the bound. */
function waitFor(scenario: Scenario, hosts: () => SimHost[]): number | null {
  const { lab } = scenario;
  const start = lab.clock.now();
  const bound = coverBoundMs(scenario);
  let isCovered = false;
  while (lab.violations.length === 0) {
    const took = lab.clock.now() - start;
    const why = whyNotSettled(scenario, hosts());
    const lost = why === null ? whyBucketUnreachable(hosts()) : null;
    if (lost) lab.fail("forwarding", lost);
    // A host that went silent during the faults may only now be detected as missing.
    if (why === null && took >= scenario.detectMs) return took;
    const uncovered: string | null = isCovered || took < bound - HANDOVER_MS ? null : whyUncovered(scenario);
    isCovered ||= took >= bound - HANDOVER_MS && uncovered === null;
    if (uncovered && took >= bound) lab.fail("coverage", `${uncovered} ${bound} ms after the last fault`);
    if (why && took > bound + OUTSIDE_MS)
      lab.fail(why.check, `not settled ${took.toFixed(0)} ms after the last fault: ${why.text}`);
    lab.run(20);
  }
  return null;
}

/** Splits a settled cluster in two. Under `serve` both sides must serve, and under `majority` only the majority. */
function cleanSplit(scenario: Scenario): void {
  const { lab, random } = scenario;
  const nodes = lab.hosts.map((host) => host.node);
  if (lab.violations.length > 0 || nodes.length < 2) return;
  const cuts = cutsOf("complete", nodes, random);
  lab.network.setCuts(cuts);
  const [anchor] = lab.hosts;
  if (!anchor) return;
  const apart = new Set(cuts.flatMap(([from, to]) => (from === anchor.node ? [to] : [])));
  const near = lab.hosts.filter((host) => !apart.has(host.node));
  const far = lab.hosts.filter((host) => apart.has(host.node));
  scenario.note(
    `sustained partition: ${near.map((h) => h.node).join(" ")} | ${far.map((h) => h.node).join(" ")}`,
  );
  if (lab.policy.partition === "majority") waitFor(scenario, () => (hasMajority(near, far) ? near : far));
  else waitForBoth(scenario, near, far);
  lab.network.setCuts([]);
  scenario.note("partition healed");
  settle(scenario);
}

/** A tie goes to the side with the lowest host ID. */
function hasMajority(a: readonly SimHost[], b: readonly SimHost[]): boolean {
  if (a.length !== b.length) return a.length > b.length;
  const lowest = (hosts: readonly SimHost[]) => Math.min(...hosts.map((host) => host.hostId));
  return lowest(a) < lowest(b);
}

/** Under `serve`, each side forms its own cluster, so the other side's hosts don't count as outsiders. */
function waitForBoth(scenario: Scenario, near: readonly SimHost[], far: readonly SimHost[]): void {
  const { lab } = scenario;
  const start = lab.clock.now();
  const bound = coverBoundMs(scenario);
  const isServed = (hosts: readonly SimHost[]) =>
    lab.isTogether(hosts.map((host) => host.node)) && hosts.every((host) => lab.serves(host));
  while (!(isServed(near) && isServed(far)) && lab.violations.length === 0) {
    if (lab.clock.now() - start > bound)
      lab.fail("coverage", `one side is not serving ${bound} ms after the partition`);
    lab.run(20);
  }
}
