import { describe, expect, it } from "vitest";
import { sampleCommon, sampleGroup, samplePair } from "../testing/sample.ts";
import { sampleNodeFacts, sampleWitnessFacts } from "../testing/sample-facts.ts";
import type { MscsPolicy } from "../types.ts";
import type { Inspected, PairInspection } from "./facts.ts";
import type { NodeFacts } from "./node-facts.ts";
import { validatePair, worstResult } from "./validate.ts";

const twoNetworks = samplePair({
  networks: [
    { name: "service", subnet: "10.77.0.0/24", role: "both", link: 0 },
    { name: "beat", subnet: "10.78.0.0/24", role: "internal", link: 1 },
  ],
});

function inspected<T extends { node: string }>(facts: T): Inspected<T> {
  return { node: facts.node, facts, why: null, clockAheadMs: 20, clockSlackMs: 5 };
}

/** Validates the sample pair, with these overrides for the facts of db-1 and db-2. */
function found(first: Partial<NodeFacts> = {}, second: Partial<NodeFacts> = {}): PairInspection {
  return {
    nodes: [inspected(sampleNodeFacts("db-1", first)), inspected(sampleNodeFacts("db-2", second))],
    witness: inspected(sampleWitnessFacts()),
  };
}

/** The results of the tests with this ID, by node. */
function results(tests: ReturnType<typeof validatePair>, id: string): string[] {
  const wanted = tests.filter((test) => test.id === id);
  if (wanted.length === 0) throw new Error(`no test ${id} among ${tests.map((test) => test.id).join(" ")}`);
  return wanted.map(({ result, node }) => (node === null ? result : `${node} ${result}`));
}

const base = sampleNodeFacts("db-1");
const [disk] = base.disks;
const [nic] = base.interfaces;
const [peer] = base.peers;
if (!disk || !nic || !peer) throw new Error("the sample has a disk, a card and a peer");

describe("a healthy pair", () => {
  const tests = validatePair(twoNetworks, found());

  it("passes everything that applies", () => {
    expect(tests.filter(({ result }) => result === "fail" || result === "warning")).toEqual([]);
    expect(worstResult(tests)).toBe("pass");
    expect(new Set(tests.map(({ category }) => category))).toEqual(
      new Set(["inventory", "network", "storage", "configuration"]),
    );
  });

  it("runs about thirty tests, each with a fix if it does not pass", () => {
    expect(new Set(tests.map(({ id }) => id)).size).toBeGreaterThanOrEqual(30);
    for (const { result, cure, found: said, title } of tests) {
      expect(title.length).toBeGreaterThan(5);
      if (result === "pass") expect(cure).toBeNull();
      expect(said.length).toBeGreaterThan(0);
    }
  });
});

