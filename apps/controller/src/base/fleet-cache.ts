/**
 * An in-memory cache of the enrolled nodes and the applied plan, reloaded after every change to the fleet. Node reports update the
 * cache immediately and are written to the database in batches.
 */

import { compareNames, getOwn } from "@bulkhead/core/fleet";
import { groupAddresses } from "@bulkhead/core/mscs";
import type { NodePolicy, Plan } from "@bulkhead/core/plan";
import { type Db, GroupCommit, type NodeRow, type NodeTelemetry, type PlanRow } from "@bulkhead/db";
import { createSerialQueue } from "@bulkhead/runtime";
import type { ChangeFeed } from "./change-feed.ts";
import { mscsPairs, wlbsClusters } from "./plan-clusters.ts";

export interface AppliedPlan {
  row: PlanRow;
  plan: Plan;
  /** Nodes whose policy has an obsolete format. They are omitted from `plan`, so that the next plan updates them. */
  outdated: string[];
}

/** A policy that a node runs but the database does not know, for example after a restore. */
export interface UnknownPolicy {
  generation: number;
  /** When the policy was issued; null if `policy` is null. */
  issuedAt: number | null;
  /** Null if the agent is too old to report it. */
  policy: NodePolicy | null;
}

export class FleetCache {
  readonly #db: Pick<Db, "nodes" | "intent" | "telemetry">;
  readonly #feed: ChangeFeed;
  readonly #telemetry: GroupCommit<NodeTelemetry>;
  readonly #mutex = createSerialQueue();
  #next: Promise<void> | null = null;
  #changedNodes = new Set<string>();
  #nodes = new Map<string, NodeRow>();
  /** Updates that arrived during a database read, whose result may not include them. */
  #toldMeanwhile: NodeTelemetry[] | null = null;
  #applied: AppliedPlan | null = null;
  #shared: ReadonlySet<string> = new Set();
  readonly #strays = new Map<string, UnknownPolicy>();

  constructor(db: Pick<Db, "nodes" | "intent" | "telemetry">, feed: ChangeFeed) {
    this.#db = db;
    this.#feed = feed;
    // Batches writes, because frequent commits during a deployment would delay other nodes' bundles.
    this.#telemetry = new GroupCommit((told) => db.telemetry.write(told), { gatherMs: 50 });
  }

