/** Damaged keepalived files: the import reports every line, never shows a password, and writes a file that the parser understands. */
import { ImportError } from "@bulkhead/core/keepalived";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseFleet } from "./index.ts";
import { fixtures, machines, run, unreported } from "./testing/keepalived.ts";

const scraps = [
  ..."{}\"'\\#!@$~*/:-0\r\n\t\x1b\u202e",
  "${NET}",
  "$A=$A $A",
  "~SEQ(I, 3)",
  "~LST({A,B},{1})",
  "include *",
  "@^x",
  "99999999999",
  "-1",
  "::",
  "__proto__",
  ": [",
  "weight 0 reverse",
];
const allLines = fixtures.flatMap((text) => text.split("\n"));

/** Removes a line, inserts one from any fixture, or types into one. */
const edit = fc.record({
  at: fc.nat(),
  column: fc.nat(60),
  kind: fc.constantFrom("remove", "insert", "type"),
  line: fc.constantFrom(...allLines),
  scrap: fc.oneof(fc.constantFrom(...scraps), fc.string({ maxLength: 6 })),
});

const damaged = fc
  .tuple(fc.constantFrom(...fixtures), fc.array(edit, { minLength: 1, maxLength: 6 }))
  .map(([text, edits]) => {
    const lines = text.split("\n");
    for (const { at, column, kind, line, scrap } of edits) {
      const index = at % lines.length;
      const old = lines[index] ?? "";
      if (kind === "remove") lines.splice(index, 1);
      else if (kind === "insert") lines.splice(index, 0, line);
      else lines[index] = old.slice(0, column) + scrap + old.slice(column);
    }
    return lines.join("\n");
  });

it("holds for files with lines removed, added and mistyped", { timeout: 300_000 }, async () => {
  await fc.assert(
    fc.property(damaged, fc.boolean(), (text, hasController) => {
      try {
        const result = run(text, { machines: hasController ? machines : null });
        expect(unreported(text, result)).toEqual([]);
        expect(JSON.stringify(result)).not.toContain("Tr0ub4dor");
        const parsed = parseFleet(result.fleetFile);
        if (parsed.ok || result.clusters.length === 0) return;
        // Only what the import has marked as missing may be wrong.
        expect(result.missing).not.toEqual([]);
        expect(parsed.problems.filter(({ path }) => !/\.(dedicatedIp|ports|vips)$/.test(path))).toEqual([]);
      } catch (error) {
        if (!(error instanceof ImportError)) throw error;
        expect(error.message).not.toContain("Tr0ub4dor");
      }
    }),
    { numRuns: process.env.BULKHEAD_LONG === "1" ? 1000 : 100 },
  );
});
