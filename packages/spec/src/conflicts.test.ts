/** One edit that gives a machine or an address a second use gets one refusal, at its line, whose fix undoes the edit. */
import type { Refusal, Service } from "@bulkhead/core/fleet";
import { type Intent, type InventoryNode, planFleet } from "@bulkhead/core/plan";
import { describe, expect, it } from "vitest";
import { locateRefusals, parseFleet } from "./index.ts";

const deployedText = `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24, "fd77::100/64"]
    hosts:
      web-1: { id: 1, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, dedicatedIp: 10.77.0.2/24 }
    rules:
      http: { vip: 10.77.0.100, ports: 80, protocol: tcp }
      admin: { ports: 8081, mode: single, priorities: { web-1: 1, web-2: 2 } }
mscs:
  data:
    nodes: [db-1, db-2]
    networks:
      service: { subnet: 10.77.0.0/24 }
      heartbeat: { subnet: 10.78.0.0/24, role: internal }
      six: { subnet: "fd77::/64", role: client }
    witness: witness-1
    fencing: { agent: fence_ipmilan, watchdog: true, nodes: { db-1: { ip: 10.77.0.201 }, db-2: { ip: 10.77.0.202 } } }
    groups:
      sql:
        preferredOwners: [db-1, db-2]
        resources:
          disk: { type: filesystem, device: /dev/sdb1, mount: /srv/sql, fs: ext4 }
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          ip6: { type: ipAddress, address: "fd77::50/64" }
          db: { type: postgresql, dataDir: /srv/sql/data, dependsOn: [disk, ip] }
`;

function machine(name: string, last: number, running: { service?: Service; more?: string[] } = {}) {
  const own = [`10.77.0.${last}/24`, `fd77::${last}/64`, ...(running.more ?? [])];
  const addresses = [...own, ...(name.startsWith("db") ? [`10.78.0.${last}/24`] : [])].map((text) => {
    const [address = "", length] = text.split("/");
    return {
      interface: address.startsWith("10.78") ? "eth1" : "eth0",
      address,
      prefixLength: Number(length),
    };
  });
  const servicesSeen = running.service ? [running.service] : [];
  const cards = ["eth0", "eth1"];
  const agent = { agentVersion: "0.3.0" };
  return { name, machineId: name, addresses, cards, servicesSeen, ...agent, online: true };
}

function machines(isRunning: boolean): InventoryNode[] {
  const front = isRunning ? { service: "wlbs" as const, more: ["10.77.0.100/32", "fd77::100/128"] } : {};
  const back = (more: string[]) => (isRunning ? { service: "mscs" as const, more } : {});
  return [
    machine("web-1", 1, front),
    machine("web-2", 2, front),
    machine("spare", 3),
    machine("db-1", 11, back(["10.77.0.50/24", "fd77::50/64"])),
    machine("db-2", 12, back([])),
    machine("witness-1", 20),
    machine("legacy", 30, { service: "mscs" }),
  ];
}

function intentOf(text: string): Intent {
  const parsed = parseFleet(text);
  return parsed.ok ? parsed.intent : expect.fail(JSON.stringify(parsed.problems));
}

const first = planFleet({
  intent: intentOf(deployedText),
  inventory: { nodes: machines(false) },
  parent: null,
});

type Edit = [from: string, to: string];

function refusalsAfter(edits: Edit[], isDeployed = true): Refusal[] {
  const text = edits.reduce((before, [from, to]) => {
    expect(before).toContain(from);
    return before.replaceAll(from, to);
  }, deployedText);
  const parent = isDeployed ? { hash: "h", plan: first.plan ?? expect.fail(first.summary) } : null;
  const report = planFleet({ intent: intentOf(text), inventory: { nodes: machines(isDeployed) }, parent });
  return locateRefusals(text, report.refusals);
}

const addHost = (name: string, address: string, id = 9): Edit => [
  "    rules:\n",
  `      ${name}: { id: ${id}, dedicatedIp: ${address}/24 }\n    rules:\n`,
];
const prioritize = (name: string): Edit => ["web-2: 2 }", `web-2: 2, ${name}: 3 }`];
const addVip = (cidr: string): Edit => ['"fd77::100/64"]', `"fd77::100/64", "${cidr}"]`];
const addResource = (fields: string): Edit => [
  "          db: {",
  `          extra: { ${fields} }\n          db: {`,
];
const addCluster = (vip: string, host: string, address: string): Edit => [
  "mscs:\n",
  `  shop:\n    vips: [${vip}/24]\n    hosts: { ${host}: { id: 1, dedicatedIp: ${address}/24 } }\nmscs:\n`,
];

it("accepts the deployed file", () => expect(refusalsAfter([])).toEqual([]));

