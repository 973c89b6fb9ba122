/** Plans edits of the sample fleet on top of a deployed plan. */
import { canonicalJson } from "../../fleet/index.ts";
import { type PlanInput, planFleet } from "../planner.ts";
import type { Intent, Inventory, InventoryNode, Plan, PlanReport } from "../types.ts";
import { sampleIntent, sampleInventory } from "./sample.ts";

/** Replaces text in the JSON of a value. */
export function edited<T>(value: T, ...edits: (readonly [from: string, to: string])[]): T {
  const text = edits.reduce((json, [from, to]) => {
    if (!json.includes(from)) throw new Error(`${from} is not in ${json}`);
    return json.replaceAll(from, () => to);
  }, JSON.stringify(value));
  return JSON.parse(text) as T;
}

export const webEdit = ['"affinity":"none"', '"affinity":"single"'] as const;
export const pairEdit = ['"tokenMs":1000', '"tokenMs":5000'] as const;

export function inventoryWith(changes: Record<string, Partial<InventoryNode>> = {}): Inventory {
  return { nodes: sampleInventory().nodes.map((node) => ({ ...node, ...changes[node.name] })) };
}

/** Its keys are reordered, as in the database. */
export function deployedPlan(intent: Intent = sampleIntent(), inventory: Inventory = inventoryWith()): Plan {
  const { plan, refusals } = planFleet({ intent, inventory, parent: null });
  if (plan === null) throw new Error(JSON.stringify(refusals));
  return JSON.parse(canonicalJson(plan)) as Plan;
}

export function replan(plan: Plan, intent: Intent, more: Partial<PlanInput> = {}): PlanReport {
  return planFleet({ intent, inventory: inventoryWith(), parent: { hash: "h", plan }, ...more });
}

export const verdicts = ({ refusals }: PlanReport): string[] =>
  refusals.map(({ severity, rule }) => `${severity} ${rule}`);

export const changedNodes = ({ plan }: PlanReport): string | undefined =>
  plan?.changes.map(({ node }) => node).join(" ");
