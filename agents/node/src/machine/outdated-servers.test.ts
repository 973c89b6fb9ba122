/** A scan that keeps failing must not look like a machine without old code. */
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, it } from "vitest";
import { outdatedServerReader } from "./outdated-servers.ts";

it("reports scans that keep failing, until one works", async () => {
  const clock = new ManualClock();
  let exitCode = 1;
  const read = outdatedServerReader(clock, async () => ({ exitCode, stdout: "", stderr: "no bus\n" }));
  const seen = [];
  for (let scan = 0; scan < 6; scan += 1) {
    if (scan === 4) exitCode = 0;
    seen.push(read());
    await clock.pass(15_000);
  }
  expect(seen).toEqual([{}, {}, {}, {}, { outdatedScanError: "no bus" }, {}]);
});
