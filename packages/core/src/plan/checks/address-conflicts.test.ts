/** The addresses of resource agents, enrolled nodes and fence devices must not conflict. */
import { describe, expect, it } from "vitest";
import type { Fencing, MscsResource } from "../../mscs/index.ts";
import { planFleet } from "../index.ts";
import { nodeOf, pairOf } from "../testing/mscs-change.ts";
import { sampleIntent, sampleInventory } from "../testing/sample.ts";
import type { Intent, Inventory, InventoryNode, Plan } from "../types.ts";

type Change = (intent: Intent, inventory: Inventory) => unknown;

/** The sample with a second pair and a spare node. */
function fleet(...changes: Change[]): { intent: Intent; inventory: Inventory } {
  const [intent, inventory] = [sampleIntent(), sampleInventory()];
  for (const [name, last] of Object.entries({ "mail-1": 31, "mail-2": 32, "spare-1": 90 })) {
    const addresses = [0, 9].map((net) => ({
      interface: `eth${net}`,
      address: `10.77.${net}.${last}`,
      prefixLength: 24,
    }));
    inventory.nodes.push({ ...nodeOf(inventory, "db-1"), name, machineId: name, addresses });
  }
  intent.mscs["mail"] = { ...pairOf(intent), nodes: ["mail-1", "mail-2"], groups: {} };
  for (const change of changes) change(intent, inventory);
  return { intent, inventory };
}

function found(changes: Change[], parent: Plan | null = null): string[] {
  const { refusals } = planFleet({ ...fleet(...changes), parent: parent && { hash: "h", plan: parent } });
  return refusals.map(({ rule, severity }) => (severity === "warn" ? `${rule} warning` : rule));
}

const agent =
  (type: string, parameters: Record<string, string>, pair = "data"): Change =>
  (intent) => {
    const sql = pairOf(intent).groups["sql"] ?? expect.fail("the sample has this group");
    const { groups } = intent.mscs[pair] ?? expect.fail("no such pair");
    const { resources } = (groups["sql"] ??= { ...sql, preferredOwners: [], resources: [] });
    const settings = { type: "ocf", agent: `ocf:${type}`, parameters, holdsSharedDisk: false };
    resources.push({
      ...sql.resources[0],
      ...settings,
      name: `x${resources.length}`,
      dependsOn: [],
    } as MscsResource);
  };
const ipAddr = (ip: string, pair = "data") => agent("heartbeat:IPaddr2", { ip }, pair);
const vip =
  (address: string): Change =>
  (intent) =>
    intent.wlbs["web"]?.vips.push(address);
const holding =
  (node: string, at: InventoryNode["addresses"][number], more: Partial<InventoryNode> = {}): Change =>
  (_, inventory) =>
    Object.assign(nodeOf(inventory, node), more).addresses.push(at);
const fence =
  (pair: string, type: string, ...devices: Fencing["parameters"][]): Change =>
  (intent) => {
    const target = intent.mscs[pair] ?? expect.fail("no such pair");
    const nodes = Object.fromEntries(target.nodes.map((node, at) => [node, devices[at] ?? {}]));
    target.fencing = { agent: `fence_${type}`, parameters: {}, nodes, watchdog: true };
  };
const boards = (pair: string, ...ips: string[]) => fence(pair, "ipmilan", ...ips.map((ip) => ({ ip })));
const plugs = (pair: string, type: string, ...all: string[]) =>
  fence(pair, type, ...all.map((plug) => ({ ip: "10.77.8.1", plug })));
const eth0 = (address: string, prefixLength = 24) => ({ interface: "eth0", address, prefixLength });

