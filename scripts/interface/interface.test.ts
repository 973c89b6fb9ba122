/** Keeps the files in `current` up to date, and compares the source with the latest release. `--update=all` rewrites only `current`. */
import fs from "node:fs";
import { expect, it } from "vitest";
import { acceptedChanges } from "./accepted-changes.ts";
import { findBreaks } from "./breaks.ts";
import { type Contract, contractOf } from "./contract.ts";
import { describeInterface } from "./describe.ts";
import { formatJson } from "./format-json.ts";

const released = new URL("released/", import.meta.url);
const baselines = fs.globSync("*/contract.json", { cwd: released });
const described = await describeInterface();
const current = contractOf(described);

it.each(Object.entries(described))("current/%s.json is up to date", async (name, part) => {
  await expect(`${formatJson(part, 100)}\n`).toMatchFileSnapshot(`current/${name}.json`);
});

it("one release's interface is frozen", () => {
  expect(baselines).toHaveLength(1);
});

it.each(baselines)("nothing in %s is gone or narrowed", (file) => {
  const baseline = JSON.parse(fs.readFileSync(new URL(file, released), "utf8")) as Contract;
  const breaks = findBreaks(baseline, current);
  const accepted = acceptedChanges.flatMap(({ changes }) => changes);
  const unexpected = breaks.filter((line) => !accepted.some((change) => line.endsWith(change)));
  expect(unexpected, 'See docs/contributing.md, "Compatibility rules"').toEqual([]);
  const unused = accepted.filter((change) => !breaks.some((line) => line.endsWith(change)));
  expect(unused, "Remove these from accepted-changes.ts").toEqual([]);
});
