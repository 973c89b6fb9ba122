/** Property tests for names: every name that was ever valid still is, and every suggested name is valid. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { findName, type NameKind, nameProblem } from "./index.ts";

const runs = { numRuns: 2000, seed: 10 };
const kind = fc.constantFrom<NameKind>("node", "cluster", "object");

/** The patterns that an earlier version accepted for enrollment, fleet file keys, and groups and resources. */
const former: [string, NameKind, RegExp][] = [
  ["enrollment", "node", /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/],
  ["nodes in files", "node", /^[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/],
  ["clusters", "cluster", /^[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/],
  ["groups and resources", "object", /^[A-Za-z]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?$/],
];

it.each(former)("accepts every name that was valid before: %s", async (_, of, pattern) => {
  await fc.assert(
    fc.property(fc.stringMatching(pattern), (name) => {
      expect(nameProblem(of, name)).toBeNull();
    }),
    runs,
  );
});

const typed = fc.oneof(
  fc.string({ maxLength: 150 }),
  fc.string({ unit: "grapheme", maxLength: 80 }),
  fc.string({ unit: fc.constantFrom("a", "Z", "0", "-", "_", ".", " ", ":"), maxLength: 150 }),
);

it("suggests only valid names", async () => {
  await fc.assert(
    fc.property(kind, typed, (of, name) => {
      const fix = nameProblem(of, name)?.fix;
      const [, better] = /^Use (?:a name such as )?(.+)\.$/.exec(fix ?? "Use web.") ?? [];
      expect(nameProblem(of, better ?? "")).toBeNull();
    }),
    runs,
  );
});

it("accepts only names that work in commands, and finds them case-insensitively", async () => {
  await fc.assert(
    fc.property(kind, typed, (of, name) => {
      fc.pre(nameProblem(of, name) === null);
      expect(name).toMatch(/^[^:/\s]+$/);
      expect(findName([name], name.toUpperCase())).toBe(name);
    }),
    runs,
  );
});
