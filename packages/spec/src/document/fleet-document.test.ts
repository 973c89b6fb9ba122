/** Edits change only their target and preserve the rest of the file exactly. */

import { isPlainMap, type Path, type Plain, setAt } from "@bulkhead/core/draft/plain-data";
import { awkwardNames } from "@bulkhead/core/plan/testing/names";
import { expect, test } from "vitest";
import {
  addClusters,
  mergePairs,
  readFleetData,
  valueAt,
  withFleetData,
  yamlSnippetAt,
} from "./fleet-document.ts";

const file = `version: 1
# the front
wlbs:
  web:
    vips:
      - 10.77.0.100/24 # shop
      # the old address
      - "fd77::100/64"
    hosts:
      web-1: { id: 1, dedicatedIp: 10.77.0.1/24 } # rack 3
      web-2: {id: 2,   dedicatedIp: '10.77.0.2/24'}

    rules:
      http:
        ports: 80 # plain
        weights: { web-1: 10, web-2: 20 } # by CPU count
      admin:
        { ports: 8081, # internal
          mode: single,
          protocol: tcp }
    # end of web
mscs:
  data:
    nodes: [db-1, db-2] # both in rack 4
    witness:
    groups: {} # none yet
`;

const set = (text: string, path: string | Path, value: Plain | undefined) =>
  withFleetData(text, setAt(readFleetData(text), typeof path === "string" ? path.split(".") : path, value));

test.each<[path: string, value: Plain | undefined, before: string, after: string]>([
  ["wlbs.web.rules.http.ports", [80, 443], "80 # plain", "[80, 443] # plain"],
  ["wlbs.web.rules.http.weights.web-2", 5, "web-2: 20", "web-2: 5"],
  ["wlbs.web.rules.http.weights.web-3", 5, "web-2: 20 }", "web-2: 20, web-3: 5 }"],
  ["wlbs.web.rules.http.weights.web-1", undefined, "web-1: 10, ", ""],
  ["wlbs.web.rules.http.weights.web-2", undefined, ", web-2: 20", ""],
  ["wlbs.web.rules.admin.mode", undefined, "          mode: single,\n", ""],
  [
    "wlbs.web.rules.admin.probe",
    { http: { path: "/a,b" } },
    "tcp }",
    'tcp, probe: { http: { path: "/a,b" } } }',
  ],
  ["wlbs.web.rules.dns", { ports: 53 }, "tcp }\n", "tcp }\n      dns:\n        ports: 53\n"],
  ["wlbs.web.hosts.web-3", { id: 3 }, "/24'}\n", "/24'}\n      web-3: { id: 3 }\n"],
  ["wlbs.web.hosts.web-2", undefined, "      web-2: {id: 2,   dedicatedIp: '10.77.0.2/24'}\n", ""],
  [
    "wlbs.web.vips",
    ["10.77.0.100/24", "fd77::100/64", "10.77.0.101/24"],
    '/64"\n',
    '/64"\n      - 10.77.0.101/24\n',
  ],
  ["wlbs.web.vips", ["fd77::100/64"], "      - 10.77.0.100/24 # shop\n", ""],
  ["mscs.data.nodes", ["db-1", "db-3"], "db-2]", "db-3]"],
  ["mscs.data.witness", "witness-1", "witness:", "witness: witness-1"],
  [
    "mscs.data.groups.sql.priority",
    "high",
    "{} # none yet\n",
    "# none yet\n      sql:\n        priority: high\n",
  ],
])("setting %s to %j changes nothing else", (...[path, value, before, after]) => {
  expect(set(file, path, value)).toBe(file.replace(before, after));
});

function pathsOf(value: Plain | undefined, path: Path = []): Path[] {
  return isPlainMap(value)
    ? Object.entries(value).flatMap(([key, each]) => [[...path, key], ...pathsOf(each, [...path, key])])
    : [];
}

