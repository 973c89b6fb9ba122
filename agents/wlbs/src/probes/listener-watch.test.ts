/** A rule without a probe is reported as having no listener only if nothing else can explain the missing socket. */

import type { Listener } from "@bulkhead/core/probes";
import type { ConnectionClassifier, PortRange, PortRule, RuleView } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { systemClock } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { ListenerWatch } from "./listener-watch.ts";

function setUp(change: Partial<PortRule> = {}) {
  const host = {
    sockets: [] as Listener[] | null,
    waiting: [] as string[],
    forwarded: [] as PortRange[] | null,
  };
  const sources = {
    readListeners: async () => host.sockets,
    readUnaccepted: async () => host.waiting,
    readForwardedPorts: async () => host.forwarded,
  };
  const watch = new ListenerWatch(sources, systemClock);
  const use = (rule: Partial<PortRule>): void => {
    const policy = samplePolicy(1);
    const vips = ["10.9.0.100", "10.9.0.101"].map((address) => ({ address, prefixLength: 24 }));
    const base = {
      name: "http",
      startPort: 80,
      endPort: 80,
      protocol: "tcp",
      vip: null,
      probe: null,
    } as const;
    watch.use(
      {
        ...policy,
        vips,
        rules: policy.rules.slice(0, 1).map((old) => ({ ...old, ...base, ...rule })),
      },
      "10.9.0.1",
    );
  };
  use(change);
  const installed = { name: "http", vip: null, protocol: "tcp", startPort: 80, endPort: 80 };
  const sorting = { vips: ["10.9.0.100"], rules: [installed] } as ConnectionClassifier;
  const status = { rules: [{ name: "http", health: "none" } as RuleView] };
  const reported = () => watch.describe(status, () => false).rules[0]?.listener;
  const check = (hasDnat = false) => {
    watch.sampled({ sorting, hasDnat });
    return watch.check(status).then(reported);
  };
  return { host, watch, use, reported, check };
}

const socket = (change: Partial<Listener> = {}): Listener => ({
  protocol: "tcp",
  address: "0.0.0.0",
  port: 80,
  queued: 0,
  ...change,
});

it.each<[string, Partial<Listener>, Partial<PortRule>]>([
  ["listening", {}, {}],
  ["listening", { address: "*" }, {}],
  ["listening", { address: "10.9.0.101" }, {}],
  ["listening", { address: "::" }, { vip: "fd09::100" }],
  ["listening", { protocol: "udp" }, { protocol: "both" }],
  ["listening", { port: 2121 }, { morePorts: [{ startPort: 2000, endPort: 3000 }] }],
  ["none", { address: "127.0.0.1" }, {}],
  ["none", { address: "::" }, {}],
  ["none", {}, { vip: "fd09::100" }],
  ["none", { address: "10.9.0.101" }, { vip: "10.9.0.100" }],
  ["none", { protocol: "udp" }, {}],
  ["none", { port: 81 }, {}],
])("%s with socket %j for rule %j", async (expected, change, rule) => {
  const { host, check } = setUp(rule);
  host.sockets = [socket(change)];
  expect(await check()).toBe(expected);
});

it("does not call a port closed that NAT may forward, unless a socket served it before", async () => {
  const { host, check } = setUp();
  host.forwarded = null;
  expect(await check()).toBe("forwarded");
  host.sockets = [socket()];
  expect(await check()).toBe("listening");
  host.sockets = [];
  expect(await check()).toBe("none");
  expect(await check(true)).toBe("forwarded");
});

it("calls a port closed if NAT forwards only other ports, also right after its container has stopped", async () => {
  const { host, check } = setUp();
  const port = (number: number) => [{ startPort: number, endPort: number }];
  host.forwarded = port(80);
  expect(await check(true)).toBe("forwarded");
  host.sockets = [socket()];
  await check(true);
  Object.assign(host, { sockets: [], forwarded: port(81) });
  expect(await check(true)).toBe("none");
});

it.each([
  ["hangs", ["a", "ab", "abc", "bcd", ""], "listening stalled stalled stalled listening"],
  ["is busy", ["a", "b", "cd", "efg"], "listening listening listening listening"],
  ["is overloaded, but accepts", ["ab", "bcd", "cde", "defg"], "listening listening listening listening"],
])("reports a server that %s", async (_, queues, expected) => {
  const { host, check } = setUp();
  const results = [];
  for (const queue of queues) {
    Object.assign(host, { sockets: [socket({ queued: queue.length })], waiting: queue.split("") });
    results.push(await check());
  }
  expect(results.join(" ")).toBe(expected);
});

it("checks both the ports in effect and those that a rule will move to", async () => {
  const { host, watch, use, check } = setUp();
  host.sockets = [socket()];
  await check();
  use({ startPort: 81, endPort: 81 });
  const view = { name: "http", health: "failing", isProbeOnTrial: true } as RuleView;
  const status = { rules: [view], pendingRules: [view] };
  await watch.check(status);
  expect(watch.describe(status, () => false)).toMatchObject({
    rules: [{ listener: "listening" }],
    pendingRules: [{ listener: "none" }],
  });
});

it("reports nothing about ports that it has not checked", async () => {
  const { host, use, reported, check } = setUp();
  host.sockets = [socket()];
  await check();
  use({ startPort: 81, endPort: 81 });
  expect(reported()).toBe("pending");
  host.sockets = null;
  expect(await check()).toBeUndefined();
});

it.each([
  ["10.9.0.1", true],
  ["0.0.0.0", undefined],
  ["10.9.0.100", undefined],
])("with a passing probe and a socket on %s, reports a wrong address: %s", async (address, expected) => {
  const { host, watch } = setUp({ probe: { check: { kind: "tcp", port: 80 } } as PortRule["probe"] });
  const status = { rules: [{ name: "http", health: "healthy" } as RuleView] };
  host.sockets = [socket({ address })];
  await watch.check(status);
  expect(watch.describe(status, () => false).rules[0]?.isBoundToDedicatedIp).toBe(expected);
});

it.each<[string, number[][], string | undefined]>([
  ["has never had a socket", [[]], "idle"],
  ["has had sockets on changing ports", [[20_001], [], [20_500], []], "idle"],
  ["has lost its only server", [[20_000], [20_000], []], undefined],
])("knows whether a wide range that %s opens on demand", async (_, listings, expected) => {
  const { host, watch, check } = setUp({ startPort: 20_000, endPort: 20_999 });
  for (const ports of listings) {
    host.sockets = ports.map((port) => socket({ port }));
    await check();
  }
  const status = { rules: [{ name: "http", health: "none" } as RuleView] };
  expect(watch.describe(status, () => false).rules[0]?.onDemand).toBe(expected);
});
