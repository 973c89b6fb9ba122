/** A pair's problems are listed worst first, and never come from a stale view. */
import type { ClusterView, GroupView } from "@bulkhead/core/mscs";
import {
  sampleGroupView,
  samplePair,
  samplePairStatus,
  sampleResourceView,
  sampleView,
} from "@bulkhead/core/mscs/testing/sample";
import { primary, replica, replicatedGroup, staleReplica } from "@bulkhead/core/mscs/testing/sample-replicas";
import type { StatusReport } from "@bulkhead/protocol";
import { describe, expect, it } from "vitest";
import { ChangeFeed } from "../../../base/change-feed.ts";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { noFailures } from "../../../testing/no-failures.ts";
import { noObservers } from "../../../testing/no-observers.ts";
import { ServiceMonitor } from "../../services/monitor.ts";
import { withServiceProblems } from "../service-problems.ts";
import { withCauses } from "./causes.ts";
import { mscsView } from "./view.ts";

function groupWith(state: "failed" | "offline" | "unknown", change: Partial<GroupView> = {}): GroupView {
  return sampleGroupView({ state, resources: [sampleResourceView({ state })], ...change });
}

function setUp() {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const policy = samplePair();
  const fleetCache = {
    applied: {
      plan: { intent: { wlbs: {}, mscs: {} }, policies: { "db-1": { service: "mscs", mscs: policy } } },
    },
  };
  const monitor = new ServiceMonitor({
    failures: noFailures,
    clock,
    feed,
    live,
    outside: noObservers,
    fleetCache: fleetCache as unknown as FleetCache,
  });
  const witness: StatusReport = { service: "witness", witness: { running: true, lastError: null } };
  const report = (change: Partial<ClusterView> = {}) => {
    for (const node of ["db-1", "db-2"]) {
      live.online(node);
      live.status(node, { service: "mscs", mscs: samplePairStatus(node, sampleView(change)) });
    }
    live.online("witness-1");
    live.status("witness-1", witness);
  };
  const look = () => {
    const [now, services] = [clock.nowMs(), monitor.list()];
    const { pair, problems: own } = mscsView({ policy, live, services, failovers: [], now });
    const problems = withServiceProblems(own, services, now);
    return { ...withCauses(pair, problems, clock.nowMs()), problems };
  };
  return { clock, live, report, look };
}

it.each([
  ["a different configuration", "0.6.0", ["cib-copies-differ"]],
  ["fewer status updates", "0.7.1", []],
])("a copy of the CIB that keeps %s", (_, older, codes) => {
  const { clock, live, report, look } = setUp();
  report();
  const codesAfter = (seconds: number) => {
    clock.turn(seconds * 1000);
    for (const [node, cibEpoch] of Object.entries({ "db-1": older, "db-2": "0.7.4" }))
      live.status(node, { service: "mscs", mscs: samplePairStatus(node, sampleView({ cibEpoch })) });
    live.status("witness-1", { service: "witness", witness: { running: true, lastError: null } });
    return look().problems.map(({ code }) => code);
  };
  expect([codesAfter(0), codesAfter(10), codesAfter(15)]).toEqual([[], [], codes]);
});

