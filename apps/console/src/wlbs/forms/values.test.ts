/** The front tier's forms write only what was chosen, and keep the port rules consistent. */

import {
  rulesNamingHost,
  rulesOf,
  rulesWithoutWeight,
  withNewHost,
  withoutHost,
  withoutVip,
  withVip,
} from "@bulkhead/core/draft/cluster-edits";
import { entriesAt, omitUndefined, type PlainMap } from "@bulkhead/core/draft/plain-data";
import { clusterFields } from "@bulkhead/core/wlbs";
import { expect, test } from "vitest";
import { withOutput } from "../../forms/edit.ts";
import { toFileValues, toFormValues } from "../../forms/settings.ts";
import { validateField } from "../../forms/validators.ts";
import { checkRule, ruleFile, ruleValues, validateOverlap } from "./rule-values.ts";

const rules = {
  http: { ports: 80, protocol: "tcp", weights: { "a.example.org": 0, b: 10 } },
  admin: { ports: 81, vip: "10.0.0.101", mode: "single", priorities: { "a.example.org": 2, b: 1 } },
};
const cluster = {
  vips: ["10.0.0.100/24", "10.0.0.101/24"],
  hosts: { "a.example.org": { id: 1 }, b: { id: 2 } },
  rules,
};

test.each<PlainMap>([
  rules.http,
  { ...rules.admin, failback: false },
  { ports: [21, "20000-20999"], sources: ["192.0.2.0/24"], affinityTimeoutMin: 5, probe: { tcp: {} } },
  { ports: "80-90", affinity: "none", probe: { https: { path: "/ok", status: 204, periodMs: 500 } } },
  { ports: 53, protocol: "udp", probe: { script: { command: "/bin/check", args: ["-n", "a b"] } } },
  { ports: 80, probes: [{ unit: { name: "nginx" } }] },
  {
    ports: 80,
    probes: [{ process: { name: "nginx", whenAllFail: "stop" } }, { tcp: { whenAllFail: "stop" } }],
  },
  {
    ports: 80,
    hooks: [
      { command: "/a", args: ["", " b"], user: "root" },
      { when: "serving", command: "/b", timeoutS: 5 },
    ],
  },
])("the rule form reads and writes %j", (rule) => {
  expect(omitUndefined(checkRule(ruleFile(ruleValues("rule", rule, cluster), cluster)))).toEqual(rule);
});

test("a rule loses the settings that its new mode ignores", () => {
  const values = ruleValues("http", { ...rules.http, affinityTimeoutMin: 5 }, cluster);
  values.settings["mode"] = "single";
  expect(omitUndefined(ruleFile(values, cluster))).toEqual({ ports: 80, protocol: "tcp", mode: "single" });
});

test("the heartbeat is a preset or custom", () => {
  const fields = clusterFields.filter(({ name }) => name === "heartbeat");
  for (const file of [{}, { heartbeat: "fast" }, { heartbeat: { periodMs: 200, tolerance: 5 } }])
    expect(toFileValues(fields, toFormValues(fields, file))).toEqual(file);
});

test("the schema's checks apply in the form", () => {
  const fields = clusterFields.flatMap((field) => (field.name === "rules" ? [...field.item.fields] : []));
  const check = (name: string, text: string) =>
    validateField(fields.find((field) => field.name === name)!, text);
  expect(check("ports", "80, 443")).toBe(true);
  expect(check("ports", "70000")).toContain("not a port");
  expect(check("ports", "20,000")).toContain("thousands separators");
  expect(check("sources", "192.0.2.1/24")).toContain("not a network address");
  expect(() => checkRule({ ports: 53, protocol: "udp", probe: { tcp: {} } })).toThrow("covers only UDP");
  expect(() => checkRule({ ports: 80, probe: { tcp: { send: "PING" } } })).toThrow("expects none");
});

test("a rule cannot overlap another, including the default rule", () => {
  const overlap = (rule: PlainMap, of: PlainMap) =>
    validateOverlap(ruleValues("", rule, of).settings, entriesAt(rulesOf(of)));
  expect(overlap({ ports: "79-80" }, cluster)).toContain("Rule http already covers 80.");
  expect(overlap({ ports: 80, protocol: "udp" }, cluster)).toBe(true);
  expect(overlap({ ports: 81, vip: "10.0.0.100" }, cluster)).toBe(true);
  expect(overlap({ ports: 443 }, {})).toContain("Rule default already covers 443.");
});

test("a removed host leaves the rules that name it", () => {
  expect(rulesNamingHost(cluster, "b")).toEqual(["http", "admin"]);
  const rest = withoutHost(cluster, "b");
  expect(JSON.stringify(rest)).not.toContain('"b"');
  expect(rest).toMatchObject({ rules: { admin: { priorities: { "a.example.org": 2 } } } });
  expect(rulesWithoutWeight(rest)).toEqual(["http"]);
});

test("a new host gets the last priority in rules that list priorities", () => {
  expect(withNewHost(cluster, "c", { id: 3 })["rules"]).toEqual({
    http: rules.http,
    admin: { ...rules.admin, priorities: { ...rules.admin.priorities, c: 3 } },
  });
});

test("rules follow their virtual IP", () => {
  expect(withVip(cluster, "10.0.0.102/24", "10.0.0.101/24")).toMatchObject({
    vips: ["10.0.0.100/24", "10.0.0.102/24"],
    rules: { admin: { vip: "10.0.0.102" } },
  });
  expect(withoutVip(cluster, "10.0.0.101/24")).toEqual({
    ...cluster,
    vips: ["10.0.0.100/24"],
    rules: { http: rules.http },
  });
});

test.each([true, { longTransactions: "proceed" }])(
  "an edit keeps the unit, and pgbouncer: %j",
  (pgbouncer) => {
    const http = { ports: 80, unit: "nginx.service", uses: ["data/sql"], pgbouncer };
    const values = ruleValues("http", http, cluster);
    const now = ruleFile({ ...values, weights: ["10", "50"] }, cluster);
    expect(withOutput({ http }, ["http"], { before: ruleFile(values, cluster), now })).toEqual({
      http: { ...http, weights: { "a.example.org": 10 } },
    });
  },
);
