/** Half of every cluster's hosts vanish and return. The clock is manual, so times are counted in ticks. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { ContactKind } from "@bulkhead/core/contacts";
import { closeAfterMs, type PlacedAlert } from "@bulkhead/core/incidents";
import { createProblem, incidentDelayMs } from "@bulkhead/core/problems";
import { startTestServer, type TestServer } from "@bulkhead/db/testing/database";
import { silentLogger } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { systemEvent } from "../../base/audit-events.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { IncidentWatch } from "../incidents/incident-watch.ts";
import { Notifier } from "./notifier.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

const clusters = Array.from({ length: 20 }, (_, index) => `web-${index + 1}`);

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.stop());

function lostHosts(names: readonly string[], since: number): PlacedAlert[] {
  return names.flatMap((name) => {
    const nodes = Array.from({ length: 32 }, (_, index) => `${name}-${index + 1}`);
    const place = { kind: "wlbs" as const, name, nodes };
    return nodes.slice(16).map((node) => ({
      ...createProblem("host-lost", place, {
        key: `silence ${node}`,
        args: { node, isOnline: false },
        since,
      }),
      place,
      severity: "warn" as const,
    }));
  });
}

/** `statusOf` decides how the contact point's server answers a request. */
async function start(kind: ContactKind, statusOf: (body: string) => number = () => 200) {
  const test = await server.fresh();
  const clock = new ManualClock();
  const state = { alerts: [] as PlacedAlert[], isDatabaseDown: false, reads: 0 };
  const received: string[] = [];
  const http = createServer((request, response) => {
    void text(request).then((body) => {
      const status = statusOf(body);
      if (status === 200) received.push(body);
      response.writeHead(status).end();
    });
  });
  await once(http.listen(0, "127.0.0.1"), "listening");
  const to = `http://127.0.0.1:${(http.address() as AddressInfo).port}/`;
  await test.db.change(async (tx) => {
    await tx.contacts.put({ name: "ops", kind, least: "warn", settings: { to } });
    const object = { kind: "test", name: "test" };
    tx.audit.append(systemEvent({ at: clock.nowMs(), action: "test", object, outcome: "done" }));
  });
  const common = { clock, log: silentLogger };
  const watch: IncidentWatch = new IncidentWatch({
    ...common,
    db: {
      incidents: test.db.incidents,
      change: (work) => (state.isDatabaseDown ? Promise.reject(new Error("down")) : test.db.change(work)),
    },
    find: () => state.alerts,
    changes: () => new Map(),
    busyPairs: () => [],
    isServed: () => true,
    describe: async (incident) => incident,
    onChange: () => notifier.hurry(),
  });
  const open = (contact: string) => {
    state.reads += 1;
    return test.db.notices.open(contact);
  };
  const notifier = new Notifier({
    ...common,
    db: { ...test.db, notices: { ...test.db.notices, open } },
    consoleUrl: "https://bulkhead.example.org",
    unstored: () => watch.unstored,
  });
  await notifier.open();
  onTestFinished(async () => {
    await notifier.settled();
    http.close();
    await test.close();
  });
  /** One tick of the controller, with all the work that it starts. */
  const tick = async (afterMs = 1_000) => {
    clock.turn(afterMs);
    watch.check();
    await watch.settled();
    notifier.check();
    await notifier.idle();
  };
  const lose = async (names: readonly string[]) => {
    state.alerts = [...state.alerts, ...lostHosts(names, clock.nowMs() - incidentDelayMs)];
    await tick();
  };
  const recover = async () => {
    state.alerts = [];
    await tick();
    await tick(closeAfterMs);
  };
  const titles = () =>
    received.map((body) => (JSON.parse(body) as { attachments: [{ title: string }] }).attachments[0].title);
  await tick(60_000);
  return { db: test.db, state, received, titles, tick, lose, recover };
}

it("a chat gets one digest in the tick that detects the outage, and one when it is over", async () => {
  const { db, received, titles, lose, recover } = await start("slack");
  await lose(clusters);
  expect(titles()).toEqual(["20 incidents: 20 warnings"]);
  for (const name of clusters) expect(received[0]).toContain(`Warning in ${name}: `);
  // Another controller would not send them again.
  expect((await db.notices.open("ops")).map(({ told }) => told.map(({ what }) => what))).toEqual(
    clusters.map(() => ["begin"]),
  );
  await recover();
  expect(titles()).toEqual(["20 incidents: 20 warnings", "20 incidents: 20 resolved"]);
  expect(await db.notices.open("ops")).toEqual([]);
});

it("if clusters fail one after another, the first five alert at once and the others every 10 s", async () => {
  const { titles, tick, lose } = await start("slack");
  for (const name of clusters) await lose([name]);
  await tick(5_000);
  expect(titles()).toEqual([
    ...clusters.slice(0, 5).map((name) => expect.stringContaining(`Warning in ${name}: `)),
    "10 incidents: 10 warnings",
    "5 incidents: 5 warnings",
  ]);
});

it("the digest is sent while the database is down, and not again when it is back", async () => {
  const { db, state, titles, tick, lose } = await start("slack");
  state.isDatabaseDown = true;
  await lose(clusters);
  await tick();
  expect(titles()).toEqual(["20 incidents: 20 warnings"]);
  state.isDatabaseDown = false;
  await tick();
  expect(titles()).toHaveLength(1);
  expect((await db.notices.open("ops")).map(({ told }) => told.length)).toEqual(clusters.map(() => 1));
});

it("a digest is retried as a whole after a temporary error", async () => {
  let requests = 0;
  const { titles, tick, lose } = await start("slack", () => (requests++ === 0 ? 429 : 200));
  await lose(clusters);
  expect(titles()).toEqual([]);
  await tick();
  expect(titles()).toEqual(["20 incidents: 20 warnings"]);
});

it("an incident that the receiver rejects for good does not block the others", async () => {
  const { received, lose } = await start("slack", (body) => (body.includes("in web-7:") ? 400 : 200));
  await lose(clusters);
  expect(received).toHaveLength(clusters.length - 1);
});

it("a webhook gets every incident, and open incidents cause no more queries", async () => {
  const { state, received, tick, lose, recover } = await start("webhook");
  await lose(clusters);
  const { reads } = state;
  for (let second = 0; second < 5; second++) await tick();
  expect(state.reads).toBe(reads);
  await recover();
  expect(received.map((body) => (JSON.parse(body) as { type: string }).type)).toEqual(
    ["incident.begin", "incident.end"].flatMap((type) => clusters.map(() => type)),
  );
});

it("Alertmanager gets every incident again once a minute", async () => {
  const { received, tick, lose } = await start("alertmanager");
  await lose(clusters);
  await tick(59_000);
  expect(received).toHaveLength(clusters.length);
  await tick();
  expect(received).toHaveLength(2 * clusters.length);
  await tick(60_000);
  expect(received).toHaveLength(3 * clusters.length);
});
