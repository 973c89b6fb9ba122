/**
 * Firewalls that drop every datagram, including replies: the host hears no peers, and only its NIC shows that they
 * exist. It must not serve alongside them. If all hosts are deaf, exactly one serves. Also: networks that drop multicast.
 */

import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { describe, expect, test } from "vitest";
import { policyOf, secrets, TestCluster, type TestHost } from "./testing/cluster.ts";
import { wrong } from "./testing/owners.ts";

/** The time for the set of serving hosts to change, at a detection time of half a second. */
const settledMs = 2_500;

type Row = { count: number } & Pick<WlbsPolicy, "mode" | "partition" | "heartbeatTransport">;

interface Scenario {
  /** The IDs of the hosts that accept new clients. */
  serving(): number[];
  /** Makes exactly these hosts deaf, and returns after a few seconds. */
  deafen(hostIds: readonly number[]): Promise<void>;
}

async function createScenario(cluster: TestCluster, { count, ...settings }: Row): Promise<Scenario> {
  // The fleet file's default heartbeat.
  const sample = samplePolicy(count, { ...settings, heartbeat: { periodMs: 125, tolerance: 4 } });
  cluster.segment.dropsMulticast = settings.heartbeatTransport === "unicast";
  const policy = { ...sample, clusterMac: sample.mode === "direct" ? null : sample.clusterMac };
  const given = policyOf(policy);
  const hosts = await Promise.all(policy.hosts.map(({ node }) => cluster.started(node, secrets, given)));
  await cluster.pass(8_000);
  const serving = (): number[] =>
    hosts.flatMap(({ kernel }, index) => (kernel.leaseAlive && kernel.owned.length > 0 ? [index + 1] : []));
  const deafen: Scenario["deafen"] = async (hostIds) => {
    cluster.segment.firewalls.clear();
    for (const { hostId, dedicatedIp } of policy.hosts)
      if (hostIds.includes(hostId)) cluster.segment.firewalls.set(dedicatedIp, "deaf");
    const lasted = { unowned: 0, twice: 0 };
    for (let passed = 0; passed < settledMs; passed += 25) {
      await cluster.pass(25);
      const { unowned, twice } = wrong(hosts);
      if (unowned > 0) lasted.unowned += 25;
      if (twice > 0) lasted.twice += 25;
    }
    expect(lasted.unowned, "ms for which a bucket had no owner").toBeLessThan(1_000);
    expect(lasted.twice, "ms for which a bucket had two owners").toBeLessThan(100);
    for (let passed = 0; passed < 4_000; passed += 100) {
      await cluster.pass(100);
      expect(wrong(hosts), `${hostIds.join()} deaf, ${passed} ms after it had settled`).toEqual({
        unowned: 0,
        twice: 0,
      });
    }
  };
  return { serving, deafen };
}

const all = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);
const modes: WlbsPolicy["mode"][] = ["unicast", "multicast", "igmp", "direct"];
const serve = "serve" as const;
const usual: Row[] = [
  { count: 3, mode: "direct", partition: serve, heartbeatTransport: "unicast" },
  { count: 2, mode: "multicast", partition: "majority" },
];
const variants: Row[] = [
  ...modes.map((mode) => ({ count: 2, mode, partition: serve })),
  { count: 3, mode: "multicast", partition: serve },
  { count: 3, mode: "multicast", partition: "majority" },
  { count: 5, mode: "multicast", partition: "majority" },
];

test.each(process.env["BULKHEAD_LONG"] === "1" ? [...usual, ...variants] : usual)(
  "$count hosts, $mode, $partition: a deaf host accepts no new clients, and one serves if all are deaf",
  async (row) => {
    using cluster = new TestCluster();
    const { serving, deafen } = await createScenario(cluster, row);
    const allHosts = all(row.count);
    const isMajority = row.partition === "majority";
    await deafen([1]);
    // With two hosts under `majority`, the first serves alone, as after any partition.
    expect(serving()).toEqual(isMajority && row.count === 2 ? [1] : allHosts.slice(1));
    await deafen([]);
    expect(serving()).toEqual(allHosts);
    await deafen(allHosts);
    expect(serving()).toEqual([1]);
    await deafen(allHosts.slice(0, -1));
    expect(serving()).toEqual([isMajority ? 1 : row.count]);
    await deafen([]);
    expect(serving()).toEqual(allHosts);
  },
);

