/** Allowed sources of a port rule, from the fleet file to the plan. */
import { changesBetween, type Intent, type Plan, type PlanReport, planFleet } from "@bulkhead/core/plan";
import { wlbsPolicy } from "@bulkhead/core/schema";
import { expect, test } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

const fleet = (rule: string): string => `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24]
    hosts: { web-1: { id: 1, dedicatedIp: 10.77.0.1/24 } }
    rules:
      admin: { ports: 8443, protocol: tcp, ${rule} }
`;

function read(text: string): Intent {
  const result = parseFleet(text);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.intent;
}

function plan(rule: string, { parent = null as Plan | null } = {}): PlanReport {
  const addresses = [{ interface: "eth0", address: "10.77.0.1", prefixLength: 24 }];
  const node = {
    name: "web-1",
    machineId: "m",
    addresses,
    servicesSeen: [],
    agentVersion: "0.1.0",
    online: true,
  };
  return planFleet({
    intent: read(fleet(rule)),
    inventory: { nodes: [node] },
    parent: parent && { hash: "h", plan: parent },
  });
}

test("networks and single addresses are normalized, and survive an export", () => {
  const intent = read(fleet('sources: [192.0.2.0/24, 198.51.100.7, "2001:DB8:0::/32", "::1"]'));
  expect(intent.wlbs.web?.rules.admin?.sources).toEqual([
    "192.0.2.0/24",
    "198.51.100.7/32",
    "2001:db8::/32",
    "::1/128",
  ]);
  expect(read(formatFleet(intent))).toEqual(intent);
  expect(read(fleet("sources: 10.0.0.0/8")).wlbs.web?.rules.admin?.sources).toEqual(["10.0.0.0/8"]);
});

test.each([
  ["[192.0.2.7/24]", "Write 192.0.2.0/24 for the whole network, or 192.0.2.7 for one client."],
  ["[office]", "Write a network or an address, for example 192.0.2.0/24."],
  ["[192.0.2.0/33]", "Write a network or an address, for example 192.0.2.0/24."],
  ["[]", "remove sources to allow all clients"],
  ["", "remove sources to allow all clients"],
])("sources: %s is refused", (value, advice) => {
  const result = parseFleet(fleet(`sources: ${value}`));
  const problems = result.problems.map(({ message, cure }) => `${message}. ${cure}`);
  expect(problems).toEqual([expect.stringContaining(advice)]);
});

test("the plan describes the change, and its policy is valid in the wire format", () => {
  const next = plan("sources: [192.0.2.0/24]", { parent: plan("").plan }).plan;
  expect(next?.changes[0]?.lines).toEqual([
    "web/admin: allowed sources change from all clients to 192.0.2.0/24",
  ]);
  const policy = next?.policies["web-1"];
  expect(wlbsPolicy.parse(policy?.service === "wlbs" && policy.wlbs).rules[0]?.sources).toEqual([
    "192.0.2.0/24",
  ]);
});

test("the plan names the sources of a new rule", () => {
  const [before, after] = [plan(""), plan("}\n      ssh: { ports: 22, sources: [192.0.2.0/24]")];
  const lines = changesBetween(before.plan?.policies ?? {}, after.plan?.policies ?? {})[0]?.lines;
  expect(lines).toEqual([
    expect.stringMatching(/^port rule web\/ssh is added: .*, allowed sources 192.0.2.0\/24$/),
  ]);
});
