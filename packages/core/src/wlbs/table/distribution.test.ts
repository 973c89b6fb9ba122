/** The tables of all rules: shares by mode and state, table sharing between equal rules, and the wire format. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { samplePolicy, sampleRule } from "../testing/sample.ts";
import { BUCKET_COUNT, type PortRule, type WlbsPolicy } from "../types.ts";
import {
  type Distribution,
  distinctTables,
  distribution,
  isBalanced,
  NO_DISTRIBUTION,
  nextDistribution,
  ownerTable,
  uniformOwner,
} from "./distribution.ts";
import { type MemberState, sharesOf } from "./shares.ts";
import { assemble, disassemble, PARTS, partIndex } from "./wire.ts";

const taker = (hostId: number, change: Partial<MemberState> = {}): MemberState => ({
  hostId,
  draining: false,
  closed: new Set(),
  failing: new Set(),
  ...change,
});
const named = (name: string, change: Partial<PortRule> = {}) => sampleRule(3, { name, ...change });
const policyOf = (...rules: PortRule[]): WlbsPolicy => samplePolicy(3, { rules });
const three = [1, 2, 3].map((hostId) => taker(hostId));
const weights = (...list: number[]) => list.map((weight, i) => ({ hostId: i + 1, weight }));
const counts = ({ slots }: Distribution) => slots.map((table) => table?.counts.slice(0, 4) ?? null);

test("a single-mode rule without failback ignores a higher-priority host until its own host fails", () => {
  const policy = policyOf(named("a", { mode: "single", failback: false }), named("b", { mode: "single" }));
  const [first, second, third] = [taker(1), taker(2), taker(3)];
  const owners = ({ slots }: Distribution) => slots.map((table) => table && uniformOwner(table));
  const alone = nextDistribution(NO_DISTRIBUTION, [second, third], policy);
  const back = nextDistribution(alone, [first, second, third], policy);
  expect([owners(alone), owners(back)]).toEqual([
    [2, 2],
    [2, 1],
  ]);
  expect(isBalanced(back, [first, second, third], policy)).toBe(true);
  expect(owners(nextDistribution(back, [first, { ...second, draining: true }, third], policy))).toEqual([
    1, 1,
  ]);
});

test("multiple mode uses weights, single mode uses priorities, and a disabled rule has no table", () => {
  const priorities = [3, 1, 2].map((priority, i) => ({ hostId: i + 1, priority }));
  const policy = policyOf(
    named("a", { weights: weights(50, 25, 0) }),
    named("b", { mode: "single", priorities }),
    named("c", { mode: "disabled" }),
  );
  expect(counts(nextDistribution(NO_DISTRIBUTION, three, policy))).toEqual([
    [0, 2731, 1365, 0],
    [0, 0, 4096, 0],
    null,
  ]);
});

test.each<[string, Partial<MemberState>, number]>([
  ["draining", { draining: true }, 0],
  ["closed here", { closed: new Set(["a"]) }, 0],
  ["another rule closed", { closed: new Set(["b"]) }, 50],
  ["failing, without a probe", { failing: new Set(["a"]) }, 50],
])("a host that is %s", (_, change, weight) => {
  expect(sharesOf(named("a"), [taker(1), taker(2, change)])?.[1]?.weight).toBe(weight);
});

test.each(["serve", "stop"] as const)("failing hosts get no share, with whenAllFail: %s", (whenAllFail) => {
  const check = { kind: "tcp" as const, port: 80 };
  const probe = { check, periodMs: 1000, timeoutMs: 500, rise: 1, fall: 1, whenAllFail };
  const failing = { failing: new Set(["a"]) };
  const of = (...members: MemberState[]) =>
    sharesOf(named("a", { probe }), members)?.map(({ weight }) => weight);
  expect(of(taker(1, failing), taker(2))).toEqual([0, 50]);
  expect(of(taker(1, failing), taker(2, failing))).toEqual(whenAllFail === "serve" ? [50, 50] : [0, 0]);
  // Hosts that are draining or have no share do not count when deciding whether all hosts fail.
  expect(of(taker(1, failing), taker(2, { draining: true }))).toEqual(
    whenAllFail === "serve" ? [50, 0] : [0, 0],
  );
});

test("equal rules keep sharing one table through losses, joins and drains", () => {
  const policy = policyOf(named("a"), named("b"), named("c", { weights: weights(1, 2, 3) }));
  let present = nextDistribution(NO_DISTRIBUTION, three, policy);
  const stories = [
    [taker(1), taker(3)],
    [taker(3)],
    three,
    [taker(1), taker(2, { draining: true }), taker(3)],
    three,
  ];
  for (const members of stories) {
    present = nextDistribution(present, members, policy);
    expect(present.slots[0]).toBe(present.slots[1]);
    expect(distinctTables(present.slots).length).toBe(members.length === 1 ? 1 : 2);
    expect(isBalanced(present, members, policy)).toBe(true);
  }
});

test("a rule that is closed on one host gets its own table, and reopening it moves only its own buckets", () => {
  const policy = policyOf(named("a"), named("b"));
  const before = nextDistribution(NO_DISTRIBUTION, three, policy);
  const closed = [taker(1), taker(2, { closed: new Set(["b"]) }), taker(3)];
  expect(isBalanced(before, closed, policy)).toBe(false);
  const after = nextDistribution(before, closed, policy);
  expect(after.slots[0]).toBe(before.slots[0]);
  expect(after.slots[1]?.counts.slice(0, 4)).toEqual([0, 2048, 0, 2048]);
  expect(after.digest).not.toBe(before.digest);
});

test("tables that diverged under an older coordinator are merged, and the most common one wins", () => {
  const policy = policyOf(named("a"), named("b", { weights: weights(10, 10, 10) }), named("c"));
  const [usual = null] = nextDistribution(NO_DISTRIBUTION, three, policy).slots;
  const drifted = usual && ownerTable(usual.owners.toReversed());
  const inherited = distribution(["a", "b", "c"], [drifted, usual, usual]);
  expect(isBalanced(inherited, three, policy)).toBe(false);
  const merged = nextDistribution(inherited, three, policy);
  expect(distinctTables(merged.slots)).toEqual([usual]);
  expect(isBalanced(merged, three, policy)).toBe(true);
  // A different affinity hashes clients differently anyway, so its buckets do not move.
  const unlike = policyOf(named("a", { affinity: "network" }), named("b"), named("c"));
  expect(isBalanced(inherited, three, unlike)).toBe(true);
});

test("a rule whose host returns takes the table of the unaffected rule", () => {
  const policy = policyOf(named("a"), named("b"));
  const before = nextDistribution(nextDistribution(NO_DISTRIBUTION, [taker(3)], policy), three, policy);
  const closed = nextDistribution(before, [taker(1), taker(2, { closed: new Set(["a"]) }), taker(3)], policy);
  expect(nextDistribution(closed, three, policy)).toEqual(before);
});

test("a new rule starts from the table of a rule with the same shares, or else from scratch", () => {
  const before = nextDistribution(NO_DISTRIBUTION, three, policyOf(named("a")));
  const moved = nextDistribution(before, [taker(2), taker(3)], policyOf(named("a")));
  const policy = policyOf(
    named("new", { startPort: 81, endPort: 81 }),
    named("a"),
    named("other", { weights: weights(0, 1, 3) }),
  );
  const after = nextDistribution(moved, [taker(2), taker(3)], policy);
  expect(after.slots[0]).toBe(moved.slots[0]);
  expect(after.slots[1]).toBe(moved.slots[0]);
  expect(after.slots[2]?.counts.slice(2, 4)).toEqual([1024, 3072]);
});

test("with no hosts left, all buckets are unowned and nothing has to move", () => {
  const policy = policyOf(named("a"));
  const nobody = nextDistribution(NO_DISTRIBUTION, [taker(1, { draining: true })], policy);
  expect(nobody.slots.map((table) => table && uniformOwner(table))).toEqual([0]);
  expect(isBalanced(nobody, [taker(1, { draining: true })], policy)).toBe(true);
  expect(isBalanced(nobody, [taker(1)], policy)).toBe(false);
});

const rules = fc.array(
  fc.record({
    mode: fc.constantFrom("multiple" as const, "single" as const, "disabled" as const),
    list: fc.tuple(
      fc.integer({ min: 0, max: 3 }),
      fc.integer({ min: 0, max: 3 }),
      fc.integer({ min: 0, max: 3 }),
    ),
  }),
  { minLength: 1, maxLength: 32 },
);

test("pieces in any order reassemble into the same distribution, and a missing piece gives none", async () => {
  await fc.assert(
    fc.property(rules, fc.integer(), (rows, seed) => {
      const policy = policyOf(
        ...rows.map(({ mode, list }, i) => named(`r${i}`, { mode, weights: weights(...list) })),
      );
      const made = nextDistribution(
        nextDistribution(NO_DISTRIBUTION, three.slice(0, 2), policy),
        three,
        policy,
      );
      const { layout, parts } = disassemble(made);
      expect(parts.length).toBe(PARTS * layout.uniform.filter((owner) => owner === null).length);
      const turn = parts.length === 0 ? 0 : Math.abs(seed) % parts.length;
      const turned = [...parts.slice(turn), ...parts.slice(0, turn)];
      const byIndex = new Map(turned.map((part) => [partIndex(part), part.owners]));
      expect(assemble(layout, byIndex, made.rules)).toEqual(made);
      if (parts.length > 0) expect(assemble(layout, new Map([...byIndex].slice(1)), made.rules)).toBeNull();
      expect(assemble(layout, byIndex, [...made.rules, "one more"])).toBeNull();
    }),
    { numRuns: 25 },
  );
});

test("32 rules with 4096 buckets each are checked by their counts alone", () => {
  const policy = policyOf(
    ...Array.from({ length: 32 }, (_, i) => named(`r${i}`, { weights: weights(i + 1, 7, 3) })),
  );
  const made = nextDistribution(NO_DISTRIBUTION, three, policy);
  const blind: Distribution = {
    ...made,
    slots: made.slots.map((table) => table && { counts: table.counts, owners: new Uint8Array(BUCKET_COUNT) }),
  };
  expect(isBalanced(blind, three, policy)).toBe(true);
});