  /** Enrolled nodes that are not revoked, by name. */
  get nodes(): readonly NodeRow[] {
    return [...this.#nodes.values()];
  }

  /** Null before the first deployment. */
  get applied(): AppliedPlan | null {
    return this.#applied;
  }

  /** The applied plan, with the actual policies substituted for selected nodes that run a different one. */
  running(isChosen: (node: string) => boolean): Plan | null {
    if (!this.#applied) return null;
    const { plan } = this.#applied;
    const others = [...this.#strays].flatMap(([node, { policy }]) =>
      policy && isChosen(node) ? [[node, policy] as const] : [],
    );
    return others.length === 0
      ? plan
      : { ...plan, policies: { ...plan.policies, ...Object.fromEntries(others) } };
  }

  /** Null unless the node is known to run a policy that this database did not issue. */
  unknownPolicyOf(name: string): UnknownPolicy | null {
    const known = this.#strays.get(name);
    if (known) return known;
    const row = this.node(name);
    if (!row || row.appliedGeneration <= row.desiredGeneration) return null;
    return { generation: row.appliedGeneration, issuedAt: null, policy: null };
  }

  /** Call this when a node reports which policy it runs. */
  setUnknownPolicy(name: string, stray: UnknownPolicy | null): void {
    if (stray) this.#strays.set(name, stray);
    else if (!this.#strays.delete(name)) return;
    this.#feed.notify();
  }

  node(name: string): NodeRow | null {
    return this.#nodes.get(name) ?? null;
  }

  policyOf(name: string): NodePolicy | null {
    return getOwn(this.#applied?.plan.policies, name) ?? null;
  }

  /** Virtual IPs and group addresses. They move between machines, so they cannot identify one. */
  get sharedAddresses(): ReadonlySet<string> {
    return this.#shared;
  }

  /** Applies node updates to the cache, and resolves once they are stored. */
  update(...told: NodeTelemetry[]): Promise<void> {
    this.#toldMeanwhile?.push(...told);
    for (const one of told) this.#take(one);
    if (told.some(({ inventory, applied }) => inventory || applied)) this.#feed.notify();
    return this.#telemetry.add(...told);
  }

  /** Call this after every committed change. */
  refresh(): Promise<void> {
    // A refresh that has not started yet will include this change.
    this.#next ??= this.#mutex.run(() => {
      this.#next = null;
      return this.#read();
    });
    return this.#next;
  }

  /** Call this after a change to one node. In a large fleet, reading them all would take most of an enrollment's time. */
  refreshNode(name: string): Promise<void> {
    this.#changedNodes.add(name);
    // The first call in line reads the nodes of all the others too.
    return this.#mutex.run(async () => {
      const names = this.#changedNodes;
      if (names.size === 0) return;
      this.#changedNodes = new Set();
      await this.#readNodes(names).catch((error: unknown) => {
        for (const each of names) this.#changedNodes.add(each);
        throw error;
      });
    });
  }

  #readNodes(names: ReadonlySet<string>): Promise<void> {
    return this.#replaceNodes(async () => {
      const rows = await Promise.all([...names].map((name) => this.#db.nodes.get(name)));
      const enrolled = rows.flatMap((row) => (row?.revokedAt === null ? [row] : []));
      return [...this.nodes.filter(({ name }) => !names.has(name)), ...enrolled];
    });
  }

  #read(): Promise<void> {
    return this.#replaceNodes(async () => {
      const [nodes, planId] = await Promise.all([this.#db.nodes.list(), this.#db.intent.appliedId()]);
      if (planId !== (this.#applied?.row.id ?? null)) await this.#readPlan();
      return nodes;
    });
  }

  async #replaceNodes(read: () => Promise<NodeRow[]>): Promise<void> {
    // A write error is already reported to the caller that made the update.
    await this.#telemetry.add().catch(() => undefined);
    this.#toldMeanwhile = [];
    const nodes = await read();
    nodes.sort((a, b) => compareNames(a.name, b.name));
    this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    for (const told of this.#toldMeanwhile) this.#take(told);
    this.#toldMeanwhile = null;
    this.#feed.notify();
  }

  async #readPlan(): Promise<void> {
    const row = await this.#db.intent.applied();
    this.#applied = row?.report.plan ? { row, ...readPlan(row.report.plan) } : null;
    this.#shared = sharedAddresses(this.#applied?.plan);
  }

  #take({ name, seenAt, inventory, applied }: NodeTelemetry): void {
    const row = this.#nodes.get(name);
    if (!row) return;
    const accepted = applied?.refusal === null ? applied.generation : 0;
    this.#nodes.set(name, {
      ...row,
      lastSeenAt: seenAt ?? row.lastSeenAt,
      inventory: inventory ?? row.inventory,
      lastRefusal: applied ? applied.refusal : row.lastRefusal,
      appliedGeneration: Math.max(row.appliedGeneration, accepted),
    });
  }
}

function sharedAddresses(plan: Plan | undefined): ReadonlySet<string> {
  const floating = mscsPairs(plan).flatMap((pair) => groupAddresses(pair.groups));
  const vips = wlbsClusters(plan).flatMap((cluster) => cluster.vips.map(({ address }) => address));
  return new Set([...vips, ...floating]);
}

/** Early versions stored WLBS policies with a single `vip`. */
function readPlan(plan: Plan): Pick<AppliedPlan, "plan" | "outdated"> {
  const isReadable = (policy: NodePolicy) => policy.service !== "wlbs" || Array.isArray(policy.wlbs.vips);
  const entries = Object.entries(plan.policies);
  const policies = Object.fromEntries(entries.filter(([, policy]) => isReadable(policy)));
  const outdated = entries.filter(([, policy]) => !isReadable(policy)).map(([node]) => node);
  return { plan: { ...plan, policies }, outdated };
}
