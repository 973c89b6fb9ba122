/** Follows the safety check's refusals from every state that jobs can leave a pair in, until both nodes have the same glibc. */
import { expect, it } from "vitest";
import {
  type ClusterView,
  type MscsResource,
  moveWarnings,
  type PostgresFacts,
  protectionGaps,
  protectionOf,
} from "../mscs/index.ts";
import {
  sampleCommon,
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleView,
} from "../mscs/testing/sample.ts";
import { samplePostgres } from "../mscs/testing/sample-facts.ts";
import { type PatchFleet, pairNodeState } from "./fleet.ts";
import { refuseTaking } from "./obstacles.ts";
import { ModelFleet } from "./testing/model-fleet.ts";

const nodes = ["db-1", "db-2"];
const pairWith = (type: string) =>
  samplePair({
    groups: [
      sampleGroup({ resources: [{ ...sampleCommon("db"), type, synchronous: true }] as MscsResource[] }),
    ],
  });
const policy = pairWith("postgresql");
const reportOf = (node: string, facts: Partial<PostgresFacts>) => ({
  node,
  readiness: { lacks: [], services: [], mentions: [], postgres: [{ ...samplePostgres, ...facts }] },
});

/** The model, with the real checks for its protection and defects. */
class UpgradedFleet extends ModelFleet {
  override known = null;
  readonly upgraded = new Set<string>();

  evidence() {
    const owner = this.owners["sql"] ?? "";
    const view: ClusterView = sampleView({
      groups: [sampleGroupView({ owner })],
      nodes: sampleView().nodes.map((one) =>
        this.node(one.name).standing === "serving" ? one : { ...one, state: "paused", pause: "drain" },
      ),
    });
    const reports = nodes.map((node) =>
      reportOf(node, {
        isPrimary: node === owner,
        versions: { glibc: this.upgraded.has(node) ? "2.100" : "2.36" },
      }),
    );
    return { view, reports, witnessOnline: true, operations: [] };
  }

  override machine(name: string) {
    return { ...super.machine(name), defects: pairNodeState(policy, name, this.evidence()).defects };
  }

  override fleet(): PatchFleet {
    const fleet = super.fleet();
    const protection = protectionOf(protectionGaps(policy, this.evidence()));
    return { ...fleet, pairs: fleet.pairs.map((pair) => ({ ...pair, groups: policy.groups, protection })) };
  }

  maintain(node: string, isFinished: boolean): string {
    this.isFinished = isFinished;
    const { state, message } = this.run(node, { update: "manual" });
    expect(state, message).toBe(isFinished ? "done" : "pending");
    return message;
  }
}

const states = ["serving", "left out", "in maintenance"].flatMap((standby) =>
  [[], ["db-1"], ["db-2"], nodes].map((upgraded) => ({ standby, upgraded })),
);

it.each(states)(
  "reaches a protected pair from a standby that is $standby, with $upgraded upgraded",
  ({ standby, upgraded }) => {
    const model = new UpgradedFleet();
    model.owners = { sql: "db-1" };
    if (standby === "left out") model.node("db-2").standing = "out";
    if (standby === "in maintenance") model.maintain("db-2", false);
    for (const node of upgraded) model.upgraded.add(node);
    const refusal = () => refuseTaking(model.fleet(), model.machine("db-1"));

    if (standby === "in maintenance") {
      expect(refusal()?.message).toBe("db-1 must wait for db-2");
      model.maintain("db-2", true);
    }
    if (standby === "left out") {
      expect(refusal()?.reason).toContain("until you resume it");
      model.node("db-2").standing = "serving";
    }
    for (const older of upgraded.length === 1 ? nodes.filter((node) => !model.upgraded.has(node)) : []) {
      expect(refusal()?.cure).toContain(`bulkhead maintain ${older}`);
      // The database never moves back to the older library.
      expect(refuseTaking(model.fleet(), model.machine("db-1"), "maintenance") === null).toBe(
        older === "db-1",
      );
      model.maintain(older, false);
      model.upgraded.add(older);
      model.maintain(older, true);
    }
    expect(refusal()).toBeNull();
  },
);

const start = {
  now: 0,
  owners: { sql: "db-1" } as Record<string, string>,
  out: [] as string[],
  upgraded: [] as string[],
  jobs: {} as Record<string, ModelFleet["progress"]>,
};
type State = typeof start;

