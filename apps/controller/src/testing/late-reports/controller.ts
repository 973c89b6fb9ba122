/** The controller's real judges, commands and jobs, on a simulated clock and a database that stores nothing. */
import type { Actor, Services } from "@bulkhead/api";
import { render } from "@bulkhead/core/fleet";
import { type Plan, planFleet } from "@bulkhead/core/plan";
import { silentLogger } from "@bulkhead/runtime";
import { parseFleet } from "@bulkhead/spec";
import { ChangeFeed } from "../../base/change-feed.ts";
import { Failures } from "../../base/failures.ts";
import type { Base } from "../../base/feature.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { RunningFeatures } from "../../base/running-features.ts";
import { startClusterEvents } from "../../features/cluster-events/feature.ts";
import { startCommands } from "../../features/commands/feature.ts";
import { Delivery } from "../../features/deployments/delivery.ts";
import { LaneRun } from "../../features/deployments/lane-run.ts";
import { startDrills } from "../../features/drills/feature.ts";
import { startJobs } from "../../features/jobs/feature.ts";
import { newJob } from "../../features/jobs/job-kind.ts";
import { RunningJob } from "../../features/jobs/running-job.ts";
import { Confirmations } from "../../features/nodes/confirmations.ts";
import { SafetyCheck } from "../../features/nodes/safety-check.ts";
import { startPatching } from "../../features/patching/feature.ts";
import { startReleases } from "../../features/releases/feature.ts";
import { startServices } from "../../features/services/feature.ts";
import { startStatus } from "../../features/status/feature.ts";
import { addressOf, nodeNames } from "../fleet-file.ts";
import type { ModelAgent } from "./model-agent.ts";
import { ModelHub } from "./model-hub.ts";
import type { World } from "./world.ts";

export const admin: Actor = { kind: "user", id: "admin", name: "admin" };

/** For the parts that decide nothing here. */
const stub = <T>(value: object): T => value as T;
const nothing = (): null => null;

const plans = new Map<string, Plan>();

function planOf(yaml: string): Plan {
  const known = plans.get(yaml);
  if (known) return known;
  const parsed = parseFleet(yaml);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const agent = {
    servicesSeen: [],
    agentVersion: "0.6.0",
    online: true,
  };
  const nodes = nodeNames.map((name) => {
    return {
      ...agent,
      name,
      machineId: name,
      addresses: [{ interface: "eth0", address: addressOf(name), prefixLength: 24 }],
    };
  });
  const { plan, refusals } = planFleet({ intent: parsed.intent, inventory: { nodes }, parent: null });
  if (!plan) throw new Error(JSON.stringify(refusals));
  plans.set(yaml, plan);
  return plan;
}

/** Every write succeeds, and every list is empty, except that it knows the admin. */
function forgetfulDatabase(): Base["db"] {
  const store = new Proxy(
    {},
    { get: (_, name) => async () => (name === "get" || name === "act" ? null : []) },
  );
  const people = { list: async () => [{ ...admin, role: "admin", clusters: null }] };
  const db: object = new Proxy(
    { people, change: (work: (tx: object) => unknown) => work(db) },
    { get: (own, name) => (Reflect.get(own, name) as unknown) ?? store },
  );
  return stub(db);
}

export type ModelController = Awaited<ReturnType<typeof startModelController>>;

