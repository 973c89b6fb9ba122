import { describe, expect, it } from "vitest";
import { verbatim } from "../fleet/index.ts";
import type { MscsPolicy, MscsResource, ResourceView } from "../mscs/index.ts";
import { sampleCommon, sampleGroup, samplePair, sampleResourceView } from "../mscs/testing/sample.ts";
import type { NodePolicy } from "../plan/index.ts";
import type { Probe } from "../probes/index.ts";
import type { PortRule, WlbsPolicy } from "../wlbs/index.ts";
import {
  baselineOf,
  type Comparison,
  combineVerdicts,
  judge,
  type Observation,
  type Verdict,
} from "./verdicts.ts";
import { type Watch, watchesFor } from "./watches.ts";

const wall = { vips: [], mscsAddresses: [] };
const probe = (port: number) =>
  ({ check: { kind: "tcp", port }, periodMs: 1000, fall: 2, timeoutMs: 1000 }) as Probe;
const http = {
  name: "http",
  vip: null,
  protocol: "tcp",
  startPort: 80,
  endPort: 80,
  mode: "multiple",
  probe: probe(80),
};
const web = (rule: Partial<PortRule> = {}, cluster: object = {}): NodePolicy => {
  const wlbs = {
    cluster: "web",
    vips: [{ address: "192.0.2.1" }],
    hosts: [],
    rules: [{ ...http, ...rule }],
    ...cluster,
  };
  return { service: "wlbs", wall, wlbs: wlbs as unknown as WlbsPolicy };
};
const pair = (change: Partial<MscsPolicy> = {}): NodePolicy => ({
  service: "mscs",
  wall,
  mscs: samplePair(change),
});
const exporter = { ...sampleCommon("exporter"), type: "genericService" as const, unit: "exporter.service" };
const withExporter = pair({ groups: [sampleGroup({ resources: [...sampleGroup().resources, exporter] })] });

const watchesOf = (before: NodePolicy, after: NodePolicy) =>
  watchesFor(before, after, (name) => name !== "broken");

const seen = (state: Observation["state"], resources: ResourceView[] = []): Observation => ({
  state,
  reason: null,
  resources,
});

function outcome(
  watch: Watch | undefined,
  states: [Observation | null, Observation],
  rest: Partial<Comparison> = {},
) {
  const [before, now] = states;
  const times = { waitedMs: 0, steadyMs: 0, isRestoring: false, ...rest };
  const found = judge({ watch: watch!, before: before && baselineOf(before), now, ...times });
  return typeof found === "object" && found ? `${found.result}${found.isFailure ? "!" : ""}` : found;
}

it.each<[string, NodePolicy, [string | null, number][]]>([
  ["nothing", web(), []],
  ["the cluster's Internet name", web({}, { internetName: "www.example.org" }), []],
  ["a rule that is disabled", web({ mode: "disabled" }), []],
  ["a rule that is removed", web({}, { rules: [] }), []],
  ["the affinity", web({ affinity: "single" }), [["http", 0]]],
  ["the probe", web({ probe: probe(81) }), [["http", 3500]]],
  ["a slow probe", web({ probe: { ...probe(80), periodMs: 10_000, fall: 3 } }), [["http", 31_500]]],
  ["the virtual IP", web({}, { vips: [{ address: "192.0.2.2" }] }), [["http", 3500]]],
  ["the rule's name", web({ name: "www" }), [["http", 3500]]],
  ["a rule for other ports", web({ name: "api", startPort: 81, endPort: 81 }), [[null, 3500]]],
])("watches a change of %s", (_, after, expected) => {
  expect(watchesOf(web(), after).map(({ previous, settleMs }) => [previous, settleMs])).toEqual(expected);
});

