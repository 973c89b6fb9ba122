import { CONNECTION_PAGES_MAX, type Connection } from "@bulkhead/core/wlbs";
import { CONNECTION_PAGE_BYTES, readConnections } from "@bulkhead/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ConnectionPager } from "./connection-pager.ts";

const ipv4 = (id: number): Connection => ({
  vip: "10.0.0.100",
  localPort: 443,
  address: `192.0.2.${id >> 16}`,
  port: id & 0xffff,
});
const ipv6 = (id: number): Connection => ({
  vip: "fd00::100",
  localPort: 80,
  address: "2001:db8::1",
  port: id,
});
const range = (from: number, count: number) =>
  Array.from({ length: count }, (_, index) => ipv4(from + index));

let now = 0;

/** Two counts that are 2 s apart. */
function lasting(pager: ConnectionPager, open: Connection[]) {
  return [pager.update(open, now), pager.update(open, (now += 2000))].flat();
}

test("a connection is listed once it has lasted, or at once in a long list", () => {
  const pager = new ConnectionPager();
  const listed = (open: Connection[], at: number) =>
    pager.update(open, at).flatMap(({ bytes }) => readConnections(bytes));
  expect([listed(range(1, 2), 0), listed(range(1, 3), 1000)]).toEqual([[], []]);
  expect(listed(range(2, 2), 2000)).toEqual([ipv4(2)]);
  // With this many, the next count would come too late.
  expect(listed(range(10, 1001), 2001)).toHaveLength(1001);
});

test("a host that gets every changed page knows every open connection, and none once all have closed", async () => {
  const ids = fc.uniqueArray(fc.nat(400), { maxLength: 300, size: "max" });
  await fc.assert(
    fc.property(fc.array(ids, { maxLength: 8 }), (history) => {
      const pager = new ConnectionPager();
      const received = new Map<number, Uint8Array>();
      const known = (open: Connection[]) => {
        for (const { page, bytes } of lasting(pager, open)) received.set(page, bytes);
        expect([...received.values()].every(({ length }) => length <= CONNECTION_PAGE_BYTES)).toBe(true);
        return new Set([...received.values()].flatMap(readConnections).map((one) => JSON.stringify(one)));
      };
      for (const step of history) {
        const open = step.map((id) => (id % 3 === 0 ? ipv6(id) : ipv4(id)));
        const listed = known(open);
        expect(open.filter((one) => !listed.has(JSON.stringify(one)))).toEqual([]);
      }
      expect(known([]).size).toBe(0);
    }),
  );
});

test("among 50,000 connections, only the new ones cost pages", () => {
  const pager = new ConnectionPager();
  const open = range(0, 50_000);
  lasting(pager, open);
  expect(lasting(pager, open)).toEqual([]);
  expect(lasting(pager, [...open.filter((_, index) => index % 50 > 0), ...range(50_000, 1000)])).toHaveLength(
    28,
  );
});

test("connections beyond the limit are listed once others close", () => {
  const pager = new ConnectionPager();
  const limit = 36 * CONNECTION_PAGES_MAX;
  const open = range(0, limit + 1);
  expect(lasting(pager, open).flatMap(({ bytes }) => readConnections(bytes))).toHaveLength(limit);
  expect(lasting(pager, open.slice(1)).flatMap(({ bytes }) => readConnections(bytes))).toContainEqual(
    ipv4(limit),
  );
});
