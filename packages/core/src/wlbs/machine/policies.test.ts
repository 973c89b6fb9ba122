/** When a new policy takes effect: which buckets move, which are released, and which hosts must rejoin. */
import { expect, test } from "vitest";
import type { Probe } from "../../probes/index.ts";
import { statusOf } from "../query/status.ts";
import { type Machine, Machines } from "../testing/machines.ts";
import { samplePolicy, sampleRule } from "../testing/sample.ts";
import type { PortRule, WlbsPolicy } from "../types.ts";

const cluster = (change: Partial<WlbsPolicy> = {}) => new Machines(samplePolicy(3, change)).boot();
const deliver = (lab: Machines, policy: WlbsPolicy, hosts: Machine[] = lab.hosts) => {
  for (const host of hosts) lab.tell(host, { kind: "policy", policy, node: host.node, resume: null });
};
const withRule = (change: Partial<PortRule>) => samplePolicy(3, { rules: [sampleRule(3, change)] });

test("new weights move only the difference, and hosts that lose nothing release nothing", () => {
  const lab = cluster();
  const before = lab.host("web-1").installs;
  const weights = [50, 50, 25].map((weight, i) => ({ hostId: i + 1, weight }));
  deliver(lab, withRule({ weights }));
  lab.run(500);
  expect(lab.shares("http")).toEqual({ "web-1": 1639, "web-2": 1638, "web-3": 819 });
  // One install takes the buckets, and one loads the connections that web-3 has announced in them.
  expect(lab.host("web-1").installs - before).toBe(2);
  expect(lab.host("web-3").state.kernel.slots[0]?.draining).toBe(1365 - 819);
  expect(lab.host("web-2").state.journal.history[0]).toMatchObject({ cause: "modified-rules", initiator: 0 });
});

test("a new affinity releases all buckets first, since clients map to different ones", () => {
  const lab = cluster();
  deliver(lab, withRule({ affinity: "single" }));
  lab.run(500);
  for (const { state } of lab.hosts) {
    expect((state.kernel.slots[0]?.draining ?? 0) + (state.kernel.slots[0]?.owned ?? 0)).toBe(4096);
  }
  expect(lab.hosts.map(({ plane }) => plane?.rules[0]?.affinity)).toEqual(["single", "single", "single"]);
});

test("parameter changes are distinguished from rule changes, and a policy waits for the last host", () => {
  const lab = cluster();
  const policy = samplePolicy(3, { filterIcmp: true });
  deliver(lab, policy, lab.hosts.slice(0, 2));
  lab.run(2000);
  expect(lab.hosts.map(({ plane }) => plane?.answersEcho)).toEqual([true, true, true]);
  deliver(lab, policy, lab.hosts.slice(2));
  lab.run(500);
  expect(lab.hosts.map(({ plane }) => plane?.answersEcho)).toEqual([true, false, false]);
  expect(lab.host("web-3").state.journal.history[0]).toMatchObject({ cause: "modified-parameters" });
});

test("single mode gives all buckets to the highest-priority host, and to the next one when it leaves", () => {
  const priorities = [3, 1, 2].map((priority, i) => ({ hostId: i + 1, priority }));
  const lab = cluster({ rules: [sampleRule(3, { mode: "single", priorities })] });
  expect(lab.shares("http")).toEqual({ "web-2": 4096 });
  lab.command("web-2", "drainstop");
  expect(lab.run(500).shares("http")).toEqual({ "web-3": 4096 });
  lab.rule("web-3", "disable", 80);
  expect(lab.run(500).shares("http")).toEqual({ "web-1": 4096 });
});

test("a new rule reuses the table of a rule with the same shares", () => {
  const lab = cluster();
  lab.command("web-3", "stop");
  lab.run(500);
  lab.command("web-3", "start");
  lab.run(2000);
  const rules = [sampleRule(3, { name: "https", startPort: 443, endPort: 443 }), sampleRule(3)];
  deliver(lab, samplePolicy(3, { rules }));
  lab.run(500);
  const { slots } = lab.host("web-1").state.tables.distribution;
  expect(slots[0]).toBe(slots[1]);
  expect(lab.shares("https")).toEqual(lab.shares("http"));
});

test("a host with a new host ID joins as a new member, replacing its old entry", () => {
  const lab = cluster();
  const swapped = samplePolicy(3);
  swapped.hosts = swapped.hosts.map((host) => (host.node === "web-3" ? { ...host, hostId: 7 } : host));
  swapped.rules = [sampleRule(3, { weights: [1, 2, 7].map((hostId) => ({ hostId, weight: 50 })) })];
  deliver(lab, swapped);
  expect(lab.host("web-3").state.standing.stage).toBe("joining");
  lab.run(5000);
  expect(lab.host("web-1").state.standing.view?.members.map(({ hostId }) => hostId)).toEqual([1, 2, 7]);
  expect(Object.values(lab.shares("http")).sort()).toEqual([1365, 1365, 1366]);
});

