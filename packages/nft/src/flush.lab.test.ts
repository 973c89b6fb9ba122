/** `nft flush ruleset` breaks no connection. No agent runs here, so the rules stay missing until the test repairs them. */
import { clusterMacOf } from "@bulkhead/core/fleet";
import { BUCKET_COUNT, type DataPlane, type DeliveryMode, MARK } from "@bulkhead/core/wlbs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { planeTable, samplePlane, shareOf } from "./testing/planes.ts";
import { canBuildSegments, type Machine, Segment, until } from "./testing/segment.ts";

const [vip4, vip6] = ["10.9.0.100", "fd09::100"];
const vips = [
  { address: vip4, prefixLength: 24 },
  { address: vip6, prefixLength: 64 },
];
const owners = Uint8Array.from({ length: BUCKET_COUNT }, (_, bucket) => 1 + (bucket % 2));
const leaseMs = 60_000;

const stop = "nft flush ruleset";
const reload = `nft 'flush ruleset; table inet filter { chain in { type filter hook input priority 0; policy drop;
  ct state established,related accept; iif lo accept; meta l4proto icmpv6 accept; tcp dport 80 accept; }; }'`;

describe.skipIf(!canBuildSegments())("a flushed ruleset", () => {
  let segment: Segment;
  let [front, other, client] = [] as unknown as [Machine, Machine, Machine];
  let generation = 0;
  const planes = new Map<Machine, DataPlane>();
  const repair = (host: Machine): Promise<boolean> => host.ask("set", planes.get(host), leaseMs);

  async function install(mode: DeliveryMode): Promise<void> {
    for (const host of [other, front]) {
      const isFront = mode === "direct" && host === front;
      const plane = samplePlane({
        generation: ++generation,
        longestLeaseMs: leaseMs,
        hostId: host.number,
        dedicatedIp: host.ipv4,
        mode,
        clusterMac: clusterMacOf(mode, vip4),
        vips,
        isFront,
        ...(isFront && { repeatsAnnouncement: true }),
        peers: [front, other].map(({ number, mac }) => ({ hostId: number, mac })),
        tables: [{ ...shareOf(host.number, 2), owners: isFront ? owners : null }],
      });
      planes.set(host, plane);
      await repair(host);
    }
    client.sh("ip neigh flush all");
  }

  beforeAll(() => {
    segment = new Segment();
    [front, other, client] = [segment.add("front"), segment.add("other"), segment.add("client")];
    for (const host of [front, other]) host.run("host-program");
    client.run("client-program");
  });
  afterAll(() => segment.remove());

  test.each([
    ["direct", "front", reload],
    ["direct", "front", stop],
    ["direct", "other", stop],
    ["multicast", "other", reload],
    ["unicast", "other", stop],
    ["igmp", "front", stop],
  ] as const)("%s mode, on the %s host (%#)", async (mode, name, flush) => {
    const host = name === "front" ? front : other;
    await client.ask("drop");
    await install(mode);
    for (const vip of [vip4, vip6]) await client.ask("hold", vip, 80, 15);
    host.sh(flush);
    // The worst case: the router asks for the address right now, and this host answers with its own MAC.
    for (const vip of [vip4, vip6])
      client.sh(`ip neigh replace ${vip} dev eth0 lladdr ${host.mac} nud reachable`);
    await client.ask("sendOnHeld");
    // These connections begin without the rules, and must not end up on the wrong host.
    await client.ask("beginHolding", [vip4, vip6], 80, 5);
    expect(await repair(host)).toBe(true);
    const mac = clusterMacOf(mode, vip4) ?? front.mac;
    await until("an announcement", async () => {
      // The agent's periodic check.
      await repair(front);
      return [vip4, vip6].every((vip) => client.sh(`ip neigh show to ${vip}`).includes(mac));
    });
    expect(await client.ask("heldAlive")).toBe(40);
  });

  test("the guard's tables are the oldest, so a flush closes the guard before it removes the filter", async () => {
    await install("direct");
    expect(front.sh("nft list tables").match(/\w+(?= bulkhead)/g)).toEqual([
      "ip",
      "ip6",
      "arp",
      "inet",
      "netdev",
    ]);
  });

  test("the guard also stops a draining host's strays, while only the ingress table is left", async () => {
    await client.ask("drop");
    await install("multicast");
    const drained = planeTable((bucket) => (owners[bucket] === front.number ? MARK.owned : MARK.draining));
    planes.set(front, { ...(planes.get(front) as DataPlane), generation: ++generation, tables: [drained] });
    await repair(front);
    for (const vip of [vip4, vip6]) await client.ask("hold", vip, 80, 15);
    front.sh("for family in ip ip6 arp inet; do nft delete table $family bulkhead; done");
    await client.ask("sendOnHeld");
    front.sh(stop);
    await repair(front);
    expect(await client.ask("heldAlive")).toBe(30);
  });

  test("a saved ruleset still loads", () => {
    front.sh("(echo flush ruleset; nft list ruleset) | nft -f -");
  });

  test("the guard passes redirected and marked connections", async () => {
    await install("direct");
    front.sh(`nft 'table inet theirs {
      chain pre { type nat hook prerouting priority -100; tcp dport 8000 redirect to :80; }
      chain in { type filter hook input priority 1000; meta mark set 0; tcp dport 443 meta mark set 7;
        tcp dport 80 meta mark set 0x40000000; }; }'`);
    for (const vip of [vip4, vip6])
      for (const port of [443, 8000])
        expect(await client.ask("dial", vip, port, { count: 2 })).toEqual({ front: 2 });
  });

  test("the guard expires, and its removal leaves other policies alone", async () => {
    const guarded = (): string[] | undefined =>
      front
        .sh("ip xfrm policy")
        .match(/(?<=dst )[^/]+/g)
        ?.sort();
    await install("direct");
    expect(front.sh("ip -s xfrm policy")).toContain("hard 60(sec)");
    front.sh("ip xfrm policy add dst 192.0.2.1 dir in action block");
    expect(guarded()).toEqual([vip4, "192.0.2.1", vip6]);
    await front.ask("restart");
    await front.ask("set", null, 0);
    expect(guarded()).toEqual(["192.0.2.1"]);
  });
});