it("draws a pair's node in a front cluster", () => {
  expect(refusalsAfter([addHost("db-1", "10.77.0.11")])).toEqual([
    {
      rule: "R1",
      severity: "error",
      objects: [
        { kind: "node", name: "db-1" },
        { kind: "wlbs-cluster", name: "web" },
        { kind: "mscs-cluster", name: "data" },
      ],
      message: "Node db-1 cannot be a host of cluster web: it is a node of pair data",
      reason: expect.stringContaining("Q223157"),
      cure: "Remove db-1 from wlbs.web.hosts. To add a host, use another machine.",
      line: 8,
      column: 7,
      conflict: {
        subject: { kind: "node", name: "db-1" },
        uses: [
          {
            tier: "wlbs",
            role: "a host of cluster web",
            isNew: true,
            path: ["wlbs", "web", "hosts", "db-1"],
            line: 8,
          },
          {
            tier: "mscs",
            role: "a node of pair data",
            isNew: false,
            path: ["mscs", "data", "nodes", "db-1"],
            line: 14,
          },
        ],
      },
    },
  ]);
});

describe("one edit of a running fleet", () => {
  // biome-ignore format: one case per line is easier to compare.
  it.each<[string, Edit[], string, number, string]>([
    ["a pair's node as a host, in capitals", [addHost("DB-2", "10.77.0.12")], "R1", 8, "Remove db-2 from wlbs.web.hosts."],
    ["the same with a priority", [addHost("db-1", "10.77.0.11"), prioritize("db-1")], "R1", 8, "Remove db-1 from wlbs.web.hosts and rule admin."],
    ["the same with the group's address and a used ID", [addHost("db-1", "10.77.0.50", 1)], "R1", 8, "Remove db-1 from"],
    ["a pair's node instead of a host", [["web-2: { id", "db-1: { id"]], "R1", 7, "Change db-1 back to web-2 in wlbs.web.hosts."],
    ["a pair's node in a new cluster", [addCluster("10.77.0.101", "db-2", "10.77.0.12")], "R1", 13, "Remove db-2 from wlbs.shop.hosts."],
    ["the witness as a host", [addHost("witness-1", "10.77.0.20")], "R24", 8, "Remove witness-1 from wlbs.web.hosts."],
    ["a node of another Pacemaker cluster as a host", [addHost("legacy", "10.77.0.30")], "R3", 8, "Remove legacy from wlbs.web.hosts."],
    ["a pair's node moved to the front", [addHost("db-2", "10.77.0.12"), ["nodes: [db-1, db-2]", "nodes: [db-1]"]], "R3", 8, "Put db-2 back in mscs.data.nodes."],
    ["a host as a third node", [["nodes: [db-1, db-2]", "nodes: [db-1, db-2, web-1]"]], "R1", 13, "Remove web-1 from mscs.data."],
    ["a host instead of a node", [["nodes: [db-1, db-2]", "nodes: [db-1, web-1]"]], "R1", 13, "Change web-1 back to db-2"],
    ["the same everywhere", [["db-2", "web-1"]], "R1", 13, "Change web-1 back to db-2"],
    ["a host moved to the pair", [["db-2", "web-2"], ["      web-2: { id: 2, dedicatedIp: 10.77.0.2/24 }\n", ""]], "R3", 12, "Put web-2 back in wlbs.web.hosts."],
    ["a host as the witness", [["witness-1", "web-2"]], "R24", 18, "Change mscs.data.witness back to witness-1."],
    ["a host moved to the witness", [["witness-1", "web-2"], ["      web-2: { id: 2, dedicatedIp: 10.77.0.2/24 }\n", ""]], "R4", 17, "back to witness-1. Put web-2 back in wlbs.web.hosts."],
    ["a node as its own witness", [["witness-1", "db-2"]], "R24", 18, "Change mscs.data.witness back to witness-1."],
    ["a host in a second cluster", [addCluster("10.77.0.101", "web-1", "10.77.0.1")], "B-one-cluster", 13, "Remove web-1 from wlbs.shop.hosts."],
    ["a group's address as another virtual IP", [addVip("10.77.0.50/24")], "R4", 4, "Remove 10.77.0.50 from wlbs.web.vips"],
    ["a group's address as the virtual IP", [["[10.77.0.100/24", "[10.77.0.50/24"]], "R4", 4, "Change 10.77.0.50 back to 10.77.0.100/24"],
    ["the same in IPv6, spelled differently", [["fd77::100/64", "FD77:0::0050/64"]], "R4", 4, "Change fd77::50 back to fd77::100/64"],
    ["the same while the group gets a new one", [["10.77.0.50", "10.77.0.60"], addVip("10.77.0.50/24")], "R4", 4, "Remove 10.77.0.50 from wlbs.web.vips"],
    ["the same in a new cluster", [addCluster("10.77.0.50", "spare", "10.77.0.3")], "R4", 12, "Replace 10.77.0.50 with a free address in wlbs.shop.vips."],
    ["a node's heartbeat address as a virtual IP", [addVip("10.78.0.11/24")], "R4", 4, "Remove 10.78.0.11 from wlbs.web.vips, or replace it with a free address."],
    ["the witness's address as a virtual IP", [addVip("10.77.0.20/24")], "R4", 4, "Remove 10.77.0.20 from wlbs.web.vips"],
    ["a fence address as a virtual IP", [addVip("10.77.0.201/24")], "R5", 4, "Remove 10.77.0.201 from wlbs.web.vips"],
    ["a dedicated IP as a virtual IP", [addVip("10.77.0.2/24")], "R6", 4, "Remove 10.77.0.2 from wlbs.web.vips"],
    ["a virtual IP in a second cluster", [addCluster("10.77.0.100", "spare", "10.77.0.3")], "R7", 12, "in wlbs.shop.vips."],
    ["the virtual IP as a group's address", [["10.77.0.50", "10.77.0.100"]], "R4", 25, "resource ip of group sql back to 10.77.0.50/24."],
    ["the same in IPv6", [["fd77::50", "fd77::100"]], "R4", 26, "resource ip6 of group sql back to fd77::50/64."],
    ["the virtual IP in a new resource", [addResource("type: ipAddress, address: 10.77.0.100/24")], "R4", 27, "Choose a free address for resource extra"],
    ["the virtual IP in a resource agent", [addResource("type: ocf, agent: ocf:heartbeat:IPaddr2, parameters: { ip: 10.77.0.100 }")], "R4", 27, "Choose a free address for resource extra"],
    ["a dedicated IP as a group's address", [["10.77.0.50", "10.77.0.2"]], "R5", 25, "back to 10.77.0.50/24."],
    ["a group's address in an earlier resource", [["          disk: {", "          a: { type: ipAddress, address: 10.77.0.50/24 }\n          disk: {"]], "R5", 24, "Choose a free address for resource a "],
    ["a group's address as a dedicated IP", [["10.77.0.2/", "10.77.0.50/"]], "R5", 7, "Change the dedicatedIp of web-2 back to 10.77.0.2/24."],
    ["the same on a new host", [addHost("spare", "10.77.0.50"), prioritize("spare")], "R5", 8, "Set the dedicatedIp of spare to its own address, 10.77.0.3/24."],
    ["a node's address as a dedicated IP", [["10.77.0.2/", "10.77.0.11/"]], "R15", 7, "Change the dedicatedIp of web-2 back to 10.77.0.2/24."],
    ["the virtual IP as a dedicated IP", [["10.77.0.2/", "10.77.0.100/"]], "R6", 7, "Change the dedicatedIp of web-2 back to 10.77.0.2/24."],
  ])("%s", (...[, edits, rule, line, fix]) => {
    const refusals = refusalsAfter(edits);
    expect(refusals).toEqual([expect.objectContaining({ rule, line, cure: expect.stringContaining(fix) })]);
    expect(refusals[0]?.conflict?.uses.map(({ isNew }) => isNew)).toEqual([true, false]);
    expect(refusals[0]?.cure).not.toMatch(/systemctl|remove it there/);
  });
});