describe("a rule that takes over the clients of another", () => {
  /** For example "a:80 b:81-82". */
  const rules = (text: string, change: Partial<PortRule> = {}) =>
    web(
      {},
      {
        rules: text.split(" ").map((rule) => {
          const [name, start, end = start] = rule.split(/[:-]/);
          return { ...http, name, startPort: Number(start), endPort: Number(end), ...change };
        }),
      },
    );

  it.each([
    ["a:80-81", "b:80 c:81", ["a", "a"]],
    ["a:80-81", "b:81-82", ["a"]],
    ["broken:80 a:81", "broken:80-81", ["a"]],
    ["a:80 b:81", "a:81 b:80", ["b", "a"]],
    ["a:80", "a:81", ["a"]],
    ["a:80", "a:81 b:80", [null, "a"]],
  ])("%s becomes %s", (before, after, expected) => {
    expect(watchesOf(rules(before), rules(after)).map(({ previous }) => previous)).toEqual(expected);
  });

  it("is new on another protocol", () => {
    expect(watchesOf(rules("a:80"), rules("b:80", { protocol: "udp" }))).toMatchObject([{ previous: null }]);
  });

  it.each([
    ["b:80 c:81", "listening", "harmed!"],
    ["b:80 c:81", "none", "never-worked"],
    ["b:80", "none", "harmed!"],
  ] as const)("a:80-81 becomes %s, which fails with listener %s: %s", (after, listener, expected) => {
    const [watch] = watchesOf(rules("a:80-81"), rules(after));
    expect(outcome(watch, [seen("works"), { ...seen("fails"), listener }], { steadyMs: 3500 })).toBe(
      expected,
    );
  });
});

describe("a changed probe", () => {
  const [watch] = watchesOf(web(), web({ probe: probe(81) }));
  const late = { waitedMs: 20_000, steadyMs: 20_000 };
  it.each<[Observation["state"], Observation["state"], Partial<Comparison>, string | null]>([
    ["works", "works", { waitedMs: 4000, steadyMs: 3499 }, "wait"],
    ["works", "works", { steadyMs: 3500 }, "working"],
    ["fails", "works", {}, "working"],
    ["works", "fails", {}, "harmed!"],
    ["unchecked", "fails", {}, "harmed!"],
    ["works", "faltering", {}, "wait"],
    ["works", "faltering", { steadyMs: 3000 }, "harmed!"],
    ["fails", "fails", {}, "wait"],
    ["fails", "fails", late, "already-broken"],
    ["fails", "fails", { ...late, isRestoring: true }, "already-broken!"],
    ["works", "silent", {}, "wait"],
    ["works", "silent", late, "unverified!"],
    ["works", "pending", late, "unverified!"],
    ["unchecked", "unchecked", {}, "unverified"],
    ["works", "off", {}, null],
  ])("%s, then %s, %o: %s", (...[before, now, times, expected]) => {
    expect(outcome(watch, [seen(before), seen(now)], times)).toBe(expected);
  });
});

describe("a deployment to a pair in maintenance", () => {
  const resultOf = (after: NodePolicy, resources = [sampleResourceView({ name: "ip" })]) => {
    const [watch] = watchesOf(withExporter, after) as [Watch];
    const now = { state: "unchecked", reason: verbatim("nothing checks it"), resources };
    return combineVerdicts(watch, [
      { ...(judge({ watch, now } as unknown as Comparison) as Verdict), node: null },
    ]);
  };
  const withUnits = (...units: (typeof exporter)[]) =>
    pair({ groups: [sampleGroup({ resources: [...sampleGroup().resources, ...units] })] });
  const changed = withUnits({ ...exporter, unit: "other.service" });

  it("says that the change is not in effect, and that a changed resource can leave its old self behind", () => {
    const text =
      "Group data/sql could not be verified: nothing checks it. The change takes effect when maintenance ends, and is not rolled back if it fails.";
    expect(resultOf(withUnits(exporter, { ...exporter, name: "more" }))).toMatchObject({
      text,
      isNotable: true,
    });
    expect(resultOf(changed)).toMatchObject({
      text: `${text} Then check that no old address, mount or server is left.`,
      isNotable: true,
      isFailure: false,
    });
  });

  it("is not confused with a group that has no resources yet", () => {
    expect(resultOf(changed, [])).toMatchObject({ result: "unverified", isNotable: false });
  });
});

