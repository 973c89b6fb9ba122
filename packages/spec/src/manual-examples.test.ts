/** Every example of a fleet file in the manual plans. A part of a file is added to the recommended site, as a reader would add it. */
import { globSync, readFileSync } from "node:fs";
import { type Intent, type Inventory, type Plan, planFleet } from "@bulkhead/core/plan";
import { expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { parseFleet } from "./parse.ts";

type Tree = Record<string, unknown>;

const docs = new URL("../../../docs/", import.meta.url);

const examples = globSync("{getting-started,guides,reference}/*.md", { cwd: docs }).flatMap((page) =>
  [...readFileSync(new URL(page, docs), "utf8").matchAll(/^ *```yaml\n(.*?)^ *```$/gms)].map(
    // `{ ... }` stands for fields that the reader keeps.
    ([, text = ""]) => ({
      page,
      text,
      key: /\w+/.exec(text)?.[0] ?? "",
      tree: parse(text.replace("...", "")),
    }),
  ),
);

/** The first keys of the controller's settings, the playbook and Prometheus's configuration. */
const otherFiles = ["publicUrl", "address", "database", "name", "scrape_configs"];

/** Where a part belongs in the recommended site, by its first key. */
const places: [path: string, keys: string[]][] = [
  ["", ["wlbs", "mscs"]],
  ["wlbs.web", ["rules", "workers", "application"]],
  ["wlbs.web.rules", ["site", "proxy"]],
  ["wlbs.web.rules.site", ["probes", "reloadOnDrain"]],
  ["mscs.data", ["groups", "fencing"]],
  ["mscs.data.groups.sql.resources.db", ["clients", "follow"]],
];

/** A reader replaces these fields as a whole. */
const replaced = ["probe", "outsideCheck"];
const isTree = (value: unknown): value is Tree => value?.constructor === Object;

function merged(base: unknown, part: unknown): unknown {
  if (!isTree(base) || !isTree(part)) return part;
  const result = { ...base };
  for (const [key, value] of Object.entries(part))
    result[key] = replaced.includes(key) ? value : merged(base[key], value);
  if ("probes" in part) {
    const [first, ...more] = part["probes"] as Tree[];
    result["probes"] = [merged("https" in { ...first } ? base["probe"] : null, first), ...more];
    delete result["probe"];
  }
  return result;
}

const machines = {
  "web-1": 1,
  "web-2": 2,
  "db-1": 11,
  "db-2": 12,
  "witness-1": 20,
  "edge-1": 41,
  "edge-2": 42,
};

/** The site's machines, and the secrets that a file refers to. */
function inventoryFor(text: string): Inventory {
  const nodes = Object.entries(machines).map(([name, last]) => ({
    name,
    machineId: name,
    addresses: [
      { interface: "eth0", address: `192.0.2.${last}`, prefixLength: 24 },
      { interface: "eth0", address: `2001:db8::${last}`, prefixLength: 64 },
      { interface: "hb0", address: `10.78.0.${last}`, prefixLength: 24 },
    ],
    cards: ["eth0", "hb0"],
    servicesSeen: [],
    agentVersion: "checkout",
    online: true,
  }));
  const secrets = [...text.matchAll(/\$\{secret:(.*?)\}/g)].flatMap(([, name]) =>
    ["web", "data"].map((cluster) => ({ cluster, id: `${cluster}/${name}@1` })),
  );
  return { nodes, secrets };
}

function planned(text: string, deployed?: Plan): Plan {
  const parsed = parseFleet(text);
  if (!parsed.ok) expect.fail(JSON.stringify(parsed.problems));
  const parent = deployed ? { hash: "deployed", plan: deployed } : null;
  const { plan, refusals, endings } = planFleet({
    intent: parsed.intent,
    inventory: inventoryFor(text),
    parent,
  });
  expect(refusals.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(endings ?? []).toEqual([]);
  return plan ?? expect.fail("There is no plan.");
}

/** The settings that no example is about. */
const foundations = ({ wlbs, mscs }: Intent): unknown[] => [
  Object.values(wlbs).map(({ vips, mode, heartbeatTransport, hosts }) => [
    vips,
    mode,
    heartbeatTransport,
    hosts,
  ]),
  Object.values(mscs).map(({ nodes, networks, witness, tokenMs }) => [nodes, networks, witness, tokenMs]),
];

const files = examples.filter(({ key }) => key === "version");
const parts = examples.filter(({ key }) => key !== "version" && !otherFiles.includes(key));
const site =
  files.find(({ page }) => page === "guides/deployments.md") ??
  expect.fail("The manual doesn't show the recommended site's file.");

it.each(files)("the fleet file in $page plans", ({ text }) => void planned(text));

it.each(parts)("$key in $page plans on the recommended site", ({ page, key, tree }) => {
  const [path] = places.find(([, keys]) => keys.includes(key)) ?? expect.fail(`Add ${key} to the places.`);
  const part = path
    .split(".")
    .filter(Boolean)
    .reduceRight<unknown>((inner, name) => ({ [name]: inner }), tree);
  const deployed = planned(site.text);
  // A rule can use a group that its page has added.
  const pair = parts.find((other) => other.page === page && other.key === "mscs")?.tree ?? {};
  const { intent } = planned(stringify([pair, part].reduce(merged, site.tree)), deployed);
  expect(foundations(intent)).toEqual(foundations(deployed.intent));
});
