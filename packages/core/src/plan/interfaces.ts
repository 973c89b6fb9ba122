/**
 * Detects the network interfaces that the fleet file omits, separately for each node. A host uses the interface with its dedicated
 * IP. A group address uses the interface that has the node's own address in that subnet. If its name is the same on both nodes of
 * a pair, the name goes into the policy. Otherwise the policy has null, and each node picks the interface when the address starts.
 */
import { getOwn, inSubnet, mapValues, parseCidr } from "../fleet/index.ts";
import { nodeNamed } from "./intent-queries.ts";
import { staticAddresses } from "./static-addresses.ts";
import type { HostIntent, Intent, Inventory, InventoryNode, MscsIntent } from "./types.ts";

/** The default from before interfaces were detected by subnet. Still used if no interface is in the subnet. */
const defaultInterface = "eth0";

export interface GroupAddress {
  address: string;
  prefixLength: number;
}

/** Fills in every interface that can be determined. Any that stay null are picked on the node, or refused by the interface checks. */
export function withInterfaces(intent: Intent, inventory: Inventory): Intent {
  return {
    wlbs: mapValues(intent.wlbs, (cluster) => ({
      ...cluster,
      hosts: mapValues(cluster.hosts, (host, node) => ({
        ...host,
        interface: hostInterface(inventory, node, host),
      })),
    })),
    mscs: mapValues(intent.mscs, (pair) => ({
      ...pair,
      groups: mapValues(pair.groups, (group) => ({
        ...group,
        resources: group.resources.map((resource) =>
          resource.type === "ipAddress" && resource.interface === null
            ? { ...resource, interface: pairInterface({ intent, inventory }, pair, resource) }
            : resource,
        ),
      })),
    })),
  };
}

function hostInterface(inventory: Inventory, node: string, host: HostIntent): string | null {
  if (host.interface !== null) return host.interface;
  const [only, ...others] = hostInterfaces(inventory, node, host);
  return only === undefined || others.length > 0 ? null : only;
}

/** The interfaces that have the host's dedicated IP. Normally there is exactly one. */
export function hostInterfaces(inventory: Inventory, node: string, host: HostIntent): string[] {
  const wanted = parseCidr(host.dedicatedIp)?.address;
  const known = nodeNamed(inventory, node)?.addresses ?? [];
  return unique(known.filter(({ address }) => address === wanted));
}

interface Fleet {
  intent: Intent;
  inventory: Inventory;
}

function pairInterface(fleet: Fleet, pair: MscsIntent, at: GroupAddress): string | null {
  const deployed = deployedInterface(fleet.inventory, at.address);
  const nodes = fleet.inventory.nodes.filter(({ name }) => pair.nodes.includes(name));
  const isUnmanaged = pair.engine === "adopted" && deployed === undefined && nodes.every(detectsInterfaces);
  // Changing the name, or adding one, would restart a healthy address.
  if (deployed === null || isUnmanaged) return null;
  const found = nodes.map((node) => {
    const cards = subnetInterfaces(fleet, node, at);
    if (deployed !== undefined && cards.includes(deployed)) return deployed;
    return cards.length === 0 ? undefined : cards.length === 1 ? cards[0] : null;
  });
  const named = [...new Set(found.filter((nic) => nic !== undefined))];
  const chosen = named.length === 0 ? (deployed ?? defaultInterface) : named[0];
  if (named.length > 1 || chosen === undefined || chosen === null) return null;
  return nodes.every((node) => hasInterface(node, chosen) !== false) ? chosen : null;
}

/** The node's interfaces that have a static address in the subnet of a group address. */
export function subnetInterfaces(fleet: Fleet, node: InventoryNode, at: GroupAddress): string[] {
  return unique(staticAddresses(fleet, node).filter(({ address }) => inSubnet(address, at)));
}

/** Returns undefined if the address is not deployed, and null if its interface is picked by subnet. */
export function deployedInterface({ inForce }: Inventory, address: string): string | null | undefined {
  return getOwn(inForce?.cards, address);
}

/** Agents that report all interfaces can also pick one by subnet. */
export function detectsInterfaces({ cards }: InventoryNode): boolean {
  return cards !== undefined;
}

/** Returns undefined if unknown: an agent that reports only addresses omits interfaces that have none. */
export function hasInterface({ cards, addresses }: InventoryNode, nic: string): boolean | undefined {
  if (addresses.some((at) => at.interface === nic)) return true;
  return cards === undefined ? undefined : cards.includes(nic);
}

/** Lists a node's interfaces for a message, for example "eth0 (10.77.0.12/24) and ens4". */
export function describeInterfaces({ cards = [], addresses }: InventoryNode): string {
  const names = [...new Set([...addresses.map((at) => at.interface), ...cards])];
  const texts = names.map((name) => {
    const own = addresses.filter((at) => at.interface === name && !at.address.startsWith("fe80:"));
    const list = own.map(({ address, prefixLength }) => `${address}/${prefixLength}`).join(", ");
    return list === "" ? name : `${name} (${list})`;
  });
  return texts.length === 0 ? "no reported interfaces" : texts.join(" and ");
}

function unique(addresses: InventoryNode["addresses"]): string[] {
  return [...new Set(addresses.map((at) => at.interface))];
}
