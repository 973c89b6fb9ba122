import { describe, expect, it } from "vitest";
import { canonicalJson } from "../fleet/index.ts";
import { planFleet } from "./index.ts";
import { sampleIntent, sampleInventory, sampleRuleIntent } from "./testing/sample.ts";
import type { Intent, Inventory, Plan, PlanReport, WlbsIntent } from "./types.ts";

type Change = (web: WlbsIntent) => unknown;

function intentWith(change: Change): Intent {
  const intent = sampleIntent();
  change(intent.wlbs.web ?? expect.fail("web"));
  return intent;
}

function planned(
  change: Change,
  parent: Plan | null = null,
  inventory: Inventory = sampleInventory(),
): PlanReport {
  return planFleet({
    intent: intentWith(change),
    inventory,
    parent: parent === null ? null : { hash: "h", plan: parent },
  });
}

function planOf(change: Change, parent: Plan | null = null): Plan {
  const { plan, refusals } = planned(change, parent);
  return plan ?? expect.fail(JSON.stringify(refusals));
}

function policyOf(plan: Plan, node = "web-1") {
  const policy = plan.policies[node];
  return policy?.service === "wlbs" ? policy.wlbs : expect.fail(`${node} is a WLBS host`);
}

const same: Change = () => undefined;

describe("the policy of a WLBS cluster", () => {
  it("is the same for all hosts, and contains the whole intent", () => {
    const plan = planOf((web) => {
      web.vips.push("10.77.0.101/24");
      Object.assign(web, { internetName: "www.example.com", partition: "majority", filterIcmp: true });
      Object.assign(web.hosts["web-2"] ?? {}, { initialState: "suspended", retainSuspended: false });
    });
    expect(policyOf(plan, "web-2")).toEqual(policyOf(plan));
    expect(policyOf(plan)).toMatchObject({
      internetName: "www.example.com",
      vips: [
        { address: "10.77.0.100", prefixLength: 24 },
        { address: "10.77.0.101", prefixLength: 24 },
      ],
      partition: "majority",
      filterIcmp: true,
      heartbeatGroup: "239.255.0.100",
      heartbeatPort: 2504,
    });
    expect(policyOf(plan).hosts[1]).toMatchObject({ initialState: "suspended", retainSuspended: false });
  });

  it.each([
    ["unicast", "02:bf:0a:4d:00:64"],
    ["multicast", "03:bf:0a:4d:00:64"],
    ["igmp", "01:00:5e:7f:00:64"],
    ["direct", null],
  ] as const)("has the cluster MAC of its mode: %s", (mode, mac) => {
    expect(policyOf(planOf((web) => (web.mode = mode))).clusterMac).toBe(mac);
  });

  it("joins the group of a manual MAC in igmp mode", () => {
    const plan = planOf((web) => Object.assign(web, { mode: "igmp", clusterMac: "01:00:5e:01:02:03" }));
    expect(policyOf(plan)).toMatchObject({ clusterMac: "01:00:5e:01:02:03", heartbeatGroup: "239.129.2.3" });
  });

  it("lists every host's weight and priority in every rule, sorted by host ID", () => {
    const { rules } = policyOf(
      planOf((web) => {
        Object.assign(web.hosts["web-1"] ?? {}, { id: 9 });
        web.rules.https = sampleRuleIntent({ startPort: 443, endPort: 443, weights: { "web-2": 80 } });
      }),
    );
    expect(rules.map(({ name }) => name)).toEqual(["http", "https"]);
    expect(rules[1]?.weights).toEqual([
      { hostId: 2, weight: 80 },
      { hostId: 3, weight: 50 },
      { hostId: 9, weight: 50 },
    ]);
    expect(rules[1]?.priorities.map(({ priority }) => priority)).toEqual([2, 3, 9]);
  });

  it("uses explicit priorities", () => {
    const priorities = { "web-1": 30, "web-2": 10, "web-3": 20 };
    const [rule] = policyOf(
      planOf((web) => (web.rules = { a: sampleRuleIntent({ mode: "single", priorities }) })),
    ).rules;
    expect(rule?.priorities.map(({ priority }) => priority)).toEqual([30, 10, 20]);
  });

  it("sorts rules regardless of their order in the file", () => {
    const a = sampleRuleIntent({ startPort: 53, endPort: 53, protocol: "udp" });
    const b = sampleRuleIntent({ startPort: 53, endPort: 53, protocol: "tcp" });
    const c = sampleRuleIntent({ startPort: 443, endPort: 443, vip: "10.77.0.100" });
    const forth = planOf((web) => (web.rules = { a, b, c }));
    const back = planOf((web) => (web.rules = { c, b, a }));
    expect(canonicalJson(back)).toBe(canonicalJson(forth));
    expect(policyOf(forth).rules.map(({ name }) => name)).toEqual(["b", "a", "c"]);
  });
});

