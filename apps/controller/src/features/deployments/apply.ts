/**
 * Applies a plan: verifies the hash that the admin reviewed and repeats the checks on the current inventory. One transaction then
 * activates the plan and stores the signed bundles, the job and the audit event. The job sends the bundles.
 */

import { randomUUID } from "node:crypto";
import type { Actor, OverridableRule } from "@bulkhead/api";
import { summarizeChanges } from "@bulkhead/core/deployments";
import { getOwn, type Refusal } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { coversCluster, type Grant } from "@bulkhead/core/people";
import { isInClusters, type NodePolicy, type Plan, type PlanReport } from "@bulkhead/core/plan";
import { withoutLiteralsOf } from "@bulkhead/core/secrets";
import { maskedLinesOf } from "@bulkhead/core/stored";
import { type Db, type DeploymentRow, type PlanRow, RefusedByDatabase, type Tx } from "@bulkhead/db";
import type { BundleSecrets } from "@bulkhead/protocol";
import type { SerialQueue } from "@bulkhead/runtime";
import { eventBy } from "../../base/audit-events.ts";
import { refuse } from "../jobs/job-events.ts";
import type { ClusterSecrets } from "../secrets/cluster-secrets.ts";
import { databaseTlsFor } from "../secrets/database-certificates.ts";
import { makeBundle } from "./bundles.ts";
import { planHash } from "./planning/make-plan.ts";
import { clockRefusals } from "./planning/new-pairs.ts";
import { pairsToValidate, reportFor } from "./planning/plan-validations.ts";
import { deployedFiles, keyedHash, type Planner, planIntent, removalsDetail } from "./planning/plans.ts";
import { readFleet } from "./planning/read-fleet.ts";
import { rebasePlan } from "./rebase.ts";
import { recipientsOf, type Scope } from "./recipients.ts";
import {
  behindStoppedRollout,
  planHashDiffers,
  planStale,
  planUnknown,
  planUnreadable,
  unconfirmedRemovals,
} from "./refusals.ts";
import { type Restoration, type StoredRollout, storeRollout } from "./rollout-job.ts";

export interface Applier extends Planner {
  db: Planner["db"] & Pick<Db, "audit">;
  clusterSecrets: ClusterSecrets;
  /** Serializes building bundles and starting their rollouts. See `bundlesFor`. */
  bundleMutex: SerialQueue;
}

export interface ApplyRequest {
  planId: string;
  hash: string;
  override?: readonly OverridableRule[] | undefined;
  /** The clusters of a limited role. */
  within?: readonly string[];
  newKey?: NewPairKey | null;
  /** See `Scope`. */
  reissued?: string;
  comment?: string | undefined;
  /** False keeps a change that harms a service. */
  rollback?: boolean | undefined;
  /** Allows the plan's removals. */
  confirm: boolean;
  /** Set for an automatic rollback. `id` is chosen in advance, so that it is started only once. */
  restores?: Restoration & Pick<Scope, "secrets"> & { id: string };
}

/** The actor in the audit log. It administers no cluster, so its plans keep every secret at its deployed version. */
export function controllerActor(purpose: string): Actor & Pick<Grant, "clusters"> {
  return { kind: "token", id: "controller", name: `controller (${purpose})`, clusters: [] };
}

/** A pair that gets a new heartbeat key with this deployment; all of its nodes get a bundle. */
export interface NewPairKey {
  pair: string;
  nodes: string[];
}

type Refused = { refusals: Refusal[] };

/** Stores the deployment and starts its rollout. Every attempt is audited, including refused ones. */
export async function applyPlan(
  applier: Applier,
  actor: Actor,
  order: ApplyRequest,
): Promise<DeploymentRow | Refused> {
  const result = await applier.bundleMutex.run(() => tryApply(applier, actor, order));
  if (!("refusals" in result)) return result;
  const what = { action: "deployment.apply", object: { kind: "plan", name: order.planId } };
  const event = eventBy(actor, { at: applier.clock.nowMs(), ...what, outcome: "refused" });
  return await refuse(applier.db, { ...event, detail: { hash: order.hash } }, result.refusals);
}

