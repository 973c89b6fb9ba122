/** Groups that do not wait for fencing: what the planner refuses, when it warns, and how each group's protection is judged. */
import { expect, it } from "vitest";
import { render } from "../../fleet/index.ts";
import {
  compileCib,
  decompile,
  exampleSettings,
  groupsStoppedByDrain,
  judgeProtection,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
} from "../../mscs/index.ts";
import {
  sampleCommon,
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleView,
} from "../../mscs/testing/sample.ts";
import type { Policies } from "../clusters.ts";
import { changedFleet, pairOf } from "../testing/mscs-change.ts";
import { checkLostProtection } from "./protection-checks.ts";
import { checkUnfencedGroups } from "./unfenced-group-checks.ts";

function resource(type: string, more: object = {}): MscsResource {
  return {
    ...sampleCommon(type),
    ...exampleSettings.find((one) => one.type === type),
    ...more,
  } as MscsResource;
}

const sql = sampleGroup({
  name: "sql",
  resources: [resource("replicatedPostgresql", { waitForFencing: false })],
});
const waiting = sampleGroup({
  name: "cache",
  resources: [resource("ipAddress"), resource("genericService")],
});
const cache = { ...waiting, waitForFencing: false };
const unfenced = (...groups: MscsGroup[]): MscsPolicy => samplePair({ fencing: null, groups });

function refusals(groups: MscsGroup[], more: object = {}): string[] {
  const { intent } = changedFleet((fleet) => {
    Object.assign(pairOf(fleet), { groups: Object.fromEntries(groups.map((one) => [one.name, one])) }, more);
  });
  return checkUnfencedGroups(intent).map((one) => render(one).message);
}

it.each([
  ...["filesystem", "drbd", "postgresql", "replicatedPostgresql", "nfsShare", "smbShare", "messageQueue"].map(
    (type) => resource(type),
  ),
  resource("ocf", { holdsSharedDisk: true }),
  resource("ocf", { agent: "ocf:linbit:drbd" }),
])("refuses the field for a group with data: $type", (item) => {
  expect(refusals([{ ...cache, resources: [item] }])).toEqual([expect.stringContaining(item.name)]);
});

it("refuses the field without a witness, and beside a tied group that waits", () => {
  const app = { ...waiting, name: "app" };
  expect(refusals([sql, app, { ...cache, apartFrom: ["app"], runsWith: ["sql"] }])).toEqual([]);
  expect(refusals([cache], { witness: null })).toHaveLength(1);
  expect(refusals([cache], { engine: "adopted" })).toHaveLength(1);
  expect(refusals([app, { ...cache, runsWith: ["app"] }])).toHaveLength(1);
  expect(refusals([cache, { ...app, dependsOn: ["cache"] }])).toHaveLength(1);
});

function warnings(before: MscsPolicy, after: MscsPolicy, brokenFencing: string[] = []): string[] {
  const on = (mscs: MscsPolicy): Policies => ({ "db-1": { service: "mscs", mscs } }) as unknown as Policies;
  return checkLostProtection(on(before), on(after), { nodes: [], brokenFencing }).map(
    (one) => render(one).message,
  );
}

it.each([
  ["a group that waits", unfenced(sql), unfenced(sql, waiting), "pair data"],
  ["a group that starts to wait", unfenced(sql, cache), unfenced(sql, waiting), "data/cache"],
  ["no fencing", samplePair({ groups: [sql, waiting] }), unfenced(sql, waiting), "data/cache"],
  [
    "no witness",
    samplePair({ groups: [waiting] }),
    samplePair({ groups: [waiting], witness: null }),
    "data/cache",
  ],
  ["apartFrom", unfenced(sql, cache), unfenced(sql, { ...cache, apartFrom: ["sql"] }), "data/cache"],
  [
    "an asynchronous replica in a pair that is not protected",
    unfenced(sql, waiting),
    unfenced(
      {
        ...sql,
        resources: [resource("replicatedPostgresql", { waitForFencing: false, synchronous: false })],
      },
      waiting,
    ),
    "data/sql",
  ],
])("warns about %s", (...[, before, after, subject]) => {
  expect(warnings(before, after)).toEqual([`This plan ends the protection of ${subject}`]);
  expect(warnings(after, after)).toEqual([]);
  expect(warnings(after, before)).toEqual([]);
});

it("warns about a new group only if it ends a protection", () => {
  expect(warnings(unfenced(sql), unfenced(sql, { ...cache, apartFrom: ["sql"] }))).toEqual([]);
  const [before, after] = [samplePair({ groups: [sql] }), samplePair({ groups: [sql, waiting] })];
  expect(warnings(before, after)).toEqual([]);
  expect(warnings(before, after, ["data"])).toHaveLength(1);
});

function protectedGroups(policy: MscsPolicy, reporting = ["db-1", "db-2"]): string[] {
  const fencing = ["fence-db-1", "fence-db-2"].map((device) => ({ device, working: false, why: null }));
  const view = sampleView({ fencing, groups: policy.groups.map(({ name }) => sampleGroupView({ name })) });
  const reports = reporting.map((node) => ({ node }));
  const { groups = [] } = judgeProtection(policy, { view, witnessOnline: true, reports }).protection;
  return groups.flatMap(({ name, isProtected }) => (isProtected ? [name] : []));
}

it("keeps a group protected unless it relies on the fencing that is missing or broken", () => {
  const later = { ...sql, startsAfter: ["cache"] };
  expect(protectedGroups(unfenced(sql, cache))).toEqual(["sql", "cache"]);
  expect(protectedGroups(unfenced(sql, waiting))).toEqual(["sql"]);
  expect(protectedGroups(samplePair({ groups: [sql, waiting] }))).toEqual(["sql"]);
  expect(protectedGroups(samplePair({ groups: [later, waiting] }))).toEqual([]);
});

it("does not let another group's fault hide missing evidence", () => {
  expect(protectedGroups(unfenced(sql, waiting), ["db-1"])).toEqual([]);
});

it("lets a drain stop the replica's address, but no other group that stays apart", () => {
  const apart = { ...cache, apartFrom: ["sql"] };
  const policy = unfenced(sql, apart, { ...apart, name: "reads", resources: [resource("ipAddress")] });
  const view = sampleView({ groups: policy.groups.map(({ name }) => sampleGroupView({ name })) });
  expect(groupsStoppedByDrain(policy, view)).toEqual(["cache"]);
});

it("reads the field back from the CIB", () => {
  const model = compileCib(unfenced(sql, cache));
  const { groups } = decompile(model, { engine: "made", nodes: ["db-1", "db-2"] });
  expect(groups.map(({ waitForFencing }) => waitForFencing)).toEqual([undefined, false]);
});
