/** A healthy copy or cutover passes through states in which the nodes give advice. Its job repeats only the advice for a real fault. */
import { expect, it } from "vitest";
import type { InstanceView } from "../live/view.ts";
import { sampleGroupView, sampleResourceView, sampleView } from "../testing/sample.ts";
import type { Database } from "./database.ts";
import { type DatabaseStepState, judgeFollowing, judgePromotion, judgeProtected } from "./job-steps.ts";

const database = { id: "data/sql", nodes: ["db-1", "db-2"] } as unknown as Database;
const needs = "Promote a node by force.";

function state(
  first: Partial<InstanceView>,
  second: Partial<InstanceView>,
  elapsedMs: number,
): DatabaseStepState {
  const instances = [first, second].map(
    (one, at): InstanceView => ({ node: `db-${at + 1}`, state: "online", role: "replica", ...one }),
  );
  const group = sampleGroupView({ state: "offline", resources: [sampleResourceView({ instances })] });
  const primary = instances.find(({ role }) => role === "primary")?.node ?? null;
  return { database, live: { view: sampleView(), group, instances, primary }, elapsedMs };
}

it("a node that has not begun to follow gives no advice, unless that lasts", () => {
  expect(judgeFollowing(state({ needs }, { following: "streaming" }, 20_000)).state).toBe("waiting");
  expect(judgeFollowing(state({ needs }, {}, 60_000)).state).toBe("blocked");
  expect(judgeFollowing(state({ needs, following: "interrupted" }, {}, 0)).state).toBe("blocked");
  expect(judgeFollowing(state({ startError: "A setting is wrong." }, {}, 0)).state).toBe("blocked");
});

it("only the chosen node's advice holds up a promotion", () => {
  const chosen = { node: "db-1", isAsked: true };
  expect(judgePromotion(state({ canBePromoted: true }, { needs }, 90_000), chosen)?.state).toBe("waiting");
  expect(judgePromotion(state({ canBePromoted: true, needs }, {}, 0), chosen)?.state).toBe("blocked");
});

it("the replica checks the new primary before its advice counts", () => {
  const unprotected = () => ({ isProtected: false, why: ["The replica is not connected."] });
  for (const replica of [{ needs }, { canBePromoted: true }]) {
    expect(judgeProtected(state({ role: "primary" }, replica, 1_000), unprotected).state).toBe("waiting");
    expect(judgeProtected(state({ role: "primary" }, replica, 10_000), unprotected).state).toBe("blocked");
  }
});
