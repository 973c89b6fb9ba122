/** From the nodes' reports to each service's state, its changes and its problems. */
import type { ClusterView } from "@bulkhead/core/mscs";
import { samplePairStatus, sampleResourceView, sampleView } from "@bulkhead/core/mscs/testing/sample";
import type { Probe } from "@bulkhead/core/probes";
import { createProblem } from "@bulkhead/core/problems";
import type { Hook, RuleView, WlbsStatus } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { describe, expect, it, vi } from "vitest";
import { memberView, ruleView } from "../../testing/statuses.ts";
import { withServiceProblems } from "../status/service-problems.ts";
import { cluster, group, type Host, pair, webPolicy } from "./testing/monitor-rig.ts";

const probe = {
  check: { kind: "tcp", port: 80 },
  periodMs: 1_000,
  rise: 2,
  fall: 2,
  whenAllFail: "serve",
} as Probe;
const healthy = { health: "healthy" } as const;
const failing = { health: "failing", healthText: "connection refused" } as const;
const onTrial = { ...failing, isProbeOnTrial: true, listener: "listening" } as const;
const [all, none] = [{ ownedCount: 4096 }, { ownedCount: 0 }];
const stopped = { ...none, host: { state: "stopped" } } as const;
const disabled = { ...none, state: "disabled" } as const;
const alone = { ...all, host: { members: [memberView(1)] } };

