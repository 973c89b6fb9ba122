/** Upgrading from the release that loaded an eBPF filter. The released code from git history installs that filter. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type DataPlane, MARK, type Observation } from "@bulkhead/core/wlbs";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { planeTable, samplePlane } from "./testing/planes.ts";
import { canBuildSegments, type Machine, Segment, until } from "./testing/segment.ts";

const release = "a9e8127b";
const checkout = fileURLToPath(new URL("../../..", import.meta.url));
/** False in a shallow clone. */
const hasRelease = spawnSync("git", ["-C", checkout, "cat-file", "-e", `${release}^{commit}`]).status === 0;

const vip = "10.9.0.100";
const synCount = 200;

/** The released packages import each other, but use this checkout's third-party packages. */
function extractRelease(directory: string): void {
  const names = ["core", "net", "nft"];
  const archive = `git -C "$1" archive ${release} ${names.map((name) => `packages/${name}`).join(" ")} | tar -x -C "$2"`;
  execFileSync("sh", ["-c", archive, "-", checkout, directory]);
  symlinkSync(join(checkout, "node_modules"), join(directory, "node_modules"));
  const scope = join(directory, "packages/node_modules/@bulkhead");
  mkdirSync(scope, { recursive: true });
  for (const name of names) symlinkSync(`../../${name}`, join(scope, name));
}

describe.skipIf(!hasRelease || !canBuildSegments())("the tc filter of a released agent", () => {
  let released: string;
  let segment: Segment;
  let client: Machine;
  let host: Machine;

  const install = (change: Partial<DataPlane> = {}) =>
    host.ask(
      "set",
      samplePlane({
        longestLeaseMs: 60_000,
        dedicatedIp: host.ipv4,
        tables: [planeTable(() => MARK.owned)],
        ...change,
      }),
      60_000,
    );
  const acceptedPackets = async () => (await host.ask<Observation>("counters")).traffic.acceptedPackets;
  const droppedAtTc = () =>
    Number(/ffff:.*\n.*dropped (\d+)/.exec(host.sh("tc -s qdisc show dev eth0"))?.[1] ?? 0);
  const tcState = () =>
    host.sh("tc qdisc show dev eth0; tc filter show dev eth0 ingress; tc filter show dev eth0 egress");

  /** Sends SYNs to port 80 with "don't fragment", each from a different address that the host has no route to. */
  function sendSyns(): void {
    const packet = `pack("H24 C4 a4 H*", "450000280001400040060000", 172, 16, $_, 1, $vip, "0400005000000001000000005002ffff00000000")`;
    client.sh(
      `perl -MSocket -e '$vip = inet_aton("${vip}"); socket(S, PF_INET, SOCK_RAW, 255) or die $!; send(S, ${packet}, 0, pack_sockaddr_in(0, $vip)) or die $! for 1..${synCount}'`,
    );
  }

  /** Runs the released backend until its filter drops packets, then replaces it with the current one, without CAP_BPF. */
  async function update(): Promise<void> {
    host.run(join(released, "packages/nft/src/testing/host-program"));
    await install({ tables: [planeTable((bucket) => (bucket % 8 === 0 ? MARK.owned : MARK.foreign))] });
    await until("the released filter to drop", async () => {
      // Reading the counters also renews the filter's 3 s timeout.
      await acceptedPackets();
      sendSyns();
      return droppedAtTc() > 0;
    });
    host.kill();
    host.run("host-program", { may: ["net_admin", "dac_override", "net_bind_service"] });
  }

  beforeAll(() => {
    released = mkdtempSync(join(tmpdir(), "bulkhead-release-"));
    extractRelease(released);
  });
  afterAll(() => rmSync(released, { recursive: true }));
  beforeEach(() => {
    segment = new Segment();
    // The released test program loads the filter only on a host with this name.
    [client, host] = [segment.add("client"), segment.add("sieving")];
    client.sh(`ip neigh add ${vip} lladdr ${samplePlane().clusterMac} dev eth0`);
  });
  afterEach(() => segment.remove());

  test("drops no client that the updated host owns", async () => {
    const original = tcState();
    await update();
    await install();
    const before = await acceptedPackets();
    sendSyns();
    expect((await acceptedPackets()) - before).toBe(synCount);
    expect(tcState()).toBe(original);
    expect(await host.ask("leftOut")).toEqual([]);
  });

  test("is removed at uninstall", async () => {
    const original = tcState();
    await update();
    await host.ask("set", null, 0);
    expect(tcState()).toBe(original);
  });

  test("is removed from the previous interface", { tags: "long" }, async () => {
    const original = tcState();
    await update();
    host.sh("ip link add eth1 up type veth peer name eth2");
    await install({ interface: "eth1" });
    expect(tcState()).toBe(original);
  });

  const passAll = "bpf bytecode '1,6 0 0 0'";
  const otherFilters = [
    ["clsact", "ingress protocol ip pref 65000 handle 1"],
    ["clsact", "egress"],
    ["ingress", "ingress"],
  ];
  test.each(otherFilters)(
    "leaves another program's filter alone: qdisc %s, %s",
    { tags: "long" },
    async (qdisc, position) => {
      host.sh(`tc qdisc add dev eth0 ${qdisc} && tc filter add dev eth0 ${position} ${passAll}`);
      const original = tcState();
      await update();
      await install();
      expect(tcState()).toBe(original);
    },
  );

  test("is not confused with another program's filter that has the same priority and handle", {
    tags: "long",
  }, async () => {
    host.sh(
      `tc qdisc add dev eth0 clsact && tc filter add dev eth0 ingress protocol ip pref 65000 handle 0xb01c ${passAll}`,
    );
    const original = tcState();
    host.run("host-program");
    await install();
    await host.ask("set", null, 0);
    expect(tcState()).toBe(original);
  });
});
