/** The WLBS module with a fake kernel and network. The lab tests cover real ones. */
import { secretReference } from "@bulkhead/core/secrets";
import { BUCKET_COUNT } from "@bulkhead/core/wlbs";
import { describe, expect, test } from "vitest";
import {
  addressOf,
  connectionTo,
  newKey,
  nodePolicy,
  oldKey,
  otherSecrets,
  policyOf,
  secrets,
  TestCluster,
  type TestHost,
} from "./testing/cluster.ts";

async function pair(cluster: TestCluster): Promise<[TestHost, TestHost]> {
  const hosts: [TestHost, TestHost] = [await cluster.started("web-1"), await cluster.started("web-2")];
  await cluster.pass(4_000);
  return hosts;
}

const ruleOf = (host: TestHost, name: string) => host.status().rules.find((rule) => rule.name === name);

test("two hosts share all buckets without overlap and keep their leases alive", async () => {
  using cluster = new TestCluster();
  const [first, second] = await pair(cluster);
  expect([first.status().state, second.status().state]).toEqual(["converged", "converged"]);
  expect(new Set([...first.kernel.owned, ...second.kernel.owned]).size).toBe(BUCKET_COUNT);
  expect(first.kernel.owned.length + second.kernel.owned.length).toBe(BUCKET_COUNT);
  expect(first.kernel.leaseAlive).toBe(true);
  expect(first.status()).toMatchObject({ leaseAlive: true, isDefaultHost: true, hostId: 1 });
});

test("a frozen agent's lease expires before its peer owns everything", async () => {
  using cluster = new TestCluster();
  const [first, second] = await pair(cluster);
  first.freeze();
  for (let passed = 0; second.kernel.owned.length < BUCKET_COUNT; passed += 10) {
    expect(passed).toBeLessThan(5_000);
    await cluster.pass(10);
  }
  expect(first.kernel.leaseAlive).toBe(false);
  expect(first.kernel.owned.length).toBeGreaterThan(0);
});

test("an install that the kernel rejects is reported and retried", async () => {
  using cluster = new TestCluster();
  const [, second] = await pair(cluster);
  second.kernel.failNext = "nft rejected the ruleset: no memory";
  cluster.segment.cut.add("192.0.2.1");
  for (let passed = 0; second.status().lastError === null && passed < 5_000; passed += 10)
    await cluster.pass(10);
  expect(second.status().lastError).toContain("no memory");
  await cluster.pass(8_000);
  expect(second.status().lastError).toBeNull();
  expect(ruleOf(second, "web")?.ownedCount).toBe(BUCKET_COUNT);
});

test("flushed tables are restored at the next renewal", async () => {
  using cluster = new TestCluster();
  const [first] = await pair(cluster);
  first.kernel.isDamaged = true;
  await cluster.pass(300);
  expect(first.kernel.isDamaged).toBe(false);
  expect(first.warnings.join()).toContain("restored the data plane");
});

test("the status includes traffic, connections, probe frames and address conflicts", async () => {
  using cluster = new TestCluster();
  const [first] = await pair(cluster);
  first.kernel.open = [connectionTo(80), connectionTo(443), connectionTo(443, 40_001), connectionTo(9)];
  first.kernel.traffic = { ...first.kernel.traffic, acceptedPackets: 7 };
  first.kernel.seen = {
    clients: {},
    probesHeardFrom: ["192.0.2.2"],
    claims: [{ vip: "192.0.2.100", mac: "02:00:00:00:00:99" }],
    sticky: [],
  };
  await cluster.pass(2_500);
  expect(first.status()).toMatchObject({ openConnections: 4, traffic: { acceptedPackets: 7 } });
  expect([ruleOf(first, "web")?.openConnections, ruleOf(first, "shop")?.openConnections]).toEqual([1, 2]);
  expect(first.status().findings.map(({ kind }) => kind)).toContain("duplicate-vip");
  expect(first.status().members[1]).toMatchObject({ hostId: 2, probeHeard: true, hearsMe: true });
});

test("probe frames are sent to the cluster MAC once a second", async () => {
  using cluster = new TestCluster();
  await pair(cluster);
  const before = cluster.segment.probes.length;
  await cluster.pass(5_000);
  expect(cluster.segment.probes.length - before).toBe(10);
  expect(cluster.segment.probes.at(-1)).toMatchObject({ port: 2505 });
});

test("a link that goes down is reported", async () => {
  using cluster = new TestCluster();
  const [first] = await pair(cluster);
  first.link.up = false;
  cluster.segment.cut.add("192.0.2.1");
  await cluster.pass(3_000);
  expect(first.status().findings.map(({ kind }) => kind)).toContain("media-disconnected");
});

