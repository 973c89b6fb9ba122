/** The example fleet file from the manual is valid. */
import fs from "node:fs";
import { parseFleet } from "@bulkhead/spec";
import { expect, it } from "vitest";

it("docs/first-fleet.yaml has a front cluster and a pair, with settings for production", () => {
  const read = parseFleet(fs.readFileSync(new URL("../docs/first-fleet.yaml", import.meta.url), "utf8"));
  if (!read.ok) expect.fail(JSON.stringify(read.problems));
  expect(Object.keys(read.intent.wlbs)).toEqual(["web"]);
  expect(Object.keys(read.intent.mscs)).toEqual(["data"]);
  expect(read.intent).toMatchObject({
    wlbs: { web: { mode: "direct", heartbeatTransport: "unicast" } },
    mscs: { data: { tokenMs: 5000, fencing: { watchdog: true } } },
  });
});