describe("a port rule", () => {
  const checks: Probe["check"][] = [
    { kind: "script", command: "/bin/true", args: [] },
    { kind: "unit", name: "nginx" },
    { kind: "process", name: "nginx" },
    { kind: "tcp", port: 9000 },
  ];

  it.each(checks)("with a passing probe %o also needs a listener", (check) => {
    const stateWith = (listener: NonNullable<RuleView["listener"]>) => {
      const { run, service } = cluster({ probe: { ...probe, check } });
      run(5, { ...healthy, listener }, { ...healthy, listener });
      return service()?.state;
    };
    const listeners = ["none", "stalled", "listening", "forwarded"] as const;
    expect(listeners.map(stateWith)).toEqual(["down", "down", "up", "up"]);
  });

  it("needs no listener on a standby whose hooks may start the server", () => {
    const { run, service } = cluster({ hooks: [{ when: "changed" } as Hook] });
    run(5, all, { ...none, listener: "none" });
    expect(service()?.state).toBe("up");
    run(5, { ...all, listener: "none" }, none);
    expect(service()?.state).toBe("down");
  });

  it.each<[string, string, Host, Host]>([
    ["up", "served by 2 hosts", {}, {}],
    ["down", "no host passes the health check (connection refused)", failing, failing],
    [
      "down",
      "no host passes the health check (connection refused)",
      { ...failing, ...none },
      { ...failing, ...none },
    ],
    ["down", "nothing listens on the TCP port on any host", { listener: "none" }, { listener: "none" }],
    ["down", "all new clients fail (web-1: nothing listens on the port)", { ...all, listener: "none" }, none],
    [
      "down",
      "no host takes new clients (web-1: rule disabled; web-2: unreachable)",
      { ...alone, ...disabled },
      null,
    ],
    ["degraded", "50 % of new clients fail (web-2: nothing listens on the port)", {}, { listener: "none" }],
    [
      "degraded",
      "50 % of new clients fail (web-2: its lease has expired)",
      {},
      { host: { leaseAlive: false } },
    ],
    [
      "degraded",
      "50 % of new clients fail (web-2: the server accepts no connections)",
      {},
      { listener: "stalled" },
    ],
    ["degraded", "no host takes 50 % of new clients", {}, none],
    [
      "degraded",
      "several hosts answer the same clients, so connections may fail",
      all,
      { ...all, host: { epoch: "3.2" } },
    ],
    ["degraded", "all clients are served by web-1 (web-2: connection refused)", all, { ...failing, ...none }],
    ["degraded", "all clients are served by web-1 (web-2: unreachable)", alone, null],
    ["degraded", "only web-1 serves it (web-2: stopped)", all, stopped],
    [
      "unknown",
      "the changed health check has never passed (connection refused) on web-1 and web-2",
      onTrial,
      onTrial,
    ],
    [
      "down",
      "no host passes the health check (connection refused)",
      { ...onTrial, listener: "none" },
      failing,
    ],
    [
      "down",
      "no host passes the health check (connection refused)",
      { ...onTrial, ...none },
      { ...onTrial, ...none },
    ],
    ["off", "an admin disabled it on all hosts", disabled, disabled],
    ["off", "all hosts are stopped", stopped, stopped],
    ["unknown", "the port may be forwarded, and there is no health check", {}, { listener: "forwarded" }],
    ["unknown", "web-2: the health check has no result yet", healthy, { health: "unknown" }],
    ["unknown", "web-2 is not reporting", {}, null],
    ["unknown", "no host of web is reporting", null, null],
  ])("is %s: %s", (state, reason, ...hosts) => {
    const { run, service } = cluster();
    run(1, {}, {});
    run(6, ...hosts);
    expect(service()).toMatchObject({ id: "web/http", title: "web port 80", state, reason });
  });

  it("is unknown with a released agent and no probe", () => {
    const { run, service } = cluster();
    const { listener: _listener, ...view } = ruleView({ ownedCount: 2048 });
    run(1, {}, { host: { rules: [view] } });
    expect(service()).toMatchObject({
      state: "unknown",
      fix: "Add a probe to the rule, or update the agent on web-2.",
    });
  });

  it("dates an outage from the first probe results", () => {
    const { run, changes } = cluster({ probe });
    run(10, healthy, healthy);
    run(10, failing, failing);
    run(1, healthy, healthy);
    expect(changes).toEqual(["0 unknown", "1000 up", "9500 down", "20000 up"]);
  });

  it("dates a hang from the start of the first attempt, although the hosts report it one after another", () => {
    const { run, service, start } = cluster({ probe: { ...probe, timeoutMs: 1_000 } });
    const hung = {
      ...failing,
      healthText: "no response within 1000 ms",
      failure: { probe: 0, isTimeout: true },
    };
    run(10, healthy, healthy);
    run(1, { ...hung, ...none }, { ...healthy, ...all });
    run(1, hung, hung);
    expect(service()).toMatchObject({ state: "down", since: start + 9_500 });
  });

  it("records no outage for a host that a wrong probe takes out of service", () => {
    const { run, changes } = cluster({ probe });
    run(10, healthy, healthy);
    run(2, { ...onTrial, ...none }, { ...healthy, ...all });
    run(1, healthy, healthy);
    expect(changes.slice(2)).toEqual(["11000 degraded", "13000 up"]);
  });

  it("parses no metrics while it is down", () => {
    const { run, live, monitor, clock } = cluster();
    run(1, failing, failing);
    const read = vi.fn<() => null>();
    live.metricsOnly("web-1", { sentAt: clock.nowMs(), read });
    monitor.tick();
    expect(read).not.toHaveBeenCalled();
  });

  it("is not new because it was renamed", () => {
    const { run, deploy, service } = cluster();
    run(1, {}, {});
    deploy(webPolicy(sampleRule(2, { name: "www" })));
    expect(service()).toMatchObject({ id: "web/www", isNew: false });
  });

  it("records the interruption of a host's clients, although no report showed it", () => {
    const { run, changes } = cluster();
    run(10, {}, {});
    run(1, {}, null);
    run(1, alone, null);
    expect(changes.slice(2)).toEqual(["10000 degraded for clients", "12000 degraded"]);
  });

  it("is degraded at once if a host loses its cable, although the host says that it is converging", () => {
    const { run, service } = cluster();
    const findings = [{ kind: "media-disconnected", severity: "error" }] as WlbsStatus["findings"];
    run(1, {}, {});
    run(1, alone, {
      ...none,
      host: { state: "converging", cause: "eth0 has no link", members: [], findings },
    });
    expect(service()).toMatchObject({
      state: "degraded",
      reason: expect.stringContaining("web-2: eth0 has no link"),
    });
  });

  it("ignores the gap of a convergence, but dates a lasting one from its start", () => {
    const { run, changes } = cluster();
    run(1, {}, {});
    run(1, none, none);
    run(1, {}, {});
    run(4, none, none);
    expect(changes).toEqual(["0 unknown", "1000 up", "4000 down"]);
  });

  it("is never down while a stopped cluster starts", () => {
    const { run, changes } = cluster();
    const joining = { ...none, host: { state: "converging" as const, members: [] } };
    run(1, stopped, stopped);
    run(6, joining, joining);
    run(1, {}, {});
    expect(changes).toEqual(["0 unknown", "1000 off planned", "8000 up"]);
  });

  it("is new until it first works, and its removal is a change", () => {
    const { run, deploy, service, changes } = cluster();
    deploy(webPolicy());
    run(1, {}, {});
    expect(changes.at(-1)).toBe("1000 removed");
    deploy(webPolicy(sampleRule()));
    run(1, { listener: "none" }, { listener: "pending" });
    run(1, { listener: "none" }, { listener: "none" });
    expect(service()).toMatchObject({ state: "down", isNew: true });
    run(1, {}, {});
    expect(service()).toMatchObject({ state: "up", isNew: false });
  });

  it("keeps its identity while nothing changes, so the snapshot's diff can skip it", () => {
    const { run, service } = cluster();
    run(1, {}, {});
    const first = service();
    run(3, {}, {});
    expect(service()).toBe(first);
  });
});