/** Faults on the nodes, each with the test that detects it and the expected results. */
const faults: [string, Partial<NodeFacts>, string, string[]][] = [
  ["another release", { system: { ...base.system, os: "debian 13" } }, "inventory.os", ["fail"]],
  ["another kernel", { system: { ...base.system, kernel: "6.12" } }, "inventory.kernel", ["warning"]],
  [
    "the same machine",
    { system: { ...base.system, machineId: "id-of-db-2" } },
    "inventory.machines",
    ["fail"],
  ],
  [
    "another Pacemaker version",
    {
      programs: [
        { name: "corosync", version: "2.4" },
        { name: "pacemakerd", version: "2.1.5" },
      ],
    },
    "inventory.engine",
    ["fail"],
  ],
  [
    "missing Pacemaker",
    { programs: [{ name: "corosync", version: null }] },
    "inventory.programs",
    ["db-1 fail", "db-2 pass"],
  ],
  [
    "a missing agent",
    { agents: [{ agent: "ocf:heartbeat:nginx", isInstalled: false }] },
    "inventory.agents",
    ["db-1 fail", "db-2 pass"],
  ],
  [
    "another server",
    { postgres: [{ resource: "sql/db", version: "13.2" }] },
    "inventory.postgresql",
    ["fail"],
  ],
  ["no server", { postgres: [{ resource: "sql/db", version: null }] }, "inventory.postgresql", ["fail"]],
  ["no such address", { interfaces: [] }, "network.addresses", ["db-1 fail", "db-2 pass"]],
  ["no cable", { interfaces: [{ ...nic, isUp: false }] }, "network.cards", ["db-1 fail", "db-2 pass"]],
  [
    "DHCP",
    { interfaces: [{ ...nic, addresses: nic.addresses.map((held) => ({ ...held, isDynamic: true })) }] },
    "network.fixed",
    ["db-1 warning", "db-2 pass"],
  ],
  [
    "a silent peer",
    { peers: [{ ...peer, isReachable: false }] },
    "network.reachable.service",
    ["db-1 fail", "db-2 pass"],
  ],
  [
    "large packets lost",
    { peers: [{ ...peer, isFullSizeHeard: false }] },
    "network.reachable.service",
    ["db-1 warning", "db-2 pass"],
  ],
  [
    "a closed heartbeat port",
    { peers: [{ ...peer, isPortOpen: false }] },
    "network.heartbeat-port.service",
    ["db-1 fail", "db-2 pass"],
  ],
  ["another MTU", { interfaces: [{ ...nic, mtu: 9000 }] }, "network.mtu", ["fail"]],
  [
    "an address in use",
    { groupAddresses: [{ address: "10.77.0.50", heldBy: "other", where: "52:54:00:00:00:01" }] },
    "network.group-addresses",
    ["fail"],
  ],
  [
    "an unknown interface",
    { interfaces: [{ ...nic, name: "ens3" }] },
    "network.clients",
    ["db-1 fail", "db-2 pass"],
  ],
  [
    "an unknown name",
    { names: [{ name: "db-2", addresses: [] }] },
    "network.names",
    ["db-1 warning", "db-2 pass"],
  ],
  [
    "a port in use",
    { ports: [{ port: 5405, protocol: "udp", heldBy: "netcat" }] },
    "network.ports",
    ["db-1 fail", "db-2 pass"],
  ],
  [
    "no disk",
    { disks: [{ ...disk, isPresent: false }] },
    "storage.present.sql/disk",
    ["db-1 fail", "db-2 pass"],
  ],
  ["another disk", { disks: [{ ...disk, id: "wwn-2" }] }, "storage.same.sql/disk", ["fail"]],
  ["a smaller disk", { disks: [{ ...disk, sizeBytes: 5 }] }, "storage.same.sql/disk", ["fail"]],
  ["a disk without ID", { disks: [{ ...disk, id: null }] }, "storage.same.sql/disk", ["warning"]],
  ["an empty disk", { disks: [{ ...disk, fs: null }] }, "storage.fs.sql/disk", ["db-1 fail", "db-2 pass"]],
  ["fstab", { disks: [{ ...disk, isInFstab: true }] }, "storage.fstab.sql/disk", ["db-1 fail", "db-2 pass"]],
  [
    "an unexpected mount",
    { disks: [{ ...disk, mountedAt: ["/mnt"] }] },
    "storage.mounted.sql/disk",
    ["fail"],
  ],
  [
    "a dead fence device",
    { fencing: [{ target: "db-2", works: false, said: "timed out" }] },
    "configuration.fencing-answers",
    ["db-1 fail", "db-2 pass"],
  ],
  ["another pair", { runningPair: "legacy" }, "configuration.engine", ["db-1 fail", "db-2 pass"]],
  [
    "a service at boot",
    { bootUnits: [{ unit: "postgresql.service", isEnabled: true }] },
    "configuration.boot",
    ["db-1 fail", "db-2 pass"],
  ],
];

