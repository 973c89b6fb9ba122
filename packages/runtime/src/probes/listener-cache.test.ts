/** An idle machine's sockets are rarely listed, and a change still shows at the next read. */
import type { Listener } from "@bulkhead/core/probes";
import { expect, test } from "vitest";
import { ManualClock } from "../testing/manual-clock.ts";
import { ListenerCache } from "./listener-cache.ts";

const web: Listener = { protocol: "tcp", address: "0.0.0.0", port: 80, queued: 0 };
const moved: Listener = { ...web, address: "127.0.0.1" };

async function setUp(watchesRestarts = true) {
  const clock = new ManualClock();
  const machine = {
    listeners: [web] as Listener[] | null,
    tcp: 2,
    tcp6: 0,
    udp: 1,
    lastPid: 100,
    newProgram: "",
    hasProc: true,
  };
  let listings = 0;
  const files = (): Record<string, string> => ({
    "net/sockstat": `sockets: used 9\nTCP: inuse ${machine.tcp} orphan 0 tw ${clock.monotonicMs()} alloc 7 mem 1\nUDP: inuse ${machine.udp} mem 0\n`,
    "net/sockstat6": `TCP6: inuse ${machine.tcp6}\nUDP6: inuse 0\n`,
    "110/comm": machine.newProgram,
    loadavg: `0.00 0.01 0.05 1/99 ${machine.lastPid}\n`,
  });
  const cache = new ListenerCache(
    { clock, watchesRestarts },
    {
      readProc: (name) => (machine.hasProc ? (files()[name] ?? "") : ""),
      async readListeners() {
        listings += 1;
        machine.lastPid += 1;
        return machine.listeners;
      },
    },
  );
  /** Reads once a second, and returns the number of listings. */
  const listingsIn = async (seconds: number): Promise<number> => {
    listings = 0;
    for (let second = 0; second < seconds; second += 1) {
      clock.turn(1_000);
      await cache.read();
    }
    return listings;
  };
  await listingsIn(2);
  return { machine, cache, listingsIn };
}

test("lists twice a minute at rest", async () => {
  expect(await (await setUp()).listingsIn(60)).toBe(2);
});

test.each([
  ["a server exits", { listeners: [], tcp: 1 }],
  ["a UDP socket opens", { listeners: [web, { ...web, protocol: "udp" as const }], udp: 2 }],
  ["a connection waits", { listeners: [{ ...web, queued: 1 }], tcp6: 1 }],
  ["a server restarts on another address", { listeners: [moved], lastPid: 111, newProgram: "nginx\n" }],
  ["it does so among many processes", { listeners: [moved], lastPid: 900 }],
  ["it does so as the process IDs wrap around", { listeners: [moved], lastPid: 50 }],
])("notices at once that %s", async (_, change) => {
  const { machine, cache } = await setUp();
  Object.assign(machine, change);
  expect(await cache.read()).toEqual(change.listeners);
});

test.each([
  ["a connection waits", { listeners: [{ ...web, queued: 1 }], tcp: 3 }],
  ["ss fails", { listeners: null, tcp: 3 }],
  ["the counts cannot be read", { hasProc: false }],
])("lists every time while %s", async (_, change) => {
  const { machine, listingsIn } = await setUp();
  Object.assign(machine, change);
  expect(await listingsIn(10)).toBe(10);
});

test("lists on request, and once more after a change", async () => {
  const { machine, cache, listingsIn } = await setUp();
  machine.listeners = [];
  expect(await cache.read(true)).toEqual([]);
  machine.tcp += 1;
  expect(await listingsIn(10)).toBe(2);
});

test("ignores programs that have already exited", async () => {
  const { machine, listingsIn } = await setUp();
  machine.lastPid += 10;
  expect(await listingsIn(10)).toBe(0);
});

test("ignores new processes unless it watches restarts", async () => {
  const { machine, listingsIn } = await setUp(false);
  machine.lastPid += 50;
  expect(await listingsIn(10)).toBe(0);
});
