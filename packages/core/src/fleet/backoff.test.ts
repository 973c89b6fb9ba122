import { expect, it } from "vitest";
import { backoffMs, pollPauseMs } from "./backoff.ts";

it.each([
  [{}, [100, 200, 400, 800, 1_000]],
  [{ factor: 4 }, [100, 400, 1_000, 1_000, 1_000]],
])("grows from the first delay to the limit with %o", (options, delays) => {
  const backoff = { firstMs: 100, maxMs: 1_000, ...options };
  expect([0, 1, 2, 3, 5_000].map((count) => backoffMs(count, backoff))).toEqual(delays);
});

it("polls less often as the wait grows, also after the clock was set back", () => {
  expect([-5_000, 0, 1_000, 4_000, 10_000, 3_600_000].map(pollPauseMs)).toEqual([
    100, 100, 100, 400, 1_000, 1_000,
  ]);
});
