/** Which nodes of a pair are asked while both links are open. */
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { expect, it, vi } from "vitest";
import { ChangeFeed } from "../../../base/change-feed.ts";
import { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { respondingNodes } from "./pairs.ts";

const never = Number.POSITIVE_INFINITY;

it.each([
  { pingMs: [never, 10], nodes: ["db-2"], afterMs: 2_010 },
  { pingMs: [never, 5_000], nodes: ["db-2"], afterMs: 7_000 },
  { pingMs: [1_000, 10], nodes: ["db-1", "db-2"], afterMs: 1_000 },
  { pingMs: [never, never], nodes: ["db-1", "db-2"], afterMs: 15_000 },
])("asks $nodes if the pings take $pingMs ms", async ({ pingMs, nodes, afterMs }) => {
  const clock = new ManualClock();
  const live = new LiveFleet(clock, new ChangeFeed(clock));
  const ping = (node: string) =>
    new Promise<boolean>((resolve) => {
      clock.after(pingMs[node === "db-1" ? 0 : 1] ?? 0, () => resolve(true));
    });
  const hub = { ping, isOnline: () => true, command: vi.fn() };
  const found = respondingNodes({ clock, live, hub }, samplePair());
  await clock.pass(afterMs);
  expect(await found).toEqual(nodes);
});
