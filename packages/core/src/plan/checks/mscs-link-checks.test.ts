import { expect, test } from "vitest";
import { render } from "../../fleet/index.ts";
import type { MscsResource } from "../../mscs/index.ts";
import { sampleCommon } from "../../mscs/testing/sample.ts";
import { planFleet } from "../index.ts";
import { changedFleet, pairOf } from "../testing/mscs-change.ts";
import type { MscsIntent } from "../types.ts";
import { checkGroupLinks, checkLinkedFailback, checkRuns } from "./mscs-link-checks.ts";

type Groups = Record<string, Partial<MscsIntent["groups"][string]>>;

const app = (more: object = {}): MscsResource => ({
  ...sampleCommon("app"),
  type: "ocf",
  agent: "ocf:pacemaker:Stateful",
  parameters: {},
  holdsSharedDisk: false,
  ...more,
});
const both = { resources: [app({ runs: "both" })] };
const only = (node: string) => ({ resources: [app({ possibleOwners: [node] })] });

function fleetWith(groups: Groups) {
  return changedFleet((intent, inventory) => {
    const pair = pairOf(intent);
    const base = { ...(pair.groups.sql ?? expect.fail("sql")), preferredOwners: [], resources: [app()] };
    for (const [name, change] of Object.entries(groups)) pair.groups[name] = { ...base, ...change };
    for (const node of inventory.nodes) Object.assign(node, { agentVersion: "0.3.0" });
  });
}

test.each<[Groups, string | null]>([
  [{ a: { dependsOn: ["sql", "b"], apartFrom: ["c"] }, b: both, c: { startsAfter: ["a"] } }, null],
  [
    { a: { dependsOn: ["constructor"] } },
    "Group a lists constructor in dependsOn, but data has no other group of that name",
  ],
  [{ a: { runsWith: ["a"] } }, "Group a lists a in runsWith, but data has no other group of that name"],
  [
    { a: { startsAfter: ["b"] }, b: { resources: [] } },
    "Group a lists b in startsAfter, but b has no resources",
  ],
  [
    { a: { dependsOn: ["b"] }, b: { startsAfter: ["c"] }, c: { dependsOn: ["b"] } },
    "Groups wait for each other: b -> c -> b",
  ],
  [{ a: { apartFrom: ["b"] }, b: { apartFrom: ["a"] } }, "Groups are placed by each other: a -> b -> a"],
  [{ a: { dependsOn: ["b"], apartFrom: ["b"] }, b: {} }, "Groups a and b can never all be online"],
  [
    { a: { apartFrom: ["b", "c"] }, b: { apartFrom: ["c"] }, c: {} },
    "Groups a, b and c can never all be online",
  ],
  [{ a: { ...only("db-1"), runsWith: ["b"] }, b: only("db-2") }, "Groups a and b can never all be online"],
  [{ a: { ...both, dependsOn: ["sql"] } }, "Group a cannot follow sql to its node"],
  [{ a: { apartFrom: ["b"] }, b: both }, "Group a cannot be kept apart from b"],
  [{ a: { ...both, gateways: ["10.77.0.1"] } }, "Group a cannot be placed by its gateways"],
  [
    { a: { dependsOn: ["b"] }, b: { failback: { allow: true, windowHours: null } } },
    "Group b fails back only when a may fail back too",
  ],
  [
    { a: { resources: [app({ primaries: 2 })] } },
    "Resource app of group a sets primaries, but has runs: one",
  ],
  [
    { a: { resources: [app({ runs: "both", cloneOptions: { promotable: "true" } })] } },
    "Resource app of group a sets the clone option promotable",
  ],
  [
    { a: { resources: [app({ runs: "both", holdsSharedDisk: true })] } },
    "Resource app of group a holds a shared disk, but has runs: both",
  ],
])("links and clones (%#): %j", (groups, message) => {
  const { intent } = fleetWith(groups);
  const found = [checkGroupLinks, checkLinkedFailback, checkRuns]
    .flatMap((check) => check(intent))
    .map(render);
  expect(found.map((item) => item.message)).toEqual(message === null ? [] : [message]);
});

test("the plan warns about what a running group newly needs", () => {
  const { plan } = planFleet({ ...fleetWith({ a: {} }), parent: null });
  const resources = [app(), app({ name: "db", runs: "replicated" })];
  const fleet = fleetWith({ a: { resources, dependsOn: ["b"] }, b: both });
  const { refusals } = planFleet({ ...fleet, parent: plan && { hash: "", plan } });
  expect(refusals.filter(({ rule }) => rule === "B-trial").map(({ message }) => message)).toEqual([
    "Group a goes offline until the new resource db is promoted",
    "Group a may be interrupted, and stays offline if the new group b doesn't start",
  ]);
});