async function tryApply(
  applier: Applier,
  actor: Actor,
  order: ApplyRequest,
): Promise<DeploymentRow | Refused> {
  const { fleetCache, rollouts } = applier;
  await fleetCache.refresh();
  const checked = await checkRequest(applier, actor, order);
  if ("refusals" in checked) return checked;
  const { row, plan, scope } = checked;
  const { newKey = null, reissued, restores } = order;
  const { changed, retried, followUps } = await recipientsOf(applier, plan, scope);
  // A rollback replaces the deployments that are queued for its cluster, even one that has the same policy.
  const restored = followUps.filter(
    (node) => restores && isInClusters(getOwn(plan.policies, node), [restores.cluster]),
  );
  const targets = [...new Set([...changed, ...retried, ...restored, ...(newKey?.nodes ?? [])])];
  const behind = targets.filter((node) => applier.bundles.of(node)?.state === "waiting");
  if (reissued !== undefined && behind.length > 0)
    return { refusals: [behindStoppedRollout(reissued, behind)] };
  const stopped = restores ? [] : retried.filter((node) => behind.includes(node));
  if (await isUnreviewed(applier, order, stopped)) return { refusals: [planStale(order.planId, "stopped")] };
  const { endings = [] } = row.report;
  if (endings.length > 0 && !order.confirm) return { refusals: [unconfirmedRemovals(order.planId, endings)] };
  const what = { row, plan, order, targets, followUps: followUps.filter((node) => !targets.includes(node)) };
  try {
    const restoreKey = newKey && (await applier.clusterSecrets.renewAuthkey(newKey.pair));
    const rollout = await commit(applier, actor, what).catch(async (error: unknown) => {
      // No node will receive the new key.
      await restoreKey?.();
      throw error;
    });
    await rollouts.start(rollout);
    return rollout.deployment;
  } catch (error) {
    if (error instanceof RefusedByDatabase) return { refusals: [error.refusal] };
    throw error;
  }
}

/** A deployment that stopped after the plan was made would reach nodes that the plan did not list. */
async function isUnreviewed({ db }: Applier, { planId }: ApplyRequest, retried: string[]): Promise<boolean> {
  if (retried.length === 0) return false;
  const warning = (await db.plans.get(planId))?.report.refusals.find(({ rule }) => rule === "B-retry");
  return !retried.every((node) => warning?.objects.some(({ name }) => name === node));
}

interface CheckedRequest {
  row: PlanRow;
  plan: Plan;
  scope: Scope | null;
}

/** The database checks the head and the claims again, under its lock. */
async function checkRequest(
  applier: Applier,
  actor: Actor,
  order: ApplyRequest,
): Promise<CheckedRequest | Refused> {
  const { override = [] } = order;
  const given = await applier.db.plans.get(order.planId);
  if (!given) return { refusals: [planUnknown(order.planId)] };
  if (given.hash !== order.hash) return { refusals: [planHashDiffers(given.id)] };
  const { report } = given;
  if (!report.plan)
    return { refusals: report.refusals.length > 0 ? report.refusals : [planUnreadable(given.id)] };
  const isCurrent = report.plan.parent === (applier.fleetCache.applied?.row.hash ?? null);
  // Planning again here would lose the rollback's versions of secrets.
  if (!isCurrent && order.restores) return { refusals: [planStale(given.id, "applied")] };
  const row = isCurrent ? given : await rebasePlan(applier, actor, { row: given, override });
  if ("refusals" in row) return row;
  const { plan, revertsTo, keepsSecrets } = row.report;
  const earlier = revertsTo ? await applier.db.plans.get(revertsTo) : null;
  // Parse the file again: key order matters, and the stored intent does not preserve it.
  const parsed = await readFleet(row.yaml, deployedFiles(applier.fleetCache, earlier));
  if (!parsed.ok || !plan) return { refusals: [planUnreadable(row.id)] };
  const scope = scopeOf(row, order);
  const again = await planIntent(applier, parsed.intent, { actor, override, scope, earlier, keepsSecrets });
  if (!again.report.plan) return { refusals: again.report.refusals };
  const isSame = keyedHash(applier, again.hash ?? "") === row.hash;
  if (!isSame && planHash(wordedLike(again.report.plan, plan)) !== planHash(plan))
    return { refusals: [planStale(row.id, "inputs")] };
  const refusals = clockRefusals(plan, applier.live);
  return refusals.length > 0 ? { refusals } : { row, plan, scope };
}

