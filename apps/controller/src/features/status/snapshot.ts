/** Builds the API's snapshot from the desired state in the database and the agents' reports. */
import type {
  AgentUpdateStatus,
  FleetSnapshot,
  KeyRotation,
  MscsSnapshot,
  NodeSnapshot,
  StrayPolicy,
} from "@bulkhead/api";
import { getOwn, type Refusal } from "@bulkhead/core/fleet";
import { type MaintenanceWindow, withServiceCauses } from "@bulkhead/core/incidents";
import type { FailoverRecord, MscsPolicy } from "@bulkhead/core/mscs";
import { changesBetween, clustersOfNode, maskedChanges, type NodePolicy } from "@bulkhead/core/plan";
import { type Problem, withRootCauses } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import type { NodeRow } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import type { ChangeFeed } from "../../base/change-feed.ts";
import { evaluating, type Failures } from "../../base/failures.ts";
import type { AppliedPlan, FleetCache } from "../../base/fleet-cache.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import { keepalivedNodes } from "../../base/reports/keepalived-nodes.ts";
import { lastInventory } from "../../base/reports/last-inventory.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import type { CloneTracker } from "../nodes/cloned-machines.ts";
import type { ControllerAddresses } from "../nodes/controller-addresses.ts";
import { withCauses } from "./mscs/causes.ts";
import { mscsView } from "./mscs/view.ts";
import { nodeProblems } from "./node-problems.ts";
import { ProblemStarts } from "./problem-starts.ts";
import { withServiceProblems } from "./service-problems.ts";
import { withMaintenanceWindows } from "./under-maintenance.ts";
import { wlbsViolations } from "./violations.ts";
import { findViolations, type ObservedNode, wallProblem } from "./wall-check.ts";
import { clockProblems } from "./wlbs/clocks.ts";
import { withVersions } from "./wlbs/versions.ts";
import { type WlbsView, wlbsView } from "./wlbs/view.ts";

export interface SnapshotOptions {
  fleetCache: FleetCache;
  live: LiveFleet;
  feed: ChangeFeed;
  clones: CloneTracker;
  addresses: ControllerAddresses;
  clock: Clock;
  failures: Pick<Failures, "guard">;
  fleetName: string;
  services(): readonly Service[];
  keyRotationOf(cluster: string): KeyRotation | null;
  versionOf?(cluster: string): string | undefined;
  /** Newest first, at most 32. */
  failoversOf(pair: string): readonly FailoverRecord[];
  failedTestsOf?: (pair: MscsPolicy) => { node: string; failure: string }[];
  shownOperation: (act: MscsSnapshot["acts"][number]) => MscsSnapshot["acts"][number];
  /** A policy can repeat a secret that is recognized in another field, or in another cluster. */
  withoutLiterals?<T>(part: T): T;
  windows(): readonly MaintenanceWindow[];
  agentNewsOf(row: NodeRow): AgentUpdateStatus | null;
  /** A pair's problem that the controller's own work causes, and is about to resolve. */
  isExpected?(problem: Problem): boolean;
  /** Problems of the controller itself and of its other features. */
  otherProblems(): readonly Problem[];
}

/** A cluster's last view, and the inputs that it was built from. */
interface CachedCluster {
  policy: WlbsPolicy;
  stamp: string;
  view: WlbsView;
}

/** Builds the snapshot once for all readers, and reuses the views of unchanged clusters. */
export class SnapshotBuilder {
  readonly #options: SnapshotOptions;
  /** Stands in for reports that cannot be evaluated, so that their cluster or pair shows as unknown. */
  readonly #noReports: LiveFleet;
  readonly #starts = new ProblemStarts();
  readonly #clusters = new Map<string, CachedCluster>();
  #breaches: { inventories: number; applied: AppliedPlan | null; found: Refusal[] } | null = null;
  #cached: { version: string; snapshot: FleetSnapshot } | null = null;

  constructor(options: SnapshotOptions) {
    this.#options = options;
    this.#noReports = new LiveFleet(options.clock, options.feed);
  }

