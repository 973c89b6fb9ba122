/** A standby's own programs connect to the virtual IP, with real packets in each kind of delivery. */
import { type DataPlane, MARK } from "@bulkhead/core/wlbs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { planeRule, planeTable, samplePlane } from "./testing/planes.ts";
import { canBuildSegments, type Machine, Segment } from "./testing/segment.ts";

const [vip4, vip6] = ["10.9.0.100", "fd09::100"];
const rules = [
  planeRule({ forwardLocal: true }),
  planeRule({ name: "dns", startPort: 53, endPort: 53, protocol: "udp", forwardLocal: true }),
  planeRule({ name: "tls", startPort: 443, endPort: 443 }),
];

describe.skipIf(!canBuildSegments())("local clients", () => {
  let segment: Segment;
  let hosts: Machine[];
  /** Programs on the first two hosts. In direct mode, the first is the front host. */
  let programs: Machine[] = [];
  let generation = 0;

  async function install(delivery: Partial<DataPlane>, marks: number[]): Promise<void> {
    for (const [index, host] of hosts.entries()) {
      const plane = samplePlane({
        ...delivery,
        generation: ++generation,
        hostId: index + 1,
        vips: [
          { address: vip4, prefixLength: 24 },
          { address: vip6, prefixLength: 64 },
        ],
        dedicatedIp: host.ipv4,
        rules,
        tables: [planeTable(() => marks[index]!)],
        isFront: delivery.mode === "direct" && index === 0,
        peers: hosts.map(({ mac }, peer) => ({ hostId: peer + 1, mac })),
        peerAddresses: hosts.filter((other) => other !== host).map(({ ipv4 }) => ipv4),
        longestLeaseMs: 60_000,
      });
      await host.ask("set", plane, 60_000);
      // The serving host must be able to resolve the standby's address on its own.
      host.forgetMachines();
    }
  }
  const thirdServes = [MARK.foreign, MARK.foreign, MARK.owned];

  beforeAll(async () => {
    segment = new Segment();
    hosts = ["one", "two", "three"].map((name) => segment.add(name));
    programs = hosts.slice(0, 2).map((host) => host.twin());
    for (const program of programs) program.run("client-program");
    for (const host of hosts) {
      host.sh("sysctl -qw net.ipv4.conf.all.rp_filter=1");
      host.run("host-program");
    }
    await install({}, thirdServes);
    for (const host of hosts) await host.ask("answerDatagrams", [vip4, vip6]);
  });
  afterAll(() => {
    for (const program of programs) program.kill();
    segment.remove();
  });

  describe.each([
    { mode: "multicast" },
    { mode: "unicast", clusterMac: "02:bf:0a:09:00:64" },
    { mode: "direct", clusterMac: null },
  ] as const)("in $mode mode", (delivery) => {
    test.each([vip4, vip6])(
      "reach the host that serves %s, and keep their connections when it drains",
      async (vip) => {
        await install(delivery, thirdServes);
        for (const program of programs) {
          await program.ask("drop");
          expect(await program.ask("hold", vip, 80, 3)).toEqual({ three: 3 });
          expect(await program.ask("ask", vip, 53, { size: 1_200, count: 2 })).toEqual({ three: 2 });
        }
        await install(delivery, [MARK.owned, MARK.foreign, MARK.draining]);
        for (const program of programs) {
          expect(await program.ask("dial", vip, 80, { count: 3 })).toEqual({ one: 3 });
          expect(await program.ask("heldAlive")).toBe(3);
        }
      },
    );
  });

  test.each([
    [vip4, "127.0.0.1"],
    [vip6, "::1"],
  ])("stay on their host for other rules of %s, and as probes", async (vip, loopback) => {
    await install({}, thirdServes);
    expect(await hosts[1]!.ask("dial", vip, 443)).toBe("two");
    expect(await hosts[1]!.ask("dial", vip, 80, loopback)).toBe("two");
  });

  test("are forwarded even if the port is published by DNAT on their host", async () => {
    await install({}, thirdServes);
    const host = hosts[1]!;
    host.sh(
      `nft 'add table ip docker; add chain ip docker out { type nat hook output priority -100; }; add rule ip docker out tcp dport 80 dnat to ${host.ipv4}:443'`,
    );
    expect(await host.ask("dial", vip4, 80)).toBe("three");
  });
});