/** A plan's hash covers its sentences, but a stored plan must stay valid if an upgrade rewords them or hashes differently. */
function wordedLike(plan: Plan, stored: Plan): Plan {
  const changes = plan.changes.map((change, at) => ({ ...change, lines: stored.changes[at]?.lines ?? [] }));
  return { ...plan, changes };
}

/** The plan's scope, narrowed to the role of the user who applies it. */
function scopeOf({ report: { only } }: PlanRow, { within, reissued, restores }: ApplyRequest): Scope | null {
  if (restores) return { clusters: [restores.cluster], secrets: restores.secrets };
  const clusters = within
    ? (only ?? within).filter((name) => coversCluster({ clusters: within }, name))
    : only;
  return clusters ? { clusters, ...(reissued === undefined ? {} : { reissued }) } : null;
}

interface Commit {
  row: PlanRow;
  plan: Plan;
  order: ApplyRequest;
  targets: readonly string[];
  followUps: readonly string[];
}

async function commit(
  applier: Applier,
  actor: Actor,
  { row, plan, order, targets, followUps }: Commit,
): Promise<StoredRollout> {
  const { override = [], newKey, rollback = true, restores } = order;
  const chosen = new Set([...targets, ...followUps]);
  const bundles = await bundlesFor(applier, plan, (node) => chosen.has(node));
  const deploymentId = restores?.id ?? randomUUID();
  const at = applier.clock.nowMs();
  const former = applier.fleetCache.applied?.plan ?? null;
  // Only the secrets of the nodes that are deployed count, or a limited admin could test guesses of the others.
  const policies = targets.flatMap((node) => [getOwn(plan.policies, node), getOwn(former?.policies, node)]);
  const comment = order.comment && applier.namedSecrets.withoutSecretsOf(policies, order.comment);
  const changes = withoutLiteralsOf([plan.intent, former?.intent], changesDetail(plan, row.report));
  const wanted = pairsToValidate(plan, former);
  const summary = summaryOf(order, { plan, former, targets });
  const rollout = await applier.db.change(async (tx) => {
    const nodes = await bundles.sign(tx, at);
    const result = await tx.intent.apply({
      planId: row.id,
      planHash: row.hash,
      parentHash: plan.parent,
      plan,
      deploymentId,
      by: actor.name,
      at,
      nodes,
      followUps,
      summary,
      comment: comment || null,
      rollbackOf: restores?.of ?? null,
    });
    if ("refusal" in result) throw new RefusedByDatabase(result.refusal);
    const validations = await attachValidations(tx, { wanted, planHash: row.hash, deploymentId });
    tx.audit.append(
      eventBy(actor, {
        at,
        action: "deployment.apply",
        object: { kind: "deployment", name: deploymentId },
        outcome: "done",
        detail: {
          plan: row.id,
          hash: row.hash,
          parent: plan.parent,
          ...(override.length > 0 ? { override } : {}),
          ...(comment ? { comment } : {}),
          ...(rollback ? {} : { rollback }),
          ...(restores ? { rollbackOf: restores.of } : {}),
          ...removalsDetail(row.report),
          ...(newKey ? { newHeartbeatKey: newKey.pair } : {}),
          ...(validations.length > 0 ? { validations } : {}),
          changes,
          generations: Object.fromEntries(nodes.map(({ node, generation }) => [node, generation])),
        },
      }),
    );
    const restoration = restores && {
      of: restores.of,
      cluster: restores.cluster,
      services: restores.services,
    };
    const input = restoration ? { rollback: false, restores: restoration } : { rollback };
    return await storeRollout(tx, { deployment: result, plan, former }, { input });
  });
  await applier.clusterSecrets.noteDatabaseTls(bundles.databaseTls);
  return rollout;
}

