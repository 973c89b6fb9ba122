/** Whole hosts on a network that loses frames, by a manual clock. */
import { heartbeatPresets, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { expect, it, onTestFinished } from "vitest";
import { addressOf, policyOf, secrets, TestCluster } from "../testing/cluster.ts";

const gateway = { gateways: ["192.0.2.254"], heard: [] };

async function start(size: number, change: Partial<WlbsPolicy> = {}) {
  const cluster = new TestCluster();
  onTestFinished(() => cluster[Symbol.dispose]());
  const wlbs = samplePolicy(size, { heartbeat: heartbeatPresets.virtual, ...change });
  const policy = policyOf(wlbs);
  const hosts = await Promise.all(wlbs.hosts.map(({ node }) => cluster.started(node, secrets, policy)));
  await cluster.pass(5_000);
  const first = wlbs.hosts[0]!.node;
  let seed = 57;
  const lose = (sent: number, received = sent) => {
    cluster.segment.loses = (from, to) => {
      seed = (seed * 48_271) % 2_147_483_647;
      return seed % 100 < (from === addressOf(first) ? sent : to === addressOf(first) ? received : 0);
    };
  };
  const serving = () => hosts.map((host) => host.status().ownedCount > 0 || host.status().isDefaultHost);
  const places = () => hosts.map((host) => host.status().linkLoss?.place);
  return { cluster, hosts, first, policy, lose, serving, places };
}

it.each<[string, number, number, Partial<WlbsPolicy>]>([
  ["both ways", 20, 20, { heartbeatTransport: "unicast" }],
  ["only when it sends", 20, 0, { heartbeatTransport: "unicast" }],
  ["only when it receives", 0, 20, {}],
  ["with the heartbeat for physical servers", 20, 20, { heartbeat: heartbeatPresets.metal }],
  ["under the majority rule", 20, 20, { partition: "majority" }],
  ["half of the time", 50, 50, {}],
])(
  "a host that loses frames %s hands over, stays out, and returns after the repair",
  async (...[, sent, received, change]) => {
    const { cluster, lose, serving } = await start(3, change);
    lose(sent, received);
    await cluster.pass(12_000);
    for (let second = 0; second < 40; second += 1) {
      expect(serving()[0], `after ${second} s`).toBe(false);
      await cluster.pass(1_000);
    }
    lose(0);
    await cluster.pass(15_000);
    expect(serving()).toEqual([false, true, true]);
    await cluster.pass(30_000);
    expect(serving()).toEqual([true, true, true]);
  },
);

it("1 % loss and a gap of a second change nothing", async () => {
  const { cluster, hosts, lose } = await start(3, { heartbeatTransport: "unicast" });
  const { epoch } = hosts[0]!.status();
  for (const percent of [1, 100, 1]) {
    lose(percent);
    await cluster.pass(percent === 1 ? 60_000 : 1_000);
  }
  expect(hosts[0]!.status().epoch).toBe(epoch);
});

it("two hosts need a third machine to tell whose link is at fault", async () => {
  const { cluster, lose, serving, places } = await start(2);
  lose(20);
  await cluster.pass(12_000);
  expect([serving(), places()]).toEqual([
    [true, true],
    ["path", "path"],
  ]);
  cluster.neighbors = gateway;
  await cluster.pass(12_000);
  expect([serving(), places()]).toEqual([
    [false, true],
    ["own", "path"],
  ]);
});

it("a host with a bad link serves when no other is left", async () => {
  const { cluster, hosts, lose, serving } = await start(3);
  lose(20);
  await cluster.pass(12_000);
  for (const host of hosts.slice(1)) host.freeze();
  await cluster.pass(8_000);
  expect(serving()[0]).toBe(true);
});

it("a host that returns takes nothing until it has received a frame", async () => {
  const { cluster, hosts, first, policy } = await start(2);
  hosts[0]!.freeze();
  cluster.neighbors = gateway;
  const booted = await cluster.during(cluster.started(first, secrets, policy), 60_000);
  expect(booted.status()).toMatchObject({
    ownedCount: 0,
    cause: expect.stringContaining("received nothing"),
  });
  cluster.neighbors = { ...gateway, heard: gateway.gateways };
  await cluster.pass(8_000);
  expect(booted.status().state).toBe("converged");
});
