/** The clients' view of simulated hosts: one host across similar rules, sessions across ports, and the first probe. */

import type { Probe } from "@bulkhead/core/probes";
import type { PortRule } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { afterEach, describe, expect, test } from "vitest";
import type { Flow } from "./sim-kernel.ts";
import { WlbsLab } from "./wlbs-lab.ts";

const probe: Probe = {
  check: { kind: "tcp", port: 21 },
  periodMs: 1000,
  timeoutMs: 500,
  rise: 2,
  fall: 2,
  whenAllFail: "serve",
};
const rule = (name: string, port: number, more: Partial<PortRule> = {}): PortRule =>
  sampleRule(3, { name, startPort: port, endPort: port, affinity: "single", ...more });
const ftp = rule("ftp", 21, { morePorts: [{ startPort: 20_000, endPort: 20_999 }], probe });
const everybody = ["web-1", "web-2", "web-3"];

let lab: WlbsLab;
afterEach(() => expect(lab.violations).toEqual([]));

function start(rules: PortRule[], probeMs = 5): void {
  lab = new WlbsLab({ seed: 1, hosts: 3, steady: true, policy: { rules } });
  for (const host of lab.hosts) host.probeMs = probeMs;
  lab.bootAll();
  lab.run(4000);
}

function apply(rules: PortRule[]): void {
  lab.usePolicy({ ...lab.policy, rules });
  for (const host of lab.hosts) host.givePolicy(lab.policy);
}

/** The hosts that answer a new connection of this client to a port. */
const answering = (flow: Flow, port: number): string =>
  lab.hosts
    .filter(({ kernel }) => kernel.takesNew({ ...flow, port }, lab.clock.now()))
    .map(({ node }) => node)
    .join();
const clients = (): Flow[] => Array.from({ length: 60 }, () => lab.nextFlow(21));
const serving = (port: number): string[] =>
  [...new Set(clients().map((flow) => answering(flow, port)))].filter(Boolean).sort();

/** Opens a connection for each client, and returns the hosts that accepted them. */
function connect(flows: readonly Flow[]): string[] {
  return flows.map((flow) => {
    const node = answering(flow, flow.port);
    lab.host(node).kernel.open(flow, lab.clock.now());
    return node;
  });
}

test("similar rules share a table again after their tables have diverged", () => {
  start([rule("control", 21, { probe }), rule("data", 20)]);
  const flows = clients();
  for (const step of [
    () => lab.host("web-2").probe("control", false),
    () => lab.host("web-1").command("stop"),
    () => lab.host("web-2").probe("control", true),
    () => lab.host("web-3").ruleCommand("drain", { vip: null, port: 20 }),
    () => lab.host("web-1").command("start"),
    () => lab.host("web-3").ruleCommand("enable", { vip: null, port: 20 }),
  ]) {
    step();
    lab.run(2000);
  }
  expect(serving(21)).toEqual(everybody);
  expect(flows.map((flow) => answering(flow, 20))).toEqual(flows.map((flow) => answering(flow, 21)));
});

