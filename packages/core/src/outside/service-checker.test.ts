/** From a fleet file and a modeled network to the evidence of outside checks. */
import { describe, expect, it } from "vitest";
import { type Intent, planFleet, type RuleIntent } from "../plan/index.ts";
import { sampleIntent, sampleInventory } from "../plan/testing/sample.ts";
import { bucketOf } from "../wlbs/index.ts";
import type { CheckResult, OutsideCheck } from "./check.ts";
import { ServiceChecker } from "./service-checker.ts";
import { outsideTargets, pathsOf } from "./targets.ts";

const hosts = ["web-1", "web-2", "web-3"];
const inventory = {
  nodes: sampleInventory().nodes,
};
const addressOf = (node: string) => inventory.nodes.find(({ name }) => name === node)!.addresses[1]!.address;
const table = Uint8Array.from({ length: 4096 }, (_, bucket) => (bucket % 3) + 1);
const timeout = { outcome: "failed", text: "no response within 2000 ms", isConnected: false } as const;
const status503 = { outcome: "failed", text: "status 503, expected 200-399", isConnected: true } as const;
const settings = { observers: null, port: null, http: null, https: null, postgresql: null, timeoutMs: null };

function targetOf(service: string, rule: Partial<RuleIntent> = {}, intent: Intent = sampleIntent()) {
  Object.assign(intent.wlbs.web!.rules.http!, rule);
  const { plan, refusals } = planFleet({ intent, inventory, parent: null });
  if (!plan) throw new Error(JSON.stringify(refusals));
  return outsideTargets(plan).find((target) => target.service === service)!;
}

/** Returns how a connection differs from one that passes. Null: the observer does not answer. */
type Network = (observer: string, node: string, address: string) => Partial<CheckResult> | null | false;

function watch(
  service: string,
  rule: Partial<RuleIntent> = {},
  { paths = new Set<string>(), intent = sampleIntent() } = {},
) {
  const target = targetOf(service, rule, intent);
  const checker = new ServiceChecker(target, paths);
  const nodes = target.front ? hosts : ["db-1"];
  checker.follow(nodes);
  const rig = {
    checker,
    paths,
    now: 1_000_000,
    sent: 0,
    available: () => true as boolean,
    hasClients: false,
    clientFamily: "ipv4",
  };
  const nodeOf = (observer: string, { sourcePort: port }: OutsideCheck): string => {
    if (!target.front) return "db-1";
    const { rule, policy } = target.front;
    return `web-${table[bucketOf(rule.affinity, { address: addressOf(observer), port }, policy.hashSeed)]}`;
  };
  const run = (seconds: number, network: Network = () => false) => {
    for (const end = rig.now + seconds * 1_000; rig.now < end; rig.now += 500) {
      if (checker.dueAt > rig.now) continue;
      const round = checker.begin(rig.now, target.front && table, rig.available);
      const results = new Map<string, CheckResult[]>();
      for (const [observer, checks] of round.checks) {
        rig.sent += checks.length;
        const passed = {
          outcome: "passed",
          text: "ok",
          source: addressOf(observer),
          ms: 1,
          isConnected: true,
        };
        const changes = checks.map((check) => network(observer, nodeOf(observer, check), check.address));
        if (!changes.includes(null))
          results.set(
            observer,
            changes.map((change) => ({ ...passed, ...change }) as CheckResult),
          );
      }
      checker.end(round, {
        now: rig.now,
        results,
        servedAt: (_, family = rig.clientFamily as never) =>
          rig.hasClients && family === rig.clientFamily ? rig.now : 0,
      });
    }
    const { summary, failures } = checker.evidence;
    return {
      ...summary,
      failing: failures.map(({ node, isConfirmed }) => `${node}${isConfirmed ? "" : "?"}`).sort(),
    };
  };
  return Object.assign(rig, { run });
}

