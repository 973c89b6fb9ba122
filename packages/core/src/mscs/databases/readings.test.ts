import { expect, it } from "vitest";
import { sampleGroup, samplePair } from "../testing/sample.ts";
import { connectionUri, type DatabaseReading, transactionRate } from "./readings.ts";

const reading = (
  atMs: number,
  transactions: number,
  { node = "db-1", startedAt = 1 } = {},
): DatabaseReading => ({ node, atMs, status: { transactions, startedAt } }) as DatabaseReading;

it("counts transactions only between readings of one running server", () => {
  const later = [
    reading(4_000, 150),
    reading(4_000, 150, { node: "db-2" }),
    reading(4_000, 150, { startedAt: 2 }),
    reading(4_000, 50),
  ];
  expect(later.map((after) => transactionRate(reading(0, 100), after))).toEqual([12.5, null, null, null]);
});

it.each([
  [["2001:db8::50"], "[2001:db8::50]:5433/a%2Fb"],
  [[], "10.77.0.11:5433,10.77.0.12:5433/a%2Fb?target_session_attrs=read-write"],
])("writes the connection string of a group with the addresses %j", (addresses, rest) => {
  const resources = addresses.map((address) => ({ type: "ipAddress", address }) as never);
  const target = { pair: samplePair(), group: sampleGroup({ resources }), resource: { port: 5433 } as never };
  expect(connectionUri(target, { database: "a/b", user: "me@shop" }, { verifies: false })).toBe(
    `postgresql://me%40shop@${rest}`,
  );
});