  /** States and problems are current. The metrics of healthy hosts may be a few seconds old. */
  now(): FleetSnapshot {
    const { feed, live } = this.#options;
    const version = `${feed.version} ${live.changes}`;
    if (this.#cached?.version !== version) this.#cached = { version, snapshot: this.#build() };
    return this.#cached.snapshot;
  }

  /** The last snapshot that was built, at most a tick old. In a large fleet, `now` builds a new one after almost every `await`. */
  latest(): FleetSnapshot {
    return this.#cached?.snapshot ?? this.now();
  }

  /** For one-off queries: also has the latest metrics and report times of every host. */
  exact(): FleetSnapshot {
    const { live } = this.#options;
    live.parseMetrics(live.all().map(({ name }) => name));
    const snapshot = this.now();
    const wlbs = snapshot.wlbs.map((cluster) => ({
      ...cluster,
      hosts: cluster.hosts.map((host) =>
        host.statusAt === null ? host : { ...host, statusAt: live.get(host.node)?.statusAt ?? host.statusAt },
      ),
    }));
    return { ...snapshot, wlbs };
  }

  #build(): FleetSnapshot {
    const { failures, windows } = this.#options;
    const collected = this.#starts.stamp(this.#collect());
    const fleet =
      failures.guard("apply the maintenance windows", () => withMaintenanceWindows(collected, windows())) ??
      collected;
    return {
      ...fleet,
      mscs: fleet.mscs.map(
        (pair) =>
          failures.guard(evaluating("mscs", pair.name), () => withCauses(pair, fleet.problems, fleet.at)) ??
          pair,
      ),
      // Oldest first, so that the change feed only has to append a new problem.
      problems: withServiceCauses(withRootCauses(fleet.problems), fleet.services).toSorted(
        (a, b) => a.since - b.since,
      ),
    };
  }

