/**
 * The wall: rules R1 to R5 (KB Q223157). Each rule is a function of intent and inventory that returns its refusals. R1 and R4
 * can never be overridden.
 */

import {
  addressOwner,
  defineMessages,
  getOwn,
  type Message,
  type Refusal,
  render,
  wallRefusal,
} from "../../fleet/index.ts";
import {
  backTierNodes,
  dedicatedIps,
  floatingAddresses,
  nodeNamed,
  nodeRoles,
  virtualIps,
} from "../intent-queries.ts";
import type { Objects, RefusalMessage } from "../refusals.ts";
import { isOwnAddress } from "../static-addresses.ts";
import type { Intent, Inventory } from "../types.ts";

const say = defineMessages({
  mentioning: (found: RefusalMessage, objects: Objects): Refusal => ({
    ...render(found),
    mentions: objects.map(([kind, name]) => ({ kind, name })),
  }),
});

/** R1: no node is a member of both tiers. The witness is not a member; R24 covers it. */
export function checkR1(intent: Intent): RefusalMessage[] {
  const roles = nodeRoles(intent);
  const members = roles.filter(({ role }) => role === "mscs");
  const names = new Set(members.map(({ node }) => node));
  return roles
    .filter(({ role, node }) => role === "wlbs" && names.has(node))
    .flatMap((host) =>
      members
        .filter(({ node }) => node === host.node)
        .map((member) => wallRefusal("both-services", host.node, host.cluster, member.cluster)),
    );
}

/** R2: no two node names in the intent refer to the same machine. */
export function checkR2(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const used = new Set(nodeRoles(intent).map(({ node }) => node));
  const firstByMachine = new Map<string, string>();
  const refusals: RefusalMessage[] = [];
  for (const { name, machineId } of inventory.nodes.filter((node) => used.has(node.name))) {
    const first = firstByMachine.get(machineId);
    if (first === undefined) firstByMachine.set(machineId, name);
    else refusals.push(wallRefusal("same-machine", first, name));
  }
  return refusals;
}

/** R3: the daemon of the other service is not enabled or running on a node that gets a service. */
export function checkR3(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return nodeRoles(intent).flatMap(({ node, role }) => {
    if (role === "witness") return [];
    const seen = nodeNamed(inventory, node)?.servicesSeen ?? [];
    return seen
      .filter((service) => service !== role)
      .map((service) => wallRefusal("both-daemons", node, role, service));
  });
}

/** R4: no address of the MSCS side (group addresses, node and witness addresses) equals a virtual IP. */
export function checkR4(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const vips = new Map(virtualIps(intent).map(({ address, cluster }) => [address, cluster]));
  return [...floatingAddresses(intent), ...mscsNodeAddresses(intent, inventory)].flatMap(
    ({ address, owner, ...holder }) => {
      const cluster = vips.get(address);
      if (cluster === undefined) return [];
      const found = wallRefusal("address-is-vip", address, owner, cluster);
      return "node" in holder
        ? wallRefusal("stray-address", found, address, holder.node)
        : say("mentioning", found, [["mscs-cluster", holder.cluster]]);
    },
  );
}

/** R5: a floating address is not used elsewhere, whether as a dedicated IP, by another resource, or statically on a node. */
export function checkR5(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const taken = new Map<string, { owner: Message; object: Objects[number] }>();
  for (const { address, node } of dedicatedIps(intent))
    taken.set(address, { owner: addressOwner("dedicated-ip", node), object: ["wlbs-host", node] });
  return floatingAddresses(intent).flatMap(({ address, owner, cluster }) => {
    const [other, object] = [taken.get(address), ["mscs-cluster", cluster] satisfies Objects[number]];
    taken.set(address, other ?? { owner, object });
    const takenBy = (otherOwner: Message) => wallRefusal("address-taken", address, owner, otherOwner);
    if (other) return say("mentioning", takenBy(other.owner), [object, other.object]);
    const holder = holderOf(intent, inventory, { address, cluster });
    if (holder === undefined) return [];
    const stray = wallRefusal("stray-address", takenBy(addressOwner("node", holder)), address, holder);
    return say("mentioning", stray, [object]);
  });
}

/** The node that conflicts with a floating address: any node outside the pair that has it, or a pair node that has it statically. */
function holderOf(intent: Intent, inventory: Inventory, at: { address: string; cluster: string }) {
  const pair = getOwn(intent.mscs, at.cluster)?.nodes ?? [];
  return inventory.nodes
    .filter((node) => node.addresses.some(({ address }) => address === at.address))
    .find((node) => !pair.includes(node.name) || isOwnAddress(inventory, node, at.address))?.name;
}

/** R4 also covers the static addresses of pair nodes and witnesses. A virtual IP on one of them shows up only in the raw inventory. */
function mscsNodeAddresses(intent: Intent, inventory: Inventory) {
  const members = backTierNodes(intent);
  const floating = new Set(floatingAddresses(intent).map(({ address }) => address));
  return inventory.nodes
    .filter(({ name }) => members.has(name))
    .flatMap((node) =>
      node.addresses
        .filter(({ address }) => !floating.has(address))
        .map(({ address }) => ({ address, owner: addressOwner("node", node.name), node: node.name })),
    );
}