describe("the observers", () => {
  it("are the other tier's nodes", () => {
    expect(targetOf("web/http").candidates.toSorted()).toEqual(["db-1", "db-2", "witness-1"]);
    expect(targetOf("data/sql")).toMatchObject({
      candidates: expect.arrayContaining(hosts),
      endpoints: [{ address: "10.77.0.50", port: 5432 }],
    });
  });

  it("each reach every host in one round", () => {
    const { run, checker } = watch("web/http");
    expect(run(10)).toEqual({ state: "passing", hint: null, uncovered: [], failing: [] });
    expect(new Set(checker.attempts.map(({ observer, node }) => `${observer} ${node}`)).size).toBe(9);
  });

  it("are not named in the evidence, which users of other clusters can read", () => {
    const rig = watch("data/sql");
    for (const [seconds, network] of [
      [10, () => timeout],
      [40, undefined],
      [10, () => timeout],
    ] as const) {
      rig.run(seconds, network);
      expect(JSON.stringify(rig.checker.evidence)).not.toContain("web-");
    }
  });

  it("name the hosts that affinity keeps them from", () => {
    const outsideCheck = { ...settings, observers: ["db-1"] };
    const { uncovered, hint } = watch("web/http", { affinity: "single", outsideCheck }).run(10);
    expect(uncovered).toHaveLength(2);
    expect(hint).toContain("each observer reaches only one host");
  });

  it.each<[Partial<RuleIntent>, string, unknown]>([
    [{ outsideCheck: false }, "off", null],
    [{ protocol: "udp" }, "unchecked", "Outside checks use TCP."],
    [{ endPort: 90 }, "unchecked", expect.stringContaining("outsideCheck.port")],
    [{ affinity: "single", affinityTimeoutMin: 5 }, "unchecked", expect.stringContaining("drain")],
  ])("do not connect to a rule with %j", (rule, state, hint) => {
    const rig = watch("web/http", rule);
    expect(rig.run(30)).toMatchObject({ state, hint });
    expect(rig.sent).toBe(0);
  });

  it.each<[string, Partial<RuleIntent>, Network]>([
    ["on the port of SSH", { startPort: 22, endPort: 22 }, () => false],
    ["that greets its clients", {}, () => ({ isGreeted: true })],
  ])("connect to a server %s only after a change, so that it bans nobody", (_, rule, network) => {
    const rig = watch("web/http", rule);
    rig.run(10, network);
    const { sent } = rig;
    expect(rig.run(600, network)).toMatchObject({
      state: "unchecked",
      hint: expect.stringContaining("logs"),
    });
    expect(rig.sent).toBe(sent);
    rig.checker.recheck();
    expect(rig.run(6, () => timeout).failing).toEqual(hosts);
  });
});

