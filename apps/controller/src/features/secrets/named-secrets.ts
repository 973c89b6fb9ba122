/** Named secrets in memory: which value each cluster gets, and which values are removed from the reports of each node. */
import type { Actor } from "@bulkhead/api";
import { coversCluster, type Grant } from "@bulkhead/core/people";
import type { Intent, Inventory, NodePolicy, Plan } from "@bulkhead/core/plan";
import {
  namedRedactions,
  type Redactions,
  redact,
  referencesIn,
  secretId,
  secretNameOf,
  secretsUsedBy,
  withoutLiteralsOf,
} from "@bulkhead/core/secrets";
import type { Db, SecretRow, Tx } from "@bulkhead/db";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import { DeployedLiterals } from "./deployed-literals.ts";

/** How many deployments are searched for literals at startup. */
const deploymentsSearched = 50;

export class NamedSecrets {
  readonly #db: Pick<Db, "secrets" | "deployments">;
  readonly #fleetCache: Pick<FleetCache, "applied">;
  #rows: SecretRow[] = [];
  /** Nodes can still repeat the values of removed secrets. */
  readonly #removed: SecretRow[] = [];
  readonly #literals = new DeployedLiterals();
  #byNode = new Map<string, Redactions>();
  /** The IDs of the secrets that the applied plan uses, by cluster or pair. */
  #deployed: { plan: Plan | undefined; clusters: Map<string, string[]> } = {
    plan: undefined,
    clusters: new Map(),
  };

  constructor(db: Pick<Db, "secrets" | "deployments">, fleetCache: Pick<FleetCache, "applied">) {
    this.#db = db;
    this.#fleetCache = fleetCache;
  }

  async load(): Promise<void> {
    this.#literals.add(await this.#db.deployments.recentClusters(deploymentsSearched));
    await this.refresh();
  }

  /** Call this after every change to a secret. */
  async refresh(): Promise<void> {
    const rows = await this.#db.secrets.list();
    const ids = new Set(rows.map(secretId));
    this.#removed.push(...this.#rows.filter((row) => !ids.has(secretId(row))));
    this.#rows = rows;
    this.#byNode = new Map();
  }

  /** The latest version of each secret. */
  get latest(): SecretRow[] {
    return [...new Map(this.#rows.map((row) => [`${row.cluster} ${row.name}`, row])).values()];
  }

  /** The deployed versions of a secret. */
  usesOf({ cluster, name }: Pick<SecretRow, "cluster" | "name">): { cluster: string; version: number }[] {
    const versions = this.#rows.filter((row) => row.cluster === cluster && row.name === name);
    return [...this.#clusters()].flatMap(([user, ids]) =>
      versions
        .filter((row) => ids.includes(secretId(row)))
        .map(({ version }) => ({ cluster: user, version })),
    );
  }

  /**
   * The secrets that this actor's plan may give to each cluster. A cluster's own secret takes precedence over the fleet's. A cluster's
   * admin is root on its nodes, so only a fleet-wide admin can hand out a fleet secret or a new value of one.
   */
  availableTo(
    { clusters = null }: Actor & Partial<Grant>,
    { wlbs, mscs }: Intent,
  ): NonNullable<Inventory["secrets"]> {
    const { latest } = this;
    const ofFleet = clusters === null ? latest.filter((row) => row.cluster === null) : [];
    return [...Object.keys(wlbs), ...Object.keys(mscs)].flatMap((cluster) => {
      const own = coversCluster({ clusters }, cluster)
        ? latest.filter((row) => row.cluster === cluster.toLowerCase())
        : [];
      const ids = [...(this.#clusters().get(cluster) ?? []), ...[...ofFleet, ...own].map(secretId)];
      return [...new Map(ids.map((id) => [secretNameOf(id), id])).values()].map((id) => ({ cluster, id }));
    });
  }

  /** The values that the node's bundle needs, by ID; null if none. Call this in the transaction that stores the bundle. */
  async sealTo(tx: Tx, node: string, policy: NodePolicy): Promise<Record<string, string> | null> {
    if (this.#rows.length === 0) return null;
    const ids = secretsUsedBy([servicePolicy(policy), policy.repositories]);
    const rows = this.#rows.filter((row) => ids.includes(secretId(row)));
    for (const row of rows) {
      if (!row.sealedTo.includes(node)) row.sealedTo.push(node);
      await tx.secrets.setSealedTo(row);
    }
    this.#byNode.delete(node);
    return rows.length === 0 ? null : valuesOf(rows);
  }

  /** The value that a policy's reference stands for. */
  resolve(reference: string): string | undefined {
    const [id] = referencesIn(reference);
    return this.#rows.find((row) => secretId(row) === id)?.value;
  }

  /** Only values that the node was given count. Otherwise it could test guesses of other clusters' secrets. */
  withoutNamed<T>(node: string, report: T): T {
    const redactions =
      this.#byNode.get(node) ??
      new Map(this.#givenTo(node).flatMap((row) => [...namedRedactions(valuesOf([row]))]));
    this.#byNode.set(node, redactions);
    return redact(report, redactions);
  }

  /** Masks the literals that the node was given, or without a node those of the whole fleet. */
  withoutLiterals<T>(node: string | null, report: T): T {
    return redact(report, this.#literalsOf(node));
  }

  /** Masks the named secrets and the literals that these policies use, in a user's text. */
  withoutSecretsOf(policies: readonly (NodePolicy | undefined)[], text: string): string {
    const ids = secretsUsedBy(policies);
    const rows = this.#rows.filter((row) => ids.includes(secretId(row)));
    return withoutLiteralsOf(policies, redact(text, namedRedactions(valuesOf(rows)), "other"), "other");
  }

  /** The named secrets and the literals that the node was given. */
  valuesOn(node: string): string[] {
    return [...this.#givenTo(node).map(({ value }) => value), ...this.#literalsOf(node).keys()];
  }

  #givenTo(node: string): SecretRow[] {
    return [...this.#removed, ...this.#rows].filter(({ sealedTo }) => sealedTo.includes(node));
  }

  #literalsOf(node: string | null): Redactions {
    // Picks up a newly applied plan.
    this.#clusters();
    return this.#literals.of(node);
  }

  #clusters(): Map<string, string[]> {
    const plan = this.#fleetCache.applied?.plan;
    if (plan === this.#deployed.plan) return this.#deployed.clusters;
    const policies = [...wlbsClusters(plan), ...mscsPairs(plan)];
    const clusters = new Map(policies.map((policy) => [policy.cluster, secretsUsedBy(policy)]));
    if (plan) this.#literals.add([...Object.values(plan.intent.wlbs), ...Object.values(plan.intent.mscs)]);
    this.#deployed = { plan, clusters };
    return clusters;
  }
}

/** A witness needs no secret of its pair, except those of the repositories that it holds. */
function servicePolicy(policy: NodePolicy | null): { cluster: string } | null {
  if (policy?.service === "wlbs") return policy.wlbs;
  return policy?.service === "mscs" ? policy.mscs : null;
}

const valuesOf = (rows: readonly SecretRow[]) =>
  Object.fromEntries(rows.map((row) => [secretId(row), row.value]));
