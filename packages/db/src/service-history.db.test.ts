import { historyRanges, historyRetention, type ServiceSample } from "@bulkhead/core/history";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readCopy, writeCopy } from "./copy.ts";
import { openDatabase } from "./open.ts";
import { startTestServer, type TestDatabase, type TestServer } from "./testing/database.ts";

const { hour, day } = historyRanges;
const now = Date.UTC(2027, 0, 10, 12, 30);
const always = { from: 0, to: now };

let server: TestServer;
let database: TestDatabase;
beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
}, 120_000);
afterAll(async () => {
  await database.close();
  await server.stop();
});

const sample = (at: number, connections: number, bytesPerS: number | null): ServiceSample => ({
  service: "web/http",
  at,
  hosts: [
    { host: "web-1", connections, bytesPerS, share: 0.75, responseMs: connections * 2 },
    { host: "web-2", connections: null, bytesPerS: null, share: 0.25, responseMs: null },
  ],
});

it("averages old minutes per hour, deletes what has expired, and restores the rest from a backup", async () => {
  const { serviceHistory: store } = database.db;
  const old = now - 8 * day - 30 * 60_000;
  const samples = [
    sample(now - 401 * day, 1, 1),
    sample(old, 10, null),
    sample(old + 60_000, 20, 500),
    sample(now - 6 * day, 7, 70),
  ];
  await store.addSamples(samples);
  await store.addSamples(samples);
  await database.db.deleteExpired(now);
  await database.db.deleteExpired(now + hour);

  const other = await server.fresh();
  await other.close();
  const { migrations, rows } = await readCopy(database.url);
  await writeCopy(other.url, migrations, rows);
  const restored = openDatabase(other.url);
  const averages = await restored.serviceHistory.averages("web/http", always, 60_000);
  await restored.close();
  const idle = { host: "web-2", connections: null, bytesPerS: null, share: 0.25, responseMs: null };
  expect(averages.sort((a, b) => a.at - b.at || a.host.localeCompare(b.host))).toEqual([
    { at: old, host: "web-1", connections: 15, bytesPerS: 500, share: 0.75, responseMs: 30 },
    { at: old, ...idle },
    { at: now - 6 * day, host: "web-1", connections: 7, bytesPerS: 70, share: 0.75, responseMs: 14 },
    { at: now - 6 * day, ...idle },
  ]);
}, 60_000);

it("keeps periods to the millisecond, and bounds them by age and number", async () => {
  const { serviceHistory: store } = database.db;
  const period = (service: string, from: number, to: number) =>
    ({
      service,
      state: "down",
      affectsClients: true,
      reason: 'it\'s "down"',
      isNew: false,
      from,
      to,
    }) as const;
  const { periodsPerService } = historyRetention;
  const flapping = Array.from({ length: periodsPerService + 5 }, (_, at) =>
    period("a/b", now - at - 1, now - at),
  );
  const long = period("web/http", now - 401 * day + 123, now - 7);
  await store.putPeriods([...flapping, period("web/http", 1, now - 401 * day), { ...long, to: long.from }]);
  await store.putPeriods([long]);
  expect(await database.db.deleteExpired(now)).toMatchObject({ servicePeriods: 6 });
  expect(await store.periods(["web/http"], always)).toEqual([long]);
  expect(await store.periods(["a/b"], { from: now - periodsPerService - 5, to: now })).toHaveLength(
    periodsPerService,
  );
}, 60_000);
