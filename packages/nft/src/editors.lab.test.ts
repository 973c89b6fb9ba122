/** The nftables backend with each nft build that distributions ship: updates stay incremental and reads work. */
import type { DataPlane, Observation } from "@bulkhead/core/wlbs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { samplePlane, shareOf } from "./testing/planes.ts";
import { canBuildSegments, type Machine, Segment } from "./testing/segment.ts";

describe.skipIf(!canBuildSegments()).each(["readline", "none"] as const)("line editor: %s", (editor) => {
  let segment: Segment;
  let host: Machine;
  const plane = (generation: number, change: Partial<DataPlane> = {}): DataPlane =>
    samplePlane({ generation, dedicatedIp: "10.9.0.1", ...change });
  const set = (wanted: DataPlane): Promise<boolean> => host.ask("set", wanted, 60_000);

  beforeAll(() => {
    segment = new Segment();
    host = segment.add("host");
    host.run("host-program", { editor });
  });
  afterAll(() => segment.remove());

  test("a change does not recreate the tables", async () => {
    expect(await set(plane(1))).toBe(true);
    const handles = host.sh("nft -j list tables");
    expect(handles).toMatch(/"name": "bulkhead", "handle": \d+/);
    const before = host.sh("nft list ruleset");
    expect(await set(plane(2, { unruled: "draining", tables: [shareOf(1, 2)] }))).toBe(true);
    expect(host.sh("nft list ruleset")).not.toBe(before);
    expect(host.sh("nft -j list tables")).toBe(handles);
  });

  test("an intact data plane is left alone, and a damaged one is repaired", async () => {
    expect(await set(plane(2, { unruled: "draining", tables: [shareOf(1, 2)] }))).toBe(false);
    host.sh("nft delete table arp bulkhead");
    expect(await set(plane(2, { unruled: "draining", tables: [shareOf(1, 2)] }))).toBe(true);
    expect(host.sh("nft list tables")).toContain("table arp bulkhead");
  });

  test("the lease is renewed through nft and read back", async () => {
    await host.ask("restart", "nft");
    await set(plane(3));
    expect(await host.ask("renew", 60_000)).toBe(true);
    expect(await host.ask("isLeaseAlive")).toBe(true);
    expect(await host.ask("renew", 0)).toBe(false);
    expect(await host.ask("isLeaseAlive")).toBe(false);
  });

  test("counters and sets are read", async () => {
    host.sh("nft 'add counter netdev bulkhead blocked { packets 7 bytes 420 }'");
    host.sh("nft 'add element netdev bulkhead claims4 { 10.9.0.100 . 02:00:00:00:00:99 }'");
    expect(await host.ask<Observation>("counters")).toMatchObject({
      traffic: { blockedPackets: 7 },
      claims: [{ vip: "10.9.0.100", mac: "02:00:00:00:00:99" }],
    });
  });
});
