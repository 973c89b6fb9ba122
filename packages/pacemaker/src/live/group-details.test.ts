import { sampleGroupView, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { describe, expect, it } from "vitest";
import { withDetails } from "./group-details.ts";

describe("a group that is probed again during a hold", () => {
  const stateOf = (
    seen: Parameters<typeof sampleGroupView>[0],
    { isHeld = true, online = true, was = "online" } = {},
  ) => {
    const before = sampleGroupView({ state: was as never, owner: "db-1" });
    const data = { nodes: [{ name: "db-1", online, attributes: {} }], groups: [], operations: [] };
    const last = { view: sampleView({ groups: [before] }), gates: [] };
    return withDetails(sampleGroupView(seen), { cib: { isHeld, pinned: [] }, data, last } as never).state;
  };

  it.each([
    { state: "offline", owner: null },
    { state: "partial", owner: "db-1" },
    { state: "pending", owner: "db-2" },
  ] as const)("stays online while Pacemaker lists it as $state", (seen) => {
    expect(stateOf(seen)).toBe("online");
  });

  it.each([
    ["pending", "partial", "unknown"],
    ["pending", "offline", "unknown"],
    ["pending", "online", "online"],
    ["unknown", "pending", "unknown"],
    ["offline", "partial", "unknown"],
    ["offline", "offline", "offline"],
    ["partial", "partial", "partial"],
  ] as const)("that was last seen %s, and is listed as %s, is %s", (was, state, expected) => {
    expect(stateOf({ state }, { was })).toBe(expected);
  });

  it("is shown as it is if it failed, its owner is gone, or the hold is over", () => {
    expect(stateOf({ state: "failed", owner: "db-1" })).toBe("failed");
    expect(stateOf({ state: "offline", owner: null }, { online: false })).toBe("offline");
    expect(stateOf({ state: "offline", owner: null }, { isHeld: false })).toBe("offline");
  });
});
