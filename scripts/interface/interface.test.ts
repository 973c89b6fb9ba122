/** Keeps the files in `current` up to date, and compares the source with every release. `--update=all` rewrites only `current`. */
import fs from "node:fs";
import { expect, it } from "vitest";
import { releases } from "../lib/releases.ts";
import { acceptedChanges } from "./accepted-changes.ts";
import { findBreaks } from "./breaks.ts";
import { type Contract, contractOf } from "./contract.ts";
import { describeInterface } from "./describe.ts";
import { formatJson } from "./format-json.ts";

const released = new URL("released/", import.meta.url);
const versions = fs.readdirSync(released);
const described = await describeInterface();
const current = contractOf(described);

it.each(Object.entries(described))("current/%s.json is up to date", async (name, part) => {
  await expect(`${formatJson(part, 100)}\n`).toMatchFileSnapshot(`current/${name}.json`);
});

it("every release has a baseline", () => {
  expect(versions).toEqual(expect.arrayContaining(releases.map(({ version }) => version)));
});

it.each(versions)("nothing that %s offered is gone or narrowed", (version) => {
  const baseline = JSON.parse(
    fs.readFileSync(new URL(`${version}/contract.json`, released), "utf8"),
  ) as Contract;
  const breaks = findBreaks(baseline, current);
  const accepted = acceptedChanges
    .filter((one) => one.versions.includes(version))
    .flatMap(({ changes }) => changes);
  const unexpected = breaks.filter((line) => !accepted.some((change) => line.endsWith(change)));
  expect(unexpected, 'See docs/contributing.md, "Compatibility rules"').toEqual([]);
  const unused = accepted.filter((change) => !breaks.some((line) => line.endsWith(change)));
  expect(unused, "Remove these from accepted-changes.ts").toEqual([]);
});
