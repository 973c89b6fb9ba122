import { describe, expect, it } from "vitest";
import type { ClusterView, MscsGroup, PairCommand } from "../mscs/index.ts";
import { sampleGroup, sampleGroupView, samplePair, sampleView } from "../mscs/testing/sample.ts";
import type { PortRule, WlbsStatus, WlbsVerb } from "../wlbs/index.ts";
import { samplePolicy } from "../wlbs/testing/sample.ts";
import { type NodeHealth, strandedGroups, strandedRules } from "./index.ts";
import { hostsSeenBy } from "./stranded-rules.ts";

describe("port rules", () => {
  const sample = samplePolicy(2);
  const [first = "", second = ""] = sample.hosts.map(({ node }) => node);
  const rule = { ...sample.rules[0], name: "http", startPort: 80, endPort: 80 } as PortRule;
  const policy = { ...sample, rules: [rule] };

  it.each<[WlbsVerb, string | null, NodeHealth, NodeHealth, number]>([
    ["stop", null, "works", "works", 0],
    ["stop", null, "works", "unchecked", 0],
    ["stop", null, "works", "off", 1],
    ["drainstop", null, "works", "fails", 1],
    ["suspend", null, "unchecked", "lost", 1],
    ["drain", "all:80", "works", "pending", 1],
    ["disable", "all", "works", "silent", 1],
    ["disable", "all:81", "works", "off", 0],
    ["stop", null, "off", "off", 0],
    ["stop", null, "fails", "fails", 0],
    ["reload", null, "works", "off", 0],
  ])("%s %s of a host (%s) beside another (%s) gives %i warnings", (...[verb, target, own, other, count]) => {
    const hosts = [
      { node: first, health: own, share: 0, detail: null },
      { node: second, health: other, share: 0, detail: other },
    ];
    expect(strandedRules(policy, { verb, target, nodes: [first] }, () => hosts)).toHaveLength(count);
  });

  it.each<[PortRule["mode"], number, object | null, number]>([
    ["multiple", 2048, { state: "converged" }, 0],
    ["multiple", 4096, { state: "converged" }, 1],
    ["multiple", 4096, { state: "converged", isWaiting: true }, 0],
    ["single", 4096, { state: "converged" }, 0],
    ["single", 4096, { state: "draining" }, 1],
    ["single", 4096, null, 1],
  ])(
    "a host in %s mode with %i buckets and peer %j gives %i warnings",
    (...[mode, ownedCount, peer, count]) => {
      const status = {
        hostId: 1,
        state: "converged",
        leaseAlive: true,
        members: peer ? [{ hostId: 2, ...peer }] : [],
        rules: [{ name: "http", state: "enabled", health: "none", listener: "listening", ownedCount }],
      } as WlbsStatus;
      const hostsOf = () => hostsSeenBy(status, policy, { ...rule, mode });
      expect(strandedRules(policy, { verb: "stop", target: null, nodes: [first] }, hostsOf)).toHaveLength(
        count,
      );
    },
  );
});

describe("groups", () => {
  const drain: PairCommand = {
    verb: "pause",
    object: { kind: "node", name: "db-1" },
    mode: "drain",
    to: null,
    deadlineS: null,
  };
  const warnings = (
    order: Partial<PairCommand>,
    group: Partial<MscsGroup> = {},
    view: Partial<ClusterView> = {},
  ) =>
    strandedGroups(samplePair({ groups: [sampleGroup(group)] }), sampleView(view), {
      ...drain,
      ...order,
    }).map(({ warning }) => warning);
  const tied = { resources: sampleGroup().resources.map((item) => ({ ...item, possibleOwners: ["db-1"] })) };

  it("has no warning if the group keeps a node, or is not running", () => {
    expect(warnings({})).toEqual([]);
    expect(warnings({ mode: "keep" }, tied)).toEqual([]);
    expect(warnings({ object: { kind: "node", name: "db-2" } }, tied)).toEqual([]);
    expect(warnings({}, tied, { groups: [sampleGroupView({ state: "offline", owner: null })] })).toEqual([]);
  });

  it.each(["pause", "evict", "rebuild"] as const)("names a group that cannot move for %s", (verb) => {
    expect(warnings({ verb }, tied)).toEqual(["This stops data/sql: its possibleOwners exclude db-2."]);
    const nodes = sampleView().nodes.map((node) =>
      node.name === "db-2" ? { ...node, state: "paused" as const } : node,
    );
    expect(warnings({ verb }, {}, { nodes })).toEqual(["This stops data/sql: db-2 is paused."]);
  });
});
