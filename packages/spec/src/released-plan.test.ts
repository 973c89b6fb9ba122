/**
 * A fleet file, an inventory and the plan that version 0.1 made from them. Planning the same file again must change nothing, however
 * the rules for names and interfaces have evolved.
 */
import { readFileSync } from "node:fs";
import { type Inventory, type Plan, planFleet } from "@bulkhead/core/plan";
import { expect, it } from "vitest";
import { formatFleet, parseFleet, withEarlierDefaults } from "./index.ts";

const file = new URL("testdata/plan-in-force.json", import.meta.url);
const { yaml, inventory, plan } = JSON.parse(readFileSync(file, "utf8")) as {
  yaml: string;
  inventory: Inventory;
  plan: Plan;
};

it.each([
  ["as it is read from the database", () => withEarlierDefaults(yaml, plan.intent)],
  ["as it is exported today", () => formatFleet(plan.intent)],
])("the file of a deployed plan changes nothing: %s", (_, text) => {
  const parsed = parseFleet(text());
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const again = planFleet({ intent: parsed.intent, inventory, parent: { hash: "h", plan } });
  expect(again.refusals.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(again.plan?.changes).toEqual([]);
  expect(again.plan?.policies).toEqual(plan.policies);
});

it("the file as it was applied changes only the timers that it omits", () => {
  const parsed = parseFleet(yaml);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const again = planFleet({ intent: parsed.intent, inventory, parent: { hash: "h", plan } });
  expect([...new Set(again.plan?.changes.flatMap(({ lines }) => lines))]).toEqual([
    "token timeout changes from 1000 ms to 5000 ms",
    "heartbeat changes from 125 ms x 4 (a dead host is found in 0.5 s) to 250 ms x 8 (a dead host is found in 2 s)",
  ]);
  expect(again.endings).toEqual([]);
});
