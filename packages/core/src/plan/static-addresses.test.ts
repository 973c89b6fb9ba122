/** A node's own address cannot be a group address (R5), and an address that Pacemaker adds cannot be a heartbeat address. */
import { describe, expect, it } from "vitest";
import { render } from "../fleet/index.ts";
import { checkPlacement, planFleet } from "./index.ts";
import { type Change, changedFleet, nodeOf, pairOf } from "./testing/mscs-change.ts";
import { sampleIntent, sampleInventory } from "./testing/sample.ts";
import type { Intent, Inventory, InventoryNode, Plan } from "./types.ts";

function ipOf(intent: Intent): { address: string } {
  const ip = pairOf(intent).groups.sql?.resources.find(({ name }) => name === "ip");
  return ip?.type === "ipAddress" ? ip : expect.fail("the sample has an address");
}

/** db-2 has the group address of the sample. */
function held(inventory: Inventory, change: Partial<InventoryNode>): void {
  const node = nodeOf(inventory, "db-2");
  node.addresses.push({ interface: "eth0", address: "10.77.0.50", prefixLength: 24 });
  Object.assign(node, change);
}

const clients = { subnet: "10.99.0.0/24", role: "client" as const };
const hasClientNetwork = (inventory: Inventory, name: string, address: string) =>
  nodeOf(inventory, name).addresses.push({ interface: "eth2", address, prefixLength: 24 });

describe("before the first plan", () => {
  it.each<[string, string[], Change]>([
    ["Pacemaker has the group online", [], (_, inventory) => held(inventory, { servicesSeen: ["mscs"] })],
    [
      "it is in Pacemaker's configuration",
      [],
      (_, inventory) => held(inventory, { servicesSeen: ["mscs"], floating: ["10.77.0.50"] }),
    ],
    [
      "Pacemaker does not manage it",
      ["R5"],
      (_, inventory) => held(inventory, { servicesSeen: ["mscs"], floating: ["10.77.0.51"] }),
    ],
    ["Pacemaker is not present", ["R5"], (_, inventory) => held(inventory, {})],
    [
      "it is the heartbeat address of a node",
      ["R5"],
      (intent) => {
        ipOf(intent).address = "10.77.0.11";
      },
    ],
    [
      "it is a node's own address in the client network",
      ["R5"],
      (intent, inventory) => {
        pairOf(intent).networks.clients = clients;
        ipOf(intent).address = "10.99.0.11";
        hasClientNetwork(inventory, "db-1", "10.99.0.11");
        hasClientNetwork(inventory, "db-2", "10.99.0.12");
      },
    ],
  ])("a group address on a node of its pair, where %s: %j", (_, rules, change) => {
    const { intent, inventory } = changedFleet(change);
    expect(
      checkPlacement(intent, inventory)
        .map(render)
        .map(({ rule }) => rule),
    ).toEqual(rules);
  });
});

describe("with a deployed plan", () => {
  const running = (): Inventory => {
    const inventory = sampleInventory();
    for (const name of ["db-1", "db-2"]) nodeOf(inventory, name).servicesSeen = ["mscs"];
    return inventory;
  };
  const deployedPlan = (change: Change = () => undefined): { hash: string; plan: Plan } => {
    const { intent, inventory } = changedFleet(change);
    const { plan, refusals } = planFleet({ intent, inventory, parent: null });
    return { hash: "h", plan: plan ?? expect.fail(JSON.stringify(refusals)) };
  };
  const ringsOf = (plan: Plan | null | undefined) => {
    const policy = plan?.policies["db-1"];
    return policy?.service === "mscs" ? policy.mscs.nodes.map(({ address }) => address) : [];
  };

  it("refuses a running node's heartbeat address, naming the node and the fix", () => {
    const intent = sampleIntent();
    ipOf(intent).address = "10.77.0.11";
    const { refusals } = planFleet({ intent, inventory: running(), parent: deployedPlan() });
    expect(refusals).toHaveLength(1);
    expect(refusals[0]).toMatchObject({ rule: "R5", severity: "error" });
    expect(refusals[0]?.message).toBe(
      "Address 10.77.0.11 cannot be the address of resource ip of group sql in pair data: it is an address of node db-1 (eth0)",
    );
    expect(refusals[0]?.objects.map(({ name }) => name)).toEqual(["10.77.0.11", "data", "sql", "ip", "db-1"]);
    expect(refusals[0]?.cure).toBe("Change the address of resource ip of group sql back to 10.77.0.50/24.");
  });

  it("lets an online group keep its address, even if Pacemaker is not reported", () => {
    const inventory = running();
    held(inventory, { servicesSeen: [] });
    const report = planFleet({ intent: sampleIntent(), inventory, parent: deployedPlan() });
    expect(report).toMatchObject({ refusals: [], summary: "No changes" });
  });

  it("does not use a removed group's address for heartbeats", () => {
    const inventory = running();
    nodeOf(inventory, "db-1").addresses.unshift({
      interface: "eth0",
      address: "10.77.0.10",
      prefixLength: 24,
    });
    const parent = deployedPlan((intent) => {
      ipOf(intent).address = "10.77.0.10";
    });
    const { plan } = planFleet({ intent: sampleIntent(), inventory, parent });
    expect(ringsOf(plan)).toEqual(["10.77.0.11", "10.77.0.12"]);
  });

  it("does not move heartbeats when a node gets an additional address", () => {
    const inventory = running();
    nodeOf(inventory, "db-1").addresses.unshift({
      interface: "eth0",
      address: "10.77.0.10",
      prefixLength: 24,
    });
    expect(ringsOf(planFleet({ intent: sampleIntent(), inventory, parent: deployedPlan() }).plan)).toEqual([
      "10.77.0.11",
      "10.77.0.12",
    ]);
  });
});
