/**
 * Checks the nodes' inventories against the wall (R2 to R5). A valid fleet file does not guarantee that the machines obey it, because an
 * admin or another program can change them.
 */
import {
  addressOwner,
  canonicalAddress,
  type Message,
  type Refusal,
  render,
  wallRefusal,
} from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import { createProblem, type Problem, type ProblemCode, wallKey } from "@bulkhead/core/problems";
import type { InventoryReport } from "@bulkhead/protocol";

export interface ObservedNode {
  name: string;
  /** The machine ID that the node enrolled with. */
  machineId: string;
  policy: NodePolicy | null;
  inventory: InventoryReport;
}

/** Returns all violations in the nodes' inventories. */
export function findViolations(nodes: readonly ObservedNode[]): Refusal[] {
  return [
    ...nodes.flatMap(serviceViolations).map(render),
    ...nodes.flatMap(addressViolations).map(render),
    ...machineViolations(nodes),
  ];
}

const codesByRule: Readonly<Record<string, ProblemCode>> = {
  R2: "wall-same-machine",
  R3: "wall-both-services",
  R4: "wall-address-is-vip",
  R5: "wall-address-taken",
};

/** The problem for a violation that `findViolations` returned. */
export function wallProblem(violation: Refusal): Problem {
  const { rule, objects } = violation;
  const code = codesByRule[rule];
  if (code === undefined) throw new Error(`No problem code for rule ${rule}`);
  const nodes = objects.flatMap(({ kind, name }) => (kind === "node" ? [name] : []));
  const details = { key: wallKey(violation), nodes, args: violation };
  return createProblem(code, { kind: "wall", name: "wall" }, details);
}

function serviceViolations({ name, policy, inventory }: ObservedNode): Message<Refusal>[] {
  const seen = new Set(inventory.servicesSeen);
  const service = policy?.service;
  if ((service === "wlbs" || (service !== "mscs" && seen.has("wlbs"))) && seen.has("mscs")) {
    return [wallRefusal("both-daemons", name, "wlbs", "mscs")];
  }
  if (service === "mscs" && seen.has("wlbs")) return [wallRefusal("both-daemons", name, "mscs", "wlbs")];
  return [];
}

function addressViolations({ name, policy, inventory }: ObservedNode): Message<Refusal>[] {
  if (!policy || policy.service === "none") return [];
  const held = new Set(inventory.addresses.flatMap(({ address }) => canonicalAddress(address) ?? []));
  if (policy.service !== "wlbs") {
    return policy.wall.vips.filter((vip) => held.has(vip.address)).map((vip) => heldByMember(vip, name));
  }
  return policy.wall.mscsAddresses
    .filter((taken) => held.has(taken.address))
    .map(({ address, owner }) => heldByHost(address, owner, name));
}

function heldByMember(
  { address, cluster }: { address: string; cluster: string },
  node: string,
): Message<Refusal> {
  const conflict = wallRefusal("address-is-vip", address, addressOwner("node", node), cluster);
  return wallRefusal("stray-address", conflict, address, node);
}

function heldByHost(address: string, owner: string, node: string): Message<Refusal> {
  const conflict = wallRefusal(
    "address-taken",
    address,
    addressOwner("listed", owner),
    addressOwner("host", node),
  );
  return wallRefusal("stray-address", conflict, address, node);
}

/** The violation is filed under the node whose machine ID has changed: its report must not raise an alert on another node. */
function machineViolations(nodes: readonly ObservedNode[]): Refusal[] {
  const isChanged = ({ machineId, inventory }: ObservedNode) => machineId !== inventory.machineId;
  const firstOf = new Map<string, ObservedNode>();
  return nodes.flatMap((node) => {
    const other = firstOf.get(node.inventory.machineId);
    if (other === undefined) {
      firstOf.set(node.inventory.machineId, node);
      return [];
    }
    const [original, copy] = isChanged(node) ? [other, node] : [node, other];
    const objects = [original, copy].filter(isChanged).map(({ name }) => ({ kind: "node" as const, name }));
    return [{ ...render(wallRefusal("same-machine", original.name, copy.name)), objects }];
  });
}
