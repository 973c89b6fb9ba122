/** Keeps a plan for selected clusters valid when other clusters are deployed in the meantime. */
import type { Actor, OverridableRule } from "@bulkhead/api";
import { getOwn, isSameJson, type Refusal } from "@bulkhead/core/fleet";
import { hasSameService, isInClusters, type Plan } from "@bulkhead/core/plan";
import type { PlanRow } from "@bulkhead/db";
import { createPlan, type Planner } from "./planning/plans.ts";
import { planStale } from "./refusals.ts";

/** Plans the same clusters again on top of the active plan. Refuses unless the changes match those that the admin reviewed. */
export async function rebasePlan(
  planner: Planner,
  actor: Actor,
  { row, override }: { row: PlanRow; override: readonly OverridableRule[] },
): Promise<PlanRow | { refusals: Refusal[] }> {
  const { db, fleetCache } = planner;
  const stale = { refusals: [planStale(row.id, "applied")] };
  const { plan, only = [], revertsTo, keepsSecrets } = row.report;
  if (!plan || only.length === 0 || row.hash === fleetCache.applied?.row.hash) return stale;
  const order = { yaml: row.yaml, only, base: row.parentHash, override, revertsTo, keepsSecrets };
  const next = await createPlan(planner, actor, { ...order, isChecked: true });
  if (!next.report.plan) return { refusals: next.report.refusals };
  const ownChanges = ({ changes, policies }: Plan) =>
    changes.filter(({ node }) => {
      const [before, after] = [fleetCache.policyOf(node), getOwn(policies, node)];
      const isOwn = isInClusters(before, only) || isInClusters(after, only);
      return isOwn && !(before && after && hasSameService(before, after));
    });
  if (next.takesBack || !isSameJson(ownChanges(plan), ownChanges(next.report.plan))) return stale;
  return (await db.plans.get(next.id)) ?? stale;
}
