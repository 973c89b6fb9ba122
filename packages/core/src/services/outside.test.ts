/** The fix of a service whose outside checks fail. */
import { expect, it } from "vitest";
import { defineMessages, render } from "../fleet/index.ts";
import { type OutsideEvidence, withOutside } from "./outside.ts";
import type { Verdict } from "./service.ts";
import { atRisk, explain, up } from "./status.ts";

const say = defineMessages({ explain, refused: () => "refused" });
const nodes = [{ node: "db-1", health: "works", share: 1 }] as Verdict["nodes"];
const evidence = {
  summary: { state: "failing" },
  failures: [{ node: "db-1", detail: say("refused"), since: 0, isConfirmed: true, isPartial: true }],
  certificates: [],
} as unknown as OutsideEvidence;

it.each([
  [up("serving", say("explain", "running")), "look at the link"],
  [atRisk("resource-failed", say("explain", "cache failed", "Repair the cache.")), "Repair the cache."],
])("suspects the network only if no resource has failed: $cause", (status, fix) => {
  const verdict = withOutside({ ...status, nodes }, evidence, 0);
  expect({ ...verdict, ...render(verdict.message) }).toMatchObject({
    affectsClients: true,
    fix: expect.stringContaining(fix),
  });
});
