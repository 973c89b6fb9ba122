/** A database that doesn't wait for fencing: what the planner accepts, and what the witness gets. */
import { expect, it } from "vitest";
import { pairsWithTerms, render } from "../fleet/index.ts";
import type { MscsResource } from "../mscs/index.ts";
import { replicatedPostgresql } from "../mscs/resources/replicated-postgresql.ts";
import { sampleCommon } from "../mscs/testing/sample.ts";
import { checkProtection, checkWitnessTerms } from "./checks/mscs-pair-checks.ts";
import { compilePolicies } from "./policies.ts";
import { changedFleet, pairOf } from "./testing/mscs-change.ts";

const { type, example } = replicatedPostgresql;
const database = (waitForFencing: boolean) =>
  ({ ...sampleCommon("db"), type, ...example, waitForFencing }) as MscsResource;
const service = { ...sampleCommon("app"), type: "genericService", unit: "app" } as MscsResource;

const unfencedFleet = (resources: MscsResource[]) =>
  changedFleet((fleet) => {
    const pair = pairOf(fleet);
    pair.fencing = null;
    pair.groups = { sql: { ...(pair.groups.sql ?? expect.fail("sql")), resources } };
  });

it.each([
  ["alone", [database(false)], []],
  ["that waits", [database(true)], [expect.stringContaining("fencing")]],
  ["beside a service", [database(false), service], [expect.stringContaining("the group also has app")]],
])("judges a database %s in a pair without fencing", (_, resources, messages) => {
  const { intent } = unfencedFleet(resources);
  const refusals = [...checkProtection(intent), ...checkWitnessTerms(intent)].map(render);
  expect(refusals.map(({ message }) => message)).toEqual(messages);
});

it.each([
  [false, ["data"]],
  [true, []],
])("with waitForFencing: %s, the witness serves terms to %j", (waits, pairs) => {
  const { intent, inventory } = unfencedFleet([database(waits)]);
  const policy = compilePolicies(intent, inventory, { wlbs: new Map(), mscs: new Map() })["witness-1"];
  expect(policy?.service === "witness" && pairsWithTerms(policy.witness)).toEqual(pairs);
});
