import type { FleetSnapshot } from "@bulkhead/api";
import { sampleGroupView, sampleResourceView, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { describeAction, type FixAction, fixTo } from "@bulkhead/core/problems";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";
import { mscsCommandLine, wlbsCommandLine } from "../states/cli.ts";
import { sampleFleet, sampleProblem } from "../states/testing/sample-fleet.ts";
import { sampleCluster, sampleHost } from "../wlbs/testing/sample-cluster.ts";
import { fixBlockedBy, fixCommand, isOffered } from "./fix-commands.ts";

const start = { kind: "host", verb: "start", cluster: "web", host: "web-2" } as const;
const web = (state: "stopped" | "suspended") => [sampleCluster([sampleHost(1), sampleHost(2, { state })])];

function offering(actions: FixAction[], change: Partial<FleetSnapshot>): FleetSnapshot {
  const place = { kind: "wlbs", name: "web" } as const;
  const problems = actions.map((action) => sampleProblem("host-stopped", place, fixTo("fix it", action)));
  return sampleFleet({ problems, ...change });
}

test("a fix sends the command of the menu", () => {
  const fleet = offering([start], { wlbs: web("stopped") });
  expect(fixBlockedBy(start, fleet)).toBeNull();
  expect(fixCommand(start, fleet)?.build().action.order).toMatchObject({ verb: "start", host: "web-2" });
});

test("a fix is outdated once no problem offers it, and blocked once its target is gone", () => {
  expect([[start], []].map((actions) => isOffered(start, offering(actions, {})))).toEqual([true, false]);
  expect(fixBlockedBy({ kind: "switch", cluster: "web" }, offering([], {}))).toBe("Deploy web first.");
  expect(fixBlockedBy(start, offering([start], {}))).toContain("no longer in the fleet");
});

test("the second step of a fix waits for the first", () => {
  expect(fixBlockedBy(start, offering([start], { wlbs: web("suspended") }))).toContain("Resume it first");
});

test("a fix does not start a machine that is in maintenance, alone or with all hosts", () => {
  const all = { ...start, host: null };
  const finish = { kind: "finishMaintenance", node: "web-2", job: "1" } as const;
  const fleet = offering([start, all, finish], { wlbs: web("stopped") });
  expect(fixBlockedBy(start, fleet)).toContain("A job has taken web-2");
  expect(fixBlockedBy(all, fleet)).toContain("A job has taken web-2");
  expect(fixBlockedBy(finish, fleet)).toBeNull();
});

test("a destructive fix keeps its typed confirmation and its warning", () => {
  const off = { kind: "node", verb: "confirmOff", cluster: "data", node: "db-1" } as const;
  const fleet = offering([off], { mscs: [samplePairSnapshot()] });
  expect(fixBlockedBy(off, fleet)).toContain("db-1 is still running");
  const action = fixCommand(off, fleet)?.build().action;
  expect(action?.typed).toBe("db-1");
  expect(action?.lines[0]?.text).toContain("destroy the data");
});

test("a group that an admin took offline can be brought online", () => {
  const group = sampleGroupView({ state: "offline", owner: null, isOrderedOffline: true });
  const online = { kind: "group", verb: "online", cluster: "data", group: group.name } as const;
  const fleet = offering([online], { mscs: [samplePairSnapshot({ view: sampleView({ groups: [group] }) })] });
  expect(fixBlockedBy(online, fleet)).toBeNull();
});

const sql = { cluster: "data", group: "sql" };

test.each<FixAction>([
  start,
  { ...start, verb: "resume", host: null },
  { ...start, verb: "reload" },
  { kind: "rule", verb: "enable", cluster: "web", host: null, rule: "http", target: "all:80" },
  { kind: "group", verb: "online", ...sql },
  { kind: "group", verb: "clear", ...sql },
  { kind: "group", verb: "offline", ...sql },
  { kind: "group", verb: "move", ...sql },
  { kind: "resource", verb: "clear", ...sql, resource: "db" },
  { kind: "resource", verb: "recopy", ...sql, resource: "db" },
  { kind: "resource", verb: "promote", ...sql, resource: "db" },
  { kind: "node", verb: "resume", cluster: "data", node: "db-1" },
  { kind: "node", verb: "confirmOff", cluster: "data", node: "db-1" },
  { kind: "pair", verb: "maintenanceOff", cluster: "data" },
  { kind: "pair", verb: "revert", cluster: "data" },
])("the button of $kind $verb sends the command that its fix prints, under the same title", (action) => {
  const groups = [
    sampleGroupView({
      name: "sql",
      resources: [sampleResourceView({ name: "db", type: "ocf:bulkhead:replicated-postgresql" })],
    }),
  ];
  const mscs = [samplePairSnapshot({ view: sampleView({ groups }) })];
  const sent = fixCommand(action, sampleFleet({ wlbs: web("stopped"), mscs }))?.build();
  const line =
    sent?.tier === "mscs"
      ? mscsCommandLine("data", sent.action.order, sent.action.confirm)
      : sent && wlbsCommandLine(sent.action.order);
  const { command } = describeAction(action);
  expect(line).toContain(command);
  // A dialog's title can add the kind of its target, and the node that a group moves to.
  expect(sent?.action.title.replace("host ", "")).toContain(describeAction(action).label);
});

test("a database's fix is blocked once its service is gone", () => {
  const backUp = { kind: "database", verb: "backUp", ...sql } as const;
  const services = [{ cluster: "data", name: "sql" }] as FleetSnapshot["services"];
  expect(fixBlockedBy(backUp, sampleFleet({ services }))).toBeNull();
  expect(fixBlockedBy(backUp, sampleFleet({}))).toContain("no longer in the fleet");
});
