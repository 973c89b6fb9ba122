/**
 * Which addresses of a node are its own, and which its engine puts there. The kernel does not tell them apart; what does is
 * the plan in force, what the engine has in its configuration, and whether there is an engine at all.
 */
import { floatingAddresses, virtualIps } from "./facts.ts";
import { oncePer } from "./memoize.ts";
import type { Intent, Inventory, InventoryNode, NodePolicy } from "./types.ts";

/** What the plan in force made of addresses: heartbeat and witness addresses by node, and those that move with groups. */
export interface AddressesInForce {
  own: { node: string; address: string }[];
  floating: string[];
  /** Cards of the addresses that move with groups; null = found by the subnet. */
  cards?: Record<string, string | null>;
  /** Names in the plan in force, with the places where they stand. */
  names?: string[];
}

/** Reads them out of the policies in force. */
export function addressesInForce(policies: Record<string, NodePolicy>): AddressesInForce {
  const pairs = Object.values(policies).flatMap((policy) => (policy.service === "mscs" ? [policy.mscs] : []));
  const moving = pairs.flatMap(({ groups }) =>
    groups.flatMap(({ resources }) => resources.filter((resource) => resource.type === "ipAddress")),
  );
  return {
    own: pairs.flatMap(({ nodes, witness }) => [
      ...nodes.flatMap(({ node, address, secondAddress }) => [
        { node, address },
        ...(secondAddress === null ? [] : [{ node, address: secondAddress }]),
      ]),
      ...(witness === null ? [] : [witness]),
    ]),
    floating: moving.map(({ address }) => address),
    cards: Object.fromEntries(moving.map((item) => [item.address, item.interface])),
  };
}

const movingAddresses = oncePer((intent: Intent) => ({
  groups: new Set(floatingAddresses(intent).map(({ address }) => address)),
  vips: new Set(virtualIps(intent).map(({ address }) => address)),
}));

interface PlacesInForce {
  own: ReadonlyMap<string, ReadonlySet<string>>;
  floating: ReadonlySet<string>;
}

const nothingInForce: PlacesInForce = { own: new Map(), floating: new Set() };

function placesInForce({ inForce }: Inventory): PlacesInForce {
  return inForce === undefined ? nothingInForce : placesOf(inForce);
}

const placesOf = oncePer(({ own, floating }: AddressesInForce): PlacesInForce => {
  const byNode = new Map<string, Set<string>>();
  for (const { node, address } of own) byNode.set(node, (byNode.get(node) ?? new Set()).add(address));
  return { own: byNode, floating: new Set(floating) };
});

/**
 * True if a group address of the intent that is on `node` can only be the node's own: the plan in force says so, or the engine
 * does not know the address, or there is no engine that could have put it there. False where nobody can tell.
 */
export function isOwnAddress(inventory: Inventory, node: InventoryNode, address: string): boolean {
  const { own, floating } = placesInForce(inventory);
  if (own.get(node.name)?.has(address)) return true;
  if (floating.has(address)) return false;
  return node.floating === undefined ? !node.servicesSeen.includes("mscs") : !node.floating.includes(address);
}

/**
 * Reported addresses of a node that do not float: what is fixed on the machine. Those that the plan in force already uses come
 * first, so that a node that gets one more address keeps its heartbeats where they are.
 */
export function fixedAddresses(
  { intent, inventory }: { intent: Intent; inventory: Inventory },
  node: InventoryNode,
): InventoryNode["addresses"] {
  const { own, floating } = placesInForce(inventory);
  const { groups, vips } = movingAddresses(intent);
  const isPassing = (address: string) =>
    vips.has(address) || floating.has(address) || (node.floating?.includes(address) ?? false);
  const isInForce = (address: string) => own.get(node.name)?.has(address) ?? false;
  const fixed = node.addresses.filter(({ address }) =>
    groups.has(address) ? isOwnAddress(inventory, node, address) : isInForce(address) || !isPassing(address),
  );
  return [
    ...fixed.filter(({ address }) => isInForce(address)),
    ...fixed.filter(({ address }) => !isInForce(address)),
  ];
}
