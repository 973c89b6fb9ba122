import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { mscsStatus } from "../../testing/statuses.ts";
import { pairEvidence } from "./evidence.ts";

const order = { verb: "restart", object: { kind: "resource", name: "sql/ip" } };

it.each([
  ["paused", true],
  ["unclean", false],
] as const)("counts the operation of a late node that its peer sees as %s: %s", (state, expected) => {
  const clock = new ManualClock();
  const live = new LiveFleet(clock, new ChangeFeed(clock));
  for (const node of ["db-2", "db-1"]) {
    const status = mscsStatus(node);
    if (status.service !== "mscs") throw new Error("Not a pair's status.");
    status.mscs.acts = node === "db-2" ? [{ id: "1", endedAt: null, order } as never] : [];
    status.mscs.view.nodes = [
      { name: "db-1", state: "up", pause: null },
      { name: "db-2", state, pause: null },
    ];
    clock.turn(20_000);
    live.online(node);
    live.status(node, status);
  }
  expect(pairEvidence(samplePair(), live, clock.nowMs())).toMatchObject({
    isOperationRunning: expected,
    restarting: expected ? ["sql"] : [],
  });
});
