/** When clients move back to a host that returns: never without failback, and otherwise after the failback delay. */
import { describe, expect, test } from "vitest";
import { statusOf } from "../query/status.ts";
import { Machine, Machines } from "../testing/machines.ts";
import { samplePolicy, sampleRule } from "../testing/sample.ts";

const owner = (machines: Machines, rule: string) =>
  Object.entries(machines.shares(rule)).flatMap(([node, owned]) => (owned > 0 ? [node] : []));

const rules = [
  sampleRule(3, { name: "back", startPort: 80, endPort: 80, mode: "single" }),
  sampleRule(3, { name: "stays", startPort: 81, endPort: 81, mode: "single", failback: false }),
];

test("the highest-priority host loses power and restarts", () => {
  const machines = new Machines(samplePolicy(3, { rules })).boot();
  machines.host("web-1").isCut = true;
  machines.run(5_000);
  expect(owner(machines, "stays")).toContain("web-2");
  const fresh = new Machine("web-1", 9_000);
  machines.hosts[0] = fresh;
  machines.tell(fresh, { kind: "policy", policy: machines.policy, node: "web-1", resume: null });
  machines.run(15_000);
  machines.count("web-1", { back: [], stays: [] });
  machines.run(10_000);
  expect([owner(machines, "back"), owner(machines, "stays")]).toEqual([["web-1"], ["web-2"]]);
});

test("the highest-priority host leaves and returns: only the rule with failback moves back", () => {
  const machines = new Machines(samplePolicy(3, { rules })).boot();
  expect([owner(machines, "back"), owner(machines, "stays")]).toEqual([["web-1"], ["web-1"]]);
  machines.command("web-1", "stop");
  machines.run(5_000);
  machines.command("web-1", "start");
  machines.run(10_000);
  expect([owner(machines, "back"), owner(machines, "stays")]).toEqual([["web-1"], ["web-2"]]);
  machines.command("web-2", "stop");
  machines.run(5_000);
  expect(owner(machines, "stays")).toEqual(["web-1"]);
});

describe("failback delay", () => {
  const check = { kind: "tcp", port: 80 } as const;
  const probe = { check, periodMs: 1000, timeoutMs: 500, rise: 2, fall: 3, whenAllFail: "serve" } as const;
  const policy = samplePolicy(3, {
    failbackDelayS: 20,
    rules: [
      sampleRule(3, { name: "one", mode: "single", probe }),
      sampleRule(3, { name: "all", startPort: 81, endPort: 81 }),
    ],
  });
  const serving = (machines: Machines) => ({
    one: owner(machines, "one"),
    all: owner(machines, "all"),
    rest: machines.hosts.flatMap(({ node, plane }) => (plane?.unruled === "owned" ? [node] : [])),
  });
  const usual = { one: ["web-1"], all: ["web-1", "web-2", "web-3"], rest: ["web-1"] };

  /** Cuts these hosts off until the others have taken over, and reboots them one after the other. */
  function afterReboot(...nodes: string[]): Machines {
    const machines = new Machines(policy).boot();
    for (const node of nodes) machines.host(node).isCut = true;
    for (const node of nodes) {
      machines.run(2_000);
      const fresh = new Machine(node, machines.now);
      machines.hosts[machines.hosts.indexOf(machines.host(node))] = fresh;
      machines.tell(fresh, { kind: "policy", policy, node, resume: null, isReturning: true });
    }
    return machines.run(2_000);
  }

  test("a rebooted host is a member at once, and takes clients when the delay is over", () => {
    const machines = afterReboot("web-1").run(17_000);
    expect(serving(machines)).toEqual({ one: ["web-2"], all: ["web-2", "web-3"], rest: ["web-2"] });
    const status = statusOf(machines.host("web-1").state, machines.now);
    expect(status.state).toBe("converged");
    expect((status.failbackAt ?? 0) - machines.now).toBeCloseTo(1_200, -3);
    expect(serving(machines.run(2_000))).toEqual(usual);
  });

  test("start ends the wait", () => {
    const machines = afterReboot("web-1");
    expect(machines.command("web-1", "start")).toBe("ok");
    expect(serving(machines.run(500))).toEqual(usual);
  });

  test("a waiting host takes a rule whose probe fails on the others, and only that rule", () => {
    const machines = afterReboot("web-1");
    for (const node of ["web-2", "web-3"])
      machines.tell(machines.host(node), { kind: "health", rule: "one", health: "failing", text: "refused" });
    expect(serving(machines.run(500))).toEqual({ one: ["web-1"], all: ["web-2", "web-3"], rest: ["web-2"] });
  });

  test("waiting hosts take over from the last other one, and keep their clients when the first delay ends", () => {
    const machines = afterReboot("web-1", "web-2");
    machines.command("web-3", "stop");
    for (let second = 0; second < 22; second += 1)
      expect(serving(machines.run(1_000))).toEqual({ ...usual, all: ["web-1", "web-2"] });
  });

  test("hosts that all reboot do not wait", () => {
    const machines = new Machines(policy);
    for (const host of machines.hosts)
      machines.tell(host, { kind: "policy", policy, node: host.node, resume: null, isReturning: true });
    expect(serving(machines.run(2_000))).toEqual(usual);
    expect(machines.hosts.map(({ state }) => statusOf(state, machines.now).failbackAt)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });
});

describe("a host whose link returns", () => {
  function replugged(): Machines {
    const machines = new Machines(samplePolicy(3, { rules })).boot();
    const host = machines.host("web-1");
    const mac = "02:00:00:00:00:01";
    host.isCut = true;
    machines.tell(host, { kind: "link", up: false, mac });
    machines.run(10_000);
    machines.tell(host, { kind: "link", up: true, mac });
    machines.run(1_200);
    return machines;
  }

  test("leaves the clients on their host, even if its first heartbeats are lost", () => {
    const machines = replugged();
    expect(owner(machines, "stays")).toEqual(["web-2"]);
    machines.host("web-1").isCut = false;
    machines.run(10_000);
    expect([owner(machines, "back"), owner(machines, "stays")]).toEqual([["web-1"], ["web-2"]]);
  });

  test("serves if it hears no other host", () => {
    const machines = replugged();
    machines.run(5_000);
    expect(owner(machines, "stays")).toContain("web-1");
  });
});