  #collect(): FleetSnapshot {
    const { fleetCache, clones, addresses, clock, fleetName, failures, otherProblems } = this.#options;
    const now = clock.nowMs();
    const plan = fleetCache.applied?.plan;
    const services = [...this.#options.services()];
    const cloneViolations = failures.guard("check for cloned machines", () => clones.violations(now)) ?? [];
    const breaches =
      failures.guard("check the wall", () => this.#violations()) ?? this.#breaches?.found ?? [];
    const withKeepalived = failures.guard("look for keepalived", () => this.#withKeepalived());
    const live = this.#noReports;
    const clusters = wlbsClusters(plan).map(
      (policy) =>
        failures.guard(evaluating("wlbs", policy.cluster), () =>
          this.#cluster(policy, withKeepalived, now),
        ) ?? {
          ...wlbsView({ policy, live, keyRotation: null, now }),
          problems: [],
        },
    );
    const pairs = mscsPairs(plan).map(
      (policy) =>
        failures.guard(evaluating("mscs", policy.cluster), () => this.#pair(policy, services, now)) ?? {
          ...mscsView({ policy, live, services, failovers: [], now }),
          problems: [],
        },
    );
    const fleet = {
      at: now,
      fleetName,
      ...(addresses.urls.length > 0 ? { controllers: [...addresses.urls] } : {}),
      nodes: fleetCache.nodes.map(
        (row) =>
          failures.guard("describe a node", () => this.#node(row)) ??
          nodeView({ ...row, inventory: null }, fleetCache.policyOf(row.name), live),
      ),
      services,
      wlbs: clusters.map(({ cluster }) => withVersions(cluster, this.#options)),
      mscs: pairs.map(({ pair }) => pair),
    };
    const ofPlaces = [...clusters, ...pairs].flatMap(({ problems }) => problems);
    return {
      ...fleet,
      violations: [...cloneViolations, ...breaches, ...wlbsViolations(fleet.wlbs)],
      problems: [
        ...(failures.guard("list the problems of services", () =>
          withServiceProblems(ofPlaces, services, now),
        ) ?? ofPlaces),
        ...(failures.guard("list the problems of nodes", () => nodeProblems(fleet)) ?? []),
        ...fleet.wlbs.flatMap((cluster) => clockProblems(cluster, live)),
        ...breaches.map(wallProblem),
        ...otherProblems(),
      ],
    };
  }

  #node(row: NodeRow): NodeSnapshot {
    const { fleetCache, live, clones, addresses, agentNewsOf } = this.#options;
    const newController = addresses.view(row.name);
    const clone = clones.of(row.name);
    const stray = strayView(fleetCache, row.name);
    const agent = agentNewsOf(row);
    return {
      ...nodeView(row, fleetCache.policyOf(row.name), live),
      ...(newController ? { newController } : {}),
      ...(clone ? { clone } : {}),
      ...(stray ? { stray } : {}),
      ...(agent ? { agent } : {}),
    };
  }

  #pair(policy: MscsPolicy, services: readonly Service[], now: number): ReturnType<typeof mscsView> {
    const { live, failoversOf, failedTestsOf, shownOperation } = this.#options;
    const { pair, problems } = mscsView({
      policy,
      live,
      services,
      failovers: failoversOf(policy.cluster),
      failedTests: failedTestsOf?.(policy) ?? [],
      now,
    });
    const groups = this.#options.withoutLiterals?.(pair.groups) ?? pair.groups;
    return {
      pair: { ...pair, groups, acts: pair.acts.map(shownOperation) },
      problems: problems.filter((one) => !this.#options.isExpected?.(one)),
    };
  }

  #cluster(policy: WlbsPolicy, nodes: readonly NodeRow[] | undefined, now: number): WlbsView {
    const { fleetCache, live, keyRotationOf, failures } = this.#options;
    const keyRotation = keyRotationOf(policy.cluster);
    const hosts = policy.hosts.map(({ node }) => live.get(node));
    const changedAt = Math.max(...hosts.map((host) => host?.changedAt ?? 0));
    const cached = this.#clusters.get(policy.cluster);
    const fresh = hosts.map((host) => Number(live.isFresh(host, now))).join("");
    const keepalived =
      (nodes &&
        failures.guard("look for keepalived", () =>
          keepalivedNodes(policy, { fleetCache: { nodes }, live }),
        )) ??
      cached?.view.cluster.keepalived ??
      [];
    const stamp = `${changedAt} ${fresh} ${JSON.stringify([keyRotation, keepalived])}`;
    const known = cached?.policy === policy && cached.stamp === stamp ? cached.view : undefined;
    const storedLastSeenAt = (node: string) => fleetCache.node(node)?.lastSeenAt ?? null;
    const view = wlbsView({ policy, live, keyRotation, keepalived, storedLastSeenAt, known, now });
    const { rules } = view.cluster;
    if (rules !== known?.cluster.rules) view.cluster.rules = this.#options.withoutLiterals?.(rules) ?? rules;
    this.#clusters.set(policy.cluster, { policy, stamp, view });
    return view;
  }

  /** The few machines that have keepalived. Searching all nodes for each cluster would be quadratic. */
  #withKeepalived(): NodeRow[] {
    const { fleetCache, live } = this.#options;
    return fleetCache.nodes.filter((row) => lastInventory(row, live)?.keepalived);
  }

  #violations(): Refusal[] {
    const { fleetCache, live } = this.#options;
    const { inventories } = live;
    const { applied } = fleetCache;
    if (this.#breaches?.inventories !== inventories || this.#breaches.applied !== applied)
      this.#breaches = { inventories, applied, found: findViolations(observedNodes(fleetCache, live)) };
    return this.#breaches.found;
  }
}

/** The enrolled nodes that have sent an inventory since this controller started. */
function observedNodes(fleetCache: FleetCache, live: LiveFleet): ObservedNode[] {
  return fleetCache.nodes.flatMap(({ name, machineId }) => {
    const inventory = live.get(name)?.inventory;
    return inventory ? [{ name, machineId, policy: fleetCache.policyOf(name), inventory }] : [];
  });
}

function nodeView(row: NodeRow, policy: NodePolicy | null, live: LiveFleet): NodeSnapshot {
  const entry = live.get(row.name);
  const inventory = lastInventory(row, live);
  return {
    name: row.name,
    role: policy === null || policy.service === "none" ? null : policy.service,
    cluster: clustersOfNode(policy)[0] ?? null,
    machineId: row.machineId,
    online: entry?.online ?? false,
    lastSeenAt: entry?.lastSeenAt ?? row.lastSeenAt,
    enrolledAt: row.enrolledAt,
    agentVersion: inventory?.agentVersion ?? "",
    addresses: inventory?.addresses ?? [],
    ...(inventory?.system?.reboot.state === "required" ? { needsReboot: true } : {}),
    ...(inventory?.preparedAs && { preparedAs: inventory.preparedAs }),
    ...(inventory?.isUninstalled && !entry?.online && { isUninstalled: true }),
    ...(inventory?.system?.platform && { platform: inventory.system.platform }),
    generation: { desired: row.desiredGeneration, applied: row.appliedGeneration },
    // A refusal only matters while the node lacks its desired policy. Other refusals are in the audit log.
    lastRefusal: row.appliedGeneration < row.desiredGeneration ? row.lastRefusal : null,
  };
}

function strayView(fleetCache: FleetCache, name: string): StrayPolicy | null {
  const stray = fleetCache.unknownPolicyOf(name);
  if (!stray) return null;
  const { generation, issuedAt, policy } = stray;
  const given = fleetCache.policyOf(name);
  if (!policy) return { generation, issuedAt, differences: null };
  const sides = [given ? { [name]: given } : {}, { [name]: policy }] as const;
  const differences = getOwn(maskedChanges(...sides), name) ?? changesBetween(...sides)[0]?.lines ?? [];
  return { generation, issuedAt, differences };
}
