/** A service's state follows the services that it uses. */
import type { ClusterView } from "@bulkhead/core/mscs";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import type { RuleView } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { describe, expect, it } from "vitest";
import { noObservers } from "../../testing/no-observers.ts";
import { memberView, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { withServiceProblems } from "../status/service-problems.ts";
import { group, type Outside, pair, webPolicy } from "./testing/monitor-rig.ts";

describe("a port rule that uses a group", () => {
  function site({ isNew = false, outside = noObservers as Outside } = {}) {
    const rig = pair(isNew ? ["data/sql"] : [], outside);
    const intent = {
      wlbs: { web: { rules: { http: { uses: ["data/sql"] } } } },
      mscs: { data: { groups: { sql: {} } } },
    };
    const policies = { "web-1": webPolicy(sampleRule(2)), "db-1": { service: "mscs", mscs: samplePair() } };
    rig.fleetCache.applied = { plan: { intent, policies } } as never;
    const run = (seconds: number, view: Partial<ClusterView>, host: Partial<RuleView> = {}) => {
      for (let second = 0; second < seconds; second++) {
        for (const hostId of [1, 2]) {
          const status = {
            hostId,
            members: [memberView(1), memberView(2)],
            rules: [ruleView({ ownedCount: 2048, ...host })],
          };
          rig.live.online(`web-${hostId}`);
          rig.live.status(`web-${hostId}`, wlbsStatus(status));
        }
        rig.run(1, view);
      }
      return rig.monitor.list();
    };
    if (!isNew) run(5, group("online"));
    return run;
  }

  it("has not worked before a new group has started", () => {
    const run = site({ isNew: true });
    expect(run(5, { groups: [] })[0]).toMatchObject({ state: "unknown", rootCause: "data/sql", isNew: true });
    expect(run(5, group("pending"))[0]).toMatchObject({ state: "down", isNew: true });
    const [rule] = run(5, group("online"));
    expect([rule?.state, rule?.isNew, rule?.lastOutage]).toEqual(["up", false, undefined]);
  });

  it("has not worked if only some hosts fail before a new group reports", () => {
    const blind = { engineBlind: "starting" };
    const [rule] = site({ isNew: true })(4, blind, { ownedCount: 1024 });
    expect(rule).toMatchObject({ state: "unknown", isNew: true });
  });

  it("is down because of it, for exactly as long", () => {
    const run = site();
    expect(run(5, group("failed"))[0]).toMatchObject({
      state: "down",
      reason: "clients fail because data/sql is down",
      rootCause: "data/sql",
    });
    const [rule, sql] = run(5, group("online"));
    expect([rule?.state, rule?.rootCause]).toEqual(["up", undefined]);
    expect(rule?.lastOutage).toEqual({
      startedAt: expect.any(Number),
      endedAt: expect.any(Number),
      ...sql?.lastOutage,
    });
  });

  it("stays down after it has recovered, until the observers are served", () => {
    let checked: "passing" | "pending" = "passing";
    const evidence: Outside["evidence"] = (id, { serving }) => {
      if (id === "data/sql") return undefined;
      const state = serving.length > 0 ? checked : "unchecked";
      return {
        summary: { state, uncovered: [], hint: null },
        failures: [],
        hasPassed: false,
        certificates: [],
      };
    };
    const run = site({ outside: { ...noObservers, evidence } });
    const { since } = run(5, group("failed"))[0]!;
    checked = "pending";
    const [waiting, sql] = run(3, group("online"));
    expect(sql?.state).toBe("up");
    expect(waiting).toMatchObject({ state: "down", rootCause: "data/sql", since });
    checked = "passing";
    const [rule] = run(1, group("online"));
    expect(rule).toMatchObject({ state: "up", lastOutage: { startedAt: since } });
    expect(rule!.lastOutage!.endedAt - sql!.lastOutage!.endedAt).toBeGreaterThanOrEqual(3_000);
  });

  it("stays down with it while Pacemaker checks the group after the return of quorum", () => {
    const run = site();
    const [, began] = run(5, { hasQuorum: false, ...group("unknown") });
    expect(run(5, group("unknown")).map(({ state }) => state)).toEqual(["down", "down"]);
    expect(run(2, group("pending")).map(({ isPlanned }) => isPlanned)).toEqual([false, false]);
    const outages = run(1, group("online")).map(({ lastOutage }) => lastOutage?.startedAt);
    expect(outages).toEqual([began?.since, began?.since]);
  });

  it("is not up if the group was down when its checks stopped", () => {
    const run = site();
    expect(run(2, { isMaintenance: true })[0]?.state).toBe("up");
    run(5, group("failed"));
    expect(run(5, { isMaintenance: true })[0]).toMatchObject({ state: "unknown", rootCause: "data/sql" });
  });

  it("has a note, while the group has the only alert and names it", () => {
    const services = site()(5, group("failed"), { listener: "none" });
    expect(withServiceProblems([], services, 0)).toMatchObject([
      { code: "service-dependency", severity: "note" },
      { place: { name: "data" }, message: expect.stringContaining("Clients of web/http fail too.") },
    ]);
  });

  it("is off while an admin keeps the group offline", () => {
    const [rule] = site()(5, group("offline", { owner: null, isOrderedOffline: true }));
    expect(rule).toMatchObject({ state: "off", rootCause: "data/sql" });
  });

  it.each([
    ["listening", "up"],
    ["none", "down"],
  ] as const)("gets time to recover when the group is back online (%s)", (listener, state) => {
    const run = site();
    run(5, group("offline", { owner: null, isOrderedOffline: true }), { listener: "none" });
    expect(run(2, group("pending"), { listener: "none" })[0]?.state).toBe("off");
    expect(run(2, group("online"), { listener: "none" })[0]?.state).toBe("off");
    const [rule] = run(5, group("online"), { listener });
    expect([rule?.state, rule?.lastOutage]).toEqual([state, undefined]);
  });

  it("has an outage of its own if it does not recover with the group", () => {
    const run = site();
    run(5, group("failed"), { listener: "none" });
    expect(run(2, group("online"), { listener: "none" })[0]?.rootCause).toBe("data/sql");
    const [rule] = run(8, group("online"), { listener: "none" });
    expect([rule?.state, rule?.rootCause]).toEqual(["down", undefined]);
  });
});
