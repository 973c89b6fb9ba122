import { describe, expect, it } from "vitest";
import { drainProgress, moveProgress, renderProgress } from "../commands/progress.ts";
import type { CrmMonData } from "../pacemaker/crm-mon-data.ts";
import { sampleGroupView, sampleResourceView, sampleView } from "../testing/sample.ts";
import { withHeldAddresses } from "./holds.ts";

const address = sampleResourceView({ name: "ip", type: "ocf:bulkhead:ip-address", owner: "db-1" });
const group = sampleGroupView({ name: "sql", state: "online", owner: "db-1", resources: [address] });

describe("a group whose resources are all running", () => {
  function stateOf(
    action: string,
    { ageS = 1, gate = {}, was = "offline", gatesBefore = ["sql.ip.gate"] } = {},
  ) {
    const [resource, task] = action.split(" ");
    const data = {
      groups: [{ id: "sql", resources: [{ id: "sql.ip" }] }],
      gates: [{ id: "sql.ip.gate", active: false, pending: null, ...gate }],
      operations: [{ node: "db-1", resource, task, at: 0 }],
    } as unknown as CrmMonData;
    const before = {
      ...group,
      resources: was === "absent" ? [] : [{ ...address, state: was }],
    } as typeof group;
    return withHeldAddresses(group, { data, before, gatesBefore, nowMs: ageS * 1000 }).state;
  }

  it("is pending while its gate is closed", () => {
    expect(stateOf("sql.ip start")).toBe("pending");
    expect(stateOf("sql.ip start", { gate: { active: true, pending: "Starting" } })).toBe("pending");
    expect(stateOf("sql.ip.gate stop", { was: "online" })).toBe("pending");
  });

  it("is online if the gate is open, the hold has expired, or an upgrade has just added the gate", () => {
    expect(stateOf("sql.ip start", { gate: { active: true } })).toBe("online");
    expect(stateOf("sql.ip.gate stop", { ageS: 63 })).toBe("online");
    expect(stateOf("sql.ip start", { was: "online" })).toBe("online");
  });

  it.each(["offline", "pending", "unknown"])(
    "is online if the last view before the upgrade had it %s",
    (was) => {
      expect(stateOf("sql.ip start", { was, gatesBefore: [] })).toBe("online");
    },
  );

  it("is pending if its address was added together with the gate", () => {
    expect(stateOf("sql.ip start", { was: "absent", gatesBefore: [] })).toBe("pending");
  });
});

it("names a node that could not hold connections in the result of a move or drain", () => {
  const nodes = [{ name: "db-2", state: "up" as const, pause: null, holdError: "nft is not installed" }];
  const view = sampleView({ nodes, groups: [group] });
  const note = "db-2 may have refused new connections meanwhile: nft is not installed";
  const command = { object: { kind: "group", name: "sql" }, to: "db-1" } as never;
  expect(renderProgress(moveProgress(view, command)).message).toBe(`data/sql is online on db-1. ${note}`);
  expect(renderProgress(drainProgress(view, "db-2", [{ ...group, owner: "db-2" }])).message).toContain(note);
  expect(renderProgress(drainProgress(view, "db-2", [group])).message).toBe("No groups are running on db-2");
});
