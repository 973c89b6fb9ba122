/** The time of the evidence that a deployment judges. */
import { samplePolicy, sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { wlbsStatus } from "../../testing/statuses.ts";
import { observe } from "./observations.ts";

it("dates a delayed report from when it was sent, even if the host's clock is wrong", () => {
  const clock = new ManualClock();
  const live = new LiveFleet(clock, new ChangeFeed(clock));
  const wlbs = samplePolicy(1, { cluster: "web", rules: [sampleRule(1, { name: "http" })] });
  const policy = { service: "wlbs" as const, wlbs, wall: { vips: [], mscsAddresses: [] } };
  const sentAt = clock.nowMs();
  live.online("web-1");
  for (const delayMs of [0, 0, 0, 3_000]) {
    clock.turn(delayMs);
    live.status("web-1", wlbsStatus(), { at: sentAt + 60_000 });
  }
  const seen = observe({ live, now: clock.nowMs() }, { node: "web-1", policy, name: "http" });
  expect(seen).toMatchObject({ state: "works", at: sentAt });
});
