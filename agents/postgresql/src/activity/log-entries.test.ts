import { expect, it } from "vitest";
import { logEntries } from "./log-entries.ts";

const at = Date.UTC(2027, 0, 4, 9, 0, 0);
const parse = (lines: string[], isPartial = false) =>
  logEntries(`${lines.join("\n")}\n`, { isPartial, modifiedAt: 7 });

it("reads the time in several prefixes and zones", () => {
  const entries = parse([
    "2027-01-04 09:00:00.250 UTC [1] app@app ERROR:  division by zero",
    "2027-01-04 09:00:00.250 UTC [1] app@app STATEMENT:  SELECT '2001-01-01 00:00:00 UTC',",
    "\t1 / 0",
    "[2] 2027-01-04 14:30:00 +0530: LOG:  checkpoint starting",
    "sh: 1: pgbackrest: not found",
  ]);
  expect(entries.map((entry) => [entry.at, entry.priority, entry.message])).toEqual([
    [at + 250, 3, "[1] app@app ERROR:  division by zero"],
    [at + 250, 3, "[1] app@app STATEMENT:  SELECT '2001-01-01 00:00:00 UTC',\n1 / 0"],
    [at, 6, "[2] LOG:  checkpoint starting"],
    [at, 6, "sh: 1: pgbackrest: not found"],
  ]);
});

it("drops an entry whose beginning was not read, and cuts a long one", () => {
  const entries = parse(["ret'", "\tmore", `LOG:  ${"x".repeat(5000)}`], true);
  expect(entries).toMatchObject([
    { at: 7, isCut: true, message: expect.stringMatching(/^LOG: {2}x{3994}$/) },
  ]);
});
