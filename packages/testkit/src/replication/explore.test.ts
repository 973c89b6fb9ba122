/** Explores the rules that the resource agent of replicated PostgreSQL runs, as they are and with each safety rule removed. */
import { type Rule, rules } from "@bulkhead/core/mscs/replication";
import { expect, it } from "vitest";
import { explore } from "./explore.ts";

it("never has two primaries, loses no commit, and resumes writes, in every reachable state", () => {
  const { states, violation, trace } = explore(rules);
  expect(violation, trace.join("\n")).toBeNull();
  expect(states).toBeGreaterThan(100_000);
});

const tables = Object.entries<readonly Rule<string>[]>(rules);

/** Replaces the rule in every table that has it. */
function replaced(rule: Rule<string>, by: Rule<string>[]) {
  const changed = tables.map(([name, table]) => [name, table.flatMap((item) => (item === rule ? by : item))]);
  return Object.fromEntries(changed);
}

const weakened = [...new Set(tables.flatMap(([, table]) => table))].flatMap((rule) => {
  const name = `${tables.find(([, table]) => table.includes(rule))?.[0]}: ${JSON.stringify(rule.when)} → ${rule.result}`;
  const conditions = Object.entries(rule.onlyIf ?? {});
  return [
    ...(rule.isSafeguard ? [[name, replaced(rule, [])]] : []),
    ...conditions.map(([fact]) => {
      const onlyIf = Object.fromEntries(conditions.filter(([other]) => other !== fact));
      return [`the condition ${fact} of ${name}`, replaced(rule, [{ ...rule, onlyIf }])];
    }),
  ];
});

it.each(weakened)("finds a violation without %s", { tags: "long" }, (_, changed) => {
  expect(["two primaries", "a lost commit"]).toContain(explore(changed).violation);
});
