/**
 * Address conflicts are detected before the pair takes an address, and the pair's own addresses are not
 * mistaken for one.
 */

import { compileCib } from "@bulkhead/core/mscs";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { newCib, parseXml } from "@bulkhead/pacemaker";
import { execute } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { type AddressCheckOptions, refuseAddressConflicts } from "./address-conflicts.ts";

const policy = samplePair();
const stranger = "02:00:00:00:00:99";
const peer = "02:00:00:00:00:12";
const check = (change: Partial<AddressCheckOptions>) =>
  refuseAddressConflicts({
    run: execute,
    node: "db-1",
    policy,
    live: () => Promise.resolve(null),
    own: () => ["10.77.0.11"],
    ask: () => Promise.resolve(stranger),
    peerMac: () => Promise.resolve(peer),
    ...change,
  });

it("refuses an address that another machine uses, with its MAC and interface", async () => {
  await expect(check({})).rejects.toThrow(
    /10\.77\.0\.50 of resource sql\/ip is in use by 02:00:00:00:00:99 on eth0/,
  );
});

it("refuses one of this node's own addresses, including IPv6", async () => {
  const own = () => ["10.77.0.11", "10.77.0.50"];
  const ask = () => Promise.resolve(null);
  await expect(check({ own, ask })).rejects.toThrow(
    /10\.77\.0\.50 of resource sql\/ip is already assigned to node db-1/,
  );
  const sixth = structuredClone(policy);
  for (const resource of sixth.groups.flatMap(({ resources }) => resources))
    if (resource.type === "ipAddress") resource.address = "2001:db8::50";
  await expect(check({ policy: sixth, own: () => ["2001:db8::50"] })).rejects.toThrow(
    /already assigned to node db-1/,
  );
});

const livePair = parseXml(newCib(compileCib(policy)), "cib");
const liveWithoutGroups = parseXml(newCib(compileCib({ ...policy, groups: [] })), "cib");

it("refuses one of the peer's own addresses once the pair exists", async () => {
  const change = { live: () => Promise.resolve(liveWithoutGroups), ask: () => Promise.resolve(peer) };
  await expect(check(change)).rejects.toThrow(
    /10\.77\.0\.50 of resource sql\/ip is already assigned to node db-2/,
  );
  // The peer may apply the same policy during the check.
  const looks = [liveWithoutGroups, livePair];
  await expect(check({ ...change, live: () => Promise.resolve(looks.shift() ?? livePair) })).resolves.toBe(
    undefined,
  );
});

it.each<{ why: string; change: Partial<AddressCheckOptions> }>([
  { why: "no machine responds", change: { ask: () => Promise.resolve(null) } },
  {
    why: "the peer has it while the pair is being formed",
    change: { ask: () => Promise.resolve(peer) },
  },
  {
    why: "the peer cannot be distinguished from another machine",
    change: { peerMac: () => Promise.resolve(null) },
  },
  {
    why: "the pair has it already, online here",
    change: { live: () => Promise.resolve(livePair), own: () => ["10.77.0.50"] },
  },
])("accepts the address when $why", async ({ change }) => {
  await expect(check(change)).resolves.toBeUndefined();
});
