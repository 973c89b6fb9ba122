/** Confirmation dialogs must describe what Pacemaker will do, and block what it would refuse. */

import { type GroupView, type MscsCluster, votes } from "@bulkhead/api/conditions";
import type { ClusterView, PairOperation } from "@bulkhead/core/mscs";
import {
  sampleCommon,
  sampleGroup,
  sampleGroupView,
  sampleResourceView,
  sampleView,
} from "@bulkhead/core/mscs/testing/sample";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../testing/sample-pair.ts";
import { groupAction, groupBlockedBy, moveTarget } from "./group-actions.ts";
import { nodeAction, nodeBlockedBy, wholePairBlockedBy } from "./node-actions.ts";
import { resourceAction, resourceBlockedBy } from "./resource-actions.ts";

const group: GroupView = sampleGroupView({
  resources: [
    sampleResourceView({ name: "db", type: "ocf:heartbeat:pgsql" }),
    sampleResourceView({ name: "ip" }),
  ],
});
const policy = sampleGroup({
  resources: [
    { ...sampleCommon("ip"), type: "ipAddress", address: "10.77.0.50", prefixLength: 24, interface: "eth0" },
    { ...sampleCommon("db", ["ip"]), type: "postgresql", dataDir: "/srv/sql", binDir: null, port: 5432 },
  ],
});

function pair(patch: Partial<ClusterView> = {}, change: Partial<MscsCluster> = {}): MscsCluster {
  return samplePairSnapshot({ groups: [policy], view: sampleView({ groups: [group], ...patch }), ...change });
}

const texts = (lines: readonly { text: string }[]) => lines.map(({ text }) => text);

test("a move targets the peer, stopping top-down and starting bottom-up", () => {
  expect(moveTarget(pair(), group)).toBe("db-2");
  const action = groupAction("move", pair(), group);
  expect(texts(action.lines).slice(0, 3)).toEqual([
    "Clients of 10.77.0.50 are disconnected and must reconnect.",
    "On db-1: db, then ip go offline.",
    "On db-2: ip, then db come online.",
  ]);
  expect(action.order).toEqual({
    verb: "move",
    object: { kind: "group", name: "sql" },
    to: "db-2",
    mode: null,
    deadlineS: null,
  });
  expect(action.question).toEqual({ kind: "move", group: "sql", to: "db-2" });
});

test("blocks a command that would be refused, and gives the reason", () => {
  expect(groupBlockedBy("move", pair(), group)).toBeNull();
  expect(groupBlockedBy("move", pair({ hasQuorum: false }), group)).toContain("quorum");
  expect(groupBlockedBy("move", pair({ engineBlind: "crm_mon is not responding" }), group)).toContain(
    "Pacemaker is not responding",
  );
  expect(groupBlockedBy("online", pair({ isMaintenance: true }), { ...group, state: "offline" })).toContain(
    "maintenance",
  );
  expect(groupBlockedBy("online", pair(), group)).toBe("data/sql is already online.");
  expect(groupBlockedBy("moveBack", pair(), group)).toBe("data/sql is already on its preferred owner db-1.");
  expect(groupBlockedBy("clear", pair(), group)).toBe("data/sql has no failures to clear.");
  const away = pair({
    nodes: [
      { name: "db-1", state: "up", pause: null },
      { name: "db-2", state: "down", pause: null },
    ],
  });
  expect(groupBlockedBy("move", away, group)).toContain("db-2 is down");
});

test("blocks commands on a group whose location is unknown", () => {
  const unclean = pair({ nodes: [{ name: "db-1", state: "unclean", pause: null }] });
  const unknown: GroupView = { ...group, state: "unknown", owner: null };
  expect(groupBlockedBy("move", unclean, unknown)).toContain("db-1 is lost");
});

test("blocks a second command on an object while an operation is running", () => {
  const running: PairOperation & { node: string } = {
    id: "1",
    order: {
      verb: "restart",
      object: { kind: "resource", name: "sql/db" },
      to: null,
      mode: null,
      deadlineS: null,
    },
    by: "Ada",
    state: "running",
    startedAt: 0,
    deadlineAt: 1,
    endedAt: null,
    steps: [],
    message: "db is going offline",
    node: "db-1",
  };
  const busy = pair({}, { acts: [running] });
  expect(groupBlockedBy("move", busy, group)).toContain("db is going offline");
  const about = (name: string) => ({ cluster: busy, group, resource: sampleResourceView({ name }) });
  expect(resourceBlockedBy("restart", about("db"))).toContain("in progress");
  expect(resourceBlockedBy("restart", about("ip"))).toBeNull();
});

test("simulating a failure predicts a restart or failover from the resource's threshold", () => {
  const about = (failCount: number) => ({
    cluster: pair(),
    group,
    resource: sampleResourceView({ name: "db", failCount }),
  });
  expect(texts(resourceAction("fail", about(0)).lines)[0]).toContain("is restarted on db-1");
  expect(texts(resourceAction("fail", about(3)).lines)[0]).toContain("data/sql fails over");
  expect(resourceAction("fail", about(3)).question).toMatchObject({ kind: "resourceFailure", times: 4 });
});

test("taking a resource offline lists its dependents", () => {
  const action = resourceAction("offline", {
    cluster: pair(),
    group,
    resource: sampleResourceView({ name: "ip" }),
  });
  expect(texts(action.lines).join(" ")).toContain("db, which depends on it,");
  expect(action.confirm).toBe(true);
});

test("draining lists the groups that move, and evicting requires typing the name", () => {
  expect(texts(nodeAction(pair(), { verb: "pause", mode: "drain", node: "db-1" }).lines)[0]).toContain(
    "data/sql moves to db-2",
  );
  expect(nodeAction(pair(), { verb: "evict", node: "db-2" }).typed).toBe("db-2");
  expect(nodeBlockedBy(pair(), { verb: "resume", node: "db-1" })).toBe("db-1 is not paused.");
  expect(nodeBlockedBy(pair({}, { engine: "adopted" }), { verb: "evict", node: "db-2" })).toContain(
    "adopted",
  );
  expect(wholePairBlockedBy(pair(), { verb: "revert" })).toContain("already matches the fleet file");
});

test("confirm-off requires typing the name, and a node that is unclean and disconnected", () => {
  const nodes: ClusterView["nodes"] = [
    { name: "db-1", state: "unclean", pause: null },
    { name: "db-2", state: "up", pause: null },
  ];
  const blocked = (online: boolean, patch: Partial<ClusterView> = { nodes }) => {
    const cluster = pair(patch);
    const seen = cluster.nodes.map((node) => (node.name === "db-1" ? { ...node, online } : node));
    return nodeBlockedBy({ ...cluster, nodes: seen }, { verb: "confirmOff", node: "db-1" });
  };
  expect(blocked(false)).toBeNull();
  expect(blocked(true)).toBe("db-1 is still running: its agent is connected.");
  expect(blocked(false, {})).toContain("no need to confirm");
  const { typed, lead } = nodeAction(pair({ nodes }), { verb: "confirmOff", node: "db-1" });
  expect([typed, lead]).toEqual(["db-1", "Node db-1 in data. The state of its groups is unknown."]);
});

test("votes are unknown while Pacemaker is not responding", () => {
  const blind = pair({ engineBlind: "crm_mon is not responding", witnessVotes: null });
  expect(votes(blind).map((vote) => vote.cast)).toEqual([null, null, null]);
});
