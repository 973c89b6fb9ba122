/** Direct mode: a host that may have a connection gets each of its segments exactly once. */
import { BUCKET_COUNT, MARK } from "@bulkhead/core/wlbs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { planeTable, samplePlane } from "./testing/planes.ts";
import { canBuildSegments, type Machine, Segment, sendRaw, until } from "./testing/segment.ts";

const vips = [
  { address: "10.9.0.100", prefixLength: 24 },
  { address: "fd09::100", prefixLength: 64 },
];
const buckets = [...Array(BUCKET_COUNT).keys()];
const drainer = (hostId: number) => ({ hostId, buckets });

/** A bare ACK from port 40000. */
const ackTo = (port: number) => ({
  protocol: 6,
  payload: `9c40${port.toString(16).padStart(4, "0")}00000001000000015010ffff00000000`,
});

const watch = `nft 'add table netdev watch; delete table netdev watch; table netdev watch { chain in {
  type filter hook ingress device eth0 priority 0; meta pkttype host tcp dport 80 counter; meta pkttype host tcp dport 81 counter;
}; }'`;
const counts = (host: Machine): number[] =>
  [...host.sh("nft list table netdev watch").matchAll(/packets (\d+)/g)].map(([, count]) => Number(count));

describe.skipIf(!canBuildSegments())("copies in direct mode", () => {
  let segment: Segment;
  let [front, second, third, client] = [] as unknown as [Machine, Machine, Machine, Machine];
  let generation = 0;

  beforeAll(() => {
    segment = new Segment();
    [front, second, third] = [segment.add("one"), segment.add("two"), segment.add("three")];
    client = segment.add("client");
    front.run("host-program");
  });
  afterAll(() => segment.remove());

  // Host 2 owns every bucket. ID 9 is the former ID of host 3.
  test.each([
    ["no host", { mark: MARK.foreign, drainers: [] }, 0],
    ["another host", { mark: MARK.foreign, drainers: [drainer(3)] }, 1],
    ["the front host", { mark: MARK.draining, drainers: [] }, 1],
    ["the front host and another host", { mark: MARK.draining, drainers: [drainer(3)] }, 1],
    ["the host that has just taken it back", { mark: MARK.foreign, drainers: [drainer(2)] }, 0],
    ["a host before and after a restart", { mark: MARK.foreign, drainers: [drainer(3), drainer(3)] }, 1],
    [
      "a host only after a restart",
      { mark: MARK.foreign, drainers: [{ hostId: 3, buckets: [0] }, drainer(3)] },
      1,
    ],
    ["a host whose ID has changed", { mark: MARK.foreign, drainers: [drainer(3), drainer(9)] }, 1],
  ])("a bucket that drains on %s", async (_, { mark, drainers }, copies) => {
    const peers = [front, second, third].map(({ number, mac }) => ({ hostId: number, mac }));
    const plane = samplePlane({
      generation: ++generation,
      mode: "direct",
      clusterMac: null,
      vips,
      isFront: true,
      peers: [...peers, { hostId: 9, mac: third.mac }],
      tables: [planeTable(() => mark, { owners: new Uint8Array(BUCKET_COUNT).fill(2), drainers })],
    });
    await front.ask("set", plane, 10_000);
    const others = [second, third];
    for (const host of others) host.sh(watch);
    // Port 81 has no rule, so its segment reaches all hosts and marks the end.
    for (const port of [80, 81]) for (const { address } of vips) sendRaw(client, address, ackTo(port));
    await until("the last segments", () => others.every((host) => (counts(host)[1] ?? 0) >= vips.length));
    expect(others.map((host) => (counts(host)[0] ?? 0) / vips.length)).toEqual([1, copies]);
  });
});
