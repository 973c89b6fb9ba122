/** Reads a pair's policy from a stored plan, which need not be applied. */
import type { Missing } from "@bulkhead/api";
import type { Refusal } from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { withoutEmptyGroups } from "@bulkhead/core/plan";
import type { PlanRow } from "@bulkhead/db";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import { planUnreadable } from "../../deployments/refusals.ts";
import type { MscsServiceOptions } from "./pairs.ts";

export interface PlannedPair {
  policy: MscsPolicy;
  row: PlanRow;
}

export async function plannedPair(
  { db }: Pick<MscsServiceOptions, "db">,
  cluster: string,
  planId: string,
): Promise<PlannedPair | { refusals: Refusal[] } | Missing> {
  const row = await db.plans.get(planId);
  if (!row) return { missing: `Plan ${planId}`, fix: "Create a new one from the fleet file." };
  const plan = row.report.plan;
  if (!plan)
    return { refusals: row.report.refusals.length > 0 ? row.report.refusals : [planUnreadable(planId)] };
  const pairs = mscsPairs(plan);
  const policy = pairs.find((pair) => pair.cluster === cluster);
  if (policy) return { policy: withoutEmptyGroups(policy), row };
  const names = pairs.map((pair) => pair.cluster).join(", ");
  return { missing: `MSCS pair ${cluster} in plan ${planId}`, fix: `The plan has ${names || "no pair"}.` };
}
