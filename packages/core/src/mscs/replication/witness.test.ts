/** The witness grants each term to one node at most, as the exploration assumes. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { answerTermRequest, parseTermRequest, type TermRecord } from "./witness.ts";

const event = fc.record({
  verb: fc.constantFrom("read" as const, "claim" as const),
  node: fc.constantFrom("db-1", "db-2"),
  termsAgo: fc.nat(2),
  losesRecord: fc.nat(5).map((value) => value === 0),
});

it("has one winner per term, whatever is late, repeated or forgotten", async () => {
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 40, size: "max" }), (events) => {
      const [terms, winners] = [["-"], new Map<string, string>()];
      let stored: TermRecord | undefined;
      for (const [index, { verb, node, termsAgo, losesRecord }] of events.entries()) {
        const term = terms[termsAgo] ?? "-";
        const isCurrent = !losesRecord && stored?.term === term;
        const request = { verb, resource: "sql.db", term, node };
        const { record, answer } = answerTermRequest(losesRecord ? undefined : stored, request, `t${index}`);
        if (isCurrent) expect(answer).toBe(verb === "claim" ? "won" : "open");
        if (isCurrent && verb === "claim") winners.set(term, node);
        if (answer === "won") expect(winners.get(term)).toBe(node);
        if (answer === "open") expect(winners.has(term)).toBe(false);
        expect(answerTermRequest(record, request, "unused")).toEqual({ record, answer });
        if (record.term !== terms[0]) terms.unshift(record.term);
        stored = record;
      }
    }),
    { seed: 55 },
  );
});

it("reads a request, also with a later version's words", () => {
  const request = { verb: "claim", resource: "sql.db", term: "1f", node: "db-1" };
  expect(parseTermRequest("claim sql.db 1f db-1")).toEqual(request);
  expect(parseTermRequest("claim sql.db 1f db-1 more")).toEqual(request);
});

it.each([
  "",
  "claim sql.db 1f",
  "erase sql.db 1f db-1",
  "read ../db 1f db-1",
  `read ${"x".repeat(254)} - db-1`,
])("rejects the request '%s'", (line) => {
  expect(parseTermRequest(line)).toBeNull();
});
