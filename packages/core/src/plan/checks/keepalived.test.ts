/** Plans and switches while keepalived has a cluster's virtual IP. */
import { describe, expect, test } from "vitest";
import {
  type KeepalivedFacts,
  planSwitch,
  type SwitchMachine,
  type SwitchRequest,
} from "../../wlbs/index.ts";
import { samplePolicy, sampleRule } from "../../wlbs/testing/sample.ts";
import { planFleet } from "../planner.ts";
import { sampleIntent, sampleInventory } from "../testing/sample.ts";
import type { InventoryNode, Plan, WlbsIntent } from "../types.ts";

const keepalivedFor = (vip: string, change: Partial<KeepalivedFacts> = {}): KeepalivedFacts => ({
  state: "running",
  units: ["keepalived.service"],
  vips: [vip],
  otherAddresses: [],
  ...change,
});

describe("a plan", () => {
  const vip = "10.77.0.100";
  function plan(
    web: Partial<WlbsIntent>,
    nodes: Record<string, Partial<InventoryNode>>,
    parent: Plan | null = null,
  ) {
    const [intent, inventory] = [sampleIntent(), sampleInventory()];
    Object.assign(intent.wlbs["web"] ?? {}, web);
    for (const [name, { addresses = [], ...change }] of Object.entries(nodes)) {
      const node = inventory.nodes.find((each) => each.name === name);
      if (node) Object.assign(node, change, { addresses: [...node.addresses, ...addresses] });
      else
        inventory.nodes.push({
          name,
          machineId: name,
          addresses,
          servicesSeen: [],
          agentVersion: "0.3.0",
          online: true,
          ...change,
        });
    }
    const report = planFleet({ intent, inventory, parent: parent && { hash: "0", plan: parent } });
    const about = report.refusals.filter(({ rule }) => ["B-keepalived", "R4", "R5", "R18"].includes(rule));
    return {
      plan: report.plan,
      found: about.map(({ severity, rule }) => `${severity} ${rule}`),
      text: about[0]?.message,
    };
  }
  const master = (nic: string) => ({
    keepalived: keepalivedFor(vip),
    addresses: [{ interface: nic, address: vip, prefixLength: 24 }],
  });
  const replaces = { replaces: "keepalived" } as const;

  test.each([
    ["a master on a host", { "web-1": master("eth0") }, "web-1 (master)"],
    ["a master with a virtual MAC", { "web-1": master("vrrp.51") }, "web-1 (master)"],
    ["a director that is not a host", { "lb-1": master("eth0") }, "lb-1 (master)"],
    ["a backup", { "web-2": { keepalived: keepalivedFor(vip) } }, "web-2 (backup)"],
    [
      "one that starts at boot",
      { "web-2": { keepalived: keepalivedFor(vip, { state: "enabled" }) } },
      "web-2 (starts at boot)",
    ],
  ])("%s is refused without replaces, and a warning with it", (_what, nodes, where) => {
    const text = `keepalived has ${vip} of web, on ${where}`;
    expect(plan({}, nodes)).toEqual({ plan: null, found: ["error B-keepalived"], text });
    expect(plan(replaces, nodes)).toMatchObject({
      plan: expect.anything(),
      found: ["warn B-keepalived"],
      text,
    });
  });

  test("a keepalived with other addresses, or a replaced one, is no concern", () => {
    const nodes = {
      "web-1": { keepalived: keepalivedFor("10.77.0.99") },
      "web-2": { keepalived: keepalivedFor(vip, { state: "replaced" }) },
    };
    expect(plan({}, nodes).found).toEqual([]);
  });

  test("a started cluster cannot take another virtual IP from keepalived", () => {
    const nodes = { "web-1": { servicesSeen: ["wlbs" as const], keepalived: keepalivedFor("10.77.0.99") } };
    const vips = [`${vip}/24`, "10.77.0.99/24"];
    expect(plan({ ...replaces, vips }, nodes, plan({}, {}).plan).found).toEqual(["error B-keepalived"]);
  });
});

