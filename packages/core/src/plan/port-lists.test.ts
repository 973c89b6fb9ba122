/** Rules with lists of ports, probes or hooks, and separate rules that should be one: overlaps, warnings and plan changes. */
import { expect, test } from "vitest";
import { render } from "../fleet/index.ts";
import type { Probe } from "../probes/index.ts";
import type { Hook } from "../wlbs/index.ts";
import { wlbsChanges } from "./changes/wlbs-changes.ts";
import { ruleChanges } from "./changes/wlbs-rule-changes.ts";
import { sampleIntent, sampleRuleIntent } from "./testing/sample.ts";
import { refusalsAfter } from "./testing/wlbs-change.ts";
import type { RuleIntent } from "./types.ts";
import { compileWlbs } from "./wlbs-policy.ts";

const range = (startPort: number, endPort = startPort) => ({ startPort, endPort });
const rule = (change: Partial<RuleIntent>) =>
  sampleRuleIntent({ protocol: "tcp", affinity: "single", ...change });
const probe: Probe = {
  check: { kind: "tcp", port: 21 },
  periodMs: 1000,
  timeoutMs: 500,
  rise: 2,
  fall: 2,
  whenAllFail: "serve",
};
const control = rule({ ...range(21), probe });
const data = rule(range(20_000, 20_999));
const ftp = { ...control, morePorts: [range(20_000, 20_999)] };

function refusals(rules: Record<string, RuleIntent>) {
  return refusalsAfter((web) => {
    web.rules = rules;
  });
}

test("every range of a list counts for overlaps, and the gaps between them do not", () => {
  expect(refusals({ ftp, http: rule(range(80)) })).toEqual([]);
  expect(refusals({ ftp, app: rule({ ...range(80), morePorts: [range(20_990, 21_010)] }) })).toMatchObject([
    { rule: "R10", reason: expect.stringContaining("Both cover 20990-20999") },
  ]);
});

test("two rules for one service with only one probe get a warning that suggests a list", () => {
  expect(refusals({ control, data })).toMatchObject([
    { rule: "B-split-clients", cure: expect.stringContaining("ports: [21, 20000-20999] in control") },
  ]);
  expect(refusals({ http: rule({ ...range(80), probe }), https: rule(range(443)) })).toMatchObject([
    { rule: "B-split-clients" },
  ]);
});

test.each<[string, RuleIntent]>([
  ["an unrelated port", rule(range(25))],
  ["a few ports of another service", rule(range(8080, 8090))],
  ["a probe of its own", { ...data, probe }],
  ["no affinity", { ...data, affinity: "none" }],
  ["other weights", { ...data, weights: { "web-1": 10 } }],
])("a second rule with %s gets no warning", (_, other) => {
  expect(refusals({ control, other })).toEqual([]);
});

test("the plan shows where the ports of a merged rule go", () => {
  const { web } = sampleIntent().wlbs;
  if (!web) throw new Error("no sample cluster");
  const policyOf = (rules: Record<string, RuleIntent>) => compileWlbs("web", { ...web, rules });
  expect(wlbsChanges(policyOf({ ftp: control, data }), policyOf({ ftp })).map(render)).toEqual([
    "port rule web/data is removed: other rules cover its ports",
    "web/ftp: ports change from 21 to 21, 20000-20999",
  ]);
  expect(policyOf({ control }).rules[0]).not.toHaveProperty("morePorts");
});

const unit: Probe = { ...probe, check: { kind: "unit", name: "ftpd" } };
const hook: Hook = {
  when: "serving",
  command: "/up",
  args: ["a"],
  user: "root",
  group: null,
  timeoutS: 30,
  keepalivedArgs: false,
};
const probed = (...probes: Probe[]) => ({ ...control, probe: null, probes });
const compiled = (ftp: RuleIntent) => {
  const web = sampleIntent().wlbs["web"] ?? expect.fail("web");
  return compileWlbs("web", { ...web, rules: { ftp } });
};

test.each<[string, RuleIntent]>([
  ["several probes per rule", probed(probe, probe)],
  ["health probes for a systemd unit", { ...control, probe: unit }],
  ["health probes for a process", probed({ ...probe, check: { kind: "process", name: "ftpd" } })],
  ["health probes for a mount", probed({ ...probe, check: { kind: "mount", path: "/srv/ftp" } })],
  [
    "a user for script probes",
    probed({ ...probe, check: { kind: "script", command: "/x", args: [], user: "root" } }),
  ],
  ["hooks", { ...control, hooks: [hook] }],
])("a plan accepts %s", (_, ftp) => {
  expect(refusals({ ftp })).toEqual([]);
});

test("a list of one probe compiles to the same policy as probe", () => {
  expect(compiled(probed(probe))).toStrictEqual(compiled(control));
});

test.each<[RuleIntent, RuleIntent, string]>([
  [control, probed(unit, probe), "web/ftp: probe changes from none to unit ftpd every 1000 ms"],
  [probed(unit, probe), probed(probe, unit), "web/ftp: the order of the probes changes"],
  [
    control,
    { ...control, hooks: [hook] },
    "web/ftp: hook changes from none to /up a as root when serving, within 30 s",
  ],
])("a plan names only the probe or hook that changes (%#)", (before, after, sentence) => {
  const [old, next] = [compiled(before), compiled(after)];
  expect(ruleChanges(old.rules[0]!, next.rules[0]!, next).map(render)).toEqual([
    expect.stringContaining(sentence),
  ]);
});