function modelOf({ now, owners, out, upgraded, jobs }: State) {
  const model = Object.assign(new UpgradedFleet(), { now, owners: { ...owners } });
  for (const node of out) model.node(node).standing = "out";
  for (const node of upgraded) model.upgraded.add(node);
  for (const node of Object.keys(jobs)) if (jobs[node]) model.taken.set(node, "maintenance 1");
  return model;
}

/** The state after an admin's step, or null if it is refused or fails. Any job that halts can leave its machine out of service. */
function after(state: State, verb: string, node: string): State | null {
  const progress = state.jobs[node] ?? null;
  if (Boolean(progress) === (verb === "maintain" || verb === "resume")) return null;
  if (verb === "halt") return { ...state, jobs: { ...state.jobs, [node]: null } };
  if (verb === "resume") return { ...state, out: state.out.filter((one) => one !== node) };
  if (verb === "upgrade")
    return { ...state, upgraded: nodes.filter((one) => one === node || state.upgraded.includes(one)) };
  const model = Object.assign(modelOf(state), { progress, isFinished: verb === "finish" });
  if (!progress && refuseTaking(model.fleet(), model.machine(node), "maintenance")) return null;
  if (model.run(node, { update: "manual" }).state === "failed") return null;
  const out = model.machines().flatMap(({ name, standing }) => (standing === "serving" ? [] : name));
  return {
    ...state,
    now: model.now,
    owners: model.owners,
    out,
    jobs: { ...state.jobs, [node]: model.progress },
  };
}

it.each([[[...nodes, "witness-1"]], [["web-1", "web-2", "web-3"]]])(
  "has a way out of every state that jobs leave %s in",
  (names) => {
    const keyOf = ({ owners, out, upgraded, jobs }: State) =>
      JSON.stringify([owners, out, upgraded, names.map((node) => jobs[node]?.before)]);
    const steps = ["maintain", "finish", "halt", "resume", "upgrade"].flatMap((verb) =>
      names.map((node) => ({ verb, node })),
    );
    const found = new Map([[keyOf(start), start]]);
    const edges: { from: string; to: string; verb: string }[] = [];
    for (const [from, state] of found)
      for (const { verb, node } of steps) {
        const next = after(state, verb, node) ?? state;
        found.set(keyOf(next), next);
        edges.push({ from, to: keyOf(next), verb });
      }
    const isClear = (model: ModelFleet) =>
      model.machines().every((one) => one.standing === "serving" && !refuseTaking(model.fleet(), one));
    const clear = new Set([...found.values()].filter((state) => isClear(modelOf(state))).map(keyOf));
    for (const key of clear)
      for (const { from } of edges.filter(({ to, verb }) => to === key && verb !== "halt")) clear.add(from);
    expect(found.size).toBeGreaterThan(20);
    expect([...found.keys()].filter((key) => !clear.has(key))).toEqual([]);
  },
);

it("does not overlook another gap during an upgrade", () => {
  const model = new UpgradedFleet();
  model.upgraded.add("db-2");
  const evidence = model.evidence();
  const awaited = (change: object) =>
    protectionOf(protectionGaps(policy, { ...evidence, ...change })).awaitsUpgrade;
  expect(awaited({})).toBe("db-1");
  expect(
    awaited({ view: { ...evidence.view, witness: { ...evidence.view.witness, votes: false } } }),
  ).toBeUndefined();
  expect(
    awaited({ reports: evidence.reports.map((report) => ({ ...report, error: "timeout" })) }),
  ).toBeUndefined();
});

it.each([
  ["replicatedPostgresql", "db-1", /glibc 2.41.*unlogged.*slot feed/],
  ["replicatedPostgresql", "db-2", /^$/],
  ["postgresql", "db-1", /^(?!.*(unlogged|slot)).*glibc 2.41/],
])("warns of what %s loses in a drain of %s", (type, name, expected) => {
  const slots = [{ name: "feed", isActive: true, isFailover: false, isSynced: false }];
  const reports = [
    reportOf("db-1", { isPrimary: true, slots, unloggedIn: ["shop"], versions: { glibc: "2.36" } }),
    reportOf("db-2", { versions: { glibc: "2.41" } }),
  ];
  const order = {
    verb: "pause",
    mode: "drain",
    object: { kind: "node", name },
    to: null,
    deadlineS: null,
  } as const;
  expect(
    moveWarnings(
      { policy: pairWith(type), view: new UpgradedFleet().evidence().view, order },
      reports,
    ).join(),
  ).toMatch(expected);
});