function db1(state: ClusterView["nodes"][number]["state"]): Partial<ClusterView> {
  return { nodes: sampleView().nodes.map((node) => (node.name === "db-1" ? { ...node, state } : node)) };
}

describe("a group", () => {
  const failedOn = [{ node: "db-1", count: 1, hard: null, isAtStart: true }];
  const trial = sampleResourceView({
    name: "exporter",
    state: "failed",
    trial: "failed",
    failedOn,
    lastFailure: "No such file.",
  });
  const withTrial = { state: "partial" as const, resources: [sampleResourceView(), trial] };

  it.each<[string, string, Partial<ClusterView>]>([
    ["up", "running on db-1", group("online")],
    [
      "degraded",
      "it is running on db-1, but exporter doesn't start on db-1 (No such file)",
      group("online", withTrial),
    ],
    [
      "degraded",
      "it is running on db-2 and cannot fail over, because db-1 is paused",
      { ...db1("paused"), ...group("online", { owner: "db-2" }) },
    ],
    ["down", "ip failed", group("failed")],
    [
      "down",
      "neither node has quorum without the witness witness-1",
      { hasQuorum: false, ...group("unknown") },
    ],
    ["off", "an admin took it offline", group("offline", { owner: null, isOrderedOffline: true })],
    ["unknown", "nothing checks it while the pair is in maintenance", { isMaintenance: true }],
    ["unknown", "Pacemaker is not responding", { engineBlind: "timeout" }],
  ])("is %s: %s", (state, reason, view) => {
    const { run, service } = pair();
    run(1, view);
    expect(service()).toMatchObject({ id: "data/sql", state, reason, affectsClients: state === "down" });
  });

  it("is down from its owner's last report until it runs on the other node", () => {
    const { run, changes, service, start } = pair();
    const survivor = { nodes: ["db-2"] };
    run(10, group("online"));
    run(1, group("online"), survivor);
    run(1, { ...db1("unclean"), ...group("unknown", { owner: null }) }, survivor);
    run(1, { ...db1("down"), ...group("pending", { owner: "db-2" }) }, survivor);
    run(1, { ...db1("down"), ...group("online", { owner: "db-2" }) }, survivor);
    expect(changes.slice(2)).toEqual(["10500 down", "14000 degraded"]);
    expect(service()?.lastOutage).toEqual({ startedAt: start + 10_500, endedAt: start + 14_000 });
  });

  it("is unknown while its silent owner may be dead, and up again once Corosync would have noticed", () => {
    const { run, changes } = pair();
    run(10, group("online"));
    run(6, group("online"), { nodes: ["db-2"] });
    expect(changes.slice(2)).toEqual(["10500 unknown", "15000 up"]);
  });

  it("is unknown as soon as its owner has missed two reports, also between two ticks", () => {
    const { run, clock, changes } = pair();
    run(10, group("online"));
    run(2, group("online"), { nodes: ["db-2"] });
    expect(changes.slice(2)).toEqual([]);
    clock.turn(250);
    expect(changes.slice(2)).toEqual(["10500 unknown"]);
  });

  it("records a move between two reports once", () => {
    const { run, changes, start } = pair();
    run(5, group("online"));
    const times = { startedAt: start + 5_200, endedAt: start + 5_900 };
    const move = {
      id: "1",
      group: "sql",
      cause: "move",
      from: "db-1",
      to: "db-2",
      outcome: "online",
    } as const;
    run(3, group("online", { owner: "db-2" }), {
      failovers: [{ ...move, ...times, detail: "Moved", steps: [] }],
    });
    expect(changes.slice(2)).toEqual(["5200 down planned", "5900 up"]);
  });

  it("does not take a move for a failure because the node that reports it first doesn't know its cause", () => {
    const { run, changes, start } = pair();
    run(5, group("online"));
    const move = {
      id: "1",
      group: "sql",
      cause: "unknown",
      from: "db-1",
      to: null,
      outcome: "running",
    } as const;
    run(1, group("pending"), {
      failovers: [{ ...move, startedAt: start + 5_200, endedAt: null, detail: "Unknown", steps: [] }],
    });
    expect(changes.slice(2)).toEqual(["5200 down planned"]);
  });

  it("names who requested a move, although the node that reports it last doesn't know", () => {
    const { run, start, live, service } = pair();
    run(5, group("online"));
    const times = { startedAt: start + 5_200, endedAt: null, steps: [] };
    const move = {
      id: "1",
      group: "sql",
      cause: "move",
      from: "db-1",
      to: null,
      outcome: "running",
    } as const;
    const requested = { ...move, ...times, detail: "It was moved, requested by admin", by: "admin" };
    const status = samplePairStatus("db-2", sampleView(group("pending")));
    live.status("db-2", { service: "mscs", mscs: { ...status, failovers: [requested] } });
    run(1, group("pending"), {
      nodes: ["db-1"],
      failovers: [{ ...move, ...times, detail: "It was moved with another tool" }],
    });
    expect(service()?.reason).toBe("it is moving (It was moved, requested by admin)");
  });

  it("is off from the moment that it began to stop", () => {
    const { run, changes, start } = pair();
    run(5, group("online"));
    const stop = {
      id: "1",
      group: "sql",
      cause: "offline-ordered",
      from: "db-1",
      to: null,
      outcome: "offline",
    } as const;
    run(1, group("offline", { owner: null, isOrderedOffline: true }), {
      failovers: [
        { ...stop, startedAt: start + 4_200, endedAt: start + 5_900, detail: "Stopped", steps: [] },
      ],
    });
    expect(changes.slice(2)).toEqual(["4200 off planned"]);
  });

  it.each([
    [3, "online", ["6000 up"]],
    [3, "failed", ["6000 down"]],
    [62, "pending", ["3000 down planned", "64000 down"]],
  ] as const)("stays off during a start of %d s that ends %s", (seconds, end, expected) => {
    const { run, changes, service } = pair();
    run(2, group("offline", { owner: null, isOrderedOffline: true }));
    run(1, group("pending"));
    expect(service()).toMatchObject({ state: "off", reason: "it is starting", fix: null });
    expect(service()?.repair).toBeUndefined();
    run(seconds - 1, group("pending"));
    run(1, group(end));
    expect(changes.slice(2)).toEqual(expected);
  });

  it("is down during a restart, not off", () => {
    const { run, live, service } = pair();
    run(2, group("online"));
    const view = sampleView(group("offline", { owner: null, isOrderedOffline: true }));
    const restart = {
      id: "1",
      endedAt: null,
      order: { verb: "restart", object: { kind: "group", name: "sql" } },
    };
    for (const node of ["db-1", "db-2"])
      live.status(node, {
        service: "mscs",
        mscs: { ...samplePairStatus(node, view), acts: [restart as never] },
      });
    expect(service()).toMatchObject({ state: "down", reason: "it is restarting", isPlanned: true });
  });

  it("is up from the time of its owner's last step, although the other node reports a later end", () => {
    const { run, changes, start, live } = pair();
    const step = (atMs: number) => ({ at: start + atMs, node: "db-2", text: "ip is online" });
    const record = {
      id: "1",
      group: "sql",
      cause: "online-ordered",
      from: null,
      detail: "",
      startedAt: start,
    } as const;
    run(4, group("pending"));
    const status = samplePairStatus("db-2", sampleView(group("pending")));
    const running = { ...record, to: null, outcome: "running" as const, endedAt: null, steps: [step(3_000)] };
    live.status("db-2", { service: "mscs", mscs: { ...status, failovers: [running] } });
    run(1, group("online", { owner: "db-2" }), {
      nodes: ["db-1"],
      failovers: [{ ...record, to: "db-2", outcome: "online", endedAt: start + 4_900, steps: [step(4_900)] }],
    });
    expect(changes.at(-1)).toBe("3000 up");
  });

  it("has no outage before its first start", () => {
    const { run, service } = pair(["data/sql"]);
    run(3, group("pending"));
    expect(service()).toMatchObject({ state: "down", isNew: true });
    run(1, group("online"));
    expect(service()).toMatchObject({ state: "up", isNew: false });
    expect(service()).not.toHaveProperty("lastOutage");
  });

  it("stops treating a start as planned after a minute", () => {
    const { run, changes } = pair();
    run(1, group("online"));
    run(65, group("pending"));
    expect(changes.slice(2)).toEqual(["2000 down planned", "62000 down"]);
  });
});

