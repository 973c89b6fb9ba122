/** Turns a fleet file into a stored plan with a hash. Refused plans are stored and audited too. */

import { createHmac, type KeyObject, randomUUID } from "node:crypto";
import type { Actor, OverridableRule, PlanRequest, PlanView } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { canonicalJson, type Refusal } from "@bulkhead/core/fleet";
import { type Intent, isBlocking, type Plan, type PlanReport } from "@bulkhead/core/plan";
import { withoutLiteralsOf } from "@bulkhead/core/secrets";
import { type Db, type PlanRow } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import { formatFleet } from "@bulkhead/spec";
import { eventBy, refusalDetail } from "../../../base/audit-events.ts";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { derivedKey } from "../../../base/secret-files.ts";
import type { NewestBundles } from "../../nodes/newest-bundles.ts";
import { type ClusterSecrets } from "../../secrets/cluster-secrets.ts";
import type { NamedSecrets } from "../../secrets/named-secrets.ts";
import { isLagging, type ProgressSources } from "../node-progress.ts";
import {
  isStrayIn,
  needsCertificateIn,
  needsDatabaseTlsIn,
  recipientsOf,
  type Scope,
} from "../recipients.ts";
import { notInFile, retryWarning, revertWarning } from "../refusals.ts";
import type { Rollouts } from "../rollout.ts";
import { inventoryOf } from "./inventory.ts";
import { planValidations } from "./plan-validations.ts";
import { readFleet } from "./read-fleet.ts";
import { maskRefusedPlan } from "./refused-plan.ts";
import { findRevertedChanges } from "./reverted-changes.ts";
import { inThread } from "./thread.ts";

export interface Planner extends ProgressSources {
  db: Pick<Db, "change" | "plans" | "mscs" | "deployments">;
  rollouts: Rollouts;
  bundles: Pick<NewestBundles, "of">;
  live: LiveFleet;
  namedSecrets: NamedSecrets;
  clusterSecrets: ClusterSecrets;
  clock: Clock;
  signingKey: KeyObject;
  /** Asks the nodes about the plan's changes to databases. Set by the feature `databases`. */
  checkDatabases?: (plan: Plan) => Promise<Refusal[]>;
}

/** The fleet file before the first deployment. */
export const emptyFleet = formatFleet({ wlbs: {}, mscs: {} });

interface PlanOrder extends PlanRequest {
  scope?: Scope;
  revertsTo?: string | undefined;
  keepsSecrets?: boolean | undefined;
  /** The nodes have checked the same changes for an earlier plan. Asking them again would hold up all other deployments. */
  isChecked?: true;
}

/** Plans the fleet file against the active plan and the nodes' current inventory. */
export async function createPlan(planner: Planner, actor: Actor, order: PlanOrder): Promise<PlanView> {
  const { db, fleetCache, clock } = planner;
  await fleetCache.refresh();
  const { applied } = fleetCache;
  const { override = [], only = [], scope = only.length > 0 ? { clusters: only } : null } = order;
  const { revertsTo, keepsSecrets } = order;
  const earlier = await (revertsTo ? db.plans.get(revertsTo) : findDeployed(planner, order.yaml));
  const deployed = deployedFiles(fleetCache, earlier);
  const { yaml, refusals } = await effectiveFile(fleetCache, order, deployed);
  const parsed = await readFleet(yaml, deployed);
  const { problems } = parsed;
  const lost = parsed.ok
    ? await findRevertedChanges(planner, { yaml, wanted: parsed.intent, base: order.base ?? null })
    : null;
  const found = [...(order.refusals ?? []), ...refusals, ...(lost ? [revertWarning(lost)] : [])];
  const limits = { actor, override, scope, earlier, keepsSecrets };
  const built = await buildReport(planner, { parsed, refusals: found }, limits);
  // Only the controller's own plans have a scope. They bring back what has run before, and no check may stop them.
  const { report, hash } = order.scope || order.isChecked ? built : await withDatabaseChecks(planner, built);
  if (earlier) report.revertsTo = earlier.id;
  if (keepsSecrets) report.keepsSecrets = true;
  // Lines refer to the submitted file, not to its combination with the active one. A valid plan is not worth a second parse.
  if (report.plan === null && report.refusals.length > 0)
    report.refusals = await inThread("locateRefusals", order.yaml, report.refusals);
  // After a deployment in the meantime, a file combined by `--only` would undo it.
  if (fleetCache.applied !== applied) return await createPlan(planner, actor, order);
  const row: PlanRow = {
    id: randomUUID(),
    hash: keyedHash(planner, hash ?? canonicalJson({ yaml, report, problems })),
    parentHash: applied?.row.hash ?? null,
    yaml,
    intent: parsed.ok ? parsed.intent : null,
    report,
    problems,
    createdAt: clock.nowMs(),
    createdBy: actor.name,
  };
  const stored = report.plan ? row : await maskRefusedPlan(row);
  await db.change(async (tx) => {
    await tx.plans.create(stored);
    tx.audit.append(planAuditEvent(actor, stored, override));
  });
  const view = await validatedView(planner, row);
  return {
    ...view,
    ...(order.only?.length ? { only: order.only } : {}),
    ...(lost ? { takesBack: lost } : {}),
  };
}

