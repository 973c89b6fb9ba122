/** A host without clients rarely reads the kernel, and still notices the next client in time. */
import { expect, test, vi } from "vitest";
import { connectionTo, TestCluster } from "./testing/cluster.ts";

const noClients = {
  attempts: 0,
  accepts: 0,
  refusals: 0,
  closes: 0,
  requests: 0,
  replies: 0,
  misaddressed: 0,
};

async function restingHost(cluster: TestCluster) {
  const host = await cluster.started("web-1");
  await cluster.started("web-2");
  await cluster.pass(40_000);
  const [counts, samples] = [vi.spyOn(host.kernel, "connections"), vi.spyOn(host.kernel, "counters")];
  const isAtRest = (): unknown => (samples.mock.lastCall as unknown[] | undefined)?.[0];
  return { host, counts, isAtRest };
}

test("counts connections once a minute, which finds a client that the counters have missed", async () => {
  using cluster = new TestCluster();
  const { host, counts, isAtRest } = await restingHost(cluster);
  await cluster.pass(60_000);
  expect([counts.mock.calls.length, isAtRest()]).toEqual([1, true]);
  host.kernel.open = [connectionTo(80, 61_000)];
  await cluster.pass(60_000);
  expect([host.status().openConnections, isAtRest()]).toEqual([1, false]);
});

test.each([
  ["a rule", { clients: { web: { ...noClients, attempts: 1 } } }, {}],
  ["a port without a rule", {}, { acceptedPackets: 3 }],
])(
  "counts a client of %s at the next sample, and keeps counting while it stays",
  async (_, seen, traffic) => {
    using cluster = new TestCluster();
    const { host, isAtRest } = await restingHost(cluster);
    const { kernel } = host;
    Object.assign(kernel, { seen: { ...kernel.seen, ...seen }, traffic: { ...kernel.traffic, ...traffic } });
    kernel.open = [connectionTo(80)];
    await cluster.pass(1_000);
    expect(host.status().openConnections).toBe(1);
    await cluster.pass(40_000);
    expect(isAtRest()).toBe(false);
    kernel.open = [];
    await cluster.pass(1_000);
    expect(host.status().openConnections).toBe(0);
  },
);

test("a drain counts at once, and an address conflict shows as soon as with clients", async () => {
  using cluster = new TestCluster();
  const { host } = await restingHost(cluster);
  host.kernel.seen = { ...host.kernel.seen, claims: [{ vip: "192.0.2.100", mac: "02:00:00:00:00:99" }] };
  await cluster.pass(2_500);
  expect(host.status().findings.map(({ kind }) => kind)).toContain("duplicate-vip");
  host.kernel.open = [connectionTo(80, 61_000)];
  await host.module.command("wlbs.drainstop", {});
  await cluster.pass(3_000);
  expect(host.status()).toMatchObject({ state: "draining", drain: { openConnections: 1 } });
});
