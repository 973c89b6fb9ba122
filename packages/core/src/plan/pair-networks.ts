/** Determines which networks of a pair carry heartbeats, and each node's address on them. */
import { getOwn, inSubnet, isIpv4, networkOf, parseCidr } from "../fleet/index.ts";
import type { MscsNetwork } from "../mscs/index.ts";
import { nodeNamed } from "./intent-queries.ts";
import { staticAddresses } from "./static-addresses.ts";
import type { Intent, Inventory, MscsIntent } from "./types.ts";

/** The name of the implicit network of a pair that lists no networks. */
const implicitNetworkName = "service";

/** Identifies one node of one pair. */
export interface PairMember {
  cluster: string;
  node: string;
}

/**
 * A pair's networks in file order. The first two that are not client-only become links 0 and 1. If the file lists no networks,
 * there is an implicit one: the subnet of the group addresses or, without those, the subnet that both nodes are in. Returns an
 * empty list if there is no such subnet.
 */
export function pairNetworks(intent: Intent, inventory: Inventory, cluster: string): MscsNetwork[] {
  const pair = getOwn(intent.mscs, cluster);
  if (pair === undefined) return [];
  const written = Object.entries(pair.networks);
  if (written.length === 0) {
    const subnet = implicitSubnet(intent, inventory, cluster);
    return subnet === null ? [] : [{ name: implicitNetworkName, subnet, role: "both", link: 0 }];
  }
  const carriers = written.filter(([, { role }]) => role !== "client").map(([name]) => name);
  return written.map(([name, { subnet, role }]) => ({ name, subnet, role, link: linkOf(carriers, name) }));
}

/** The node's first static address in the subnet, or null. */
export function addressIn(
  intent: Intent,
  inventory: Inventory,
  at: { node: string; subnet: string },
): string | null {
  const subnet = parseCidr(at.subnet);
  return (
    staticIps(intent, inventory, at.node).find((address) => subnet !== null && inSubnet(address, subnet)) ??
    null
  );
}

/** The node's heartbeat address on a link. Null if the pair has no such link, or the node has no address on it. */
export function linkAddress(
  intent: Intent,
  inventory: Inventory,
  { cluster, node, link }: PairMember & { link: 0 | 1 },
): string | null {
  const network = pairNetworks(intent, inventory, cluster).find((item) => item.link === link);
  return network === undefined ? null : addressIn(intent, inventory, { node, subnet: network.subnet });
}

/**
 * The address at which a pair reaches its witness. Prefers a heartbeat network, then any other network of the pair, and finally
 * the first static IPv4 address, since the witness may be at another site. Null if it has none.
 */
export function witnessAddress(
  intent: Intent,
  inventory: Inventory,
  { cluster, node }: PairMember,
): string | null {
  const networks = pairNetworks(intent, inventory, cluster);
  const carriersFirst = [
    ...networks.filter(({ link }) => link !== null),
    ...networks.filter(({ link }) => link === null),
  ];
  for (const { subnet } of carriersFirst) {
    const address = addressIn(intent, inventory, { node, subnet });
    if (address !== null) return address;
  }
  return staticIps(intent, inventory, node).find(isIpv4) ?? null;
}

function linkOf(carriers: readonly string[], name: string): 0 | 1 | null {
  const index = carriers.indexOf(name);
  return index === 0 || index === 1 ? index : null;
}

function implicitSubnet(intent: Intent, inventory: Inventory, cluster: string): string | null {
  const pair = getOwn(intent.mscs, cluster);
  if (pair === undefined) return null;
  const wanted = groupSubnets(pair);
  // An adopted pair already has its heartbeats, wherever its addresses are.
  const isOpen = wanted.length === 0 || pair.engine === "adopted";
  const candidates = [...wanted, ...(isOpen ? staticSubnets(intent, inventory, pair.nodes[0] ?? "") : [])];
  if (candidates.length < 2) return candidates[0] ?? null;
  const isShared = (subnet: string) =>
    pair.nodes.every((node) => addressIn(intent, inventory, { node, subnet }) !== null);
  return candidates.find(isShared) ?? candidates[0] ?? null;
}

function groupSubnets({ groups }: MscsIntent): string[] {
  return Object.values(groups).flatMap(({ resources }) =>
    resources.flatMap((resource) =>
      resource.type === "ipAddress" && isIpv4(resource.address) ? subnetText(resource) : [],
    ),
  );
}

function staticSubnets(intent: Intent, inventory: Inventory, name: string): string[] {
  const node = nodeNamed(inventory, name);
  if (node === undefined) return [];
  return staticAddresses({ intent, inventory }, node)
    .filter(({ address }) => isIpv4(address))
    .map(subnetText);
}

export function subnetText(cidr: { address: string; prefixLength: number }): string {
  const { address, prefixLength } = networkOf(cidr);
  return `${address}/${prefixLength}`;
}

function staticIps(intent: Intent, inventory: Inventory, name: string): string[] {
  const node = nodeNamed(inventory, name);
  return node === undefined ? [] : staticAddresses({ intent, inventory }, node).map(({ address }) => address);
}
