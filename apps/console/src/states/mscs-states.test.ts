/** A pair's status must neither understate a problem nor claim something that is unknown. */

import {
  type GroupView,
  type MscsCluster,
  notProtected,
  type ResourceView,
  resourceCondition,
  stuckNodes,
} from "@bulkhead/api/conditions";
import { sampleView } from "@bulkhead/core/mscs/testing/sample";
import { stuckText } from "@bulkhead/core/problems";
import { expect, test } from "vitest";
import { nodeGroupsText } from "../mscs/nodes/node-text.ts";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";

type View = NonNullable<MscsCluster["view"]>;
type Fence = View["fenceHistory"][number];

const resource = (name: string, patch: Partial<ResourceView> = {}): ResourceView => ({
  name,
  type: "ocf:heartbeat:Filesystem",
  state: "online",
  owner: "db-1",
  failCount: 0,
  isOrderedOffline: false,
  lastFailure: null,
  ...patch,
});

const group = (patch: Partial<GroupView> = {}): GroupView => ({
  name: "sql",
  state: "online",
  owner: "db-1",
  since: 0,
  isOrderedOffline: false,
  failovers: null,
  resources: [resource("disk"), resource("db")],
  ...patch,
});

const pair = (patch: Partial<View>, rest: Partial<MscsCluster> = {}) =>
  samplePairSnapshot({ view: { ...sampleView(), groups: [group()], fenceHistory: [], ...patch }, ...rest });

const fence = (status: string, completed: string): Fence => ({
  target: "db-2",
  action: "reboot",
  status,
  completed,
});

const lostNode: Partial<View> = {
  nodes: [
    { name: "db-1", state: "up", pause: null },
    { name: "db-2", state: "unclean", pause: null },
  ],
  groups: [group({ state: "unknown", owner: null, resources: [resource("disk", { state: "unknown" })] })],
};

test("a node that cannot be fenced is an error that names the blocked groups", () => {
  const cluster = pair({
    ...lostNode,
    fenceHistory: [
      fence("failed", "2026-11-23 06:25:28Z"),
      fence("failed", "2026-11-23 06:25:26Z"),
      fence("success", "2026-11-23 05:00:00Z"),
      fence("failed", "2026-11-23 04:00:00Z"),
    ],
  });
  expect(stuckNodes(cluster)).toEqual([
    { node: "db-2", attempts: 2, lastAt: "2026-11-23 06:25:28Z", groups: ["sql"] },
  ]);
  expect(stuckNodes(cluster).map(stuckText)).toEqual([
    "db-2 is lost and could not be fenced, so sql cannot start on the other node.",
  ]);
});

test("a node is not stuck during the first fence attempt or after a successful one", () => {
  const first = pair(lostNode);
  expect(stuckNodes(first)).toEqual([]);
  expect(stuckNodes(pair({ ...lostNode, fenceHistory: [fence("success", "2026-11-23 06:25:28Z")] }))).toEqual(
    [],
  );
});

test("an unclean node's groups and resources are unknown, not stopped", () => {
  const cluster = pair(lostNode);
  expect(nodeGroupsText(cluster, "db-2")).toBe("unknown: data/sql may still be running here");
  expect(nodeGroupsText(cluster, "db-1")).toBe("no groups");
  expect(resourceCondition(cluster, resource("disk", { state: "unknown" }))).toMatchObject({
    role: "unknown",
    word: "Unknown",
  });
  expect(nodeGroupsText(pair({ engineBlind: "crm_mon is not responding." }), "db-1")).toBe("unknown");
  expect(nodeGroupsText(pair({}), "db-1")).toBe("data/sql");
});

test("a running resource with a warning shows that warning", () => {
  const full = resource("db", { warning: "PostgreSQL is alive, but full" });
  const said = { role: "warn", why: "PostgreSQL is alive, but full" };
  expect(resourceCondition(pair({}), full)).toMatchObject(said);
});

test("a resource left stopped after a failure is a warning with Pacemaker's message", () => {
  const failed = resource("broker", {
    state: "offline",
    owner: null,
    failCount: 2,
    lastFailure: "Bringing it online failed on db-1: not installed",
  });
  const partial = group({ state: "partial", resources: [resource("disk"), failed] });
  const cluster = pair({ groups: [partial] });
  expect(resourceCondition(cluster, failed)).toMatchObject({
    role: "warn",
    why: "Bringing it online failed on db-1: not installed",
  });
  expect(resourceCondition(cluster, { ...failed, isOrderedOffline: true }).role).toBe("off");
});

test("each gap in the protection is a sentence", () => {
  const weak = "db-1 is down: there is no node to take over. Bring it back";
  const cluster = pair({}, { protection: { isProtected: false, why: [weak], warnings: [] } });
  expect(notProtected(cluster)).toEqual([`${weak}.`]);
});