/** The earlier deployed plan that had exactly this file, as in a restore or rollback. */
export async function findDeployed(
  { db, fleetCache }: Pick<Planner, "db" | "fleetCache">,
  yaml: string,
): Promise<PlanRow | null> {
  const id = yaml === fleetCache.applied?.row.yaml ? null : await db.deployments.planIdWithFile(yaml);
  return id === null ? null : await db.plans.get(id);
}

export function deployedFiles({ applied }: FleetCache, earlier: PlanRow | null): string[] {
  return [applied?.row, earlier].flatMap((row) => row?.yaml ?? []);
}

/** The submitted file or, with `only`, the active file with the named clusters replaced by their submitted versions. */
async function effectiveFile(
  { applied }: FleetCache,
  { yaml, only = [] }: PlanRequest,
  deployed: readonly string[],
): Promise<{ yaml: string; refusals: Refusal[] }> {
  const part = only.length === 0 ? null : await readFleet(yaml, deployed);
  if (!part?.ok) return { yaml, refusals: [] };
  const text = applied?.row.yaml ?? emptyFleet;
  const inForce = await readFleet(text, deployed);
  if (!inForce.ok) return { yaml: text, refusals: [] };
  const whole = await inThread(
    "withOnly",
    { text, intent: inForce.intent },
    { text: yaml, intent: part.intent, names: only },
  );
  return "text" in whole
    ? { yaml: whole.text, refusals: [] }
    : { yaml, refusals: [notInFile(whole.missing, whole.known)] };
}

interface PlanLimits {
  /** Decides which secrets the plan may hand out. */
  actor: Actor;
  override: readonly OverridableRule[];
  scope: Scope | null;
  /** The deployed plan whose settings this one brings back. */
  earlier: PlanRow | null;
  keepsSecrets: boolean | undefined;
}

/** `hash` is null if there is no plan. */
interface PlanResult {
  report: PlanReport;
  hash: string | null;
}

async function buildReport(
  planner: Planner,
  { parsed, refusals }: { parsed: Awaited<ReturnType<typeof readFleet>>; refusals: Refusal[] },
  limits: PlanLimits,
): Promise<PlanResult> {
  if (!parsed.ok) return { report: unreadableReport(parsed.problems.length), hash: null };
  if (isBlocking(refusals)) {
    const isOutsideRole = refusals.some(({ rule }) => rule === "B-role-limit");
    const why = isOutsideRole
      ? "outside your role"
      : "--only names a cluster or pair that is not in the file";
    return { report: { refusals, plan: null, summary: `Refused: ${why}` }, hash: null };
  }
  const { report: planned, hash } = await planIntent(planner, parsed.intent, limits);
  // The parser quotes values.
  const quoted = parsed.warnings ? withoutLiteralsOf(parsed.intent, parsed.warnings) : [];
  const report = { ...planned, refusals: [...planned.refusals, ...quoted] };
  // A refused plan undoes nothing, so it needs no warnings about that.
  if (!report.plan) return { report, hash };
  // Comparing every policy is expensive in a large fleet, and usually no node lags.
  const hasLagging = planner.fleetCache.nodes.some(({ name }) => isLagging(planner, name));
  const retried = hasLagging ? (await recipientsOf(planner, report.plan, limits.scope)).retried : [];
  const stopped = retried.filter((node) => planner.bundles.of(node)?.state !== "offline");
  const warnings = [...refusals, ...(stopped.length > 0 ? [retryWarning(stopped)] : [])];
  return { report: { ...report, refusals: [...warnings, ...report.refusals] }, hash };
}