describe("a pair that leaves maintenance", () => {
  function resumed(pendingS: number) {
    const rig = pair();
    rig.run(2, group("online"));
    rig.run(3, { ...group("online"), isMaintenance: true });
    rig.run(pendingS, group("pending"));
    rig.run(2, group("online"));
    return rig.service();
  }

  it("has no outage while its first checks run", () => {
    expect([resumed(2)?.state, resumed(2)?.lastOutage]).toEqual(["up", undefined]);
  });

  it("has an outage from the beginning if its group really has to start", () => {
    const { startedAt = 0, endedAt = 0 } = resumed(9)?.lastOutage ?? {};
    expect(endedAt - startedAt).toBe(9_000);
  });
});

it("does not blame a lost host when the other one pauses", () => {
  const { run, changes, service, monitor } = cluster();
  run(5, {}, {});
  run(20, alone, null);
  const before = changes.length;
  run(8, null, null);
  expect(service()).toMatchObject({ state: "unknown", nodes: [{ health: "silent" }, { health: "lost" }] });
  const silences = ["web-1", "web-2"].map((node) =>
    createProblem(
      "host-not-reporting",
      { kind: "wlbs", name: "web" },
      { key: node, nodes: [node], args: { node, isOnline: false } },
    ),
  );
  expect(withServiceProblems(silences, monitor.list(), 0).map(({ code }) => code)).toEqual([
    "host-not-reporting",
    "host-lost",
  ]);
  run(2, alone, null);
  expect(changes.slice(before).map((change) => change.replace(/^\d+ /, ""))).toEqual(["unknown", "degraded"]);
});

it("records no takeover while the remaining node has no quorum", () => {
  const { run, changes, service } = pair();
  run(5, {});
  const before = changes.length;
  const nodes = sampleView().nodes.map((node) =>
    node.name === "db-1" ? { ...node, state: "unclean" as const } : node,
  );
  run(4, {}, { nodes: ["db-2"] });
  run(5, { hasQuorum: false, nodes, ...group("unknown", { owner: null }) }, { nodes: ["db-2"] });
  expect(service()?.state).toBe("unknown");
  expect(changes.slice(before).filter((change) => change.includes("down"))).toEqual([]);
});

it("does not blame a lost host while the other one converges", () => {
  const { run, service } = cluster();
  run(5, alone, null);
  run(4, { ...none, host: { state: "converging", members: [], cause: "listening" } }, null);
  expect(service()).toMatchObject({ state: "down", reason: "no host takes new clients (web-1: listening)" });
});