describe("independent mistakes", () => {
  const wall = addHost("db-1", "10.77.0.11");
  it.each<[string, Edit[], string[]]>([
    ["a machine and an address", [wall, ["10.77.0.50", "10.77.0.100"]], ["R1 8", "R4 26"]],
    ["two machines", [wall, addHost("db-2", "10.77.0.12", 10)], ["R1 8", "R1 9"]],
    [
      "one machine in two clusters",
      [wall, addCluster("10.77.0.101", "db-1", "10.77.0.11")],
      ["R1 8", "R1 14"],
    ],
    ["overlapping rules", [wall, ["ports: 8081", "vip: 10.77.0.100, ports: 80"]], ["R1 8", "R10 10"]],
    ["a missing priority of another host", [wall, addHost("spare", "10.77.0.3", 3)], ["R1 8", "R11 12"]],
    ["a dependency that does not exist", [wall, ["[disk, ip]", "[disk, ip, log]"]], ["R1 8", "R26 28"]],
    ["a witness that is not enrolled", [wall, ["witness-1", "nobody"]], ["R1 8", "B-not-enrolled 19"]],
  ])("%s", (_, edits, expected) => {
    const refusals = refusalsAfter(edits);
    expect(refusals.map(({ rule, line }) => `${rule} ${line}`)).toEqual(expected);
    for (const { message } of refusals.filter(({ conflict }) => !conflict))
      expect(message).not.toContain("db-1");
  });
});

describe("before the first deployment", () => {
  it.each<[Edit, string, string]>([
    [addHost("db-1", "10.77.0.11"), "R1", "db-1 in mscs.data.nodes or in wlbs.web.hosts"],
    [
      ["nodes: [db-1, db-2]", "nodes: [db-1, db-2, web-1]"],
      "R1",
      "web-1 in mscs.data.nodes or in wlbs.web.hosts",
    ],
    [["10.77.0.50", "10.77.0.100"], "R4", "resources.ip.address or in wlbs.web.vips"],
  ])("names both sides (%#)", (edit, rule, fix) => {
    expect(refusalsAfter([edit], false)).toEqual([
      expect.objectContaining({ rule, cure: expect.stringContaining(fix) }),
    ]);
  });
});
