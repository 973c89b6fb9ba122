/** Proposals, and the answers that they refuse. `packages/spec` parses and plans them. */

import { expect, it } from "vitest";
import { plainAt } from "../draft/plain-data.ts";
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
  [
    "other",
    { unit: "redis-server", isStateless: false },
    {},
    "isStateless: redis-server would lose its data",
  ],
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

it("suggests a machine for its corrected role, although it has the wrong role's software", () => {
  const site = sampleSite(
    {},
    { "web-2": { preparedFor: ["wlbs", "mscs"], postgresql: ["17"], role: "front" } },
  );
  expect(suggestMachines(site, "website").machines).toEqual(["web-1", "web-2"]);
  expect(suggestMachines(site, "postgresql").machines).toEqual(["db-1", "db-2"]);
});

it("refuses a fence device whose agent the system has no package for", () => {
  const site = sampleSite({}, { "db-2": { lacksFenceAgents: ["fence_pve"] } });
  expect(
    proposeService(site, { ...answersFor("other"), fencing: { kind: "proxmox", values: {} } }),
  ).toMatchObject({
    message: expect.stringContaining("no package with fence_pve"),
  });
});

it.each<[string, string, object, boolean]>([
  ["another interface", "10.78.0.N", { interface: "eth1" }, true],
  ["the same interface", "10.78.0.N", { interface: "eth0:1" }, false],
  ["DHCP", "10.78.0.N", { interface: "eth1", isDynamic: true }, false],
  ["a container bridge", "172.17.0.N", { interface: "docker0" }, false],
  ["one address on both nodes", "192.168.122.1", { interface: "br0" }, false],
])("a second shared subnet with %s", (...[, address, rest, isSecondPath]) => {
  const site = sampleSite();
  for (const [at, machine] of site.machines.entries())
    machine.addresses.push({
      interface: "",
      address: address.replace("N", `${at + 1}`),
      prefixLength: 24,
      ...rest,
    });
  const result = proposeService(site, answersFor("postgresql"));
  expect("file" in result && plainAt(result.file, "mscs", "data", "networks")).toEqual(
    isSecondPath ? { service: { subnet: "10.77.0.0/24" }, heartbeat: { subnet: "10.78.0.0/24" } } : undefined,
  );
});