it.each<[string, string[], Change[]]>([
  ["IPaddr2 with a free address", [], [ipAddr("10.77.0.51")]],
  ["IPaddr2 with a virtual IP", ["R4"], [ipAddr("10.77.0.100")]],
  ["the same with a prefix and spaces", ["R4"], [ipAddr(" 10.77.0.100/24")]],
  ["a copy of IPaddr under another provider", ["R4"], [agent("site:IPaddr", { ip: "10.77.0.100" })]],
  ["Bulkhead's own agent", ["R4"], [agent("bulkhead:ip-address", { ip: "10.77.0.100" })]],
  ["IPv6addr in another notation", ["R4"], [agent("heartbeat:IPv6addr", { ipv6addr: "::FFFF:10.77.0.100" })]],
  [
    "a cloud route to a virtual IP",
    ["R4"],
    [agent("heartbeat:awsvip", { secondary_private_ip: "10.77.0.100" })],
  ],
  [
    "a cloud route to the pair's own group address",
    [],
    [agent("heartbeat:aws-vpc-move-ip", { ip: "10.77.0.50" })],
  ],
  [
    "a cloud route to another pair's",
    ["R5"],
    [agent("heartbeat:aws-vpc-move-ip", { ip: "10.77.0.50" }, "mail")],
  ],
  ["an agent that only mentions a virtual IP", [], [agent("heartbeat:portblock", { ip: "10.77.0.100" })]],
  ["IPaddr2 with a group address", ["R5"], [ipAddr("10.77.0.50", "mail")]],
  ["IPaddr2 in two pairs", ["R5"], [ipAddr("10.77.0.51"), ipAddr("10.77.0.51", "mail")]],
  ["IPaddr2 with a dedicated IP", ["R5"], [ipAddr("10.77.0.1")]],
  ["IPaddr2 with the address of a spare node", ["R5"], [ipAddr("10.77.0.90")]],
  ["IPaddr2 with the address of its own node", ["R5"], [ipAddr("10.77.0.12")]],
  [
    "IPaddr2 that already runs",
    [],
    [
      ipAddr("10.77.0.51"),
      holding("db-1", eth0("10.77.0.51"), { servicesSeen: ["mscs"], floating: ["10.77.0.51"] }),
    ],
  ],
  ["a virtual IP of a spare node", ["R5"], [vip("10.77.0.90/24")]],
  [
    "a virtual IP on another interface of a host",
    ["R5"],
    [holding("web-1", { ...eth0("10.77.0.100"), interface: "eth3" })],
  ],
  [
    "a virtual IP on a former host",
    [],
    [holding("spare-1", eth0("10.77.0.100", 32), { servicesSeen: ["wlbs"] })],
  ],
  [
    "a BMC for each node",
    [],
    [boards("data", "10.77.8.11", "10.77.8.12"), boards("mail", "10.77.8.31", "10.77.8.32")],
  ],
  [
    "a BMC of another pair",
    ["B-fencing"],
    [boards("data", "10.77.8.11", "10.77.8.31"), boards("mail", "10.77.8.31", "10.77.8.32")],
  ],
  ["one BMC for both nodes", ["B-fencing"], [boards("data", "bmc.example.org", "BMC.example.org")]],
  [
    "the same by plug and ipaddr",
    ["B-fencing"],
    [fence("data", "ilo4", { plug: "10.77.8.1" }, { ipaddr: "10.77.8.1", ipport: "623" })],
  ],
  [
    "emulated BMCs on one address",
    [],
    [fence("data", "ipmilan", ...["6231", "6232"].map((ipport) => ({ ip: "10.77.0.90", ipport })))],
  ],
  ["one power switch for two pairs", [], [plugs("data", "apc", "1,2", "3"), plugs("mail", "apc", "4", "5")]],
  [
    "one outlet for two nodes",
    ["B-fencing"],
    [plugs("data", "apc", "1,2", "3"), plugs("mail", "apc", "2", "5")],
  ],
  [
    "one hypervisor that is given the node's name",
    [],
    ["data", "mail"].map((pair) => fence(pair, "virsh", { ip: "10.77.0.90" }, { ip: "10.77.0.90" })),
  ],
  [
    "an unknown agent with the address of another pair's device",
    ["B-fencing warning"],
    [
      fence("data", "site", { ip: "10.77.8.1" }, { ip: "10.77.8.2" }),
      fence("mail", "site", { ip: "10.77.8.2" }, { ip: "10.77.8.3" }),
    ],
  ],
  ["a BMC at a virtual IP", ["R5"], [boards("data", "10.77.0.100", "10.77.8.12")]],
  ["a BMC at a group address", ["R5"], [boards("mail", "10.77.0.50", "10.77.8.32")]],
  ["a BMC at the address of another pair's node", ["R5"], [boards("data", "10.77.0.31", "10.77.8.12")]],
  ["a hypervisor's API at a virtual IP", ["R5 warning"], [fence("data", "pve", { ip: "10.77.0.100" })]],
])("%s: %j", (_, rules, changes) => expect(found(changes)).toEqual(rules));

describe("a conflict that an earlier version deployed", () => {
  const deployed = [ipAddr("10.77.0.100"), boards("mail", "10.77.8.31", "10.77.8.31")];
  const clean = planFleet({ ...fleet(), parent: null }).plan ?? expect.fail("the fleet is valid");
  const parent = { ...clean, intent: fleet(...deployed).intent };

  it("is a warning", () => expect(found(deployed, parent)).toEqual(["R4 warning", "B-fencing warning"]));

  it("does not excuse a new one", () => {
    expect(found([...deployed, vip("10.77.0.90/24")], parent)).toContain("R5");
  });
});

it("a spare node that takes a deployed virtual IP blocks no plan", () => {
  const { plan } = planFleet({ ...fleet(), parent: null });
  expect(found([holding("spare-1", eth0("10.77.0.100"))], plan)).toEqual(["R5 warning"]);
});