async function withDatabaseChecks(
  { checkDatabases }: Planner,
  { report, hash }: PlanResult,
): Promise<PlanResult> {
  const found = report.plan && checkDatabases ? await checkDatabases(report.plan) : [];
  const refusals = [...found, ...report.refusals];
  if (!isBlocking(found)) return { report: { ...report, refusals }, hash };
  return { report: { refusals, plan: null, summary: "Refused: a database's check has failed" }, hash: null };
}

/** The plan with the validation reports that should be reviewed before it is applied. */
export async function validatedView(
  { db, fleetCache }: Pick<Planner, "db" | "fleetCache">,
  row: PlanRow,
): Promise<PlanView> {
  const plan = row.report.plan;
  const before = fleetCache.applied?.plan ?? null;
  const validations = await planValidations(db.mscs, { plan, planHash: row.hash, before });
  return { ...planView(row, fleetCache), validations };
}

/** Used both to plan and to apply, so that the checks always run on the current inventory. */
export function planIntent(
  planner: Pick<Planner, "fleetCache" | "live" | "namedSecrets" | "clusterSecrets" | "clock">,
  intent: Intent,
  { actor, override, scope, earlier, keepsSecrets }: PlanLimits,
): Promise<PlanResult> {
  const { fleetCache, live, namedSecrets, clock } = planner;
  const { applied } = fleetCache;
  const isStray = (node: string) => isStrayIn(fleetCache, scope, node);
  const known = {
    nodes: fleetCache.nodes,
    policyOf: (node: string) => fleetCache.policyOf(node),
    unknownPolicyOf: (node: string) => (isStray(node) ? fleetCache.unknownPolicyOf(node) : null),
  };
  const { converging, ...reported } = inventoryOf(known, live, clock.nowMs());
  const pinned = scope?.secrets ?? [];
  const latest = namedSecrets
    .availableTo(actor, intent)
    .filter(({ cluster }) => !pinned.some((secret) => secret.cluster === cluster));
  const nodes = reported.nodes.map((node) => ({
    ...node,
    ...(needsCertificateIn(planner, scope, node.name) && { needsCertificate: true }),
    ...(needsDatabaseTlsIn(planner, scope, node.name) && { needsDatabaseTls: true }),
  }));
  const inventory = { ...reported, nodes, secrets: [...latest, ...pinned] };
  return inThread("makePlan", {
    intent,
    // Overriding R32 hides the converging clusters from the planner.
    inventory: override.includes("R32") ? inventory : { ...inventory, converging },
    parent: applied ? { hash: applied.row.hash, plan: fleetCache.running(isStray) ?? applied.plan } : null,
    only: scope?.clusters,
    earlier: earlier?.report.plan?.intent,
    keepsSecrets,
  });
}

/** Viewers see a plan's hash and all of the plan but its passwords. Without a key, they could test guesses against that hash. */
export function keyedHash({ signingKey }: Pick<Planner, "signingKey">, text: string): string {
  return createHmac("sha256", derivedKey(signingKey, "plan hashes")).update(text).digest("hex");
}

export function planView(row: PlanRow, fleetCache: FleetCache): PlanView {
  const head = fleetCache.applied?.row.hash ?? null;
  return {
    id: row.id,
    hash: row.hash,
    createdAt: row.createdAt,
    createdBy: row.createdBy,
    yaml: row.yaml,
    report: row.report,
    problems: row.problems as PlanView["problems"],
    stale: row.report.plan !== null && row.parentHash !== head && row.hash !== head,
  };
}

function unreadableReport(problemCount: number): PlanReport {
  const noun = problemCount === 1 ? "error" : "errors";
  return { refusals: [], plan: null, summary: `The fleet file has ${problemCount} ${noun}` };
}

/** Lists what the plan removes, for the audit log. */
export function removalsDetail({ endings = [] }: PlanReport): { ends?: string[] } {
  return endings.length > 0 ? { ends: endings.map(({ what }) => what) } : {};
}

function planAuditEvent(actor: Actor, row: PlanRow, override: readonly OverridableRule[]): AuditEvent {
  const { report, problems } = row;
  return eventBy(actor, {
    at: row.createdAt,
    action: "plan.create",
    object: { kind: "plan", name: row.id },
    outcome: report.plan ? "done" : "refused",
    detail: {
      hash: row.hash,
      parent: row.parentHash,
      summary: report.summary,
      ...(override.length > 0 ? { override } : {}),
      ...(problems.length > 0 ? { problems } : {}),
      ...(report.refusals.length > 0 ? refusalDetail(report.refusals) : {}),
      ...removalsDetail(report),
      ...(report.plan ? { nodes: report.plan.changes.map(({ node }) => node) } : {}),
    },
  });
}
