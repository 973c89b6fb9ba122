/** Plans without the policies of all nodes: they grow with the square of the fleet, and no page shows them. */
import * as z from "zod";
import type { PlanView } from "./context.ts";

/** Left out: the whole plan, as the first release gave it. */
export const briefInput = z.boolean().default(false);

export function planShown(plan: PlanView, isBrief: boolean): PlanView {
  const { report } = plan;
  if (!isBrief || report.plan === null) return plan;
  return { ...plan, report: { ...report, plan: { ...report.plan, policies: {} } } };
}