describe("a change to a WLBS cluster", () => {
  const linesAfter = (change: Change, before: Change = same) =>
    planOf(change, planOf(before)).changes.find(({ node }) => node === "web-1")?.lines ?? [];

  it.each<[string, Change]>([
    ["virtual IP 10.77.0.101/24 is added", (web) => web.vips.push("10.77.0.101/24")],
    ["primary virtual IP changes from 10.77.0.100 to 10.77.0.102", (web) => (web.vips = ["10.77.0.102/24"])],
    ["virtual IP 10.77.0.100 is removed: its connections end", (web) => (web.vips = ["10.77.0.102/24"])],
    ["delivery mode changes from multicast to direct", (web) => (web.mode = "direct")],
    ["cluster MAC changes from 03:bf:0a:4d:00:64 to none", (web) => (web.mode = "direct")],
    ["full Internet name changes from none to a.b", (web) => (web.internetName = "a.b")],
    [
      "heartbeat changes from 125 ms x 4 (a dead host is found in 0.5 s) to 100 ms x 3 (a dead host is found in 0.3 s)",
      (web) => (web.heartbeat = { periodMs: 100, tolerance: 3 }),
    ],
    ["partition policy changes from serve to majority", (web) => (web.partition = "majority")],
    ["ICMP filter changes from no to yes", (web) => (web.filterIcmp = true)],
    [
      "initial state of host web-2 changes from started to suspended",
      (web) => Object.assign(web.hosts["web-2"] ?? {}, { initialState: "suspended" }),
    ],
    ["host web-3 (ID 3) leaves", (web) => delete web.hosts["web-3"]],
    [
      "port rule web/dns is added: UDP 53 on all virtual IPs, several hosts with affinity network for 20 min",
      (web) =>
        (web.rules.dns = sampleRuleIntent({
          startPort: 53,
          endPort: 53,
          protocol: "udp",
          affinity: "network",
          affinityTimeoutMin: 20,
        })),
    ],
    ["port rule web/http is removed: its traffic goes to the default host", (web) => delete web.rules.http],
    [
      "web/http: weight of web-2 changes from 50 to 80",
      (web) => Object.assign(web.rules.http ?? {}, { weights: { "web-2": 80 } }),
    ],
    [
      "web/http: filtering mode changes from multiple to single",
      (web) => Object.assign(web.rules.http ?? {}, { mode: "single" }),
    ],
    [
      'web/http: probe changes from none to HTTP 80 /healthz (200-399 with "ok") every 1000 ms within 500 ms, up after 2, down after 3, serves when all fail',
      (web) =>
        Object.assign(web.rules.http ?? {}, {
          probe: {
            check: {
              kind: "http",
              port: 80,
              path: "/healthz",
              host: null,
              statusMin: 200,
              statusMax: 399,
              bodyContains: "ok",
            },
            periodMs: 1000,
            timeoutMs: 500,
            rise: 2,
            fall: 3,
            whenAllFail: "serve",
          },
        }),
    ],
  ])("is described as: %s", (line, change) => {
    expect(linesAfter(change)).toContain(line);
  });

  it("is described in one line when a host joins, with none for the rules", () => {
    const lines = linesAfter(same, (web) => delete web.hosts["web-3"]);
    expect(lines).toEqual(["host web-3 joins with ID 3 at 10.77.0.3"]);
  });

  it("warns about settings that all hosts must agree on, and explains the effect", () => {
    const before = planOf(same);
    const { refusals, endings } = planned((web) => (web.vips = ["10.77.0.102/24"]), before);
    expect(endings?.map(({ what }) => what)).toContain("the current heartbeat group of web");
    expect(planned((web) => (web.mode = "unicast"), before).endings).toMatchObject([
      { what: "the current MAC address of web" },
    ]);
    expect(refusals).toMatchObject([{ rule: "B-cluster-move", severity: "warn" }]);
    expect(refusals[0]?.message).toContain("cluster MAC changes from 03:bf:0a:4d:00:64 to 03:bf:0a:4d:00:66");
    expect(refusals[0]?.message).toContain(
      "heartbeat group changes from 239.255.0.100 port 2504 to 239.255.0.102",
    );
    expect(planned((web) => (web.mode = "unicast"), before).refusals[0]?.reason).not.toContain(
      "cannot see each other",
    );
    expect(planned((web) => web.vips.push("10.77.0.102/24"), before).refusals).toEqual([]);
  });
});

describe("R32", () => {
  const converging = { ...sampleInventory(), converging: ["web"] };

  it("refuses a change to a converging cluster", () => {
    const report = planned((web) => (web.filterIcmp = true), planOf(same), converging);
    expect(report.plan).toBeNull();
    expect(report.refusals).toMatchObject([{ rule: "R32", severity: "error" }]);
    expect(report.summary).toBe("Refused: violates 1 rule");
  });

  it("refuses to remove the cluster or one of its hosts", () => {
    const before = planOf(same);
    expect(planned((web) => delete web.hosts["web-3"], before, converging).plan).toBeNull();
    const intent = { ...sampleIntent(), wlbs: {} };
    const report = planFleet({ intent, inventory: converging, parent: { hash: "h", plan: before } });
    expect(report.refusals.map(({ rule }) => rule)).toEqual(["R32"]);
  });

  it("accepts a plan that does not change it", () => {
    expect(planned(same, planOf(same), converging).plan).not.toBeNull();
    const intent = sampleIntent();
    intent.mscs = {};
    const report = planFleet({ intent, inventory: converging, parent: { hash: "h", plan: planOf(same) } });
    expect(report.refusals).toEqual([]);
  });
});
