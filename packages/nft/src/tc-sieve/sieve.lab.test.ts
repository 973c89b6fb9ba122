/** The sieve at tc on a real kernel, with no more rights than the agent's unit gives. */
import { type Affinity, bucketOf, type DataPlane, MARK, type Observation } from "@bulkhead/core/wlbs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { planeRule, planeTable, samplePlane } from "../testing/planes.ts";
import { canBuildSegments, type Place, Segment, until } from "../testing/segment.ts";

const [vip, otherVip] = ["10.9.0.100", "10.9.0.101"];
const ofUnit = ["net_admin", "bpf", "dac_override", "net_bind_service"];

interface Syn {
  address: string;
  port: number;
  to: string;
  toPort: number;
  fragment: number;
}

const hex = (number: number, bytes: number) => number.toString(16).padStart(2 * bytes, "0");
const addressHex = (address: string) => Buffer.from(address.split(".").map(Number)).toString("hex");

/** From 200 clients of a net that nobody has a route to. */
const syns = (change: Partial<Syn> = {}): Syn[] =>
  Array.from({ length: 200 }, (_, n) => ({
    address: `172.16.${n}.${1 + ((n * 7) % 250)}`,
    port: 1024 + n * 301,
    to: vip,
    toPort: 80,
    fragment: 0x4000,
    ...change,
  }));

const isKept = (bucket: number) => bucket % 8 === 3;
const eighth = planeTable((bucket) => (isKept(bucket) ? MARK.owned : MARK.foreign));
const foreignOf = (all: Syn[], affinity: Affinity = "none") =>
  all.filter((syn) => !isKept(bucketOf(affinity, syn, samplePlane().hashSeed))).length;

