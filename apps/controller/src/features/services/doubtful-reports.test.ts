/** Reports that look healthy, but are no evidence that clients are served. */
import type { FailoverRecord } from "@bulkhead/core/mscs";
import { sampleView } from "@bulkhead/core/mscs/testing/sample";
import type { Probe } from "@bulkhead/core/probes";
import { describe, expect, it } from "vitest";
import { cluster, group, pair } from "./testing/monitor-rig.ts";

describe("an overdue probe", () => {
  const probe: Probe = {
    check: { kind: "tcp", port: 80 },
    periodMs: 1_000,
    timeoutMs: 1_000,
    rise: 2,
    fall: 2,
    whenAllFail: "serve",
  };
  const healthy = { health: "healthy" } as const;
  const overdue = { ...healthy, isProbeOverdue: true };
  const hung = { health: "failing", failure: { probe: 0, isTimeout: true } } as const;

  it("makes the state unknown, and the outage still dates from the hang", () => {
    const { run, service, start } = cluster({ probe });
    run(10, healthy, healthy);
    run(1, overdue, overdue);
    expect(service()).toMatchObject({
      state: "unknown",
      reason: "the latest health check has timed out on web-1 and web-2",
    });
    run(1, hung, hung);
    expect(service()).toMatchObject({ state: "down", since: start + 9_500 });
  });

  it("dates the outage from the hang, although the clients pass from host to host", () => {
    const { run, service, start } = cluster({ probe });
    run(10, healthy, healthy);
    run(1, overdue, overdue);
    run(1, { ...hung, ownedCount: 0 }, { ...overdue, ownedCount: 4096 });
    run(1, hung, hung);
    expect(service()).toMatchObject({ state: "down", since: start + 10_500 });
  });

  it("changes nothing unless its hosts take most clients", () => {
    const { run, changes } = cluster({ probe });
    run(10, healthy, healthy);
    run(1, overdue, healthy);
    run(1, { ...overdue, ownedCount: 0 }, { ...healthy, ownedCount: 4096 });
    expect(changes).toEqual(["0 unknown", "1000 up"]);
  });

  it("ends no outage", () => {
    const { run, service } = cluster({ probe });
    run(10, hung, hung);
    run(1, overdue, overdue);
    expect(service()?.state).toBe("down");
    run(1, healthy, healthy);
    expect(service()?.state).toBe("up");
  });
});

describe("a group that Pacemaker shows as online on a joining node", () => {
  const withOwner = (state: "joining" | "unclean") =>
    sampleView().nodes.map((node) => (node.name === "db-1" ? { ...node, state } : node));
  const joining = { ...group("online"), nodes: withOwner("joining") };

  it.each([
    ["down", { ...group("unknown"), nodes: withOwner("unclean") }],
    ["unknown", { engineBlind: "crm_mon timed out" }],
  ])("stays %s without outside checks", (state, view) => {
    const { run, service } = pair();
    run(10, group("online"));
    run(10, view);
    run(2, joining);
    expect(service()?.state).toBe(state);
    run(1, group("online"));
    expect(service()?.state).toBe("up");
  });

  it("stays up if it was up", () => {
    const { run, service } = pair();
    run(10, group("online"));
    run(2, joining);
    expect(service()?.state).toBe("up");
  });
});

it("a lost owner's old state ends no outage while the failover is running", () => {
  const { run, service } = pair();
  const nodes = sampleView().nodes.map((node) =>
    node.name === "db-1" ? { ...node, state: "unclean" as const } : node,
  );
  const record: FailoverRecord = {
    id: "sql@1",
    group: "sql",
    cause: "node-lost",
    detail: "db-1 was lost",
    from: "db-1",
    to: null,
    startedAt: 1,
    endedAt: null,
    outcome: "running",
    steps: [],
  };
  run(10, group("online"));
  run(10, { ...group("unknown"), nodes }, { nodes: ["db-2"], failovers: [record] });
  run(1, group("online"), { nodes: ["db-2"], failovers: [record] });
  // The rebooted node has no record, and its view is the latest.
  run(1, group("online"), { nodes: ["db-1"] });
  expect(service()?.state).toBe("down");
  run(1, group("online"));
  expect(service()?.state).toBe("up");
});