describe("a switch", () => {
  const policy = samplePolicy(2);
  const vip = "192.0.2.100";
  const held = [{ interface: "eth0", address: vip }];
  const machine = (node: string, change: Partial<SwitchMachine> = {}): SwitchMachine => ({
    node,
    addresses: [],
    obstacle: null,
    hostState: node.startsWith("web") ? "stopped" : null,
    ...change,
  });
  const pair = (change: Partial<KeepalivedFacts> = {}, backup: Partial<SwitchMachine> = {}) => [
    machine("web-1", { keepalived: keepalivedFor(vip, change), addresses: held }),
    machine("web-2", { keepalived: keepalivedFor(vip), ...backup }),
  ];
  const plan = (
    machines: SwitchMachine[],
    request: Partial<SwitchRequest> = {},
    strangers: { vip: string; mac: string }[] = [],
  ) => planSwitch({ policy, machines, strangers }, { to: "cluster", force: false, ...request });

  test("starts with a backup, or with a real server that has the address only on lo", () => {
    expect(plan(pair())).toMatchObject({
      nodes: ["web-2", "web-1"],
      refusals: [],
      warnings: [],
      isServedMeanwhile: true,
    });
    const servers = ["web-1", "web-2"].map((node) =>
      machine(node, { addresses: [{ interface: "lo", address: vip }] }),
    );
    const director = machine("lb-1", { keepalived: keepalivedFor(vip), addresses: held });
    expect(plan([...servers, director])).toMatchObject({
      nodes: ["web-1", "web-2", "lb-1"],
      refusals: [],
      isServedMeanwhile: true,
    });
  });

  test.each([
    ["Clients would lose 192.0.2.9", pair({ vips: [vip, "192.0.2.9"] }), true],
    ["Clients would lose 192.0.2.9", pair({ otherAddresses: [vip, "192.0.2.9"] }), true],
    ["may have other addresses", pair({ problem: "its configuration cannot be read" }), true],
    ["does not run as a systemd unit", pair({ units: [] }), false],
    ["web-2 cannot take part", pair({}, { obstacle: "It is not connected." }), false],
    ["web-2 of web is already started", pair({}, { hostState: "converged" }), false],
  ])("is refused: %s", (message, machines, canBeForced) => {
    expect(plan(machines).refusals).toMatchObject([{ message: expect.stringContaining(message) }]);
    expect(plan(machines, { force: true }).refusals).toHaveLength(canBeForced ? 0 : 1);
  });

  test("is refused while a machine without an agent has the address", () => {
    const hosts = [machine("web-1"), machine("web-2")];
    expect(plan(hosts, {}, [{ vip, mac: "02:00:00:00:00:09" }]).refusals[0]?.message).toContain(
      "in use by 02:00:00:00:00:09",
    );
    expect(plan(hosts)).toMatchObject({ refusals: [], isServedMeanwhile: false });
  });

  describe("without failback", () => {
    const rule = sampleRule(2, { name: "db", mode: "single", failback: false });
    const planFor = (machines: SwitchMachine[], to: SwitchRequest["to"] = "cluster") =>
      planSwitch({ policy: { ...policy, rules: [rule] }, machines, strangers: [] }, { to, force: false });
    const view = { name: "db", health: "healthy", healthText: null, ownedCount: 0 } as const;

    test("keeps the clients on the master", () => {
      expect(planFor(pair())).toMatchObject({
        nodes: ["web-1", "web-2"],
        isInPlace: true,
        isServedMeanwhile: false,
      });
    });

    test("tries a backup first if the master's probe fails, and says so", () => {
      const rules = [{ ...view, health: "failing", healthText: "exit code 1" }] as const;
      expect(planFor(pair().map((each) => ({ ...each, rules })))).toMatchObject({
        nodes: ["web-2", "web-1"],
        returns: [{ rule: "db", node: "web-1" }],
        warnings: [
          expect.stringContaining("move from web-1 to web-2"),
          expect.stringContaining("On web-1 and web-2, web/db: The probe fails (exit code 1)"),
        ],
      });
    });

    test("goes back to the host that has the clients now", () => {
      const machines = [true, false].map((wasMaster, at) =>
        machine(`web-${at + 1}`, {
          hostState: "converged",
          keepalived: keepalivedFor(vip, { state: "replaced", wasMaster }),
          rules: [{ ...view, ownedCount: wasMaster ? 0 : 4_096 }],
        }),
      );
      expect(planFor(machines, "keepalived").nodes).toEqual(["web-2", "web-1"]);
    });
  });

  test("goes back to the former master first, and only to a keepalived that it stopped", () => {
    const replaced = (node: string, wasMaster: boolean) =>
      machine(node, {
        hostState: "converged",
        addresses: held,
        keepalived: keepalivedFor(vip, { state: "replaced", wasMaster }),
      });
    expect(plan([replaced("web-1", false), replaced("web-2", true)], { to: "keepalived" })).toMatchObject({
      nodes: ["web-2", "web-1"],
      refusals: [],
    });
    expect(plan(pair(), { to: "keepalived" }).refusals[0]?.message).toContain("already running");
    expect(plan([machine("web-1")], { to: "keepalived" }).refusals[0]?.message).toContain(
      "No keepalived was stopped",
    );
  });
});