describe.skipIf(!canBuildSegments())("the sieve at tc", () => {
  let segment: Segment;
  let client: Place;
  let host: Place;
  let generation = 0;

  const put = (change: Partial<DataPlane> = {}) =>
    host.ask(
      "set",
      samplePlane({
        generation: ++generation,
        longestLeaseMs: 60_000,
        dedicatedIp: host.ipv4,
        tables: [eighth],
        ...change,
      }),
      60_000,
    );
  const traffic = async () => (await host.ask<Observation>("counters")).traffic;
  const filters = () => host.sh("tc filter show dev eth0 ingress");
  const droppedAtTc = () =>
    Number(/clsact.*\n.*dropped (\d+)/.exec(host.sh("tc -s qdisc show dev eth0"))?.[1] ?? 0);

  function send(all: Syn[]): void {
    const packets = all.map(
      ({ address, port, to, toPort, fragment }) =>
        `450000280001${hex(fragment, 2)}40060000${addressHex(address)}${addressHex(to)}${hex(port, 2)}${hex(toPort, 2)}00000001000000005002ffff00000000`,
    );
    const program = `socket(S, PF_INET, SOCK_RAW, 255) or die $!; send(S, pack("H*", $_), 0, pack_sockaddr_in(0, unpack("x16 a4", pack("H*", $_)))) or die $! for @ARGV`;
    client.sh(`perl -MSocket -e '${program}' ${packets.join(" ")}`);
  }

  /** What the host counts for these, and how many of them tc drops. */
  async function outcome(all: Syn[]) {
    const [atTc, before] = [droppedAtTc(), await traffic()];
    send(all);
    const now = await traffic();
    return {
      accepted: now.acceptedPackets - before.acceptedPackets,
      foreign: now.foreignPackets - before.foreignPackets,
      bytes: now.foreignBytes - before.foreignBytes,
      atTc: droppedAtTc() - atTc,
    };
  }
  const sieved = (foreign: number) => ({
    accepted: 200 - foreign,
    foreign,
    bytes: 40 * foreign,
    atTc: foreign,
  });
  const leftToNft = (foreign: number) => ({ ...sieved(foreign), atTc: 0 });
  const works = () =>
    until("the sieve to drop", async () => {
      expect(await host.ask("leftOut")).toEqual([]);
      return (await outcome(syns())).atTc === foreignOf(syns());
    });

  beforeAll(() => {
    segment = new Segment();
    [client, host] = [segment.add("client"), segment.add("sieving")];
    for (const address of [vip, otherVip])
      client.sh(`ip neigh add ${address} lladdr ${samplePlane().clusterMac} dev eth0`);
    host.run("host-program", { may: ofUnit });
  });
  afterAll(() => segment.remove());

  test("leaves the card of a host alone that keeps many buckets", async () => {
    await put({ tables: [planeTable((bucket) => (bucket % 4 === 3 ? MARK.owned : MARK.foreign))] });
    await traffic();
    expect(host.sh("tc qdisc show dev eth0")).not.toContain("clsact");
  });

  test("starts behind a firewall that lets nothing in, on a card whose frames are smaller than an order", async () => {
    host.sh(
      `ip link set eth0 mtu 1280; nft 'table inet wall { chain in { type filter hook input priority 0; policy drop; iif lo accept; }; }'`,
    );
    await put();
    await works();
  });

  test.each(["none", "single", "network"] as const)(
    "drops and counts what core calls foreign, affinity %s",
    async (affinity) => {
      await put({ rules: [planeRule({ affinity })] });
      expect(await outcome(syns())).toEqual(sieved(foreignOf(syns(), affinity)));
    },
  );

  test("counts for each rule and virtual IP, also when the rules change places", async () => {
    const vips = [vip, otherVip].map((address) => ({ address, prefixLength: 24 }));
    const rules = [
      planeRule({ name: "one" }),
      planeRule({ name: "range", startPort: 8000, endPort: 8100, affinity: "single" }),
    ];
    const [one, range] = [foreignOf(syns()), foreignOf(syns(), "single")];
    await put({ vips, rules });
    send(syns());
    await put({ vips, rules: rules.toReversed() });
    for (const toPort of [8000, 8100])
      expect(await outcome(syns({ to: otherVip, toPort }))).toEqual(sieved(range));
    const seen = await traffic();
    expect(seen.rules.map(({ foreignPackets }) => foreignPackets)).toEqual([2 * range, one]);
    expect(seen.vips.map(({ foreignPackets }) => foreignPackets)).toEqual([one, 2 * range]);
    for (const toPort of [79, 81, 7999, 8101]) expect((await outcome(syns({ toPort }))).atTc).toBe(0);
  });

  test("leaves to nft what may be a fragment, what drains, and clients that a host may remember", async () => {
    await put();
    expect(await outcome(syns({ fragment: 0 }))).toEqual(leftToNft(foreignOf(syns())));
    await put({ tables: [planeTable((bucket) => (isKept(bucket) ? MARK.draining : MARK.foreign))] });
    expect((await outcome(syns())).atTc).toBe(foreignOf(syns()));
    await put({ rules: [planeRule({ affinity: "single", sticky: { timeoutMin: 1, elsewhere: [] } })] });
    expect((await outcome(syns())).atTc).toBe(0);
  });

  test("lets the buckets of a lost host pass as soon as the install has ended", async () => {
    await put();
    await put({ tables: [planeTable(() => MARK.owned)] });
    expect(await outcome(syns())).toEqual(sieved(0));
  });

  test("comes back when somebody has removed it", async () => {
    await put();
    host.sh("tc qdisc del dev eth0 clsact");
    expect(await outcome(syns())).toEqual(leftToNft(foreignOf(syns())));
    await works();
  });

  test("stops dropping by itself when the agent is gone, and the next agent removes it", async () => {
    host.kill();
    await until("the order to be too old", () => {
      const before = droppedAtTc();
      send(syns());
      return droppedAtTc() === before;
    });
    expect(filters()).toContain("bulkhead_sieve");
    host.run("host-program", { may: ofUnit });
    await put({ tables: [planeTable(() => MARK.owned)] });
    expect(filters()).toBe("");
    await host.ask("set", null, 0);
    expect(host.sh("tc qdisc show dev eth0")).not.toContain("clsact");
  });

  test("leaves the qdisc and the filters of others", async () => {
    host.sh(`tc qdisc add dev eth0 clsact; tc filter add dev eth0 ingress bpf bytecode '1,6 0 0 0'`);
    const before = filters();
    await put();
    await works();
    await host.ask("set", null, 0);
    expect(filters()).toBe(before);
    host.sh("tc qdisc del dev eth0 clsact");
  });

  test("is left out, with the cause, where its orders cannot go out", async () => {
    host.sh(
      `nft 'table inet wall { chain out { type filter hook output priority 0; ip daddr 224.0.0.1 drop; }; }'`,
    );
    await host.ask("restart");
    await put();
    await expect
      .poll(() => host.ask("leftOut"), { timeout: 15_000 })
      .toEqual([expect.stringContaining("firewall")]);
    expect(await outcome(syns())).toEqual(leftToNft(foreignOf(syns())));
    await host.ask("set", null, 0);
  });

  test("is left out, with the cure, under the unit of an older install script", async () => {
    host.kill();
    host.run("host-program", { may: ofUnit.filter((name) => name !== "bpf") });
    await put();
    expect(await outcome(syns())).toEqual(leftToNft(foreignOf(syns())));
    expect(await host.ask("leftOut")).toEqual(["the agent lacks CAP_BPF; run the install script again"]);
    expect(host.sh("tc qdisc show dev eth0")).not.toContain("clsact");
  });
});