describe("invalid heartbeats only increment a counter", () => {
  test("with another key", async () => {
    using cluster = new TestCluster();
    const first = await cluster.started("web-1");
    await cluster.started("web-2", otherSecrets);
    await cluster.pass(4_000);
    expect(first.status().members.filter(({ isMember }) => isMember)).toHaveLength(1);
    expect(first.warnings.join()).toContain("invalid signature");
    expect(first.status().rejectedBeats["bad-signature"]).toBeGreaterThan(10);
    expect(first.warnings).toHaveLength(1);
  });

  test.each([
    { what: "replayed", reason: "replayed", change: (bytes: Uint8Array) => bytes },
    { what: "truncated", reason: "bad-signature", change: (bytes: Uint8Array) => bytes.subarray(0, -1) },
    { what: "header only", reason: "too-short", change: (bytes: Uint8Array) => bytes.subarray(0, 20) },
    { what: "oversized", reason: "too-long", change: () => new Uint8Array(1_350) },
    { what: "wrong version", reason: "wrong-version", change: (bytes: Uint8Array) => changed(bytes, 4) },
    {
      what: "wrong magic number",
      reason: "not-a-heartbeat",
      change: (bytes: Uint8Array) => changed(bytes, 0),
    },
    { what: "with an unknown key", reason: "unknown-key", change: (bytes: Uint8Array) => changed(bytes, 9) },
    { what: "forged", reason: "bad-signature", change: (bytes: Uint8Array) => changed(bytes, 40) },
    { what: "a forged repeat", reason: "bad-signature", change: (bytes: Uint8Array) => changed(bytes, 20) },
  ])("$what", async ({ reason, change }) => {
    using cluster = new TestCluster();
    const [first] = await pair(cluster);
    const recorded =
      cluster.segment.sent.findLast(({ from }) => from === "192.0.2.2")?.bytes ?? new Uint8Array();
    const stranger = await cluster.segment.open({
      group: "239.255.2.100",
      port: 2504,
      address: "192.0.2.66",
      onDatagram() {},
      onBroken() {},
    });
    const before = first.status();
    stranger.send(change(recorded));
    await cluster.pass(2_000);
    expect(first.status().rejectedBeats).toEqual({ [reason]: 1 });
    expect(first.status()).toMatchObject({
      epoch: before.epoch,
      convergenceCount: before.convergenceCount,
      ownedCount: before.ownedCount,
    });
  });

  test("from another cluster", async () => {
    using cluster = new TestCluster();
    const first = await cluster.started("web-1");
    await cluster.started("web-2", secrets, policyOf({ cluster: "shop" }));
    await cluster.pass(4_000);
    expect(first.status().members.filter(({ isMember }) => isMember)).toHaveLength(1);
    expect(first.status().rejectedBeats["other-cluster"]).toBeGreaterThan(10);
  });

  test.each([{}, { heartbeatTransport: "unicast" }] as const)(
    "but a host that starts with a wrong clock joins, with %j",
    async (change) => {
      using cluster = new TestCluster();
      const first = await cluster.started("web-1", secrets, policyOf(change));
      const second = cluster.host("web-2");
      second.skew.ms = 45_000;
      await second.module.apply(policyOf(change), secrets);
      await cluster.pass(4_000);
      expect(first.status().members.filter(({ isMember }) => isMember)).toHaveLength(2);
      for (const host of [first, second])
        expect(host.status()).toMatchObject({ rejectedBeats: {}, findings: [] });
      expect(first.kernel.current?.resets).toEqual({ sparedKeys: [], unruled: true });
    },
  );

  test("from a host with a wrong clock that gets no challenge, whose skew is reported", async () => {
    using cluster = new TestCluster();
    const first = await cluster.started("web-1");
    const second = cluster.host("web-2");
    second.skew.ms = 45_000;
    cluster.segment.loses = (from) => from === addressOf("web-1");
    await second.module.apply(nodePolicy, secrets);
    await cluster.pass(4_000);
    expect(first.status().rejectedBeats["stale"]).toBeGreaterThan(5);
    expect(first.status().findings.map(({ kind }) => kind)).toContain("clock-skew");
    expect(JSON.stringify(first.status().findings)).toContain("45.0 s ahead");
  });

  test("a clock that jumps by an hour changes nothing in a running cluster", async () => {
    using cluster = new TestCluster();
    const [first, second] = await pair(cluster);
    const { epoch } = first.status();
    second.skew.ms = 3_600_000;
    await cluster.pass(20_000);
    expect(first.status()).toMatchObject({ epoch, rejectedBeats: {} });
    expect(second.status()).toMatchObject({ epoch, rejectedBeats: {} });
  });
});

