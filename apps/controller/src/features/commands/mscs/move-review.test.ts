import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { outsideVerdictMaxMs } from "@bulkhead/core/services";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../../base/change-feed.ts";
import { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { mscsStatus } from "../../../testing/statuses.ts";
import { reviewOf } from "./move-review.ts";

/** Reviews a move of sql from db-1 to db-2, after which the service differs by `change`. */
async function review(change: object) {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const identity = { id: "data/sql", name: "sql", title: "sql on data", reason: "as modeled" };
  const on = (node: string) => ({ ...identity, state: "up", cause: "serving", nodes: [{ node, share: 1 }] });
  let service = on("db-1");
  const verifier = { of: () => [service], hasWorked: () => true };
  const options = { verifier, live, clock, feed, stopping: new AbortController().signal };
  const undone: unknown[] = [];
  const run = ({ to }: { to: unknown }) => {
    undone.push(to);
    return Promise.resolve(null);
  };
  const start = reviewOf(options as never, {
    policy: samplePair(),
    id: "1",
    order: { verb: "move" } as never,
    run,
  });
  service = { ...on("db-2"), ...change };
  const status = mscsStatus("db-2");
  if (status.service === "mscs") status.mscs.acts = [{ id: "1", endedAt: 1 } as never];
  live.online("db-2");
  live.status("db-2", status);
  const result = start?.();
  await new Promise((resolve) => setImmediate(resolve));
  clock.turn(outsideVerdictMaxMs);
  return { failure: await result, undone };
}

it("accepts a move whose clients are served", async () => {
  expect(await review({})).toEqual({ failure: null, undone: [] });
});

it.each([
  { state: "down", cause: "outside-check" },
  { state: "unknown", cause: "unconfirmed" },
])("undoes a move that leaves the service $state", async (change) => {
  expect(await review(change)).toEqual({
    failure: expect.stringContaining("Moved sql back to db-1."),
    undone: ["db-1"],
  });
});

it("does not call a move done without a verdict", async () => {
  expect(await review({ outside: { state: "pending" } })).toEqual({
    failure: expect.stringContaining("no outside check has confirmed it"),
    undone: [],
  });
});
