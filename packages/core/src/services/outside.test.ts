/** The fix of a service whose outside checks fail. */
import { expect, it } from "vitest";
import { type OutsideEvidence, withOutside } from "./outside.ts";
import type { Verdict } from "./service.ts";
import { atRisk, up } from "./status.ts";

const nodes = [{ node: "db-1", health: "works", share: 1 }] as Verdict["nodes"];
const evidence = {
  summary: { state: "failing" },
  failures: [{ node: "db-1", detail: "refused", since: 0, isConfirmed: true, isPartial: true }],
  certificates: [],
} as unknown as OutsideEvidence;

it.each([
  [up("serving", "running"), "look at the link"],
  [atRisk("resource-failed", "cache failed", "Repair the cache."), "Repair the cache."],
])("suspects the network only if no resource has failed: $cause", (status, fix) => {
  expect(withOutside({ ...status, nodes }, evidence, 0)).toMatchObject({
    affectsClients: true,
    fix: expect.stringContaining(fix),
  });
});
