/** Proposals, and the answers that they refuse. `packages/spec` parses and plans them. */
import { expect, it } from "vitest";
import {
  type Answers,
  isProposedDevice,
  proposedDevice,
  proposeService,
  type Survey,
  suggestMachines,
} from "./index.ts";
import { answersFor, sampleSite } from "./testing/site.ts";

it("suggests machines by their software", () => {
  expect(suggestMachines(sampleSite(), "website")).toEqual({ machines: ["web-1", "web-2"], witness: "" });
  expect(suggestMachines(sampleSite(), "postgresql")).toEqual({
    machines: ["db-1", "db-2"],
    witness: "witness-1",
  });
});

it.each<[Answers["kind"], Partial<Answers>, Record<string, Partial<Survey>>, string]>([
  ["website", { address: "10.77.0.11" }, {}, "address: 10.77.0.11 is already an address of db-1"],
  ["website", {}, { "web-2": { addressHolder: "02:00:00:00:00:01" } }, "address: 10.77.0.100 is taken"],
  ["website", { address: "10.78.0.100/24" }, {}, "address: web-1 is in another subnet"],
  ["website", { address: "10.77.0.255" }, {}, "address: 10.77.0.255 is the broadcast address"],
  ["website", { address: "www" }, {}, "address: Enter an IP address"],
  ["website", { machines: ["web-1", "constructor"] }, {}, "machines: No machine is enrolled as constructor"],
  ["website", { machines: [] }, {}, "machines: Choose 1 to 32"],
  ["website", {}, { "web-2": { servers: [{ port: 22, program: "sshd" }] } }, "machines: No server on web-2"],
  [
    "website",
    {},
    { "web-2": { servers: [{ port: 8080, program: "java" }] } },
    "machines: The machines have no port in common",
  ],
  ["postgresql", {}, { "db-2": { postgresql: ["15"] } }, "machines: db-1 has PostgreSQL 17, but db-2 has 15"],
  [
    "postgresql",
    {},
    { "db-2": { postgresql: ["15", "17"] } },
    "machines: db-2 has several PostgreSQL clusters",
  ],
  ["postgresql", { machines: ["db-1", "web-1"] }, {}, "machines: web-1 lacks the software"],
  ["postgresql", { machines: ["db-1", "DB-1"] }, {}, "machines: Choose two"],
  ["postgresql", { witness: "db-2" }, {}, "witness: Choose a third machine"],
  ["other", { unit: "a; reboot" }, {}, "unit: Enter the name"],
  ["other", {}, {}, "fencing: Choose a fence device"],
  [
    "other",
    { fencing: { kind: "ipmi", values: { ip1: "a", username: "b" } } },
    {},
    "fencing: Fill in: BMC address of db-2; Password",
  ],
])("objects to %s with %j and %j", (...[kind, answers, surveys, expected]) => {
  const result = proposeService(sampleSite({}, surveys), { ...answersFor(kind), ...answers });
  expect("answer" in result && `${result.answer}: ${result.message}`).toContain(expected);
});

it("names a machine in another subnet", () => {
  const site = sampleSite();
  Object.assign(site.machines[0]?.addresses[0] ?? {}, { address: "10.9.0.11" });
  expect(proposeService(site, answersFor("postgresql"))).toEqual({
    answer: "machines",
    message: "The machines must share a subnet, but db-1 has 10.9.0.11/24 and db-2 has 10.77.0.12/24.",
  });
});

it("refuses a machine of the other tier, and half of a cluster", () => {
  const site = sampleSite({ wlbs: { web: { hosts: { "web-1": {}, "db-1": {} } } } });
  expect(proposeService(site, answersFor("postgresql"))).toMatchObject({
    message: expect.stringContaining("both tiers"),
  });
  expect(proposeService(site, answersFor("website"))).toMatchObject({
    message: expect.stringContaining("already form web"),
  });
});

it("lets a node test only the named fields", () => {
  const device = proposedDevice({ kind: "ipmi", values: { ip1: "a" } }, ["db-1", "db-2"], "x");
  const changes = [
    {},
    { agent: "reboot" },
    { parameters: { passwd_script: "id" } },
    { nodes: { a: { ip: "a\naction=off" } } },
  ];
  expect(changes.map((change) => isProposedDevice({ ...device, ...change }))).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

it.each([
  ["nginx.service", true],
  ["apache2.service", false],
])("proposes the unit if both hosts have it: %s", (other, isProposed) => {
  const survey = (unit: string) => ({ servers: [{ port: 80, program: "httpd", unit }] });
  const site = sampleSite({}, { "web-1": survey("nginx.service"), "web-2": survey(other) });
  expect(JSON.stringify(proposeService(site, answersFor("website"))).includes('"unit":"nginx.service"')).toBe(
    isProposed,
  );
});
