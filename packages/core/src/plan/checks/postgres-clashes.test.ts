import { expect, it } from "vitest";
import { render } from "../../fleet/index.ts";
import type { MscsResource } from "../../mscs/index.ts";
import { sampleCommon } from "../../mscs/testing/sample.ts";
import { planFleet } from "../index.ts";
import { pairOf } from "../testing/mscs-change.ts";
import { sampleIntent, sampleInventory } from "../testing/sample.ts";
import type { Intent } from "../types.ts";
import { checkPostgresClashes } from "./postgres-clashes.ts";

const defaults = {
  ...sampleCommon("db"),
  type: "replicatedPostgresql",
  dataDir: null,
  configFile: null,
  binDir: null,
  port: 5432,
  synchronous: true,
};

function fleet(servers: Record<string, object>): Intent {
  const intent = sampleIntent();
  const pair = pairOf(intent);
  pair.groups = Object.fromEntries(
    Object.entries(servers).map(([name, change]) => [
      name,
      { ...pair.groups["sql"]!, resources: [{ ...defaults, ...change } as MscsResource] },
    ]),
  );
  return intent;
}

const found = (intent: Intent, deployed: Intent | null = null) =>
  checkPostgresClashes(intent, deployed)
    .map(render)
    .map(({ severity, message }) => `${severity}: ${message}`);
const shared = { type: "postgresql", dataDir: "/srv/b" };

it.each<[object, object, RegExp]>([
  [{}, { port: 1 }, /^error.*the default data directory$/],
  [{ dataDir: "/a" }, { dataDir: "/b" }, /^error.*port 5432$/],
  [{ dataDir: "/a/b" }, { dataDir: "/a//c/../b/", port: 1 }, /^error.*directory \/a\/b$/],
  [{ dataDir: "/srv/b/c" }, { ...shared, port: 1 }, /^error.*\/srv\/b\/c is inside \/srv\/b$/],
  [{}, shared, /^error.*port 5432$/],
  [{}, { type: "messageQueue", dataDir: "/mq" }, /^error.*port 5432$/],
  [{}, { dataDir: "/b", port: 1 }, /^warn.*one has the default$/],
  [{ dataDir: "/a" }, { dataDir: "/ab", port: 1 }, /^$/],
  [{ configFile: "/a.conf" }, { configFile: "/b.conf", port: 1 }, /^$/],
  [{}, { ...shared, port: 1 }, /^$/],
  [shared, shared, /^$/],
])("judges %j beside %j", (a, b, expected) => expect(found(fleet({ a, b })).join("\n")).toMatch(expected));

it("only warns about a deployed clash in either order, and blames the new resource", () => {
  expect(found(fleet({ c: shared, b: shared, a: {} }), fleet({ a: {}, b: shared }))).toEqual([
    "error: c/db and a/db of data both use port 5432",
    "warn: a/db and b/db of data both use port 5432",
  ]);
});

it("allows the same port and directory in another pair", () => {
  const intent = fleet({ a: {} });
  intent.mscs["other"] = pairOf(intent);
  expect(found(intent)).toEqual([]);
});

it("is part of the plan", () => {
  const { refusals } = planFleet({
    intent: fleet({ a: {}, b: {} }),
    inventory: sampleInventory(),
    parent: null,
  });
  expect(refusals.map(({ rule }) => rule)).toContain("B-postgresql-clash");
});
