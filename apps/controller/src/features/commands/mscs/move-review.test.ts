import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { outsideVerdictMaxMs } from "@bulkhead/core/services";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../../base/change-feed.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { reviewOf } from "./move-review.ts";

/** Reviews a move of sql from db-1 to db-2, after which the service differs by `change`, and by `back` after an undo. */
async function review(change: object, back: object = {}, verb = "move") {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const identity = { id: "data/sql", name: "sql", title: "sql on data", reason: "as modeled" };
  const on = (node: string) => ({ ...identity, state: "up", cause: "serving", nodes: [{ node, share: 1 }] });
  let service = on("db-1");
  const verifier = { of: () => [service], hasWorked: () => true };
  const options = { verifier, clock, feed, stopping: new AbortController().signal };
  const undone: unknown[] = [];
  let isPaused = verb === "pause";
  const run = ({ to }: { to: unknown }) => {
    if (to === null) {
      clock.after(1_000, () => {
        isPaused = false;
        feed.notify();
      });
      return Promise.resolve(null);
    }
    if (isPaused) return Promise.resolve("db-1 is paused.");
    undone.push(to);
    // The node's response arrives before the report that shows the undo.
    clock.after(1_000, () => {
      service = { ...on("db-1"), ...back };
      feed.notify();
    });
    return Promise.resolve(null);
  };
  const start = reviewOf(options as never, {
    policy: samplePair(),
    order: { verb, mode: "drain" } as never,
    run,
    isPossible: () => !isPaused,
  });
  service = { ...on("db-2"), ...change };
  const result = start?.().then((failure) => ({ failure, undone, owner: service.nodes[0]?.node }));
  for (const ms of [1_000, 1_000, 1_000, 1_000, outsideVerdictMaxMs]) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.turn(ms);
  }
  return result;
}

it("accepts a move whose clients are served", async () => {
  expect(await review({})).toEqual({ failure: null, undone: [], owner: "db-2" });
});

it.each([
  { state: "down", cause: "outside-check" },
  { state: "unknown", cause: "unconfirmed" },
])("undoes a move that leaves the service $state", async (change) => {
  expect(await review(change)).toEqual({
    failure: expect.stringContaining("Moved data/sql back to db-1."),
    undone: ["db-1"],
    owner: "db-1",
  });
});

it("undoes a drain only once the resumed node can take the group", async () => {
  const result = await review({ state: "down", cause: "outside-check" }, {}, "pause");
  expect(result).toMatchObject({ undone: ["db-1"], owner: "db-1" });
});

it("says so if clients are not served after the undo either", async () => {
  const down = { state: "down", cause: "outside-check" };
  expect((await review(down, down))?.failure).toContain(
    "Moved data/sql back to db-1, but no check has confirmed that clients are served there.",
  );
});

it("does not call a move done without a verdict", async () => {
  expect(await review({ outside: { state: "pending" } })).toEqual({
    failure: expect.stringContaining("no outside check has confirmed it"),
    undone: [],
    owner: "db-2",
  });
});
