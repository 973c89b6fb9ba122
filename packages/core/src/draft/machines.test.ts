/** What the pickers offer, and why they refuse the rest. */
import { expect, test } from "vitest";
import {
  commonSubnets,
  fullAddress,
  machinesNamed,
  machinesOf,
  type Role,
  userOf,
  whyUnavailable,
} from "./machines.ts";

const node = (name: string, cidrs: string[], role: Role | null = null) => ({
  name,
  online: true,
  role: role?.kind ?? null,
  cluster: role?.cluster ?? null,
  addresses: cidrs.map((cidr, i) => {
    const [address = "", prefix] = cidr.split("/");
    return { interface: `eth${i}`, address, prefixLength: Number(prefix) };
  }),
});

const file = {
  wlbs: { web: { vips: ["10.0.0.100/24"], hosts: { "Web-1": {} } } },
  mscs: {
    data: {
      nodes: ["db-1", "db-2"],
      witness: "w",
      groups: { sql: { resources: { ip: { address: "10.0.0.50/24" } } } },
    },
  },
};
const machines = machinesOf(
  [
    node("web-1", ["10.0.0.1/24", "10.0.0.100/32"]),
    node("db-1", ["10.0.0.11/24", "10.1.0.11/24", "127.0.0.1/8", "10.0.0.50/24"]),
    node("new-10", ["10.0.0.20/24", "10.2.0.20/24", "127.0.0.1/8"]),
    node("new-2", []),
    node("old", [], { kind: "mscs", cluster: "gone" }),
    node("w", []),
  ],
  { draft: file, deployed: file },
);
const reasons = (role: Role) =>
  Object.fromEntries(machines.map((each) => [each.name, whyUnavailable(each, role)]));

test("lists the machines in natural order, including those that only the file names", () => {
  expect(machines.map(({ name }) => name)).toEqual(["db-1", "db-2", "new-2", "new-10", "old", "w", "web-1"]);
  expect(machines[1]?.state).toBe("not enrolled");
});

test("says why a machine cannot be a host", () => {
  expect(reasons({ kind: "wlbs", cluster: "web" })).toMatchObject({
    "db-1": "A node of pair data. A machine cannot be in both tiers.",
    w: "A witness of pair data. A witness needs its own machine.",
    "web-1": "Already a host of cluster web.",
    old: "Still a node of pair gone. Apply its removal first.",
    "new-2": null,
  });
});

test("a pair can keep its own machines and share a witness", () => {
  expect(reasons({ kind: "mscs", cluster: "data" })).toMatchObject({
    "db-1": null,
    "web-1": "A host of cluster web. A machine cannot be in both tiers.",
  });
  expect(reasons({ kind: "mscs", cluster: "other" })["db-1"]).toBe("Already a node of pair data.");
  expect(reasons({ kind: "witness", cluster: "other" })["w"]).toBeNull();
});

test("addresses come from the inventory, without those that Bulkhead adds", () => {
  const two = machinesNamed(machines, ["db-1", "new-10"]);
  expect(two[0]?.addresses.map(({ address }) => address)).toEqual(["10.0.0.11", "10.1.0.11"]);
  expect(commonSubnets(two)).toEqual([{ subnet: "10.0.0.0/24", interface: "eth0" }]);
  expect(fullAddress(" 10.0.0.7 ", two)).toBe("10.0.0.7/24");
  expect(
    ["10.0.0.100", "10.0.0.50", "10.0.0.11", "10.0.0.7"].map((each) => userOf(each, file, machines)),
  ).toEqual([
    "a virtual IP of cluster web",
    "the address of group sql in pair data",
    "an address of db-1",
    null,
  ]);
});