test("keys rotate host by host without a gap", async () => {
  using cluster = new TestCluster();
  const hosts = await pair(cluster);
  const before = hosts.map((host) => host.status().convergenceCount);
  for (const heartbeatKeys of [[oldKey, newKey], [newKey, oldKey], [newKey]]) {
    for (const host of hosts) {
      await host.module.apply(nodePolicy, { heartbeatKeys });
      await cluster.pass(2_000);
    }
  }
  expect(hosts.map((host) => host.status().convergenceCount)).toEqual(before);
  expect(hosts.map((host) => host.status().rejectedBeats)).toEqual([{}, {}]);
});

describe("health probes", () => {
  const probe = {
    check: { kind: "tcp" as const, port: 80 },
    periodMs: 500,
    timeoutMs: 500,
    rise: 2,
    fall: 2,
    whenAllFail: "serve" as const,
  };
  const { wlbs } = nodePolicy as Extract<typeof nodePolicy, { service: "wlbs" }>;
  const probed = policyOf({
    rules: wlbs.rules.map((rule) => (rule.name === "web" ? { ...rule, probe } : rule)),
  });

  test("only the script gets the value of a named secret", async () => {
    using cluster = new TestCluster();
    const check = { kind: "script" as const, command: "/bin/check", args: [secretReference("key@1")] };
    const policy = policyOf({ rules: wlbs.rules.map((rule) => ({ ...rule, probe: { ...probe, check } })) });
    const host = await cluster.started("web-1", { ...secrets, named: { "key@1": "Invented" } }, policy);
    await cluster.pass(1_000);
    expect(cluster.lastCheck).toMatchObject({ args: ["Invented"] });
    const params = JSON.stringify(await host.module.command("wlbs.params", {}));
    expect(params).toContain(secretReference("key@1"));
  });

  test("a failing probe moves its rule off this host only", async () => {
    using cluster = new TestCluster();
    const first = await cluster.started("web-1", secrets, probed);
    const second = await cluster.started("web-2", secrets, probed);
    await cluster.pass(4_000);
    expect(ruleOf(second, "web")).toMatchObject({ health: "healthy", ownedCount: BUCKET_COUNT / 2 });
    second.service.outcome = { ok: false, text: "connection refused", refused: true };
    await cluster.pass(4_000);
    expect(ruleOf(second, "web")).toMatchObject({
      health: "failing",
      healthText: "connection refused",
      ownedCount: 0,
    });
    expect(ruleOf(second, "shop")).toMatchObject({ health: "none", ownedCount: BUCKET_COUNT / 2 });
    expect(ruleOf(first, "web")).toMatchObject({ health: "healthy", ownedCount: BUCKET_COUNT });
    second.service.outcome = { ok: true, text: "connection accepted", refused: false };
    await cluster.pass(4_000);
    expect(ruleOf(second, "web")).toMatchObject({ health: "healthy", ownedCount: BUCKET_COUNT / 2 });
    // The failure stays in the report until the next policy.
    expect(second.status().probeFailures).toContainEqual({ rule: "web", text: "connection refused" });
    await second.module.apply(probed, secrets);
    expect(second.status().probeFailures).toBeUndefined();
  });
});

test("a planned exit hands over first, so the peer owns everything while the agent is down", async () => {
  using cluster = new TestCluster();
  const [first, second] = await pair(cluster);
  first.kernel.open = [connectionTo(80)];
  const ending = first.module.stop({ keepDataPlane: true });
  await cluster.pass(700);
  await ending;
  expect(second.kernel.owned).toHaveLength(BUCKET_COUNT);
  expect(first.kernel).toMatchObject({ removals: 0, isClosed: true });
  const again = await cluster.started("web-1");
  await cluster.pass(4_000);
  expect(again.status().state).toBe("converged");
});

test("a planned exit waits for a peer that is rejoining, and hands over to it", async () => {
  using cluster = new TestCluster();
  const [first, second] = await pair(cluster);
  await cluster.during(first.module.stop({ keepDataPlane: true }), 300);
  const again = await cluster.started("web-1");
  await cluster.pass(250);
  expect(again.status().state).toBe("converging");
  const ownedAtExit = second.module.stop({ keepDataPlane: true }).then(() => again.kernel.owned.length);
  expect(await cluster.during(ownedAtExit, 2_000)).toBe(BUCKET_COUNT);
});

test("a release removes everything, even without a prior policy", async () => {
  using cluster = new TestCluster();
  const fresh = cluster.host("web-1");
  await fresh.module.stop({ keepDataPlane: false });
  expect(fresh.kernel.removals).toBe(1);
  const [first, second] = await pair(cluster);
  await cluster.during(first.module.stop({ keepDataPlane: false }), 1_000);
  expect(first.kernel.current).toBeNull();
  expect(second.kernel.owned).toHaveLength(BUCKET_COUNT);
});

