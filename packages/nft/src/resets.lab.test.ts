/** Host one takes over from host two, which is cut off, and from host three, which drains. */
import { connectionKey, type DataPlane, MARK, type Observation, rollCall } from "@bulkhead/core/wlbs";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { planeRule, planeTable, samplePlane } from "./testing/planes.ts";
import { canBuildSegments, type Machine, Segment } from "./testing/segment.ts";

const [vip4, vip6] = ["10.9.0.100", "fd09::100"];
const everyBucket = Array.from({ length: 4096 }, (_, bucket) => bucket);
const tables = (mark: number, change = {}) => [planeTable(() => mark, change)];
const untracked = (hook: string) =>
  `chain ${hook} { type filter hook ${hook} priority raw; meta l4proto tcp notrack; };`;
const addNotrack = `nft 'table inet admin { ${untracked("prerouting")} ${untracked("output")} }'`;
let generation = 0;

describe.skipIf(!canBuildSegments())("a lost host's connections", () => {
  let segment: Segment;
  let client: Machine;
  let one: Machine;
  let two: Machine;
  let three: Machine;

  function put(host: Machine, mark: number, { leaseMs = 60_000, ...change }: Partial<DataPlane> = {}) {
    const plane = samplePlane({
      generation: ++generation,
      longestLeaseMs: 60_000,
      hostId: host.number,
      dedicatedIp: host.ipv4,
      vips: [
        { address: vip4, prefixLength: 24 },
        { address: vip6, prefixLength: 64 },
      ],
      tables: tables(mark),
      unruled: mark === MARK.owned ? "owned" : "draining",
      ...change,
    });
    return host.ask("set", plane, leaseMs);
  }

  /** Returns the keys of host three's connections. */
  async function connect(vip: string, port = 80): Promise<number[]> {
    await put(one, MARK.foreign);
    for (const host of [two, three]) {
      await put(host, MARK.owned);
      await client.ask("hold", vip, port, 5);
      await put(host, MARK.draining);
    }
    segment.sw("ip link set two nomaster");
    const held = await client.ask<{ owner: string; port: number }[]>("heldPorts");
    const address = vip === vip4 ? client.ipv4 : client.ipv6;
    return held.flatMap(({ owner, port }) =>
      owner === "three" ? connectionKey(null, { address, port }, samplePlane().hashSeed) : [],
    );
  }

  const resets = (sparedKeys: number[], unruled = true) => ({ resets: { sparedKeys, unruled } });
  const reset = (limitMs = 5_000) => client.ask("heldReset", limitMs);

  beforeAll(() => {
    segment = new Segment();
    [client, one, two, three] = ["client", "one", "two", "three"].map((name) => segment.add(name)) as [
      Machine,
      Machine,
      Machine,
      Machine,
    ];
    client.run("client-program");
    for (const host of [one, two, three]) host.run("host-program");
  });
  afterEach(async () => {
    segment.sw("ip link set two master sw0");
    await client.ask("drop");
  });
  afterAll(() => segment.remove());

  test.each([
    [vip4, 80],
    [vip6, 80],
    [vip4, 443],
  ])("to %s port %i are reset, but not the listed ones in the same buckets", async (vip, port) => {
    await put(one, MARK.owned, resets(await connect(vip, port)));
    expect(await reset()).toEqual({ two: 5 });
    expect(await client.ask("heldAlive")).toBe(5);
    expect((await one.ask<Observation>("counters")).clients["web"]?.refusals).toBe(0);
  });

  test.each([
    [vip4, "server", 20_001],
    [vip6, "server", 20_002],
    [vip4, "client", 20_003],
    [vip6, "client", 20_004],
  ])("to %s are reset if the %s closed one from the same port to this host", async (vip, first, from) => {
    for (const host of [two, three]) await put(host, MARK.foreign);
    await put(one, MARK.owned);
    await client.ask("holdFrom", vip, 80, from);
    await client.ask("closeHeld", first);
    await put(one, MARK.foreign);
    await put(two, MARK.owned);
    await client.ask("holdFrom", vip, 80, from);
    segment.sw("ip link set two nomaster");
    await put(one, MARK.owned, resets([]));
    expect(await reset()).toEqual({ two: 1 });
  });

  test("are not reset without the decision, in spared buckets, or without a lease", async () => {
    await connect(vip4);
    await put(one, MARK.owned);
    expect(await reset(250)).toEqual({});
    await put(one, MARK.owned, { ...resets([]), tables: tables(MARK.owned, { spared: everyBucket }) });
    expect(await reset(250)).toEqual({});
    await put(one, MARK.foreign, { leaseMs: 0 });
    await put(one, MARK.owned, { ...resets([]), leaseMs: 0 });
    expect(await reset(700)).toEqual({});
  });

  test("a rule that keeps clients spares a client's connections together", async () => {
    await connect(vip4);
    const rule = planeRule({ affinity: "single", keepsClients: true });
    const key = connectionKey(rule, { address: client.ipv4, port: 0 }, samplePlane().hashSeed);
    await put(one, MARK.owned, { ...resets([key]), rules: [rule] });
    expect(await reset(300)).toEqual({});
  });

  test("a host keeps its own connections that conntrack has never seen", async () => {
    for (const host of [two, three]) await put(host, MARK.foreign);
    await put(one, MARK.owned, resets([]));
    one.sh(addNotrack);
    await client.ask("hold", vip4, 443, 5);
    one.sh("nft 'delete table inet admin; flush set inet bulkhead untracked_ports'");
    expect(await client.ask("heldAlive")).toBe(5);
  });

  test.each([vip4, vip6])("to %s are reset under notrack too", async (vip) => {
    const keys = await connect(vip);
    one.sh(addNotrack);
    await put(one, MARK.owned, resets(keys));
    expect(await reset()).toEqual({ two: 5 });
    expect(await client.ask("heldAlive")).toBe(5);
    one.sh("nft delete table inet admin");
  });

  test("an invalid packet doesn't reset a connection that DNAT redirects", async () => {
    for (const host of [two, three]) await put(host, MARK.foreign);
    await put(one, MARK.owned, resets([]));
    const redirect = `chain pre { type nat hook prerouting priority dstnat; tcp dport 8443 dnat to ${one.ipv4}:443; };`;
    one.sh(`nft 'table ip docker { ${redirect} }'`);
    await client.ask("hold", vip4, 8443, 5);
    // Conntrack rejects half of these sequence numbers, and the stack would answer them with a valid reset.
    const garble =
      "chain out { type filter hook postrouting priority 300; tcp dport 8443 tcp sequence set numgen random mod 0xffffffff; };";
    client.sh(`nft 'table ip garble { ${garble} }'`);
    expect(await reset(300)).toEqual({});
    client.sh("nft delete table ip garble");
    expect(await client.ask("heldAlive")).toBe(5);
    one.sh("nft delete table ip docker");
  });

  test("the rules answer a roll call without an agent", async () => {
    await put(three, MARK.foreign);
    const program = `
      const socket = require("dgram").createSocket("udp4");
      socket.on("message", (bytes, from) => (console.log(from.address, bytes.toString("hex")), process.exit()));
      socket.bind(2504, () => socket.send(Buffer.from("${Buffer.from(rollCall.request, "latin1").toString("hex")}", "hex"), 2504, "${three.ipv4}"));
      setTimeout(process.exit, 3000);`;
    expect(client.sh(`${process.execPath} -e '${program}'`).trim()).toBe(
      `${three.ipv4} ${Buffer.from(rollCall.answer, "latin1").toString("hex")}`,
    );
  });
});
