import { expect, it } from "vitest";
import { interruptionOf } from "./interruptions.ts";

it("counts outages and partial ones within the range, and joins adjacent ones", () => {
  const periods = (["down", "up", "down", "degraded", "up"] as const).map((state, at) => ({
    state,
    affectsClients: state !== "up",
    reason: "",
    from: at * 10,
    to: at * 10 + 10,
  }));
  expect(interruptionOf("web/http", periods, { from: 5, to: 50 })).toEqual({
    service: "web/http",
    longestMs: 20,
    totalMs: 25,
    hasGaps: false,
  });
  expect(interruptionOf("web/http", periods, { from: 45, to: 60 })).toMatchObject({
    totalMs: 0,
    hasGaps: true,
  });
});