describe("a policy that cannot be applied is rejected with a fix", () => {
  const none = { service: "none" as const, wall: nodePolicy.wall };
  test.each([
    { name: "another service", policy: none, given: secrets, message: "policy for none" },
    { name: "no key", policy: nodePolicy, given: {}, message: "no heartbeat key" },
  ])("$name", async ({ policy, given, message }) => {
    using cluster = new TestCluster();
    await expect(cluster.host("web-1").module.apply(policy, given)).rejects.toThrow(message);
  });

  test("an unlisted node or a missing dedicated IP", async () => {
    using cluster = new TestCluster();
    await expect(cluster.started("web-9")).rejects.toThrow("does not list web-9");
    const host = cluster.host("web-1");
    host.link.lacksAddress = true;
    await expect(host.module.apply(nodePolicy, secrets)).rejects.toThrow("has the dedicated IP 192.0.2.1");
    host.link.lacksAddress = false;
    await host.module.apply(nodePolicy, secrets);
    await cluster.pass(3_000);
    expect(host.status().state).toBe("converged");
  });
});

function changed(bytes: Uint8Array, at: number): Uint8Array {
  const copy = Uint8Array.from(bytes);
  copy[at] = (copy[at] ?? 0) ^ 1;
  return copy;
}

test("a drain does not finish, and reports no count, while connections cannot be counted", async () => {
  using cluster = new TestCluster();
  const [first] = await pair(cluster);
  first.kernel.connections = () => Promise.reject(new Error("conntrack is missing"));
  expect((await first.module.command("wlbs.drainstop", {})).message).not.toContain("0 are open");
  await cluster.pass(10_000);
  expect(first.status()).toMatchObject({
    state: "draining",
    isCountUnknown: true,
    lastError: expect.stringContaining("conntrack is missing"),
  });
  first.kernel.connections = async () => [];
  await cluster.pass(3_000);
  expect(first.status()).toMatchObject({ state: "stopped", lastError: null });
});

describe("a shutdown", () => {
  const shutdown = "wlbs.shutdown" as Parameters<TestHost["module"]["command"]>[0];

  async function stateAfterBoot(cluster: TestCluster, host: TestHost): Promise<string> {
    await cluster.during(host.module.stop({ keepDataPlane: true }), 3_000);
    const booted = await cluster.started("web-1");
    await cluster.pass(4_000);
    return booted.status().state;
  }

  test("drains the host, which serves again after the reboot", async () => {
    using cluster = new TestCluster();
    const [first, second] = await pair(cluster);
    first.kernel.open = [connectionTo(80)];
    expect(await first.module.command(shutdown, {})).toMatchObject({ code: "ok" });
    await cluster.pass(4_000);
    expect([first.status().state, second.kernel.owned.length]).toEqual(["draining", BUCKET_COUNT]);
    first.kernel.open = [];
    await cluster.pass(3_000);
    expect(first.status().state).toBe("stopped");
    expect(await stateAfterBoot(cluster, first)).toBe("converged");
  });

  test.each([
    { when: "before it", verbs: ["wlbs.stop", shutdown] },
    { when: "during it", verbs: [shutdown, "wlbs.stop"] },
    { when: "with a drain during it", verbs: [shutdown, "wlbs.drainstop"] },
  ] as const)("leaves a host stopped if the admin stopped it $when", async ({ verbs }) => {
    using cluster = new TestCluster();
    const [first] = await pair(cluster);
    for (const verb of verbs) await first.module.command(verb, {});
    await cluster.pass(4_000);
    expect(await stateAfterBoot(cluster, first)).toBe("stopped");
  });

  test("does not drain the last serving host", async () => {
    using cluster = new TestCluster();
    const [first, second] = await pair(cluster);
    second.kernel.open = [connectionTo(80)];
    await second.module.command("wlbs.drainstop", {});
    await cluster.pass(2_000);
    expect(await first.module.command(shutdown, {})).toMatchObject({ code: "refused" });
    expect(first.status().state).toBe("converged");
  });
});

test("a host needs LRO off in direct mode until it is released, even while its agent restarts", async () => {
  using cluster = new TestCluster();
  const direct = policyOf({ mode: "direct", clusterMac: null });
  const host = await cluster.started("web-1", secrets, direct);
  expect(cluster.offloadUses).toContain("eth0");
  await cluster.pass(4_000);
  await cluster.during(host.module.stop({ keepDataPlane: true }), 4_000);
  expect(cluster.offloadUses).not.toContain(null);
  await cluster.during(cluster.host("web-1").module.stop({ keepDataPlane: false }), 4_000);
  expect(cluster.offloadUses.at(-1)).toBeNull();
  await cluster.started("web-2");
  expect(cluster.offloadUses.at(-1)).toBeNull();
});
