/** What the outside checks add to a verdict. */
import { expect, it } from "vitest";
import { defineMessages, render } from "../fleet/index.ts";
import { nodesToCheck, type OutsideEvidence, withOutside } from "./outside.ts";
import { isServed, type Verdict } from "./service.ts";
import { atRisk, explain, unknown, up } from "./status.ts";
import { unknownNode } from "./unreported.ts";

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

const silent = (node: string, health = "silent") => ({ node, health, share: 0.5 });
const unreported = (...hosts: object[]) =>
  ({ ...unknown("no-report", say("explain", "nobody reports", "Start them.")), nodes: hosts }) as Verdict;
const failureOn = (node: string, isConfirmed = true) => ({
  failures: [{ node, detail: say("refused"), since: 0, isConfirmed }],
});
const passing = (...uncovered: string[]) => ({ summary: { state: "passing", uncovered }, hasPassed: true });
const hosts = unreported(silent("web-1"), silent("web-2"));

it("keeps checking a service whose nodes cannot say what runs", () => {
  expect(nodesToCheck(unreported(), "mscs", false).serving).toEqual([unknownNode]);
  expect(nodesToCheck(unreported(silent("web-1"), silent("web-2", "works")), "wlbs", false).serving).toEqual([
    "web-2",
    "web-1",
    unknownNode,
  ]);
});

it.each<[string, Verdict, object, string]>([
  ["all checks fail", unreported(), failureOn(unknownNode), "down true"],
  ["all hosts fail", hosts, failureOn("web-1"), "down true"],
  ["one host fails", hosts, { ...failureOn("web-1"), hasPassed: true }, "degraded true"],
  ["the only observer fails", hosts, failureOn("web-1", false), "unknown false"],
  ["nobody could look", hosts, {}, "unknown false"],
  ["all checks pass", hosts, passing(), "degraded false"],
  ["a host is not reached", hosts, passing("web-2"), "unknown false"],
  [
    "a replicated database only accepts connections",
    { ...unreported(), needsOwnProof: true },
    passing(),
    "unknown false",
  ],
])("settles the state without reports if %s", (...[, inside, seen, expected]) => {
  const verdict = withOutside(
    inside,
    { summary: { state: "pending" }, failures: [], certificates: [], hasPassed: false, ...seen } as never,
    0,
  );
  expect(`${verdict.state} ${verdict.affectsClients}`).toBe(expected);
  expect(render(verdict.message).fix).toBe("Start them.");
  // No job may go on without the nodes' reports.
  expect(isServed(verdict)).toBe(false);
});