test.each([
  ["a file with CRLF and no final newline", file.trimEnd().replaceAll("\n", "\r\n")],
  ["JSON", JSON.stringify(readFleetData(file), null, 2)],
])("any value can be replaced or removed in %s", (_name, text) => {
  const data = readFleetData(text);
  for (const path of pathsOf(data))
    for (const value of [undefined, ["a: #b", 1], { k: { l: "1.10" } }]) {
      const wanted = setAt(data, path, value);
      const edited = withFleetData(text, wanted);
      expect(readFleetData(edited)).toEqual(wanted);
      expect(/(?<!\r)\n/.test(edited)).toBe(!text.includes("\r"));
    }
});

test("an edit through an anchor or alias changes only its own place", () => {
  const shared = "a: &rule { ports: 80, affinity: none }\nb: *rule\nc:\n  <<: *rule\n  ports: 81\n";
  for (const [path, value] of [
    ["a.affinity", "single"],
    ["b.ports", 82],
    ["c.affinity", "network"],
    ["c.affinity", undefined],
  ] as const)
    expect(readFleetData(set(shared, path, value))).toEqual(
      setAt(readFleetData(shared), path.split("."), value),
    );
  expect(() => set(shared, "a", undefined)).toThrow("Change it in the editor");
});

test("creates missing parent maps, even in a file without content", () => {
  expect(set("# mine", "mscs.data.nodes", ["a", "b"])).toBe("# mine\nmscs:\n  data:\n    nodes: [a, b]\n");
});

test("extracts one section as YAML, or null if it is missing", () => {
  expect(yamlSnippetAt(file, ["mscs", "data"])).toContain("data:\n  nodes:");
  expect(yamlSnippetAt(file, ["mscs", "gone"])).toBeNull();
});

test("merges an adoption proposal next to the existing pairs", () => {
  const text = mergePairs(file, "version: 1\nmscs:\n  old:\n    engine: adopted\n    nodes: [x-1, x-2]\n");
  expect(text).toBe(`${file}  old:\n    engine: adopted\n    nodes: [x-1, x-2]\n`);
  expect(() => mergePairs(file, "version: 1\n")).toThrow("contains no pair");
});

test("preserves scalars as typed instead of normalizing them", () => {
  const typed = "data: { fencing: { plug: 1.10, serial: 0022 }, tokenMs: 1000 }\n";
  expect(valueAt(typed, ["data", "fencing"])).toEqual({ plug: "1.10", serial: "0022" });
  expect(set(typed, "data.witness", "witness-1")).toBe(typed.replace("1000", "1000, witness: witness-1"));
});

test("rejects invalid YAML and explains what to do", () => {
  for (const text of ["a: [", "- a list"])
    expect(() => readFleetData(text)).toThrow("Fix it in the editor first");
});

test("imported clusters keep their comments, and everything else in the file stays", () => {
  const cluster = "  lb:\n    vips: [10.0.0.9/24] # imported\n";
  const part = `# header\nversion: 1\nwlbs:\n${cluster}`;
  expect(addClusters(file, part)).toBe(file.replace("mscs:\n", `${cluster}mscs:\n`));
  expect(addClusters("version: 1\nwlbs: {}\nmscs: {}", part)).toBe(`version: 1\nwlbs:\n${cluster}mscs: {}\n`);
  expect(addClusters("version: 1\n", part)).toBe(`version: 1\nwlbs:\n${cluster}`);
  for (const other of [
    "version: 1\nwlbs: { web: { mode: direct } }\n",
    "version: 1\r\nwlbs:\r\n    web:\r\n        mode: direct\r\n",
  ])
    expect(readFleetData(addClusters(other, part))).toEqual({
      version: 1,
      wlbs: { web: { mode: "direct" }, lb: { vips: ["10.0.0.9/24"] } },
    });
});

test.each([...awkwardNames, "007"])("adds, changes and removes a rule named %s", (name) => {
  const path = ["wlbs", "web", "rules", name];
  const changed = set(set(file, path, { ports: 53 }), [...path, "ports"], 54);
  expect(valueAt(changed, path)).toEqual({ ports: 54 });
  expect(set(changed, path, undefined)).toBe(file);
});
