import { expect, it } from "vitest";
import { sampleView } from "../testing/sample.ts";
import { primary, replica, replicatedGroup } from "../testing/sample-replicas.ts";
import { liveDatabase } from "./database.ts";

const database = { target: { group: "sql", resource: "db" } };
const starting = { ...primary, state: "pending" } as const;

it.each([
  ["an online primary", [primary, replica], "db-1"],
  ["a primary that is starting", [starting, replica], null],
  ["two primaries", [primary, primary], null],
] as const)("finds the primary of a pair with %s", (_, [first, second], expected) => {
  const view = sampleView({ groups: [replicatedGroup(first, second)] });
  expect(liveDatabase(database, view)?.primary).toBe(expected);
});

it("accepts nothing from a view without quorum", () => {
  const view = sampleView({ hasQuorum: false, groups: [replicatedGroup(primary, replica)] });
  expect(liveDatabase(database, view)).toBeNull();
});