describe("a change of a replicated database", () => {
  const database = (name: string, change: object) => {
    const resource = { ...sampleCommon("db"), type: "replicatedPostgresql", port: 5432, ...change };
    return pair({ groups: [sampleGroup({ name, resources: [resource as MscsResource] })] });
  };

  it.each([
    ["sql", { settings: { work_mem: "8MB" } }, 0],
    ["sql", { clients: ["host all all 192.0.2.0/24 scram-sha-256"] }, 0],
    ["sql", { settings: { work_mem: "8MB" }, port: 5433 }, 3_000],
    ["broken", { settings: { work_mem: "8MB" } }, 3_000],
  ])("of %s by %j is watched for %i ms", (name, change, settleMs) => {
    expect(watchesOf(database(name, {}), database(name, change))).toMatchObject([
      { settleMs, resources: { db: "changed" } },
    ]);
  });
});

describe("a change of the pair that leaves its groups as they are", () => {
  const [first, second] = samplePair().nodes;
  const running = seen(
    "works",
    ["disk", "ip", "db"].map((name) => sampleResourceView({ name })),
  );

  it.each<[Partial<MscsPolicy>, number]>([
    [{ tokenMs: 5_000 }, 13_000],
    [{ witness: null }, 4_200],
    [{ nodes: [first, { ...second, address: "10.77.0.99" }] }, 4_200],
  ])("%j works only after Corosync would have noticed a loss", (change, steadyMs) => {
    const [watch] = watchesOf(pair(), pair(change));
    expect(outcome(watch, [running, running], { steadyMs: steadyMs - 1 })).toBe("wait");
    expect(outcome(watch, [running, running], { steadyMs })).toBe("working");
  });

  it("works at once if Corosync is not Bulkhead's to change", () => {
    const [watch] = watchesOf(pair({ engine: "adopted" }), pair({ engine: "adopted", tokenMs: 5_000 }));
    expect(outcome(watch, [running, running], { steadyMs: 0 })).toBe("working");
  });
});

describe("a resource that is added to a group", () => {
  const [watch] = watchesOf(pair(), withExporter);
  const running = ["disk", "ip", "db"].map((name) => sampleResourceView({ name }));
  const added = (change: Partial<ResourceView>) => sampleResourceView({ name: "exporter", ...change });
  const failed = added({ state: "failed", failCount: 1 });
  const after = (now: Observation, steadyMs: number) =>
    outcome(watch, [seen("works", running), now], { steadyMs });

  it("must be reported, and stay online for one check", () => {
    expect(after(seen("works", running), 7000)).toBe("wait");
    expect(after(seen("works", [...running, added({ state: "pending" })]), 60_000)).toBe("wait");
    expect(after(seen("works", [...running, added({})]), 6999)).toBe("wait");
    expect(after(seen("works", [...running, added({})]), 7000)).toBe("working");
  });

  it.each([
    [undefined, "wait"],
    ["starting", "wait"],
    ["failing", "never-worked!"],
    ["passing", "working"],
  ] as const)("with a probe that is %s: %s", (kind, expected) => {
    const now = seen("works", [
      ...running,
      added(kind ? { observations: [{ node: "db-1", kind, text: "" }] } : {}),
    ]);
    const probed = watch && { ...watch, probed: ["exporter"] };
    expect(outcome(probed, [seen("works", running), now], { steadyMs: 60_000 })).toBe(expected);
  });

  it("is harm only if its failure stops what ran before", () => {
    expect(after(seen("works", [...running, failed]), 7000)).toBe("never-worked!");
    const stopping = running.map((each) => ({ ...each, state: "pending" as const }));
    expect(after(seen("fails", [...stopping, failed]), 0)).toBe("harmed!");
    expect(after(seen("fails", [...stopping, added({ state: "offline" })]), 0)).toBe("wait");
  });
});
