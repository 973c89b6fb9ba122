/** Property tests for typed input: unquoted strings are preserved, and typos produce readable errors instead of exceptions. */
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseFleet } from "./index.ts";

const guide = readFileSync(new URL("../../../docs/reference/fleet-file.md", import.meta.url), "utf8");
const sample =
  /```yaml\n([\s\S]*?)```/.exec(guide)?.[1] ?? expect.fail("docs/reference/fleet-file.md has no fleet file");

/** Values that need no quotes in either block or flow style. */
const bare = fc.oneof(
  fc.stringMatching(/^[0-9][0-9._+-]{0,24}$/),
  fc.stringMatching(/^0[xob][0-9a-f]{1,12}$/),
  fc.stringMatching(/^[+-]?[0-9]{1,3}\.?[0-9]{0,3}[eE][+-]?[0-9]{1,3}$/),
  fc.constantFrom("true", "False", "yes", ".inf", ".NaN", "2026-12-24", "12:30:45"),
  fc.stringMatching(/^[A-Za-z0-9][A-Za-z0-9 ._/+=-]{0,20}[A-Za-z0-9]$/),
);

test("preserves an unquoted string exactly as typed", async () => {
  await fc.assert(
    fc.property(bare, (typed) => {
      const parsed = parseFleet(
        sample.replace("{ ip: 198.51.100.11 }", `{ ip: 198.51.100.11, plug: ${typed} }`),
      );
      if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
      expect(parsed.intent.mscs["data"]?.fencing?.nodes["db-1"]?.["plug"]).toBe(typed);
    }),
  );
});

const typo = fc.record({
  at: fc.nat(sample.length - 1),
  deleted: fc.nat(12),
  typed: fc.oneof(
    fc.constantFrom("", " ", "  ", "\t", "\n", "\r", "\u00a0", ":", ": ", ",", "- ", "{", "}", "[", "]"),
    fc.constantFrom('"', "'", "\u201c", "\u201d", "#", "&a ", "*a", "<<: *a", "|", ">", "!", "%", "@", "`"),
    fc.constantFrom("?", "~", "null", "yes", "5m", "---\n"),
  ),
});

test("a file with typos either parses or is rejected with a position and a fix", async () => {
  await fc.assert(
    fc.property(fc.array(typo, { minLength: 1, maxLength: 4 }), (typos) => {
      const text = typos.reduce(
        (sum, { at, deleted, typed }) => sum.slice(0, at) + typed + sum.slice(at + deleted),
        sample,
      );
      const parsed = parseFleet(text);
      if (parsed.ok) return;
      const lines = text.split(/\r\n|\r|\n/).length;
      expect(parsed.problems.length).toBeGreaterThan(0);
      for (const { line, column, message, cure } of parsed.problems) {
        expect(line).toBeLessThanOrEqual(lines);
        expect(column).toBeGreaterThan(0);
        expect(message).not.toMatch(/undefined|\[object|^Invalid|^Too /);
        expect(cure).not.toMatch(/undefined|\[object/);
      }
    }),
  );
});