test("a full cluster", { tags: "long", timeout: 240_000 }, async () => {
  using cluster = new TestCluster();
  const { serving, deafen } = await createScenario(cluster, {
    count: 32,
    mode: "multicast",
    partition: "serve",
  });
  await deafen([1]);
  expect(serving()).toEqual(all(32).slice(1));
  await deafen(all(32));
  expect(serving()).toEqual([1]);
});

describe("unicast heartbeats", () => {
  const direct = { mode: "direct", clusterMac: null } as const;
  const overMulticast = (count: number) => policyOf(samplePolicy(count, direct));
  const overUnicast = (count: number) =>
    policyOf(samplePolicy(count, { ...direct, heartbeatTransport: "unicast" }));
  const problems = (hosts: readonly TestHost[]) =>
    hosts.flatMap((host) => host.status().findings.map(({ kind }) => kind));

  async function neverTwice(cluster: TestCluster, hosts: readonly TestHost[], ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) {
      await cluster.pass(100);
      expect(wrong(hosts), `after ${passed} ms`).toEqual({ unowned: 0, twice: 0 });
    }
  }

  test.each([true, false])(
    "a running cluster changes its transport and back, multicast dropped: %s",
    async (isDropped) => {
      using cluster = new TestCluster();
      cluster.segment.dropsMulticast = isDropped;
      const hosts = await Promise.all(
        ["web-1", "web-2"].map((node) => cluster.started(node, secrets, overMulticast(2))),
      );
      await cluster.pass(3_000);
      for (const isUnicast of [true, false, true]) {
        const policy = isUnicast ? overUnicast(2) : overMulticast(2);
        await hosts[0]?.module.apply(policy, secrets);
        await neverTwice(cluster, hosts, 6_500);
        expect(problems(hosts).filter((kind) => kind !== "policy-differs")).toEqual([]);
        await hosts[1]?.module.apply(policy, secrets);
        for (let passed = 0; passed < 1_500; passed += 100) {
          await neverTwice(cluster, hosts, 100);
          if (isUnicast || !isDropped) expect(problems(hosts)).not.toContain("beats-blocked");
        }
      }
      expect(problems(hosts)).toEqual([]);
      const multicastCount = cluster.segment.sent.length;
      await cluster.pass(1_000);
      expect([cluster.segment.sent.length, cluster.segment.probes]).toEqual([multicastCount, []]);
    },
  );

  test("a new host that gets its policy first waits, and a removed one that misses its policy stays a member", async () => {
    using cluster = new TestCluster();
    cluster.segment.dropsMulticast = true;
    const old = await Promise.all(
      ["web-1", "web-2"].map((node) => cluster.started(node, secrets, overUnicast(2))),
    );
    await cluster.pass(3_000);
    const hosts = [...old, await cluster.started("web-3", secrets, overUnicast(3))];
    await neverTwice(cluster, hosts, 6_000);
    for (const host of old) await host.module.apply(overUnicast(3), secrets);
    await cluster.pass(2_000);
    expect(hosts.map(({ kernel }) => kernel.owned.length)).toEqual([1366, 1365, 1365]);
    for (const host of old) await host.module.apply(overUnicast(2), secrets);
    await neverTwice(cluster, hosts, 6_000);
  });
});

test("the failback delay applies after a crash, but not to a new host or to an agent that was restarted", async () => {
  using cluster = new TestCluster();
  const policy = policyOf({ failbackDelayS: 60 });
  await cluster.started("web-1", secrets, policy);
  await cluster.pass(2_000);
  const shareAfterStart = async (): Promise<[TestHost, number]> => {
    const host = await cluster.started("web-2", secrets, policy);
    await cluster.pass(2_000);
    return [host, host.kernel.owned.length];
  };
  const [added, whenNew] = await shareAfterStart();
  await cluster.during(added.module.stop({ keepDataPlane: true }), 2_000);
  const [restarted, afterRestart] = await shareAfterStart();
  await cluster.during(restarted.module.stop({ keepDataPlane: true }), 2_000);
  // An agent that starts and never stops in order.
  cluster.host("web-2");
  const [returned, afterCrash] = await shareAfterStart();
  expect([whenNew, afterRestart, afterCrash]).toEqual([2048, 2048, 0]);
  expect(returned.status()).toMatchObject({
    state: "converged",
    cause: expect.stringMatching(/^failback delay/),
  });
});
