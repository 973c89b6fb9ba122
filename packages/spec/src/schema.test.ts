import { readFileSync } from "node:fs";
import { Ajv } from "ajv";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { fleetJsonSchema, formatFleet, parseFleet } from "./index.ts";

const validate = new Ajv({ allowUnionTypes: true, strictTuples: false }).compile(fleetJsonSchema());

function read(file: string): string {
  const text = readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8");
  return /```yaml\n([\s\S]*?)```/.exec(text)?.[1] ?? text;
}

/** The paths of the values that the JSON Schema rejects. */
function errorsIn(text: string): string[] {
  validate(parse(text));
  return (validate.errors ?? []).map(({ instancePath }) => instancePath);
}

it.each(["docs/reference/fleet-file.md", "docs/first-fleet.yaml", "apps/lab/fleet.yaml"])(
  "the JSON Schema accepts %s and its export",
  (file) => {
    const parsed = parseFleet(read(file));
    expect(errorsIn(read(file))).toEqual([]);
    expect(errorsIn(parsed.ok ? formatFleet(parsed.intent) : "")).toEqual([]);
  },
);

it.each([
  ["mode: direct", "mode: broadcast", "/wlbs/web/mode"],
  ["filterIcmp:", "filterPing:", "/wlbs/web"],
  ["affinityTimeoutMin: 20", "affinityTimeoutMin: 241", "/wlbs/web/rules/https/affinityTimeoutMin"],
  ["{ id: 1, ", "{ ", "/wlbs/web/hosts/web-1"],
  ["dataDir: /srv", "dataDir: srv", "/mscs/data/groups/sql/resources/db"],
  ["{ allow: false }", "{ windowHours: [2] }", "/mscs/data/groups/sql/failback/windowHours"],
])("the JSON Schema and the parser both reject %s as %s", (from, to, path) => {
  const text = read("docs/reference/fleet-file.md").replace(from, to);
  expect(errorsIn(text)).toContain(path);
  expect(parseFleet(text).ok).toBe(false);
});