describe("why", () => {
  it("is null for a healthy, protected pair", () => {
    const { report, look } = setUp();
    report();
    expect(look().why).toBeNull();
    expect(look().protection.isProtected).toBe(true);
  });

  it("lists only the missing reports when the view is stale", () => {
    const { clock, live, report, look } = setUp();
    expect(look().why).toMatch(
      /^The state of data is unknown: .*report\. db-1 is not reporting to the controller\./,
    );
    report({ groups: [sampleGroupView({ state: "failed" })] });
    clock.turn(60_000);
    live.offline("db-1");
    expect(look().why).toBe(
      "The state of data is unknown: neither node has a current report (for 60 s). db-1 is not reporting to the controller (for 60 s).",
    );
  });

  it("computes a view's age correctly even if the node's clock is wrong", () => {
    const { clock, live, report, look } = setUp();
    report();
    const nodeClock = 5_000_000_000;
    for (const node of ["db-1", "db-2"]) {
      const status = { ...samplePairStatus(node), seenAt: nodeClock - 30_000 };
      live.status(node, { service: "mscs", mscs: status }, { at: nodeClock });
    }
    expect(look().viewAt).toBe(clock.nowMs() - 30_000);
    expect(look().why).toBe("The state of data is unknown: neither node has a current report (for 30 s).");
  });

  it("names a node with a wrong clock, and the offset", () => {
    const { clock, live, report, look } = setUp();
    report();
    for (let times = 0; times < 3; times++) {
      const mscs = samplePairStatus("db-2");
      live.status("db-2", { service: "mscs", mscs }, { at: clock.nowMs() + 42_000 });
    }
    expect(look().why).toMatch(/^The clock of db-2 is 42\.0 s ahead of the controller's/);
    expect(look().causes[0]?.cure).toContain("chrony");
  });

  it("ignores the rest of the view when Pacemaker is not responding", () => {
    const { report, look } = setUp();
    report({ engineBlind: "crm_mon does not answer", hasQuorum: false });
    expect(look().why).toBe("Pacemaker is not responding on db-1: crm_mon does not answer.");
  });

  it("lists errors first, then warnings, then notes", () => {
    const { report, look } = setUp();
    const ip = sampleResourceView({ state: "failed", failCount: 2, lastFailure: "monitor timed out" });
    report({
      nodes: [
        { name: "db-1", state: "paused", pause: "keep" },
        { name: "db-2", state: "unclean", pause: null },
      ],
      groups: [sampleGroupView({ state: "failed", resources: [ip] })],
    });
    const why = look().why ?? "";
    const order = [
      "data/sql is down: ip failed (monitor timed out).",
      "db-2 is lost: it must be fenced",
      "db-2 is lost.",
      "db-1 is paused",
    ].map((text) => why.indexOf(text));
    expect(order).not.toContain(-1);
    expect(order).toEqual(order.toSorted((a, b) => a - b));
  });

  it("explains that a lost node's group is waiting for fencing", () => {
    const { report, look } = setUp();
    const nodes = [
      { name: "db-1", state: "up" as const, pause: null },
      { name: "db-2", state: "unclean" as const, pause: null },
    ];
    report({ nodes, groups: [groupWith("unknown", { owner: null })] });
    expect(look().why).toContain(
      "data/sql is down: db-2 failed, and must be fenced before the other node takes over.",
    );
  });

  it("derives each cause's code, severity and subject", () => {
    const { live, report, look } = setUp();
    report({
      groups: [sampleGroupView({ name: "web", state: "partial" }), groupWith("failed")],
      networks: [{ name: "service", role: "both", state: "down", interfaces: [] }],
    });
    live.offline("witness-1");
    const { causes, why } = look();
    expect(causes.map(({ code, severity, about }) => `${code} ${severity} ${about?.name ?? "-"}`)).toEqual([
      "group error sql",
      "group warn web",
      "network warn service",
      "silence warn witness-1",
    ]);
    expect(why).toBe(causes.map(({ text }) => text).join(" "));
  });

  it("treats a partly online group as moving while an operation is running", () => {
    const { live, report, look } = setUp();
    const resources = [sampleResourceView({ state: "offline", failCount: 1 })];
    const groups = [sampleGroupView({ state: "partial", resources })];
    report({ groups });
    expect(look().causes).toMatchObject([{ code: "group", severity: "error" }]);
    report();
    expect(look().causes).toEqual([]);
    report({ groups });
    const status = samplePairStatus("db-1", sampleView({ groups }));
    const order = { verb: "move", object: { kind: "group", name: "sql" } };
    const act = { id: "a", order, by: "me", state: "running", startedAt: 0, deadlineAt: 9, endedAt: null };
    const acts = [{ ...act, steps: [], message: "" }] as unknown as typeof status.acts;
    live.status("db-1", { service: "mscs", mscs: { ...status, acts } });
    expect(look().causes).toMatchObject([{ code: "order", severity: "note" }]);
  });

  it("does not show the result of an evicted node while the other node is silent", () => {
    const { report, look, live } = setUp();
    report();
    const order = { verb: "evict", object: { kind: "node", name: "db-1" } };
    const act = { id: "a", order, by: "me", startedAt: 0, deadlineAt: 9, steps: [], message: "" };
    const ends = { "db-1": { state: "done", endedAt: 1 }, "db-2": { state: "running", endedAt: null } };
    for (const [node, end] of Object.entries(ends)) {
      const status = samplePairStatus(node, sampleView());
      const acts = [{ ...act, ...end }] as unknown as typeof status.acts;
      live.status(node, { service: "mscs", mscs: { ...status, acts } });
    }
    expect(look().acts).toMatchObject([{ node: "db-2", state: "running" }]);
    live.offline("db-2");
    expect(look().acts).toEqual([]);
  });

  it("does not report a single heartbeat network as a lack of protection", () => {
    const { report, look } = setUp();
    report({
      nodes: [
        { name: "db-1", state: "up", pause: null },
        { name: "db-2", state: "down", pause: null },
      ],
    });
    const { causes, protection } = look();
    expect(protection.warnings).toEqual([expect.stringContaining("Only one network")]);
    expect(causes.map(({ text }) => text)).toEqual([
      "db-2 is down. data/sql still runs on db-1. No node can take over until db-2 is back.",
    ]);
  });

  it("reports a pair with an evicted node as not protected", () => {
    const { report, look } = setUp();
    report({ nodes: [{ name: "db-1", state: "up", pause: null }] });
    expect(look().protection.isProtected).toBe(false);
    expect(look().why).toMatch(/^db-2 is not a member of the pair .* Rebuild it/);
  });

  it("says how to confirm that a node is off, while fencing runs and once it has failed", () => {
    const { report, look } = setUp();
    const nodes = sampleView().nodes.map((node) =>
      node.name === "db-2" ? { ...node, state: "unclean" as const } : node,
    );
    report({ nodes });
    expect(look().problems[0]).toMatchObject({
      code: "node-unclean",
      fix: expect.stringContaining("bulkhead mscs confirm-off data:db-2 --yes"),
    });
    report({
      nodes,
      fenceHistory: [{ target: "db-2", action: "off", status: "failed", completed: "2026-11-23 06:25:28Z" }],
    });
    expect(look().problems[0]).toMatchObject({
      code: "fence-failed",
      fix: expect.stringContaining("bulkhead mscs confirm-off data:db-2 --yes"),
    });
  });

  it("joins the warnings of a group's resources into one problem", () => {
    const { report, look } = setUp();
    const resources = ["ip", "db"].map((name) => sampleResourceView({ name, warning: "slow" }));
    report({ groups: [sampleGroupView({ resources })] });
    expect(look().problems).toMatchObject([
      { code: "resource-warning", message: "sql/ip: slow. sql/db: slow." },
    ]);
  });

  it("explains a group that has reached its failover limit", () => {
    const { report, look } = setUp();
    const failovers = { count: 10, isHalted: true };
    report({
      groups: [groupWith("offline", { isOrderedOffline: true, owner: null, failovers })],
    });
    expect(look().why).toMatch(/data\/sql is down: it reached its failover limit \(10\)/);
  });
});

describe("protection", () => {
  it("is unknown once either node's report is stale", () => {
    const { clock, live, report, look } = setUp();
    report();
    clock.turn(60_000);
    expect(look().protection).toMatchObject({ isProtected: false, isUnknown: true });
    live.status("db-1", { service: "mscs", mscs: samplePairStatus("db-1") });
    expect(look().protection.why[0]).toBe("db-2 is not reporting its state");
  });

  it("raises no alert for a pause, or at first for missing evidence", () => {
    const { report, look } = setUp();
    report({ nodes: sampleView().nodes.map((node) => ({ ...node, state: "paused" })) });
    expect(look().protection.isProtected).toBe(false);
    expect(look().causes.map(({ severity }) => severity)).toEqual(["note", "note"]);
    report({ witness: { votes: null, isTls: null, why: null } });
    expect(look().problems).toMatchObject([{ code: "protection-unverified", severity: "note" }]);
  });
});

it("a clean failover is one warning that says where the groups run, and how long clients waited", () => {
  const { clock, live, report, look } = setUp();
  report();
  look();
  const nodes = (state: "unclean" | "down") =>
    sampleView().nodes.map((node) => (node.name === "db-1" ? { ...node, state } : node));
  const times = { startedAt: clock.nowMs(), endedAt: null, outcome: "running" } as const;
  const record = { id: "1", group: "sql", cause: "node-lost", from: "db-1", to: "db-2" } as const;
  const reportFromSurvivor = (view: Partial<ClusterView>): void => {
    const failovers = [{ ...record, ...times, detail: "", steps: [] }];
    live.status("db-2", {
      service: "mscs",
      mscs: { ...samplePairStatus("db-2", sampleView(view)), failovers },
    });
  };
  clock.turn(2_000);
  reportFromSurvivor({ nodes: nodes("unclean"), groups: [groupWith("unknown", { owner: null })] });
  expect(look().problems[0]).toMatchObject({ code: "service-down", severity: "error" });
  reportFromSurvivor({ nodes: nodes("down"), groups: [groupWith("offline", { owner: null })] });
  expect(look().problems.map(({ message }) => message)).toEqual([
    expect.stringMatching(/^data\/sql is down: it is failing over to db-2/),
    "data/sql is failing over to db-2, because db-1 failed.",
  ]);
  clock.turn(1_000);
  reportFromSurvivor({ nodes: nodes("down"), groups: [sampleGroupView({ owner: "db-2" })] });
  expect(look().problems.map(({ severity, message }) => `${severity}: ${message}`)).toEqual([
    "warn: db-1 failed. data/sql now runs on db-2 (3 s interruption). No node can take over until db-1 is back.",
  ]);
});

describe("a replica", () => {
  const problemsWith = (...instances: Parameters<typeof replicatedGroup>) => {
    const { report, look } = setUp();
    report({ groups: [replicatedGroup(...instances)] });
    return look().problems.map(({ code, severity, message, fix }) => [code, severity, message, fix]);
  };

  it("is a warning while it catches up, and an error when it needs an admin", () => {
    const message = "db-2 cannot take over data/sql: the replica of db on db-2 is catching up.";
    const catchingUp = { ...staleReplica, replication: "catching-up" } as const;
    expect(problemsWith(primary, catchingUp)).toEqual([
      ["standby-not-ready", "warn", message, "Wait until it has caught up."],
    ]);
    expect(problemsWith(primary, { ...catchingUp, needs: "Free some space." })).toEqual([
      ["standby-not-ready", "error", message.replace("is catching", "cannot catch"), "Free some space."],
    ]);
  });

  it("is reported for its lag and its notes while it can take over", () => {
    const slow = { ...replica, replication: "synchronous", lagS: 30, note: "Old data is kept" } as const;
    expect(
      problemsWith(primary, slow)
        .map(([code, , message]) => [code, message])
        .sort(),
    ).toEqual([
      [
        "replica-lagging",
        "A failover of data/sql would take longer: the replica of db on db-2 is 30 s behind.",
      ],
      ["resource-warning", "sql/db on db-2: Old data is kept."],
    ]);
  });

  it("that cannot be promoted leaves its service down, with one problem", () => {
    expect(problemsWith(staleReplica, { ...staleReplica, needs: "Promote one." })).toEqual([
      ["service-down", "error", expect.stringContaining("db has no primary"), "Promote one."],
    ]);
  });
});

it("blames the witness for a lack of quorum only if the witness has failed", () => {
  const { live, report, look } = setUp();
  const blamed = () => look().problems.find(({ code }) => code === "no-quorum")?.concerns;
  report({ hasQuorum: false });
  expect(blamed()).toBeUndefined();
  live.status("witness-1", { service: "witness", witness: { running: false, lastError: null } });
  expect(blamed()).toBe("witness-1");
});
