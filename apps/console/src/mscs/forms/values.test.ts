/** Forms write the chosen values to the fleet file and omit defaults. */

import { mapAt } from "@bulkhead/core/draft/plain-data";
import { type ResourceTypeName, resourceFields, resourceType, resourceTypes } from "@bulkhead/core/mscs";
import { readFleetData, valueAt, withFleetData } from "@bulkhead/spec/document";
import { expect, test } from "vitest";
import { withOutput } from "../../forms/edit.ts";
import { validateField, validateName, validateNumber, validateParameters } from "../../forms/validators.ts";
import { groupFile, groupValues } from "./group-values.ts";
import {
  type NewGroupValues,
  newGroupFile,
  newGroupValues,
  validateParts,
  withService,
} from "./new-group.ts";
import { pairFile, pairValues } from "./pair-values.ts";
import {
  missingDependencies,
  newResource,
  resourceFile,
  resourceValues,
  withoutResource,
} from "./resource-values.ts";

const cleaned = (value: unknown): unknown => JSON.parse(JSON.stringify(value));
const nodes = ["db-1", "db-2"];

const patchObject = (text: string, path: string[], output: Parameters<typeof withOutput>[2]) =>
  withFleetData(text, withOutput(readFleetData(text), path, output));

test.each(resourceTypes.map(({ type }) => type))("a new %s writes only its required fields", (type) => {
  const values = newResource(type);
  const required = resourceType(type).fields.filter(({ isRequired }) => isRequired);
  for (const field of required) values.settings[field.name] = field.kind === "port" ? "5000" : "/text";
  const written = cleaned(resourceFile(values, nodes)) as Record<string, unknown>;
  expect(Object.keys(written).sort()).toEqual(["type", ...required.map(({ name }) => name)].sort());
});

test("fleet file values round-trip through the forms", () => {
  const file = {
    type: "postgresql",
    dataDir: "/srv/sql/data",
    port: 5433,
    dependsOn: ["disk"],
    possibleOwners: ["db-1"],
    restart: { action: "restart", threshold: 0, periodS: 60 },
    looksAliveS: 3,
    retryAfterS: "never",
  };
  expect(cleaned(resourceFile(resourceValues("db", file), nodes))).toEqual(file);
  const ocf = {
    type: "ocf",
    agent: "ocf:heartbeat:nginx",
    parameters: { configfile: "/etc/nginx.conf", opts: "a=b" },
  };
  expect(cleaned(resourceFile(resourceValues("web", ocf), nodes))).toEqual(ocf);
  const group = {
    preferredOwners: ["db-2", "db-1"],
    failback: { allow: true, windowHours: [2, 4] },
    priority: "high",
  };
  expect(cleaned(groupFile(groupValues("sql", group)))).toEqual(group);
  expect(cleaned(groupFile(groupValues("sql", {})))).toEqual({});
  const pair = {
    nodes,
    networks: { service: { subnet: "10.77.0.0/24" }, private: { subnet: "10.78.0.0/24", role: "internal" } },
    witness: "witness-1",
    fencing: { agent: "fence_ipmilan", parameters: { lanplus: "1" }, nodes: { "db-1": { ip: "192.0.2.1" } } },
  };
  const fallbacks = [{ agent: "fence_apc_snmp", nodes: { "db-2": { plug: "2" } } }];
  const watchdog = { watchdog: true, watchdogDevice: "/dev/watchdog1" };
  for (const fencing of [pair.fencing, watchdog, { ...pair.fencing, fallbacks, ...watchdog }])
    expect(cleaned(pairFile(pairValues("data", { ...pair, fencing })))).toEqual({ ...pair, fencing });
  for (const timing of [{ timing: "virtual" }, { tokenMs: 2000 }])
    expect(cleaned(pairFile(pairValues("data", { ...pair, ...timing })))).toEqual({ ...pair, ...timing });
});

test("possible owners are omitted if they include every node", () => {
  const values = { ...newResource("ipAddress"), possibleOwners: ["db-2", "db-1"] };
  expect(resourceFile(values, nodes)["possibleOwners"]).toBeUndefined();
});

test("a form touches only what it changes", () => {
  const file = `version: 1
mscs:
  data:
    nodes: [db-1, db-2] # both in rack 3
    groups:
      sql: # the database
        preferredOwners: [db-1]
        resources:
          ip: { type: ipAddress, address: 10.77.0.50/24 } # given to clients
`;
  const before = groupValues("sql", { preferredOwners: ["db-1"] });
  const values = { ...before, settings: { ...before.settings, priority: "high" } };
  expect(
    patchObject(file, ["mscs", "data", "groups", "sql"], {
      before: groupFile(before),
      now: groupFile(values),
    }),
  ).toBe(`${file}        priority: high\n`);
  const none = patchObject(file, ["mscs", "data", "groups", "sql"], {
    before: groupFile(before),
    now: groupFile({ ...values, settings: { ...values.settings, preferredOwners: "" } }),
  });
  expect(none).not.toContain("preferredOwners");
  expect(none).toContain("# given to clients");
});

