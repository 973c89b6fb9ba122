/** Checks for the networks of a pair: heartbeat addresses and paths (R22), roles (R23), and group addresses (R25). */
import { type Cidr, defineMessages, inSubnet, parseCidr, subnetsOverlap } from "../../fleet/index.ts";
import type { MscsNetwork } from "../../mscs/index.ts";
import { nodeNamed } from "../intent-queries.ts";
import { addressIn, pairNetworks, witnessAddress } from "../pair-networks.ts";
import { type RefusalMessage, refusal, warning } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";
import { eachPair, eachResource, type GroupContext, pairObjects, resourceObjects } from "./iteration.ts";
import { whyUnusable } from "./usable-address.ts";

type AddressResource = Cidr & { name: string };

const reachable = "Clients must be able to reach the address on either node.";

const say = defineMessages({
  "networks-overlap": (cluster: string, other: string, name: string) =>
    refusal("R22", pairObjects(cluster), {
      message: `Networks ${other} and ${name} of ${cluster} overlap`,
      reason: "The networks of a pair must be independent, so each needs its own subnet (KB 176320).",
      fix: "Correct or remove the network that you added or changed, and leave the other one as it is.",
    }),
  "no-heartbeat-address": (cluster: string, node: string, network?: MscsNetwork) =>
    refusal("R22", pairObjects(cluster, node), {
      message: network
        ? `${node} has no address in network ${network.name} (${network.subnet}) of ${cluster}`
        : `${node} has no address that ${cluster} can use for its heartbeats`,
      reason:
        "Each node and the witness need a static address in the pair's networks. If the fleet file lists no networks, the subnet of the group addresses is used.",
      fix: `Configure a static address on ${node}, or correct mscs.${cluster}.networks.`,
    }),
  /** Only a warning: many pairs have a single link, and the witness and fencing still prevent split brain. */
  "single-path": (cluster: string) =>
    warning("R22", pairObjects(cluster), {
      message: `Pair ${cluster} has only one heartbeat path`,
      reason:
        "If that network fails, each node considers the other dead, and the pair loses a healthy node (KB 176320).",
      fix: `Connect the nodes with a second network and list both networks under mscs.${cluster}.networks.`,
    }),
  "only-client-networks": (cluster: string) =>
    refusal("R23", pairObjects(cluster), {
      message: `Every network of ${cluster} is for clients only`,
      reason: "Client networks never carry heartbeats, so the nodes could not see each other.",
      fix: "Set the role of one network to both or internal.",
    }),
  "unusable-address": (at: GroupContext, { name, address, prefixLength }: AddressResource) =>
    refusal("R25", resourceObjects(at, name), {
      about: [address],
      message: `Resource ${name} of group ${at.name}: ${address} is ${whyUnusable(`${address}/${prefixLength}`)}`,
      reason: reachable,
      fix: "Choose a valid host address.",
    }),
  "outside-networks": (at: GroupContext, { name, address }: AddressResource) =>
    refusal("R25", resourceObjects(at, name), {
      about: [address, at.cluster],
      message: `Resource ${name} of group ${at.name}: ${address} is not in any network of ${at.cluster}`,
      reason: reachable,
      fix: "Add its subnet to the pair's networks.",
    }),
  "internal-network": (at: GroupContext, { name, address }: AddressResource, network: string) =>
    refusal("R25", resourceObjects(at, name), {
      about: [address, "network", network],
      message: `Resource ${name} of group ${at.name}: ${address} is in network ${network}, which is internal to the pair`,
      reason: reachable,
      fix: `If clients are to use ${network}, set its role to both. If the address is new, you can choose one in another network instead.`,
    }),
  "no-route": (at: GroupContext, { name, address, prefixLength }: AddressResource, node: string) =>
    warning("R25", [...resourceObjects(at, name), ["node", node]], {
      about: [address],
      message: `${node} has no static address in the subnet of ${address}/${prefixLength}`,
      reason: "The address would come up on an interface that has no other address in that subnet.",
      fix: `Give ${node} a static address in that subnet, or correct the prefix length of ${name}.`,
    }),
});

/** The subnets of a pair must not overlap: two links in one subnet both fail when its switch does. */
export function checkNetworks(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, { networks }) =>
    Object.entries(networks).flatMap(([name, { subnet }], index) =>
      Object.entries(networks)
        .slice(0, index)
        .filter(([, other]) => subnetsOverlap(subnet, other.subnet))
        .map(([other]) => say("networks-overlap", cluster, other, name)),
    ),
  );
}

/** R22: each node needs an address on every link, and the witness needs at least one address. A single link is a warning. */
export function checkR22(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return eachPair(intent, (cluster, { nodes, witness }) => {
    const links = pairNetworks(intent, inventory, cluster).filter(({ link }) => link !== null);
    const enrolled = nodes.filter((node) => nodeNamed(inventory, node));
    const isWitnessCutOff =
      witness !== null &&
      nodeNamed(inventory, witness) &&
      witnessAddress(intent, inventory, { cluster, node: witness }) === null;
    return [
      ...(links.length === 0 ? enrolled.map((node) => say("no-heartbeat-address", cluster, node)) : []),
      ...links.flatMap((network) =>
        enrolled
          .filter((node) => addressIn(intent, inventory, { node, subnet: network.subnet }) === null)
          .map((node) => say("no-heartbeat-address", cluster, node, network)),
      ),
      ...(isWitnessCutOff ? [say("no-heartbeat-address", cluster, witness)] : []),
      ...(links.length === 1 ? [say("single-path", cluster)] : []),
    ];
  });
}

/** R23: heartbeats need a network that is not for clients only. */
export function checkR23(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, { networks }) => {
    const roles = Object.values(networks).map(({ role }) => role);
    if (roles.length === 0 || roles.some((role) => role !== "client")) return [];
    return say("only-client-networks", cluster);
  });
}

/** R25: a group address must be a valid host address in a client network. */
export function checkR25(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "ipAddress") return [];
    const subnet = `${resource.address}/${resource.prefixLength}`;
    if (whyUnusable(subnet) !== null) return say("unusable-address", at, resource);
    const networks = Object.entries(at.pair.networks);
    const home = networks.find(([, network]) => {
      const cidr = parseCidr(network.subnet);
      return cidr !== null && inSubnet(resource.address, cidr);
    });
    if (home?.[1].role === "internal") return say("internal-network", at, resource, home[0]);
    // Adoption lists only the networks of Corosync's links.
    if (!home && networks.length > 0 && at.pair.engine !== "adopted")
      return say("outside-networks", at, resource);
    // A node with no static address in the subnet can hold the group address, but has no route to that subnet.
    return at.pair.nodes
      .filter((node) => nodeNamed(inventory, node) && addressIn(intent, inventory, { node, subnet }) === null)
      .map((node) => say("no-route", at, resource, node));
  });
}
