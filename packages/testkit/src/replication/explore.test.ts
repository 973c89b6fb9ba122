/** Explores the rules that the resource agent of replicated PostgreSQL runs, as they are and with each safety rule removed. */
import { type Rule, rules } from "@bulkhead/core/mscs/replication";
import { expect, it } from "vitest";
import type { Setup } from "./events.ts";
import { explore } from "./explore.ts";

function expectNoViolation(setup: Setup) {
  const { states, violation, trace } = explore(rules, setup);
  expect(violation, trace.join("\n")).toBeNull();
  expect(states).toBeGreaterThan(100_000);
}

it.each<Setup>([{ arbiter: "fencing", mayRestore: true }, { arbiter: "witness" }])(
  "never has two primaries, loses no commit, resumes writes, and gives advice that works, in every reachable state with %j",
  expectNoViolation,
);

it.each<Setup>([
  { arbiter: "fencing", isStrict: true },
  { arbiter: "witness", isStrict: true },
  { arbiter: "fencing", mayForce: true },
  { arbiter: "witness", mayForce: true },
  { arbiter: "witness", mayRestore: true },
])("does the same with %j", { tags: "long" }, expectNoViolation);

it("finds a split without writes if the witness votes by node ID", { tags: "long" }, () => {
  const { violation } = explore({ ...rules, vote: [{ when: {}, result: "done" }] }, { arbiter: "fencing" });
  expect(violation).toBe("no writes after a split");
});

it.each([
  ["promote_newer", "needless advice: promote_newer"],
  ["none", "an outage without advice"],
] as const)("finds a fault in the advice %s for an absent peer", { tags: "long" }, (result, expected) => {
  const advice = [{ when: { peer: "absent" }, result } as const, ...rules.advice];
  expect(explore({ ...rules, advice }, { arbiter: "fencing" }).violation).toBe(expected);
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

const winning = rules.primary.find(({ result }) => result === "mark_winner") as Rule<string>;
const releasing = {
  ...winning,
  when: { ...winning.when, awaited: ["peer", "gone"] as const },
  result: "release_commits",
};
weakened.push(
  [
    "the winner's record of the session that has lost",
    replaced(winning, [{ ...winning, result: "mark_sole" }]),
  ],
  ["the winner's standing on disk before its commits", replaced(winning, [releasing, winning])],
);

it.each(weakened)("finds a violation without %s", { tags: "long" }, (_, changed) => {
  const violation =
    explore(changed, { arbiter: "fencing", mayRestore: true }).violation ??
    explore(changed, { arbiter: "witness" }).violation;
  expect(["two primaries", "a lost commit"]).toContain(violation);
});
