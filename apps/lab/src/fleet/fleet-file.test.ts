import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { diskDevice, diskSpecs, network, nodeSpecs } from "../topology.ts";
import { buildFleetFile, buildRecommendedFile, type FleetFileOptions } from "./fleet-file.ts";

const read = (name: string) => readFileSync(new URL(`../../${name}`, import.meta.url), "utf8");
const parts: FleetFileOptions = {
  file: read("fleet.yaml"),
  secondPair: read("fleet-pair-2.yaml"),
  replicatedGroups: null,
  hasBackTier: true,
  hasSecondPair: false,
  hasBroker: true,
  tokenMs: null,
  postgresPrograms: "/usr/lib/postgresql/15/bin",
};
const named = (text: string) =>
  [...new Set([...text.matchAll(/\b(web|db|witness)-\d\b/g)].map(([name]) => name))].sort();

it.each(["one", "two"] as const)("names exactly the managed nodes with --pairs %s", (pairs) => {
  const managed = nodeSpecs(pairs).filter((spec) => spec.managed);
  const text = buildFleetFile({ ...parts, hasSecondPair: pairs === "two" });
  expect(named(text)).toEqual(managed.map(({ name }) => name).sort());
});

it("gives the web hosts the addresses from the topology", () => {
  for (const spec of nodeSpecs().filter(({ kind }) => kind === "web")) {
    expect(parts.file).toContain(
      `${spec.name}: { id: ${spec.name.slice(-1)}, interface: eth0, dedicatedIp: ${spec.serviceAddresses[0]}/24 }`,
    );
  }
});

it("uses exactly the disks and group addresses from the topology", () => {
  const text = buildFleetFile({ ...parts, hasSecondPair: true });
  const devices = [...text.matchAll(/device: ([^,]+),/g)].map(([, device]) => device);
  expect(devices.sort()).toEqual(diskSpecs.map(diskDevice).sort());
  for (const address of [network.groupAddress, network.queueAddress, network.secondGroupAddress])
    expect(text).toContain(`${address}/24`);
});

it("gives the replicated pair no shared disk", () => {
  const text = buildFleetFile({ ...parts, replicatedGroups: read("fleet-replicated.yaml") });
  expect([...text.matchAll(/type: (\w+)/g)].map(([, type]) => type)).toEqual([
    "ipAddress",
    "replicatedPostgresql",
  ]);
  const disks = nodeSpecs("replicated").flatMap((spec) => spec.disks.map(({ name }) => name));
  expect(disks).toEqual(["db-1", "db-2"]);
});

it("gives every pair the requested token timeout", () => {
  const text = buildFleetFile({ ...parts, hasSecondPair: true, tokenMs: 3000 });
  expect(text.match(/^ {4}tokenMs: 3000$/gm)).toHaveLength(2);
  expect(buildFleetFile(parts)).toContain("    tokenMs: 1000\n");
});

it("omits the parts that this machine cannot run", () => {
  const front = buildFleetFile({ ...parts, hasBackTier: false });
  expect(front).toContain("wlbs:");
  expect(front).not.toContain("mscs:");
  const without = buildFleetFile({ ...parts, hasBroker: false });
  expect(without).not.toContain("queue");
  expect(without).toContain("sql:");
  expect(buildFleetFile(parts)).toContain("type: postgresql, binDir: /usr/lib/postgresql/15/bin, dataDir");
});

const recommended = {
  file: read("fleet-recommended.yaml"),
  hasBackTier: true,
  hasPooler: true,
  hasBackups: true,
  tokenMs: null,
};

it("deploys the recommended site unchanged on a complete machine, on exactly its nodes", () => {
  expect(buildRecommendedFile(recommended)).toBe(recommended.file);
  const managed = nodeSpecs("recommended").filter((spec) => spec.managed);
  expect(named(recommended.file)).toEqual(managed.map(({ name }) => name).sort());
});

it.each([
  [{ hasBackups: false }, /backup|secret/, "replicatedPostgresql"],
  [{ hasPooler: false }, /pgbouncer:/, "uses: [data/sql]"],
  [{ hasBackTier: false }, /mscs|uses|pgbouncer/i, "outsideCheck:"],
  [{ tokenMs: 5000 }, /timing/, "\n    tokenMs: 5000\n"],
  [{ hasRouter: true }, /outsideCheck:\n +http/, "outsideCheck:\n          observers: [spare-1, spare-2]\n"],
])("adapts the recommended site to %j", (change, absent, present) => {
  const text = buildRecommendedFile({ ...recommended, ...change });
  expect(text).not.toMatch(absent);
  expect(text).toContain(present);
});
