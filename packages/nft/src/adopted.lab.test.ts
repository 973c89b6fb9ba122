/** Connections that were open before the rules were loaded, on a host that ran without conntrack. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { samplePlane } from "./testing/planes.ts";
import { canBuildSegments, type Machine, Segment, until } from "./testing/segment.ts";

const vips = [
  { address: "10.9.0.100", prefixLength: 24 },
  { address: "fd09::100", prefixLength: 64 },
];
/** More than one command can add. */
const count = 250;

describe.skipIf(!canBuildSegments())("adopted connections", () => {
  let segment: Segment;
  let [host, client] = [] as unknown as [Machine, Machine];

  beforeAll(async () => {
    segment = new Segment();
    [host, client] = [segment.add("one"), segment.add("client")];
    host.run("host-program");
    client.run("client-program");
    await host.ask("connections");
    host.sh("ip addr add 10.9.0.100/24 dev eth0; ip addr add fd09::100/64 dev eth0 nodad");
    for (const { address } of vips) await client.ask("hold", address, 80, count);
    host.sh("ip addr del 10.9.0.100/24 dev eth0; ip addr del fd09::100/64 dev eth0");
    await host.ask("set", samplePlane({ mode: "direct", clusterMac: null, isFront: true, vips }), 10_000);
  });
  afterAll(() => segment.remove());

  test("continue when the client speaks first", async () => {
    await client.ask("sendOnHeld");
    expect(await client.ask("heldAlive")).toBe(2 * count);
  });

  // This is what the host sees when a client reuses its port for a connection to another host.
  test("get no reset once this host no longer has them", async () => {
    const mute =
      "table inet mute { chain out { type filter hook output priority raw; meta l4proto tcp drop; }; }";
    host.sh(`nft '${mute}'; ss -K state established >/dev/null; nft delete table inet mute`);
    expect(await host.ask("connections")).toEqual([]);
    const dropped = () => Number(/packets (\d+)/.exec(host.sh("nft list counter inet bulkhead stray"))?.[1]);
    const before = dropped();
    await client.ask("sendOnHeld");
    await until("the resets to be dropped", () => dropped() >= before + 2 * count);
    expect(Number(client.sh("ss -Htn state established | wc -l"))).toBe(2 * count);
  });
});
