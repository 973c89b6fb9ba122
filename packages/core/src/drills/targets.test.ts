import { expect, it } from "vitest";
import type { FleetObject, ObjectKind } from "../names/index.ts";
import { drillTarget } from "./targets.ts";

const kinds: [ObjectKind, ...string[]][] = [
  ["cluster", "web/web", "shop/shop"],
  ["pair", "data/data"],
  ["host", "web/web"],
  ["pairNode", "data/db-1"],
  ["rule", "web/http", "shop/http"],
  ["group", "data/sql", "data/web", "data/db-1"],
];
const objects = kinds.flatMap(([kind, ...ids]) =>
  ids.map((id): FleetObject => {
    const [cluster = "", name = ""] = id.split("/");
    return { kind, cluster, name, addresses: [], aliases: [] };
  }),
);

it.each([
  ["data/sql", "data"],
  ["data:sql", "data"],
  ["SQL", "data"],
  ["shop/http", "shop"],
  ["web:web", "node/web"],
  // Ambiguous, unknown, or also the name of a cluster or node.
  ["http", [{ cluster: "web" }, { cluster: "shop" }]],
  ["data/nope", "data/nope"],
  ["web", "web"],
  ["DB-1", "DB-1"],
  ["node/sql", "node/sql"],
])("takes %s for %j", (text, meant) => {
  expect({ target: drillTarget(objects, text) }).toMatchObject({ target: meant });
});