describe.each([0, 1])("sessions on a port list, with extended affinity of %i min", (affinityTimeoutMin) => {
  const rules = [{ ...ftp, affinityTimeoutMin }];

  test("stay on a draining host, and later connections do not keep the drain from finishing", () => {
    start(rules);
    const flows = clients();
    const hosts = connect(flows);
    const { kernel } = lab.host("web-3");
    lab.host("web-3").command("drainstop");
    lab.run(8000);
    expect(flows.map((flow) => answering(flow, 20_500))).toEqual(hosts);
    expect(serving(21)).toEqual(["web-1", "web-2"]);
    const later = flows.map((flow) => ({ ...flow, id: flow.id + 1000, port: 20_500 }));
    expect(connect(later)).toEqual(hosts);
    for (const { id } of flows) kernel.flows.delete(id);
    lab.run(1200);
    expect(new Set(flows.map((flow) => answering(flow, 21)))).toEqual(new Set(["web-1", "web-2"]));
    kernel.flows.clear();
    lab.until(() => kernel.plane === null, "the drain ends", 4000);
  });

  test("are not taken by a new owner that has missed the old owner's release", () => {
    start(rules);
    const flows = clients();
    const hosts = connect(flows);
    lab.network.setCuts([["web-3", "web-2"]]);
    lab.host("web-3").command("drainstop");
    // web-2 learns from web-1 that all hosts have released their buckets.
    lab.until(() => lab.host("web-2").state.standing.view?.order === "commit", "the commit");
    lab.run(50);
    expect(flows.map((flow) => answering(flow, 20_500))).toEqual(hosts);
    lab.network.setCuts([]);
    lab.until(() => lab.isConverged(everybody), "the takeover", 2 * lab.policy.heartbeat.periodMs);
    expect(flows.map((flow) => answering(flow, 20_500))).toEqual(hosts);
  });

  test("do not delay the takeover from a host that fails after a release that the new owner has missed", () => {
    start(rules);
    connect(clients());
    lab.network.setCuts([["web-3", "web-2"]]);
    lab.host("web-3").command("drainstop");
    lab.until(() => lab.host("web-2").state.standing.view?.order === "commit", "the commit");
    lab.host("web-3").crash();
    const { periodMs, tolerance } = lab.policy.heartbeat;
    lab.until(() => lab.isConverged(["web-1", "web-2"]), "the takeover", periodMs * (tolerance + 1));
  });

  test("stay where they are when a host returns and takes buckets", () => {
    start(rules);
    lab.host("web-2").probe("ftp", false);
    lab.run(2000);
    const flows = clients();
    const hosts = connect(flows);
    lab.host("web-2").probe("ftp", true);
    lab.run(8000);
    expect(serving(21)).toEqual(everybody);
    expect(flows.map((flow) => answering(flow, 20_500))).toEqual(hosts);
  });

  test("leave a host whose probe fails", () => {
    start(rules);
    const flows = clients();
    connect(flows);
    lab.host("web-2").probe("ftp", false);
    lab.run(2000);
    expect(new Set(flows.map((flow) => answering(flow, 20_500)))).toEqual(new Set(["web-1", "web-3"]));
  });
});

describe("the first probe", () => {
  /** All hosts that answer on the port at any time within `ms`. */
  function servingWithin(ms: number, port: number): string[] {
    const seen = new Set<string>();
    for (let passed = 0; passed < ms; passed += 20) {
      lab.run(20);
      for (const node of serving(port)) seen.add(node);
    }
    return [...seen].sort();
  }

  test("delays a booting cluster, even if whenAllFail is serve", () => {
    start([ftp], 5000);
    expect(serving(21)).toEqual([]);
    lab.run(2000);
    expect(serving(21)).toEqual(everybody);
  });

  test("delays a host that is started, and one failure keeps it out", () => {
    start([ftp]);
    const host = lab.host("web-2");
    host.command("stop");
    lab.run(2000);
    host.probeMs = 1000;
    host.failing.add("ftp");
    host.command("start");
    expect(servingWithin(2000, 21)).toEqual(["web-1", "web-3"]);
    host.probe("ftp", true);
    expect(servingWithin(500, 21)).toEqual(everybody);
  });

  test("keeps a new rule off hosts where it is pending or failing", () => {
    start([ftp]);
    lab.host("web-1").failing.add("mail");
    lab.host("web-2").probeMs = 5000;
    // Until the rule takes effect, its port belongs to the default host.
    apply([ftp, rule("mail", 25, { probe })]);
    lab.until(() => lab.host("web-1").kernel.plane?.rules.length === 2, "the rule is in effect");
    expect(servingWithin(1000, 25)).toEqual(["web-3"]);
  });

  test.each([
    ["serve", everybody],
    ["stop", []],
  ] as const)("follows whenAllFail: %s once it has failed on every host", (whenAllFail, expected) => {
    start([ftp]);
    for (const host of lab.hosts) host.failing.add("mail");
    apply([ftp, rule("mail", 25, { probe: { ...probe, whenAllFail } })]);
    lab.run(1000);
    expect(serving(25)).toEqual(expected);
  });

  test("does not affect serving hosts when a probe is added or changed", () => {
    start([rule("mail", 25)]);
    const flows = clients();
    const before = flows.map((flow) => answering(flow, 25));
    for (const host of lab.hosts) host.probeMs = 60_000;
    for (const periodMs of [1000, 2000]) {
      apply([rule("mail", 25, { probe: { ...probe, periodMs } })]);
      for (let step = 0; step < 25; step += 1) {
        lab.run(20);
        expect(flows.map((flow) => answering(flow, 25))).toEqual(before);
      }
    }
  });
});
