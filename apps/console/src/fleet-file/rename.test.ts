import { mapAt } from "@bulkhead/core/draft/plain-data";
import { readFleetData, valueAt } from "@bulkhead/spec/document";
import { expect, it } from "vitest";
import { withRename } from "./rename.ts";

const file = `version: 1
wlbs:
  # The shop.
  web: # front
    rules:
      http: { ports: 80, uses: [Data/SQL, data/sql2] } # public
      admin:
        ports: 8081
        uses:
          # first
          - "web/http" # the site
mscs:
  data:
    groups:
      # The database.
      sql:
        antiAffinity: [sql]
        resources:
          ip: { type: ipAddress } # clients
          name: { type: networkName, ip: ip, dependsOn: [ip] }
          db: { type: ocf, parameters: { ip: ip }, dependsOn: [name, ip] }
      sql2:
        dependsOn: [sql] # needs it
        apartFrom: sql
        resources:
          ip: { type: ipAddress }
          app: { type: genericService, dependsOn: [ip] }
  other:
    groups:
      sql: { resources: {} }
      late: { startsAfter: [sql], uses: [other/sql], resources: {} }
`;

const changedLines = (text: string) =>
  text
    .split("\n")
    .filter((line, at) => line !== file.split("\n")[at])
    .map((line) => line.trim());

it.each<[string, string[]]>([
  ["wlbs.web", ["x: # front", '- "x/http" # the site']],
  ["wlbs.web.rules.http", ["x: { ports: 80, uses: [Data/SQL, data/sql2] } # public", '- "web/x" # the site']],
  ["mscs.data", ["http: { ports: 80, uses: [x/sql, x/sql2] } # public", "x:"]],
  [
    "mscs.data.groups.sql",
    [
      "http: { ports: 80, uses: [data/x, data/sql2] } # public",
      "x:",
      "dependsOn: [x] # needs it",
      "apartFrom: x",
    ],
  ],
  [
    "mscs.data.groups.sql.resources.ip",
    [
      "x: { type: ipAddress } # clients",
      "name: { type: networkName, ip: x, dependsOn: [x] }",
      "db: { type: ocf, parameters: { ip: ip }, dependsOn: [name, x] }",
    ],
  ],
])("renames %s and its references, and changes no other line", (path, lines) => {
  expect(changedLines(withRename(file, path.split("."), "x"))).toEqual(lines);
});

it.each(["true", "007", "constructor", "WEB"])("keeps %s a name", (name) => {
  const text = withRename(file, ["wlbs", "web"], name);
  expect(Object.keys(mapAt(readFleetData(text), "wlbs"))).toEqual([name]);
  expect(text).toContain("# The shop.");
});

it.each<[string, (text: string) => string]>([
  ["Windows line endings", (text) => text.replaceAll("\n", "\r\n")],
  ["only carriage returns", (text) => text.replaceAll("\n", "\r")],
  ["a byte order mark", (text) => `\uFEFF${text}`],
  ["no final newline", (text) => text.trimEnd()],
  ["document markers", (text) => `%YAML 1.2\n---\n${text}...\n`],
  ["quoted keys", (text) => text.replaceAll(/^( *)(\w+):/gm, "$1'$2':")],
  [
    "an anchor on every block",
    (text) => text.replaceAll(/:$/gm, (_, at) => `: &a${text.slice(0, at).split("\n").length}`),
  ],
  ["JSON", (text) => JSON.stringify(readFleetData(text))],
])("keeps the form of a file with %s", (_, save) => {
  for (const path of ["wlbs.web", "mscs.data", "mscs.data.groups.sql", "mscs.data.groups.sql.resources.ip"])
    expect(withRename(save(file), path.split("."), "x")).toBe(save(withRename(file, path.split("."), "x")));
});

it("updates a reference to a default rule", () => {
  const text = "wlbs:\n  web: {}\n  api: { rules: { a: { uses: [Web/default] } } }\n";
  expect(withRename(text, ["wlbs", "web"], "x")).toContain("uses: [x/default]");
});

it.each(["a", "b", "c"])("leaves the other groups alone that share resources with %s", (group) => {
  const text = `mscs:
  data:
    groups:
      a:
        resources: &all
          ip: { type: ipAddress }
          db: { type: ocf, dependsOn: [ip] }
      b: { resources: *all }
      c:
        resources:
          <<: *all
`;
  const renamed = withRename(text, ["mscs", "data", "groups", group, "resources", "ip"], "x");
  for (const each of ["a", "b", "c"]) {
    const name = each === group ? "x" : "ip";
    expect(valueAt(renamed, ["mscs", "data", "groups", each, "resources"])).toEqual({
      [name]: { type: "ipAddress" },
      db: { type: "ocf", dependsOn: [name] },
    });
  }
});

it("refuses a name that another tab has taken, and an object that it has removed", () => {
  expect(() => withRename(file, ["wlbs", "web"], "DATA")).toThrow("DATA already exists");
  expect(() => withRename(file, ["wlbs", "gone"], "x")).toThrow("no longer has gone");
});
