/** The controller's decisions for random reports, inspections, checks, commands and fleet files. */
import { hideOtherClusters, ownFleet } from "@bulkhead/api";
import { planRisks, problemRisk, validationRisks } from "@bulkhead/core/doctor";
import { supportedFeatures } from "@bulkhead/core/fields";
import type { Refusal } from "@bulkhead/core/fleet";
import {
  type Inspected,
  type MscsPolicy,
  mscsVerbs,
  pairCommandSpec,
  refusePairCommand,
  resolvePairCommand,
  validatePair,
} from "@bulkhead/core/mscs";
import { samplePair, samplePairStatus, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { sampleNodeFacts, sampleWitnessFacts } from "@bulkhead/core/mscs/testing/sample-facts";
import { outsideTargets, ServiceChecker } from "@bulkhead/core/outside";
import { type Intent, planFleet } from "@bulkhead/core/plan";
import { sampleIntent, sampleInventory } from "@bulkhead/core/plan/testing/sample";
import type { Probe } from "@bulkhead/core/probes";
import * as schemas from "@bulkhead/core/schema";
import type { WlbsStatus } from "@bulkhead/core/wlbs";
import { samplePolicy, sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { parseFleet } from "@bulkhead/spec";
import { ChangeFeed } from "../../base/change-feed.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { CloneTracker } from "../../features/nodes/cloned-machines.ts";
import type { ControllerAddresses } from "../../features/nodes/controller-addresses.ts";
import { ServiceMonitor } from "../../features/services/monitor.ts";
import { SnapshotBuilder } from "../../features/status/snapshot.ts";
import { fleetYaml } from "../fleet-file.ts";
import { ModelFleet } from "../late-reports/model-fleet.ts";
import { scenarios } from "../late-reports/scenarios.ts";
import { World } from "../late-reports/world.ts";
import { ManualClock } from "../manual-clock.ts";
import { noFailures } from "../no-failures.ts";
import { noObservers } from "../no-observers.ts";
import { memberView, ruleView, wlbsStatus } from "../statuses.ts";
import { type Variation, varied } from "./varied.ts";

const place = { kind: "mscs", name: "data" } as const;
const pairNodes = ["db-1", "db-2"] as const;

const anyPair = ({ random }: Variation): MscsPolicy =>
  samplePair(random.pick([{}, {}, {}, { witness: null }, { fencing: null }]));

const scriptProbe = {
  check: { kind: "script", command: "/check" },
  periodMs: 1_000,
  timeoutMs: 500,
  rise: 1,
  fall: 2,
} as Probe;

export function ofReports(variation: Variation, hasScript = variation.random.chance(0.5)): object {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const policies = {
    "web-1": {
      service: "wlbs",
      wlbs: samplePolicy(2, { rules: [sampleRule(2, { probe: hasScript ? scriptProbe : null })] }),
    },
    "db-1": { service: "mscs", mscs: anyPair(variation) },
  };
  const applied = { plan: { intent: { wlbs: {}, mscs: {} }, policies } };
  const fleetCache = { applied, nodes: [], node: () => null } as unknown as FleetCache;
  const base = { clock, feed, live, failures: noFailures, fleetCache };
  const monitor = new ServiceMonitor({ ...base, outside: noObservers });
  const view = varied(schemas.mscsStatus.shape.view, sampleView(), variation);
  for (const [at, node] of pairNodes.entries()) {
    const hostId = at + 1;
    const rules = [ruleView(variation.random.chance(0.3) ? { health: "failing", healthText: "" } : {})];
    const members = [memberView(1), memberView(2)];
    const { wlbs } = wlbsStatus({ hostId, members, rules }) as { wlbs: WlbsStatus };
    const mscs = { ...varied(schemas.mscsStatus, samplePairStatus(node, view), variation), view };
    for (const name of [node, `web-${hostId}`]) live.online(name);
    live.status(node, { service: "mscs", mscs });
    live.status(`web-${hostId}`, { service: "wlbs", wlbs: varied(schemas.wlbsStatus, wlbs, variation) });
  }
  monitor.tick();
  const fleet = new SnapshotBuilder({
    ...base,
    services: () => monitor.list(),
    clones: new CloneTracker(),
    addresses: { urls: [] } as unknown as ControllerAddresses,
    fleetName: "fleet",
    keyRotationOf: () => null,
    failoversOf: () => [],
    shownOperation: (act) => act,
    windows: () => [],
    agentNewsOf: () => null,
    otherProblems: () => [],
  }).now();
  const { services, problems } = fleet;
  const limited = ownFleet(fleet, ["web"]).problems;
  return {
    services,
    problems,
    limited,
    protection: fleet.mscs[0]?.protection,
    risks: problems.map(problemRisk),
  };
}

function inspected<T extends { node: string }>(facts: T): Inspected<T> {
  return { node: facts.node, facts, why: null, clockAheadMs: 0, clockSlackMs: 5 };
}

export function ofInspections(variation: Variation): object {
  const tests = validatePair(anyPair(variation), {
    nodes: pairNodes.map((node) => inspected(varied(schemas.nodeFacts, sampleNodeFacts(node), variation))),
    witness: inspected(varied(schemas.witnessFacts, sampleWitnessFacts(), variation)),
  });
  return { tests, risks: validationRisks(place, tests) };
}

/** A group that passed its outside checks, and then gets varied results. */
export function ofOutsideChecks(variation: Variation): object {
  const nodes = sampleInventory().nodes.map((node) => ({ ...node, understands: [...supportedFeatures] }));
  const { plan } = planFleet({ intent: sampleIntent(), inventory: { nodes }, parent: null });
  const target = plan && outsideTargets(plan).find(({ service }) => service === "data/sql");
  if (!target) throw new Error("The sample fleet has no checked group.");
  const checker = new ServiceChecker(target, new Set<string>());
  checker.follow(["db-1"]);
  const outcome = variation.random.pick(["passed", "failed", "refused", "skipped"] as const);
  const usual = { text: "", source: null, ms: 1, isConnected: true };
  const rounds = Array.from({ length: 8 }, (_, count) => {
    const now = (count + 1) * 2_000;
    const round = checker.begin(now, null, () => true);
    const answer = (checks: readonly unknown[]) =>
      varied(
        schemas.checkResults,
        checks.map(() => ({ ...usual, outcome: count < 2 ? "passed" : outcome })),
        variation,
      );
    const results = new Map([...round.checks].map(([observer, checks]) => [observer, answer(checks)]));
    checker.end(round, { now, results, servedAt: () => 0 });
    return { ...checker.evidence, dueAt: checker.dueAt };
  });
  return { rounds };
}

const objectNames = { group: "sql", resource: "sql/db", node: "db-1", pair: "data" } as const;

/** Every command to a pair in one varied state. */
export function ofCommands(variation: Variation): object {
  const policy = anyPair(variation);
  const view = varied(schemas.mscsStatus.shape.view, sampleView(), variation);
  const refusals = mscsVerbs.flatMap((verb) =>
    pairCommandSpec(verb).kinds.map((kind) => {
      const asked = {
        verb,
        object: { kind, name: objectNames[kind] },
        to: null,
        mode: null,
        deadlineS: null,
      };
      return refusePairCommand({ policy, view, order: resolvePairCommand(policy, view, asked) });
    }),
  );
  return { refusals };
}

const probedRules = [
  "ports: 80, protocol: tcp",
  "ports: 53, protocol: udp",
  "ports: 0-79, protocol: udp",
  "ports: 0-79, protocol: tcp",
];

/** For each two of these rules, which errors of the new one the deployed one excuses. */
export function ofDeployedValues(): object {
  const files = probedRules.map((rule) =>
    fleetYaml().replace("ports: 80, protocol: tcp", `${rule}, probe: { tcp: {} }`),
  );
  return files.flatMap((deployed) => files.map((file) => parseFleet(file, [deployed])));
}

const edits = (text: string): [string, string][] => [
  ['"web-3"', '"db-1"'],
  ['"witness-1"', '"web-1"'],
  ['"witness-1"', "null"],
  ['"sql"', '"orders"'],
  ['"http"', '"shop"'],
  ["10.77.0.50", "10.77.0.100"],
  ["10.77.0.100", "10.99.0.100"],
  ["10.77.0.2/24", "10.77.0.2/16"],
  ['"internal"', '"client"'],
  ['"tcp"', '"udp"'],
  ["fence_lab", "fence_ipmilan"],
  ["fence_lab", "fence_scsi"],
  ['"possibleOwners":null', '"possibleOwners":["db-1"]'],
  ['"parameters":{}', `"parameters":{"passwd":${JSON.stringify(text)}}`],
  ['"parameters":{}', `"parameters":{"username":${JSON.stringify(text)}}`],
  ['"port":5432', '"port":5433'],
  ['"affinity":"none"', '"affinity":"single"'],
  ['"affinity"', `"uses":[${JSON.stringify(text)}],"affinity"`],
];

export function ofFleetFiles({ random, text }: Variation): { refusals: Refusal[]; [part: string]: unknown } {
  const inventory = sampleInventory();
  const edited = (file: string): string => file.replace(...random.pick(edits(text)));
  const before = edited(JSON.stringify(sampleIntent()));
  const { plan: healthy } = planFleet({ intent: sampleIntent(), inventory, parent: null });
  const parent = healthy && { hash: "h", plan: { ...healthy, intent: JSON.parse(before) as Intent } };
  const { refusals, endings, plan } = planFleet({
    intent: JSON.parse(edited(before)) as Intent,
    inventory,
    parent,
  });
  const limited = hideOtherClusters(refusals, { clusters: ["web"], nodes: ["web-1", "web-2", "web-3"] });
  return { refusals, limited, endings, changes: plan?.changes, risks: planRisks(place, refusals) };
}

/** Commands, deployments, patch runs and drills. Each scenario asserts its result, and any other decision would change the timeline. */
export async function timelineOfJobs(): Promise<{ course: unknown[]; lines: string[] }[]> {
  const timelines = [];
  for (const [name, scenario] of Object.entries(scenarios)) {
    const world = new World(1);
    const fleet = new ModelFleet(world, "late");
    await world.run(fleet.start(), 30_000);
    await world.run(scenario(fleet), 600_000);
    const { lines } = world;
    // The result of a step is logged as "NAME: STATE. MESSAGE".
    const events = lines.map((line) => [Number.parseFloat(line), /^[^:]* (\S+: [a-z]+)\. /.exec(line)?.[1]]);
    timelines.push({ course: [name, ...events, world.clock.nowMs()], lines });
  }
  return timelines;
}
