/** Round trips from policy to model to XML and back, and the parsing of foreign configurations. */
import { readFile } from "node:fs/promises";
import {
  compileCib,
  decompile,
  exampleSettings,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  resourceType,
  stockModel,
  withDrift,
} from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { expect, it } from "vitest";
import { makePolicy } from "../testing/cases.ts";
import { everyType } from "../testing/every-type.ts";
import { parseXml } from "../xml.ts";
import { inspectCib } from "./inspect.ts";
import { readCib } from "./read.ts";
import { newCib } from "./write.ts";

const nodes = ["db-1", "db-2"];
const read = (text: string) => readCib(parseXml(text, "cib"));
const groupsOf = (policy: MscsPolicy) => decompile(compileCib(policy), { nodes, engine: policy.engine });

function app(name: string, dependsOn: string[] = [], more: Partial<MscsResource> = {}): MscsResource {
  const settings = { agent: "ocf:pacemaker:Stateful", parameters: {}, holdsSharedDisk: false };
  return { ...sampleCommon(name, dependsOn), type: "ocf", ...settings, ...more } as MscsResource;
}
const group = (name: string, resources: MscsResource[], change: Partial<MscsGroup> = {}) =>
  sampleGroup({ name, preferredOwners: [], resources, ...change });
const nightly: MscsGroup["failback"] = { allow: true, windowHours: [22, 4] };

/** Every way to run a resource, and every link between groups, with several ways to fence. */
const linked = samplePair({
  fencing: {
    agent: "fence_ipmilan",
    parameters: {},
    nodes: {},
    fallbacks: [{ agent: "fence_apc", parameters: {}, nodes: {} }],
    watchdog: true,
  },
  groups: [
    group("base", [
      app("store", [], { runs: "replicated", primaries: 2, cloneOptions: { notify: "true" } }),
      app("lock", ["store"], { runs: "both", cloneId: "lock-clone", possibleOwners: ["db-2"] }),
    ]),
    group("sql", [app("db", [], { runs: "replicated" }), app("pool", ["db"]), app("proxy", ["pool"])], {
      preferredOwners: ["db-2"],
      failback: nightly,
      gateways: ["10.77.0.1", "fd77::1"],
      antiAffinity: ["apart-1"],
    }),
    group("web", [app("cache", [], { runs: "both" }), app("site", ["cache"])], {
      dependsOn: ["base"],
      antiAffinity: ["apart-1"],
    }),
    group("reports", [app("job")], { startsAfter: ["web"], apartFrom: ["sql"], priority: "noAutoStart" }),
    group("backup", [app("job", [], { possibleOwners: ["db-1"] })], { runsWith: ["sql"] }),
    ...exampleSettings
      .filter(({ type }) => resourceType(type).runs !== undefined)
      .map((settings) => group(settings.type, [{ ...sampleCommon("copy"), ...settings }])),
  ],
});
const generated = Array.from({ length: 200 }, (_, seed) => makePolicy(seed + 1));
const policies = [everyType, linked, adopted(linked), ...generated, ...generated.map(adopted)];

/** In an adopted pair, resource names are CIB IDs, so they must be unique across groups. */
function adopted(policy: MscsPolicy): MscsPolicy {
  const groups = policy.groups.map((group) => ({
    ...group,
    resources: group.resources.map((item) => ({
      ...item,
      name: `${group.name}-${item.name}`,
      dependsOn: item.dependsOn.map((name) => `${group.name}-${name}`),
    })),
  }));
  return { ...policy, engine: "adopted", groups };
}

it("reads every model with stock agents back from its XML, with nothing left over", () => {
  for (const policy of policies) {
    const model = stockModel(policy);
    expect(read(newCib(model))).toEqual({ model, loose: [], unread: [] });
  }
});

it("turns a model into groups that compile to the same model", () => {
  for (const policy of policies) {
    const { groups, failed } = groupsOf(policy);
    expect(failed).toEqual([]);
    expect(compileCib({ ...policy, groups })).toEqual(compileCib(policy));
  }
});

it("reads back the groups that it compiled unchanged", () => {
  for (const policy of policies) {
    const once = groupsOf(policy).groups;
    expect(groupsOf({ ...policy, groups: once }).groups).toEqual(once);
  }
});

it("finds no drift in clones and links, and imports a change to them", () => {
  const model = compileCib(linked);
  const text = newCib(model);
  expect(inspectCib(parseXml(text, "cib"), model).drift).toEqual([]);
  expect(withDrift(linked, read(text).model)).toEqual(linked);
  const changed = text
    .replace('name="notify" value="true"', 'name="notify" value="false"')
    .replace("10.77.0.1 fd77::1", "10.77.0.2")
    .replace(/<rsc_colocation id="reports.never-with.sql".*/, "");
  const [base, sql, , reports] = withDrift(linked, read(changed).model).groups;
  expect(base?.resources[0]?.cloneOptions).toEqual({ notify: "false" });
  expect(sql?.gateways).toEqual(["10.77.0.2"]);
  expect([reports?.startsAfter, reports?.apartFrom]).toEqual([["web"], undefined]);
});

it("recognizes every resource type and property", () => {
  const [sql, files, queue, tools] = groupsOf(everyType).groups;
  const wanted = everyType.groups;
  // A tree comes back as the equivalent sequence, and the CIB stores the owners once per group.
  expect(sql?.resources.map((item) => item.dependsOn)).toEqual([[], ["disk"], ["ip"]]);
  const sorted = (group: MscsPolicy["groups"][number] | undefined) =>
    group?.resources.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  // An NFS share starts before its address.
  const reversed: Record<string, string[]> = { ip: ["nfs"], nfs: ["disk"] };
  expect(sorted(files)).toEqual(
    sorted(wanted[1])?.map((item) => ({ ...item, dependsOn: reversed[item.name] ?? item.dependsOn })),
  );
  expect(queue).toEqual({ ...wanted[2], antiAffinity: ["apart-1"] });
  const unit = tools?.resources[0];
  expect(unit).toMatchObject({ type: "genericService", unit: "nginx" });
  expect(tools?.resources.slice(1)).toEqual(wanted[3]?.resources.slice(1));
});

it("lists the unsupported objects in a foreign configuration", async () => {
  const { model, loose, unread } = read(
    await readFile(new URL("../testdata/foreign.cib.xml", import.meta.url), "utf8"),
  );
  expect(model.groups.map((group) => group.id)).toEqual(["grp_web"]);
  expect(model.fencing.map((item) => item.id)).toEqual(["st-alpha", "st-beta"]);
  expect(model.clones?.map((item) => item.id)).toEqual(["dlm-clone"]);
  expect(loose.map((item) => item.id)).toEqual(["ping"]);
  expect(unread.map((item) => item.object)).toEqual(["rsc_location loc-ping", "rsc_ticket web-ticket"]);
});