test("unchanged values keep their original text", () => {
  const head = "mscs:\n  data:\n    groups:\n      sql:\n";
  const path = ["mscs", "data", "groups", "sql"];
  for (const said of ["{ threshold: 100 }", "{ periodHours: 6, threshold: 10 }"]) {
    const file = `${head}        failover: ${said} # a word about it\n        resources: {}\n`;
    const before = groupValues("sql", mapAt(readFleetData(file), ...path));
    const write = (change: Partial<typeof before>) =>
      patchObject(file, path, { before: groupFile(before), now: groupFile({ ...before, ...change }) });
    expect(write({})).toBe(file);
    expect(write({ settings: { ...before.settings, priority: "high" } })).toBe(
      `${file}        priority: high\n`,
    );
    expect(
      valueAt(write({ settings: { ...before.settings, failover: { threshold: "7", periodHours: "6" } } }), [
        ...path,
        "failover",
      ]),
    ).toEqual({ threshold: 7 });
  }
});

test("reports required dependencies that are not selected", () => {
  const others = [{ name: "disk", type: "filesystem" as ResourceTypeName }];
  expect(missingDependencies("messageQueue", [], others)).toHaveLength(2);
  expect(missingDependencies("messageQueue", ["disk"], others)[0]).toContain("IP Address or Network Name");
});

test("validation errors explain the valid input", () => {
  const field = resourceType("ipAddress").fields[0];
  expect(field && validateField(field, "")).toBe("Enter the address.");
  expect(field && validateField(field, "10.77.0.50")).toContain("prefix length");
  expect(field && validateField(field, "10.77.0.50/24")).toBe(true);
  expect(validateName("object", "my sql", [])).toContain("Use my-sql.");
  expect(validateName("object", "Sql", ["sql"])).toContain("sql already exists");
  expect(validateName("cluster", "3rd-floor", [])).toBe(true);
  expect(validateNumber("1.5", [1, 9])).toBe("Enter a whole number from 1 to 9.");
  const retry = resourceFields.find(({ name }) => name === "retryAfterS")!;
  expect(["never", "60"].map((text) => validateField(retry, text))).toEqual([true, true]);
  for (const text of ["0", "soon"]) expect(validateField(retry, text)).toContain("1 to 10000000, or never");
  expect(validateParameters("ip=1\nnonsense")).toContain("nonsense");
});

test("a new group has an address, a disk and a service that depends on both", () => {
  const values: NewGroupValues = {
    ...newGroupValues({ hasDisk: true, isAdopted: false }),
    address: "10.77.0.50/24",
    service: "postgresql",
    settings: { dataDir: "/srv/sql/data", port: "5432" },
  };
  Object.assign(values.disk, { device: "/dev/sdb", mount: "/srv/sql" });
  expect(validateParts(values)).toBe(true);
  expect(cleaned(newGroupFile(values))).toEqual({
    resources: {
      disk: { type: "filesystem", device: "/dev/sdb", mount: "/srv/sql", quickMount: true },
      ip: { type: "ipAddress", address: "10.77.0.50/24" },
      service: { type: "postgresql", dataDir: "/srv/sql/data", dependsOn: ["disk", "ip"] },
    },
  });
});

test("a new replicated database has no shared disk, and doesn't wait for fencing", () => {
  const values = { ...newGroupValues({ hasDisk: true, isAdopted: false }), address: "10.77.0.50/24" };
  const service = "replicatedPostgresql";
  expect(cleaned(newGroupFile(withService({ ...values, service }, service)))).toEqual({
    resources: {
      ip: { type: "ipAddress", address: "10.77.0.50/24" },
      service: { type: service, waitForFencing: false, dependsOn: ["ip"] },
    },
  });
});

test("a new group cannot be empty, or lack what its service needs", () => {
  const bare = { ...newGroupValues({ hasDisk: false, isAdopted: false }), hasAddress: false };
  expect(validateParts(bare)).toBe("Choose a service, or none.");
  expect(validateParts({ ...bare, service: "none" })).toBe("A group needs an address, a disk or a service.");
  expect(validateParts({ ...bare, service: "messageQueue" })).toBe(
    "Message Queue needs an address and a disk.",
  );
  expect(validateParts({ ...bare, service: "genericService" })).toBe(true);
});

test("removing a resource also removes the dependencies on it", () => {
  const resources = { disk: {}, ip: {}, name: { dependsOn: ["ip"] }, db: { dependsOn: ["disk", "ip"] } };
  expect(withoutResource({ resources }, ["resources"], "ip")).toEqual({
    resources: { disk: {}, name: {}, db: { dependsOn: ["disk"] } },
  });
});

test("an edit of a group keeps its backup and pgbouncer", () => {
  const sql = { backup: { maxAgeHours: 12 }, uses: ["data/other"], pgbouncer: { finishS: 5 } };
  const values = groupValues("sql", sql);
  const output = { before: groupFile(values), now: groupFile({ ...values, failback: "allow" }) };
  expect(withOutput({ sql }, ["sql"], output)).toEqual({ sql: { ...sql, failback: { allow: true } } });
});