it.each(faults)("finds %s", (...[, change, id, expected]) => {
  const tests = validatePair(twoNetworks, found(change));
  expect(results(tests, id)).toEqual(expected);
  expect(worstResult(tests)).not.toBe("pass");
});

it.each([true, false])(
  "does not take a DRBD secondary for an empty disk (device exists: %s)",
  (isPresent) => {
    const device = "/dev/drbd0";
    const groups = twoNetworks.groups.map((group) => ({
      ...group,
      resources: group.resources.map((item) => (item.type === "filesystem" ? { ...item, device } : item)),
    }));
    const secondary = { disks: [{ ...disk, device, isPresent, id: null, fs: null }] };
    const primary = { disks: [{ ...disk, device }] };
    const tests = validatePair({ ...twoNetworks, groups }, found(secondary, primary));
    expect(results(tests, "storage.fs.sql/disk")).toEqual(["db-1 skipped", "db-2 pass"]);
    expect(tests.filter(({ result }) => result === "fail" || result === "warning")).toEqual([]);
  },
);

describe("a running pair", () => {
  const running = {
    runningPair: "data",
    ports: [{ port: 5405, protocol: "udp", heldBy: "corosync" }] as const,
  };

  it("may be using its ports, disk and address", () => {
    const owner: Partial<NodeFacts> = {
      ...running,
      ports: [...running.ports],
      disks: [{ ...disk, mountedAt: ["/srv/sql"] }],
      groupAddresses: [{ address: "10.77.0.50", heldBy: "self", where: "eth0" }],
    };
    const other: Partial<NodeFacts> = {
      ...running,
      ports: [...running.ports],
      groupAddresses: [{ address: "10.77.0.50", heldBy: "other", where: "52:54:00:00:00:01" }],
    };
    const tests = validatePair(twoNetworks, found(owner, other));
    expect(tests.filter(({ result }) => result === "fail")).toEqual([]);
  });

  it("must not have a disk mounted on both nodes", () => {
    const change = { ...running, ports: [...running.ports], disks: [{ ...disk, mountedAt: ["/srv/sql"] }] };
    const tests = validatePair(twoNetworks, found(change, change));
    expect(results(tests, "storage.mounted.sql/disk")).toEqual(["fail"]);
  });
});

describe("protection", () => {
  const web = sampleGroup({
    name: "web",
    resources: [{ ...sampleCommon("nginx"), type: "genericService", unit: "nginx" }],
  });

  it.each([
    ["witness", { witness: null }],
    ["fencing", { fencing: null }],
  ] as [string, Partial<MscsPolicy>][])(
    "a missing %s fails with a shared disk, and warns without",
    (id, change) => {
      const withDisk = validatePair({ ...twoNetworks, ...change }, found());
      expect(results(withDisk, `configuration.${id}`)).toEqual(["fail"]);
      const without = validatePair({ ...twoNetworks, ...change, groups: [web] }, found());
      expect(results(without, `configuration.${id}`)).toEqual(["warning"]);
    },
  );

  it("an unreachable witness fails only once the pair is running", () => {
    const lost = { address: "10.77.0.20", isReachable: false, isTls: null, said: "connection refused" };
    const forming = validatePair(twoNetworks, found({ witness: lost }));
    expect(results(forming, "configuration.witness-reached")).toEqual(["db-1 warning", "db-2 pass"]);
    const runs = validatePair(twoNetworks, found({ witness: lost, runningPair: "data" }));
    expect(results(runs, "configuration.witness-reached")).toEqual(["db-1 fail", "db-2 pass"]);
  });
});

it("one network only is a warning", () => {
  expect(results(validatePair(samplePair(), found()), "network.two-links")).toEqual(["warning"]);
});

it("networks that overlap fail", () => {
  const [service, beat] = twoNetworks.networks;
  if (!service || !beat) throw new Error("two networks");
  const policy = { ...twoNetworks, networks: [service, { ...beat, subnet: "10.77.0.128/25" }] };
  expect(results(validatePair(policy, found()), "network.subnets")).toEqual(["fail"]);
});

