/** When the agent scans for old code. A scan that keeps failing must not look like a machine without any. */
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, it, onTestFinished } from "vitest";
import { outdatedServerReader } from "./outdated-servers.ts";

it("reports scans that keep failing, until one works", async () => {
  const clock = new ManualClock();
  let code = 1;
  const read = outdatedServerReader(clock, async () => ({ code, stdout: "", stderr: "no bus\n" }));
  const seen = [];
  for (let scan = 0; scan < 6; scan += 1) {
    if (scan === 4) code = 0;
    seen.push(read());
    await clock.pass(15_000);
  }
  expect(seen).toEqual([{}, {}, {}, {}, { outdatedScanError: "no bus" }, {}]);
});

/** `scanMs` is when the agent starts, relative to the library's installation. */
async function setUp(scanMs = 60_000) {
  const folder = mkdtempSync(join(tmpdir(), "bulkhead-outdated-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const library = join(folder, "lib ssl.so");
  writeFileSync(library, "");
  const clock = new ManualClock();
  const offsetMs = Date.now() + scanMs - clock.monotonicMs();
  const line = "/proc/7/maps:7f00-7f01 r-xp 00000000 fe:00 12    ";
  let scans = 0;
  const read = outdatedServerReader(
    { monotonicMs: () => clock.monotonicMs(), nowMs: () => clock.monotonicMs() + offsetMs },
    async () => {
      scans += 1;
      return { code: 0, stdout: `${line}${library}\n${line}/memfd:jit (deleted)\n`, stderr: "" };
    },
    folder,
  );
  const scansIn = async (seconds: number): Promise<number> => {
    scans = 0;
    for (let second = 0; second < seconds; second += 5) {
      read();
      await clock.pass(5_000);
    }
    return scans;
  };
  const start = (pid: string, commandLine: string, { parent = 1, flags = 0x400100 } = {}): void => {
    mkdirSync(join(folder, pid));
    writeFileSync(join(folder, pid, "cmdline"), commandLine);
    writeFileSync(join(folder, pid, "stat"), `${pid} (${commandLine}) S ${parent} 7 7 0 -1 ${flags} 90 0\n`);
  };
  start("7", "nginx");
  // The second scan follows at 15 s, because the first one found only processes that may have just started.
  await scansIn(20);
  return { folder, library, scansIn, start };
}

it("scans every five minutes at rest, also if kernel threads and short programs start", async () => {
  const { folder, scansIn, start } = await setUp();
  start("8", "");
  expect(await scansIn(10)).toBe(0);
  start("9", "psql");
  expect(await scansIn(5)).toBe(0);
  rmSync(join(folder, "9"), { recursive: true });
  expect(await scansIn(600)).toBe(2);
});

it("scans within 15 s after a library is replaced or a server starts", async () => {
  const { library, scansIn, start } = await setUp();
  writeFileSync(`${library}.new`, "");
  renameSync(`${library}.new`, library);
  expect([await scansIn(15), await scansIn(60)]).toEqual([1, 0]);
  start("8", "postgres");
  expect([await scansIn(15), await scansIn(60)]).toEqual([1, 0]);
});

it.each([
  ["a worker of a scanned server", 0, { name: "nginx", parent: 7, flags: 0x400140 }],
  ["a server's new program", 1, { name: "nginx", parent: 7 }],
  ["a daemon whose parent has exited", 1, { name: "redis", parent: 7, flags: 0x400140 }],
])("after the start of %s, scans %i times", async (_, scans, { name, ...origin }) => {
  const { scansIn, start } = await setUp();
  start("8", name, origin);
  expect(await scansIn(60)).toBe(scans);
});

it("scans again if a library changed during the scan, and always if it cannot see one", async () => {
  const { library, scansIn } = await setUp(-16_000);
  expect(await scansIn(60)).toBe(1);
  rmSync(library);
  expect(await scansIn(60)).toBe(4);
});