describe("a failure", () => {
  it.each<[string, string, Network, string[]]>([
    ["of all hosts", "web/http", () => timeout, hosts],
    ["of one host", "web/http", (_, node) => node === "web-2" && timeout, ["web-2"]],
    ["of a group", "data/sql", () => timeout, ["db-1"]],
    [
      "that the only observer left gets from the server",
      "data/sql",
      (one) => (one === "web-1" ? status503 : null),
      ["db-1"],
    ],
    [
      "of one host that the only observer left sees",
      "web/http",
      (one, node) => (one === "db-1" ? node === "web-3" && timeout : null),
      ["web-3"],
    ],
    [
      "that may be the only observer's own",
      "data/sql",
      (one) => (one === "web-1" ? timeout : null),
      ["db-1?"],
    ],
  ])("%s is reported within 8 s, and ends within 3 s", (_, service, ...[network, failing]) => {
    const { run } = watch(service);
    run(10);
    expect(run(8, network)).toMatchObject({ state: "failing", failing });
    expect(run(3)).toMatchObject({ state: "passing", failing: [] });
  });

  it.each<[string, Network]>([
    ["is firewalled", (observer) => observer === "db-1" && timeout],
    ["gets another answer", (observer) => observer === "db-1" && status503],
    ["is dead", (observer) => observer === "db-1" && null],
    ["is too busy", (observer) => observer === "db-1" && { outcome: "skipped" }],
  ])("is not reported if one observer %s", (_, network) => {
    const { run } = watch("web/http");
    run(10);
    for (let second = 0; second < 60; second++) expect(run(1, network).state).toBe("passing");
  });

  it("is not reported if it lasts less than 3 s, whenever it begins", () => {
    const { run } = watch("web/http");
    run(10);
    for (let turn = 0; turn < 20; turn++)
      expect([run(2.5, () => timeout).failing, run(3).failing]).toEqual([[], []]);
  });

  it.each([
    ["ipv4", []],
    ["ipv6", hosts],
  ])("of IPv4 alone, while real clients connect over %s, is reported for %j", (clientFamily, failing) => {
    const intent = sampleIntent();
    intent.wlbs.web!.vips = [...intent.wlbs.web!.vips, "fd77::100/64"];
    const rig = Object.assign(watch("web/http", {}, { intent }), { hasClients: true, clientFamily });
    rig.run(10);
    expect(rig.run(20, (_observer, _node, address) => !address.includes(":") && timeout).failing).toEqual(
      failing,
    );
  });

  it("is not reported on a path that has never worked, which is then tried rarely", () => {
    const rig = watch("data/sql");
    expect(rig.run(20, () => timeout)).toMatchObject({
      state: "unchecked",
      hint: expect.stringContaining("10.77.0.50:5432: no response within 2000 ms"),
    });
    const { sent } = rig;
    expect(rig.run(300, () => timeout).failing).toEqual([]);
    expect(rig.sent - sent).toBeLessThanOrEqual(30);
    expect(rig.run(40).state).toBe("passing");
  });

  it("is disproved by real clients, unless the admin named the observers", () => {
    const failingWith = (rule: Partial<RuleIntent>) => {
      const rig = watch("web/http", rule);
      rig.run(10);
      rig.hasClients = true;
      return rig.run(30, () => timeout).failing;
    };
    expect(failingWith({})).toEqual([]);
    expect(failingWith({ outsideCheck: { ...settings, observers: ["db-1", "db-2"] } })).toEqual(hosts);
  });

  it("is not reported by observers that the rule's sources exclude", () => {
    const { run, paths } = watch("web/http");
    run(10);
    const limited = watch("web/http", { sources: ["192.0.2.0/24"] }, { paths });
    expect(limited.run(30, () => timeout)).toMatchObject({
      failing: [],
      hint: expect.stringContaining("sources exclude"),
    });
  });

  it("is reported after a restart during the outage", () => {
    const { run, paths, checker } = watch("data/sql");
    run(10);
    expect([...paths].sort()).toEqual(pathsOf(checker.target).sort());
    expect(watch("data/sql", {}, { paths }).run(5, () => timeout).failing).toEqual(["db-1"]);
  });

  it("survives a deployment, but not a move to another node", () => {
    const { run, checker, paths } = watch("data/sql");
    run(10);
    run(10, () => timeout);
    const next = new ServiceChecker(targetOf("data/sql"), paths, checker);
    next.follow(["db-1"]);
    expect(next.evidence.summary.state).toBe("failing");
    next.follow(["db-2"]);
    expect(next.evidence).toMatchObject({ summary: { state: "pending" }, failures: [] });
  });

  it("becomes 'not checked' when only released agents are left", () => {
    const rig = watch("data/sql");
    rig.run(10);
    rig.run(10, () => timeout);
    rig.available = () => false;
    expect(rig.run(10).state).toBe("failing");
    expect(rig.run(10)).toMatchObject({
      state: "unchecked",
      hint: expect.stringContaining("Update the agents"),
    });
  });
});

describe("partial faults", () => {
  const passing = (service: string) => {
    const rig = watch(service);
    expect(rig.run(10).state).toBe("passing");
    return rig;
  };

  it("one observer that reaches every host but one shows that host's fault", () => {
    expect(
      passing("web/http").run(10, (observer, node) => observer === "db-1" && node === "web-2" && timeout)
        .failing,
    ).toEqual(["web-2"]);
  });

  it("an observer whose other connections are slow proves nothing", () => {
    expect(
      passing("web/http").run(
        20,
        (observer, node) => observer === "db-1" && (node === "web-2" ? timeout : { ms: 1_000 }),
      ).failing,
    ).toEqual([]);
  });

  it.each([
    ["a third of all", 3, hosts, ["db-1"]],
    ["2 % of all", 50, hosts, []],
    ["one observer's", 2, ["web-1"], []],
  ])("%s handshakes with a group are repeated", (...[, every, observers, failing]) => {
    const { run } = passing("data/sql");
    let count = 0;
    expect(
      run(12, (observer) => observers.includes(observer) && count++ % every === 0 && { ms: 1_000 }).failing,
    ).toEqual(failing);
    expect(run(5).state).toBe("passing");
  });

  it("keeps checking a service that is down, and shows no earlier result", () => {
    const { run, checker } = passing("web/http");
    checker.follow([], hosts);
    expect(checker.attempts).toEqual([]);
    expect(run(10, () => timeout).failing).toEqual([]);
    expect(new Set(checker.attempts.map(({ node, result }) => `${node} ${result.outcome}`))).toEqual(
      new Set(hosts.map((node) => `${node} failed`)),
    );
  });
});