it("a clock offset beyond the margin of error fails", () => {
  const late = found();
  const [first, second] = late.nodes;
  if (!first || !second) throw new Error("two nodes");
  const at = (clockAheadMs: number, clockSlackMs: number) =>
    results(
      validatePair(twoNetworks, { ...late, nodes: [{ ...first, clockAheadMs, clockSlackMs }, second] }),
      "inventory.clock",
    );
  expect(at(-2_500, 100)[0]).toBe("db-1 fail");
  expect(at(-2_500, 900)[0]).toBe("db-1 pass");
  expect(at(1_000, 100)[0]).toBe("db-1 pass");
});

it("an unresponsive node fails, and comparisons are skipped", () => {
  const { nodes, witness } = found();
  const [first] = nodes;
  if (!first) throw new Error("a node");
  const silent = {
    node: "db-2",
    facts: null,
    why: "db-2 is not connected.",
    clockAheadMs: null,
    clockSlackMs: 0,
  };
  const tests = validatePair(twoNetworks, { nodes: [first, silent], witness });
  expect(results(tests, "inventory.answers")).toEqual(["db-1 pass", "db-2 fail", "witness-1 pass"]);
  expect(results(tests, "inventory.os")).toEqual(["skipped"]);
  expect(worstResult(tests)).toBe("fail");
});

it("a test that could not run prevents a pass, but one that does not apply does not", () => {
  const tests = validatePair(twoNetworks, found({ fencing: [] }));
  expect(results(tests, "configuration.fencing-answers")).toEqual(["db-1 skipped", "db-2 pass"]);
  expect(worstResult(tests)).toBe("warning");
});

describe("fresh Debian machines", () => {
  const fresh: Partial<NodeFacts> = {
    runningPair: "debian",
    ports: [{ port: 5405, protocol: "udp", heldBy: "corosync" }],
    agents: [{ agent: "ocf:bulkhead:postgresql", isInstalled: false }],
  };

  it("pass with the example cluster, the package's qnetd, and without the agents that a deployment installs", () => {
    const witness = inspected(sampleWitnessFacts({ isTls: false }));
    expect(worstResult(validatePair(twoNetworks, { ...found(fresh, fresh), witness }))).toBe("pass");
  });

  it("fail with a real cluster that has kept the example's name", () => {
    const tests = validatePair(twoNetworks, found({ ...fresh, isExampleCluster: false }, fresh));
    expect(results(tests, "configuration.engine")).toEqual(["db-1 fail", "db-2 pass"]);
  });
});

it.each([{ said: "off", isOff: true }])("fails if a device reports a running node as %j", (answer) => {
  const inspection = found({ fencing: [{ target: "db-2", works: true, ...answer }] });
  expect(results(validatePair(twoNetworks, inspection), "configuration.fencing-answers")).toEqual([
    "db-1 fail",
    "db-2 pass",
  ]);
  const nodes = inspection.nodes.map((item) => (item.node === "db-2" ? { ...item, facts: null } : item));
  expect(
    results(validatePair(twoNetworks, { ...inspection, nodes }), "configuration.fencing-answers"),
  ).toEqual(["db-1 pass"]);
});

it("fails on Corosync 2, and on missing prerequisites", () => {
  const lacks = [{ group: null, text: "It needs ipmitool", fix: "Install it" }];
  const tests = validatePair(
    twoNetworks,
    found({
      programs: [{ name: "corosync", version: "2.4.6" }],
      readiness: { lacks, services: [], mentions: [] },
    }),
  );
  expect(results(tests, "inventory.programs")).toEqual(["db-1 fail", "db-2 pass"]);
  expect(results(tests, "inventory.readiness")).toEqual(["db-1 fail", "db-2 pass"]);
});