test("a host that moves to another cluster forgets its peers and forms the new cluster", () => {
  const lab = cluster();
  const alone = { ...samplePolicy(1), cluster: "other" };
  alone.hosts = alone.hosts.map((host) => ({ ...host, node: "web-3" }));
  deliver(lab, alone, [lab.host("web-3")]);
  lab.run(5000);
  expect(lab.host("web-3").state.standing.view?.members.length).toBe(1);
  expect(lab.host("web-1").state.standing.view?.members.map(({ hostId }) => hostId)).toEqual([1, 2]);
});

test("a host leaves when the policy drops it, and starts when the policy lists it again", () => {
  const lab = cluster();
  deliver(lab, samplePolicy(2));
  lab.run(2000);
  expect(lab.host("web-3").state.intent.stopReason).toContain("does not list web-3");
  expect(Object.keys(lab.shares("http"))).toEqual(["web-1", "web-2"]);
  deliver(lab, samplePolicy(3));
  lab.run(3000);
  expect(Object.keys(lab.shares("http"))).toEqual(["web-1", "web-2", "web-3"]);
});

test("allowed sources reach every kernel, and no bucket moves", () => {
  const lab = cluster();
  const before = lab.shares("http");
  const sources = ["192.0.2.0/24"];
  deliver(lab, withRule({ sources }));
  lab.run(500);
  expect(lab.hosts.map(({ plane }) => plane?.rules[0]?.sources)).toEqual([sources, sources, sources]);
  expect(lab.shares("http")).toEqual(before);
  expect(lab.hosts.map(({ state }) => state.kernel.slots[0]?.draining)).toEqual([0, 0, 0]);
});

test("the first host reports a new probe's verdict while the cluster still uses the old policy", () => {
  const lab = cluster();
  const canary = lab.host("web-2");
  const check = { kind: "tcp" as const, port: 81 };
  const probe = { check, periodMs: 1000, timeoutMs: 500, rise: 1, fall: 1, whenAllFail: "serve" as const };
  deliver(lab, withRule({ probe }), [canary]);
  lab.run(500);
  expect(statusOf(canary.state, lab.now).rules).toMatchObject([{ health: "unknown" }]);
  lab.tell(canary, { kind: "health", rule: "http", health: "failing", text: "connection refused" });
  lab.run(500);
  expect(statusOf(canary.state, lab.now)).toMatchObject({
    cause: "the new policy takes effect once it reaches web-1, web-3",
    rules: [{ health: "failing", healthText: "connection refused" }],
  });
});

test("a renamed rule has a verdict on the first host, and its failure there moves no clients", () => {
  const probe = { check: { kind: "tcp", port: 80 }, whenAllFail: "stop" } as Probe;
  const lab = cluster({ rules: [sampleRule(3, { probe })] });
  const first = lab.host("web-1");
  const passed = { kind: "health", rule: "http", health: "healthy", text: null } as const;
  for (const host of lab.hosts) lab.tell(host, passed);
  const shares = lab.run(500).shares("http");
  deliver(lab, withRule({ name: "www", probe }), [first]);
  lab.run(100).tell(first, { ...passed, rule: "www", health: "failing" });
  expect(lab.run(500).shares("http")).toEqual(shares);
  expect(statusOf(first.state, 0).pendingRules).toMatchObject([{ name: "www", health: "failing" }]);

  deliver(lab, withRule({ probe }), [first]);
  expect(lab.run(500).shares("http")).toEqual(shares);
  expect(statusOf(first.state, 0)).not.toHaveProperty("pendingRules");
  expect(statusOf(first.state, 0).rules).toMatchObject([{ name: "http", health: "healthy" }]);

  lab.tell(first, { ...passed, unasked: "the script is missing" });
  expect(lab.run(500).shares("http")).toEqual(shares);
  expect(statusOf(first.state, 0).rules).toMatchObject([{ health: "unknown" }]);
});

test("naming a rule's unit never moves or releases a bucket", () => {
  const lab = cluster();
  const before = lab.hosts.map(({ plane }) => plane?.rules);
  deliver(lab, withRule({ unit: "nginx.service" }));
  for (let ms = 0; ms < 500; ms += 1) {
    lab.run(1);
    expect(lab.hosts.map(({ plane }) => plane?.rules)).toEqual(before);
  }
  expect(lab.host("web-1").state.policies.active?.policy.rules[0]?.unit).toBe("nginx.service");
});
