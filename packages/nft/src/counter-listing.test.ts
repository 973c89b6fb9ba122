/** How often each table's counters are listed. `modes.lab.test.ts` shows that a real nft's narrow listings are complete. */
import { expect, test } from "vitest";
import { CounterListing } from "./counter-listing.ts";

function setUp() {
  const kernel = { inet: 0, netdev: 0, refusesNarrow: false };
  let [now, trafficListings] = [0, 0];
  const request = async ([line = ""]: readonly string[]): Promise<string> => {
    if (kernel.refusesNarrow && line.includes(";")) return "Error: No such file or directory\n";
    const family = line.includes("netdev") ? "netdev" : "inet";
    if (family === "netdev") trafficListings += 1;
    const counter = `\tcounter ${family} {\n\t\tpackets ${kernel[family]} bytes 0\n\t}`;
    return `table ${family} bulkhead {\n${counter}\n}\ntable netdev bulkhead {\n\texpires ${now}ms\n}\n`;
  };
  const listing = new CounterListing({ request, close() {} }, () => now);
  /** Reads once a second. Returns the traffic that each read shows, and how often it was listed. */
  const read = async (seconds: number, { isAtRest = true, packetsPerS = 0 } = {}) => {
    const shown: (number | undefined)[] = [];
    trafficListings = 0;
    for (let second = 0; second < seconds; second += 1) {
      now += 1_000;
      kernel.netdev += packetsPerS;
      shown.push((await listing.read(isAtRest)).get("netdev")?.packets);
    }
    return { shown, trafficListings };
  };
  return { kernel, read };
}

test("lists the traffic every 5 s at rest, and otherwise every time", async () => {
  const { read } = setUp();
  await read(2);
  expect((await read(60)).trafficListings).toBe(12);
  expect((await read(60, { isAtRest: false })).trafficListings).toBe(60);
});

test("shows a client's traffic at once", async () => {
  const { kernel, read } = setUp();
  await read(2);
  kernel.inet += 1;
  expect((await read(3, { packetsPerS: 1 })).shown).toEqual([1, 2, 3]);
});

test("shows other traffic within 5 s, and then every second", async () => {
  const { read } = setUp();
  await read(2);
  expect((await read(7, { packetsPerS: 1 })).shown).toEqual([0, 0, 0, 0, 5, 6, 7]);
});

test("falls back to the plain listing", async () => {
  const { kernel, read } = setUp();
  kernel.refusesNarrow = true;
  expect((await read(2, { packetsPerS: 1 })).shown).toEqual([1, 2]);
});
