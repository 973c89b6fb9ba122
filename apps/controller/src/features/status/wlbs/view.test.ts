import { wlbsHostCondition } from "@bulkhead/api/conditions";
import type { ConvergenceRecord, HostProblem, WlbsStatus } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { describe, expect, it } from "vitest";
import { ChangeFeed } from "../../../base/change-feed.ts";
import { hostReports } from "../../../base/reports/host-reports.ts";
import { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { memberView, ruleView, wlbsStatus } from "../../../testing/statuses.ts";
import { distributionOf, newestTables, tablesOf } from "./tables.ts";
import { wlbsView } from "./view.ts";

const policy = samplePolicy(3);
const names = policy.hosts.map(({ node }) => node);

function setUp() {
  const clock = new ManualClock();
  const live = new LiveFleet(clock, new ChangeFeed(clock));
  const say = (node: string, changes: Partial<WlbsStatus> = {}) => live.status(node, wlbsStatus(changes));
  for (const name of names) live.online(name);
  const view = () => wlbsView({ policy, live, keyRotation: null, now: clock.nowMs() }).cluster;
  return { clock, live, say, view };
}

describe("state and cause", () => {
  it.each([
    [["converged", "converged", "converged"], "converged"],
    [["converged", "converging", "draining"], "converging"],
    [["converged", "draining", "stopped"], "draining"],
    [["converged", "stopped", "stopped"], "converged"],
    [["stopped", "suspended", "stopped"], "suspended"],
    [["stopped", "stopped", "stopped"], "stopped"],
  ] as const)("%j is %s", (states, state) => {
    const { say, view } = setUp();
    states.forEach((one, at) => say(names[at] ?? "", { state: one }));
    expect(view().state).toBe(state);
    expect(view().why === null).toBe(states.every((one) => one === "converged"));
  });

  it("does not treat a stale report as current", () => {
    const { clock, say, view } = setUp();
    for (const name of names) say(name);
    clock.turn(5_000);
    expect(view().state).toBe("unknown");
    expect(view().why).toContain("web-1 is connected but has stopped reporting (for 5 s)");
    expect(view().hosts.map(({ isFresh }) => isFresh)).toEqual([false, false, false]);
  });

  it.each([
    ["is still connected", { isConnected: true, arePeersFresh: true }, ["host-lost", "Lost"]],
    ["has disconnected", { isConnected: false, arePeersFresh: true }, ["host-lost", "Lost"]],
    [
      "only stale reports miss",
      { isConnected: false, arePeersFresh: false },
      ["host-not-reporting", "Not reporting"],
    ],
  ])(
    "the problem and the badge agree on a silent host that %s",
    (_, { isConnected, arePeersFresh }, [code, word]) => {
      const { clock, live, say } = setUp();
      const dropHost3 = () =>
        ["web-1", "web-2"].map((name) => say(name, { members: [memberView(1), memberView(2)] }));
      say("web-3");
      dropHost3();
      clock.turn(5_000);
      if (arePeersFresh) dropHost3();
      if (!isConnected) live.offline("web-3");
      const now = clock.nowMs();
      const { cluster, problems } = wlbsView({ policy, live, keyRotation: null, now });
      expect(problems.find(({ subject }) => subject?.name === "web-3")?.code).toBe(code);
      expect(wlbsHostCondition(cluster, cluster.hosts[2]!, now).word).toBe(word);
    },
  );

  it("updates the ages in a known view, and keeps all of its problems", () => {
    const { clock, live, say } = setUp();
    for (const name of names) say(name);
    say("web-1", { rules: [ruleView({ state: "disabled" })] });
    live.offline("web-3");
    const input = { policy, live, keyRotation: null };
    const known = wlbsView({ ...input, now: clock.nowMs() });
    const now = clock.nowMs() + 2_000;
    expect(known.problems.map(({ subject }) => subject?.name)).toEqual(["web-1", "web-3"]);
    expect(wlbsView({ ...input, known, now })).toEqual(wlbsView({ ...input, now }));
    expect(wlbsView({ ...input, known, now }).cluster.why).toContain("(for 2 s)");
  });

  it("says which host is offline and for how long, while the others keep running", () => {
    const { clock, live, say, view } = setUp();
    for (const name of names) say(name, { members: [memberView(2)] });
    live.offline("web-2");
    clock.turn(3_000);
    expect(view()).toMatchObject({
      state: "converged",
      why: expect.stringContaining("web-2 is not reporting to the controller (for 3 s)"),
    });
  });

  it.each([
    ["drained", "web-2 is drained and stopped (for 56 s)."],
    ["stopped by command", "web-2 is stopped (for 56 s)."],
    ["resumed, but not started", "web-2 is stopped (for 56 s). Cause: resumed, but not started."],
  ])("says how long a host has been stopped, and how to start it: %s", (cause, why) => {
    const { clock, say, view } = setUp();
    for (const name of names) say(name);
    say("web-2", { state: "stopped", cause, since: clock.nowMs() - 56_000 });
    expect(view().why).toBe(`${why} To serve clients again, run bulkhead wlbs start web:web-2.`);
  });

  it("says how many connections a drain is waiting for, and when they will be closed", () => {
    const { clock, say, view } = setUp();
    for (const name of names) say(name);
    const drain = { since: 1, deadline: clock.nowMs() + 60_000, openConnections: 7, estimateS: 200 };
    say("web-2", { state: "draining", drain });
    expect(view().why).toContain(
      "7 connections left, about 3 min at the current rate. Remaining connections are closed in 60 s.",
    );
    say("web-2", { state: "draining", drain: { ...drain, deadline: null } });
    expect(view().why).toContain(
      "7 connections left, about 3 min at the current rate. There is no deadline.",
    );
  });
});

describe("tables", () => {
  it("come from the newest epoch, and get a new key only when their content changes", () => {
    const { clock, live, say, view } = setUp();
    say("web-1", { epoch: "9.1", tables: ["1x4096"] });
    say("web-2", { epoch: "10.1", tables: ["1x2048,2x2048"] });
    const key = view().tablesKey;
    expect(view()).toMatchObject({ epoch: "10.1", rules: [{ table: 0 }] });
    expect(tablesOf(newestTables(hostReports(policy, live, clock.nowMs())))).toEqual({
      key,
      epoch: "10.1",
      tables: ["1x2048,2x2048"],
    });
    say("web-1", { epoch: "10.1", tables: ["1x2048,2x2048"], openConnections: 5 });
    expect(view().tablesKey).toBe(key);
    say("web-1", { epoch: "11.1", tables: ["1x2048,2x2048"] });
    expect(view().tablesKey).not.toBe(key);
  });

  it("are counted per rule, and left out of the hosts' reports", () => {
    const { say, view } = setUp();
    say("web-1", { tables: ["2x4096", "1x1000,0x96,3x1000,1x2000"], rules: [ruleView({ table: 1 })] });
    expect(view().rules[0]?.distribution).toEqual([
      { hostId: 0, buckets: 96 },
      { hostId: 1, buckets: 3000 },
      { hostId: 3, buckets: 1000 },
    ]);
    expect(view().hosts[0]?.status).not.toHaveProperty("tables");
    expect(view().hosts[0]?.status).not.toHaveProperty("history");
  });

  it("have no distribution if they are malformed", () => {
    expect(distributionOf("rubbish")).toEqual([]);
  });
});

describe("the heartbeat matrix", () => {
  const cellOf = (view: ReturnType<typeof wlbsView>["cluster"], listener: number, speaker: number) =>
    view.heartbeats.find((cell) => cell.listener === listener && cell.speaker === speaker);

  it("has every ordered pair, and distinguishes unheard from stopped", () => {
    const { say, view } = setUp();
    say("web-1", { members: [memberView(2, { lostPercent: 4, probeHeard: false })] });
    say("web-2", { hostId: 2, members: [memberView(1), memberView(3, { lastHeardMsAgo: 9_000 })] });
    say("web-3", { hostId: 3, state: "stopped" });
    const seen = view();
    expect(seen.heartbeats).toHaveLength(6);
    expect(cellOf(seen, 1, 2)).toMatchObject({ verdict: "heard", lostPercent: 4, probeHeard: false });
    expect(cellOf(seen, 2, 3)).toMatchObject({ verdict: "unknown", lastHeardMsAgo: 9_000 });
    expect(cellOf(seen, 3, 1)).toMatchObject({ verdict: "unknown", lastHeardMsAgo: null });
    say("web-3", { hostId: 3, members: [memberView(1), memberView(2)] });
    expect(cellOf(view(), 1, 3)).toMatchObject({ verdict: "unheard", lostPercent: null });
    expect(cellOf(view(), 2, 3)).toMatchObject({ verdict: "unheard" });
    expect(cellOf(view(), 3, 1)).toMatchObject({ verdict: "heard" });
  });
});

describe("findings", () => {
  const blocked = (listener: string, speaker: string): HostProblem => ({
    kind: "cluster-mac-blocked",
    severity: "error",
    text: `Frames to the cluster MAC 03:bf:c0:00:02:64 from the port of ${speaker} do not reach ${listener}.`,
    cure: "Let the switch flood this MAC.",
    evidence: [`heartbeats of ${speaker} arrive at ${listener}, its probe frames do not`],
    peers: [speaker],
    since: 500,
  });

  it("are merged by kind, with every host's evidence", () => {
    const { say, view } = setUp();
    say("web-1");
    say("web-2", { findings: [blocked("web-2", "web-1"), blocked("web-2", "web-3")] });
    say("web-3", { findings: [{ ...blocked("web-3", "web-1"), since: 400 }] });
    const [finding, ...more] = view().findings;
    expect(more).toEqual([]);
    expect(finding).toMatchObject({
      text: "Frames to the cluster MAC 03:bf:c0:00:02:64 do not reach web-2 and web-3 from every host.",
      since: 400,
      hosts: ["web-1", "web-2", "web-3"],
    });
    expect(finding?.evidence).toContain(
      "web-3: heartbeats of web-1 arrive at web-3, its probe frames do not",
    );
  });

  it("do not repeat a sentence that all hosts report", () => {
    const { say, view } = setUp();
    for (const node of ["web-1", "web-2"])
      say(node, {
        findings: [
          { ...blocked(node, "web-3"), kind: "beats-blocked", text: `${node} drops them. Nothing is lost.` },
        ],
      });
    expect(view().findings[0]?.text).toBe("web-1 drops them. web-2 drops them. Nothing is lost.");
  });

  it("list each address conflict separately, and errors first", () => {
    const { say, view } = setUp();
    const claim = (vip: string): HostProblem => ({
      kind: "duplicate-vip",
      severity: "error",
      cure: "Find it.",
      evidence: ["x"],
      since: 9,
      text: `Another machine claims the virtual IP ${vip}: 52:54:00:00:00:01.`,
      claim: { vip, mac: "52:54:00:00:00:01", host: null, reporter: "web-1" },
    });
    const warning: HostProblem = {
      cure: "Find it.",
      evidence: ["x"],
      kind: "foreign-cluster",
      severity: "warn",
      text: "w",
      since: 1,
    };
    say("web-1", { findings: [warning, claim("192.0.2.100"), claim("192.0.2.101")] });
    say("web-2", { findings: [claim("192.0.2.100")] });
    const { findings } = view();
    expect(findings.map(({ kind, hosts }) => `${kind} ${hosts.join()}`)).toEqual([
      "duplicate-vip web-1,web-2",
      "duplicate-vip web-1",
      "foreign-cluster web-1",
    ]);
  });

  it("come only from current reports", () => {
    const { clock, say, view } = setUp();
    say("web-2", { findings: [blocked("web-2", "web-1")] });
    expect(view().findings).toHaveLength(1);
    clock.turn(5_000);
    expect(view().findings).toEqual([]);
  });

  it("report a split only after two hosts have been coordinator for 2 s", () => {
    const { clock, say, view } = setUp();
    const one = { isDefaultHost: true, epoch: "7.1", members: [memberView(1)] };
    const other = { isDefaultHost: true, epoch: "7.2", hostId: 2, members: [memberView(2), memberView(3)] };
    say("web-1", one);
    say("web-2", other);
    expect(view()).toMatchObject({ state: "converged", findings: [] });
    clock.turn(2_000);
    say("web-1", one);
    say("web-2", other);
    expect(view()).toMatchObject({
      state: "split",
      why: expect.stringContaining("Two coordinators for 2 s"),
    });
    expect(view().findings[0]).toMatchObject({
      kind: "two-coordinators",
      hosts: ["web-1", "web-2"],
      evidence: ["web-1: epoch 7.1 with web-1", "web-2: epoch 7.2 with web-2 and web-3"],
    });
  });

  it("do not report a split from the last report of a default host that has died", () => {
    const { clock, say, view } = setUp();
    say("web-1", { isDefaultHost: true });
    clock.turn(10_000);
    say("web-1", { isDefaultHost: true });
    for (let reports = 0; reports < 10; reports += 1) {
      clock.turn(500);
      say("web-2", { isDefaultHost: true, epoch: "7.2", hostId: 2 });
      expect(view()).toMatchObject({ state: "converged", findings: [] });
    }
  });
});

describe("history", () => {
  const record = (epoch: string, changes: Partial<ConvergenceRecord> = {}): ConvergenceRecord => ({
    epoch,
    cause: "member-lost",
    text: "web-3 was lost",
    initiator: 3,
    members: [1, 2],
    startedAt: 100,
    endedAt: 900,
    ...changes,
  });

  it("lists each convergence once, with the coordinator's text and times", () => {
    const { say, view } = setUp();
    say("web-2", {
      hostId: 2,
      history: [record("4.1", { text: "told by web-2", startedAt: 7 }), record("3.1", { startedAt: 1 })],
    });
    say("web-1", { history: [record("4.1", { text: "told by web-1" })] });
    expect(view().history.map(({ epoch, text, seenBy }) => [epoch, text, seenBy.join()])).toEqual([
      ["4.1", "told by web-1", "web-1,web-2"],
      ["3.1", "web-3 was lost", "web-2"],
    ]);
  });

  it("takes the end from another host if the coordinator did not record it", () => {
    const { say, view } = setUp();
    say("web-2", { hostId: 2, history: [record("4.3", { endedAt: 500 })] });
    say("web-1", { history: [record("4.3", { endedAt: null })] });
    expect(view().history[0]?.endedAt).toBe(500);
  });
});
