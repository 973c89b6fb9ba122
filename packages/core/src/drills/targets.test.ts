import { expect, it } from "vitest";
import { withServiceClusters } from "./targets.ts";

const services = ["web/http", "shop/http", "data/sql", "data/web", "data/db-1"].map((id) => {
  const [cluster = "", name = ""] = id.split("/");
  return { id, cluster, name };
});

it.each([
  ["data/sql", "data"],
  ["SQL", "data"],
  ["shop/http", "shop"],
  // Ambiguous, unknown, or also the name of a cluster or node.
  ["http", "http"],
  ["data/nope", "data/nope"],
  ["web", "web"],
  ["DB-1", "DB-1"],
  ["node/sql", "node/sql"],
])("takes %s for %s", (target, meant) => {
  expect(withServiceClusters([target], services, ["web", "shop", "data", "db-1"])).toEqual([meant]);
});