export async function startModelController(
  world: World,
  agents: ReadonlyMap<string, ModelAgent>,
  yaml: string,
) {
  const { clock } = world;
  const errors: unknown[] = [];
  const log = {
    ...silentLogger,
    error: (fields: Record<string, unknown>) => void errors.push(fields["err"] ?? fields),
  };
  const feed = new ChangeFeed(clock);
  const rows = nodeNames.map((name) => {
    return {
      name,
      machineId: name,
      inventory: null,
      desiredGeneration: 1,
      appliedGeneration: 1,
      lastRefusal: null,
    };
  });
  const fleetCache = {
    applied: { plan: planOf(yaml) },
    nodes: rows,
    node: (name: string) => rows.find((row) => row.name === name) ?? null,
    policyOf: (name: string) => fleetCache.applied.plan.policies[name] ?? null,
    unknownPolicyOf: nothing,
  };
  const failures = new Failures({ clock, log });
  const live = new LiveFleet(clock, feed);
  const idle = { backlog: { add: nothing }, health: { problems: [], message: null } };
  const base = stub<Base>({ ...idle, db: forgetfulDatabase(), clock, log, feed, live, fleetCache, failures });
  const hub = new ModelHub(base, agents);
  const confirmations = new Confirmations({ ...base, hub });
  const all = new RunningFeatures(failures);
  const uses = {
    nodes: all.add({
      hub,
      confirmations,
      safety: new SafetyCheck(),
      clones: { violations: () => [], of: nothing },
      addresses: { urls: [], view: nothing },
      tick: () => confirmations.tick(),
    }),
    people: {},
    secrets: { namedSecrets: { valuesOn: () => [], withoutLiterals: (_: null, part: object) => part } },
    serviceHistory: { periods: { around: async () => [], recorded: async () => new Map() } },
    pools: { hasPools: () => false, withNames: (act: object) => act },
    deployments: { rollouts: { isBusy: () => false } },
    keyRotation: { rotations: { view: nothing } },
    agentUpdates: { updates: { view: nothing } },
    maintenance: { windows: () => [], addWindows: nothing },
    problems: () => [],
  };
  const services = all.add(await startServices(base, stub(uses)));
  const jobs = all.add(startJobs(base));
  const clusterEvents = all.add(await startClusterEvents(base, stub(uses)));
  const earlier = { ...uses, services, jobs, clusterEvents };
  const status = all.add(startStatus(base, stub(earlier)));
  const commands = all.add(await startCommands(base, stub(earlier)));
  const patching = all.add(await startPatching(base, stub({ ...earlier, status, commands })));
  all.add(await startReleases(base, stub({ ...earlier, status, patching })));
  all.add(startDrills(base, stub({ ...earlier, patching })));
  all.startTicking(base);

  /** Rolls the file out to one cluster or pair, without a rollback. */
  async function deploy(next: string, cluster: string, nodes: readonly string[]) {
    const [former, plan] = [fleetCache.applied.plan, planOf(next)];
    fleetCache.applied = { plan };
    const bundleRows = nodes.map((node) => {
      return {
        node,
        generation: 2,
        state: "waiting",
        envelope: { payload: "", generation: 2, policy: plan.policies[node] },
      };
    });
    const headOf = (node: string) => bundleRows.find((row) => row.node === node);
    const bundles = { of: headOf, due: headOf, settle: nothing };
    const onChange = (): void => feed.notify();
    const delivery = new Delivery(stub({ ...base, hub, bundles, onChange }));
    hub.onBundleResult.add((result) => void delivery.onResponse(result));
    const steps = [{ name: cluster, clusters: [cluster], nodes: [...nodes], data: { cluster } }];
    const row = newJob({ kind: "deployment", subject: "", title: "", by: admin.name, startedAt: 0, steps });
    const stop = new AbortController().signal;
    const job = new RunningJob(row, stub({}), stub({ ...base, stop, onChange, write: async () => {} }));
    const lane = new LaneRun(
      stub({
        ...base,
        hub,
        confirmations,
        bundles,
        delivery,
        plan,
        former,
        job,
        step: row.steps[0],
        verifier: services.verifier,
        deployment: { nodes: bundleRows, followUps: [] },
        roster: { isRegrouping: false },
        connectMs: 0,
        successorOf: nothing,
        reportedGeneration: (node: string) => hub.appliedGeneration(node),
      }),
    );
    hub.onStatus.add((node) => lane.onStatus(node));
    const result = await lane.run();
    return { ...result, message: result.message && render(result.message) };
  }

  const api: Services = all.services("");
  return {
    api,
    deploy,
    errors,
    live,
    monitor: services.monitor,
    snapshots: status.snapshots,
    runner: jobs.runner,
  };
}