function summaryOf(
  { restores, reissued }: ApplyRequest,
  { plan, former, targets }: Pick<Commit, "plan" | "targets"> & { former: Plan | null },
): string {
  if (restores) return `${restores.cluster}: roll back deployment ${shortHash(restores.of)}`;
  if (reissued !== undefined) return `send ${reissued} its policy again`;
  const changes = summarizeChanges(former?.intent ?? { wlbs: {}, mscs: {} }, plan.intent);
  if (changes !== null) return changes;
  if (plan.changes.length > 0) return "update secrets or node addresses";
  return targets.length > 0 ? "retry an earlier deployment" : "no changes to nodes";
}

/** An oversized audit event would lose all of its detail. */
const maxLinesLength = 30_000;

function changesDetail({ changes }: Plan, report: PlanReport): Record<string, unknown>[] {
  let left = maxLinesLength;
  return changes.map((change) => {
    const { node, before, after } = change;
    const lines = maskedLinesOf(report, change);
    left -= JSON.stringify(lines).length;
    return { node, before, after, ...(left > 0 ? { lines } : {}) };
  });
}

/** Links each pair's validation report to the deployment. Pairs without a report are listed as not validated. */
async function attachValidations(
  tx: Tx,
  what: { wanted: readonly { pair: string }[]; planHash: string; deploymentId: string },
): Promise<{ pair: string; report: string | null; result: string }[]> {
  const results = [];
  for (const { pair } of what.wanted) {
    const report = await reportFor(tx.mscs, pair, what.planHash);
    if (report) await tx.mscs.allow(report.id, what.deploymentId);
    results.push({ pair, report: report?.id ?? null, result: report?.result ?? "not validated" });
  }
  return results;
}

interface BundlePart {
  node: string;
  policy: NodePolicy;
  secrets: BundleSecrets | null;
}

/**
 * Collects the policies and secrets of the chosen nodes, and returns a function that signs them with their next generations. Hold
 * `bundleMutex` from this call until the commit, or an older key could be sent after a newer one.
 */
export async function bundlesFor(applier: Applier, plan: Plan, isChosen: (node: string) => boolean) {
  const { clusterSecrets } = applier;
  const parts: BundlePart[] = [];
  const databaseTls = new Map<string, string>();
  for (const [node, policy] of Object.entries(plan.policies)) {
    if (!isChosen(node)) continue;
    const keys = await clusterSecrets.forNode(node, policy);
    const order = databaseTlsFor(applier, plan.policies, node);
    if (order) databaseTls.set(node, order.key);
    const secrets = order ? { ...keys, databaseTls: await clusterSecrets.forDatabases(order) } : keys;
    parts.push({ node, policy, secrets });
  }
  return { databaseTls, sign: (tx: Tx, at: number) => signAll(applier, tx, { parts, at }) };
}

async function signAll(applier: Applier, tx: Tx, { parts, at }: { parts: BundlePart[]; at: number }) {
  const generations = await tx.intent.nextGenerations(parts.map(({ node }) => node));
  const rows = new Map((await tx.nodes.list()).map((row) => [row.name, row]));
  const nodes = [];
  for (const { node, policy, secrets: keys } of parts) {
    const named = await applier.namedSecrets.sealTo(tx, node, policy);
    const secrets = named ? { ...keys, named } : keys;
    const row = rows.get(node);
    const generation = getOwn(generations, node);
    if (!row || generation === undefined)
      throw new Error(`${node} is in the plan but is not enrolled. Plan again.`);
    const envelope = makeBundle({ row, policy, secrets, generation, issuedAt: at }, applier.signingKey);
    nodes.push({ node, generation, envelope });
  }
  return nodes;
}
