import * as fc from "fast-check";
import { expect, test } from "vitest";
import { initialProbeState, nextProbeState, type ProbeOutcome, type ProbeState } from "./verdict.ts";

const limits = { rise: 2, fall: 3 };
const good: ProbeOutcome = { ok: true, text: "status 200" };
const bad: ProbeOutcome = { ok: false, text: "connection refused" };
const after = (...outcomes: ProbeOutcome[]): ProbeState =>
  outcomes.reduce((state, outcome) => nextProbeState(state, limits, outcome), initialProbeState);

test("the first success counts immediately, but the first failures do not", () => {
  expect(after(good)).toEqual({ health: "healthy", against: 0, text: "status 200", unasked: null });
  expect(after(bad, bad).health).toBe("unknown");
  expect(after(bad, bad, bad)).toMatchObject({ health: "failing", text: "connection refused" });
});

test("a healthy service fails after `fall` failures in a row, and no sooner", () => {
  expect(after(good, bad, bad, good, bad, bad).health).toBe("healthy");
  expect(after(good, bad, bad, bad).health).toBe("failing");
});

test("a failing service is healthy after `rise` successes in a row", () => {
  expect(after(bad, bad, bad, good).health).toBe("failing");
  expect(after(bad, bad, bad, good, bad, good).health).toBe("failing");
  expect(after(bad, bad, bad, good, good).health).toBe("healthy");
});

test("a failing probe reports its latest failure, even after a single success", () => {
  const late = { ok: false, text: "no answer within 500 ms" };
  expect(after(bad, bad, bad, late).text).toBe("no answer within 500 ms");
  expect(after(bad, bad, bad, late, good).text).toBe("no answer within 500 ms");
});

test("a check that could not run is reported, and does not change the state", () => {
  const none: ProbeOutcome = { ok: false, text: "there is no such file", isUnasked: true };
  expect(after(good, none, none, none, none)).toMatchObject({ health: "healthy", unasked: none.text });
  expect(after(none, none, none, none)).toMatchObject({ health: "unknown", unasked: none.text });
  expect(after(bad, bad, bad, none)).toMatchObject({ health: "failing", text: "connection refused" });
  expect(after(none, good).unasked).toBeNull();
});

test("for any sequence of results, the state changes only after the configured number in a row", async () => {
  const outcomes = fc.array(fc.boolean(), { maxLength: 60 });
  const limit = fc.integer({ min: 1, max: 10 });
  await fc.assert(
    fc.property(outcomes, limit, limit, (oks, rise, fall) => {
      let state = initialProbeState;
      for (const [index, ok] of oks.entries()) {
        const next = nextProbeState(state, { rise, fall }, { ok, text: "" });
        const run = oks
          .slice(0, index + 1)
          .toReversed()
          .findIndex((other) => other !== ok);
        const length = run < 0 ? index + 1 : run;
        if (next.health !== state.health && state.health !== "unknown") {
          expect(next.health).toBe(ok ? "healthy" : "failing");
          expect(length).toBeGreaterThanOrEqual(ok ? rise : fall);
        }
        if (length >= Math.max(rise, fall)) expect(next.health).toBe(ok ? "healthy" : "failing");
        state = next;
      }
    }),
  );
});
