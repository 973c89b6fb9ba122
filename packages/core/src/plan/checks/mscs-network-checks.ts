/** Checks for the networks of a pair: heartbeat addresses and paths (R22), roles (R23), and group addresses (R25). */
import { inSubnet, parseCidr, type Refusal, subnetsOverlap } from "../../fleet/index.ts";
import { addressIn, linkAddress, pairNetworks, witnessAddress } from "../pair-networks.ts";
import { refusal, warning } from "../refusals.ts";
import type { Intent, Inventory, MscsIntent } from "../types.ts";
import { eachPair, eachResource, type GroupContext, resourceObjects } from "./mscs-iteration.ts";
import { whyUnusable } from "./usable-address.ts";

interface Fleet {
  intent: Intent;
  inventory: Inventory;
}

/** The subnets of a pair must not overlap: two links in one subnet both fail when its switch does. */
export function checkNetworks(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { networks }) =>
    Object.entries(networks).flatMap(([name, { subnet }], index) =>
      Object.entries(networks)
        .slice(0, index)
        .filter(([, other]) => subnetsOverlap(subnet, other.subnet))
        .map(([other]) =>
          refusal("R22", [["mscs-cluster", cluster]], {
            message: `Networks ${other} and ${name} of ${cluster} overlap`,
            reason: "The networks of a pair must be independent, so each needs its own subnet (KB 176320).",
            cure: "Correct or remove the network that you added or changed, and leave the other one as it is.",
          }),
        ),
    ),
  );
}

/** R22: each node needs an address on every link, and the witness needs at least one address. A single link is a warning. */
export function checkR22(intent: Intent, inventory: Inventory): Refusal[] {
  return eachPair(intent, (cluster, pair) => [
    ...missingLinks({ intent, inventory }, cluster, pair),
    ...missingWitness({ intent, inventory }, cluster, pair),
    ...checkSinglePath(intent, inventory, cluster),
  ]);
}

function missingLinks({ intent, inventory }: Fleet, cluster: string, { nodes }: MscsIntent): Refusal[] {
  const links = pairNetworks(intent, inventory, cluster).filter(({ link }) => link !== null);
  const enrolled = nodes.filter((node) => inventory.nodes.some(({ name }) => name === node));
  if (links.length === 0) return enrolled.map((node) => addressRefusal(cluster, node, null));
  return links.flatMap(({ name, subnet, link }) =>
    enrolled
      .filter((node) => linkAddress(intent, inventory, { cluster, node, link: link ?? 0 }) === null)
      .map((node) => addressRefusal(cluster, node, `${name} (${subnet})`)),
  );
}

function missingWitness({ intent, inventory }: Fleet, cluster: string, { witness }: MscsIntent): Refusal[] {
  const isEnrolled = inventory.nodes.some(({ name }) => name === witness);
  if (witness === null || !isEnrolled) return [];
  return witnessAddress(intent, inventory, { cluster, node: witness }) === null
    ? [addressRefusal(cluster, witness, null)]
    : [];
}

function addressRefusal(cluster: string, node: string, network: string | null): Refusal {
  return refusal(
    "R22",
    [
      ["mscs-cluster", cluster],
      ["node", node],
    ],
    {
      message:
        network === null
          ? `${node} has no address that ${cluster} can use for its heartbeats`
          : `${node} has no address in network ${network} of ${cluster}`,
      reason:
        "Each node and the witness need a static address in the pair's networks. If the fleet file lists no networks, the subnet of the group addresses is used.",
      cure: `Configure a static address on ${node}, or correct mscs.${cluster}.networks.`,
    },
  );
}

/** Only a warning: many pairs have a single link, and the witness and fencing still prevent split brain. */
function checkSinglePath(intent: Intent, inventory: Inventory, cluster: string): Refusal[] {
  const links = pairNetworks(intent, inventory, cluster).filter(({ link }) => link !== null);
  if (links.length !== 1) return [];
  return [
    warning("R22", [["mscs-cluster", cluster]], {
      message: `Pair ${cluster} has only one heartbeat path`,
      reason:
        "If that network fails, each node considers the other dead, and the pair loses a healthy node (KB 176320).",
      cure: `Connect the nodes with a second network and list both networks under mscs.${cluster}.networks.`,
    }),
  ];
}

/** R23: heartbeats need a network that is not for clients only. */
export function checkR23(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { networks }) => {
    const roles = Object.values(networks).map(({ role }) => role);
    if (roles.length === 0 || roles.some((role) => role !== "client")) return [];
    return [
      refusal("R23", [["mscs-cluster", cluster]], {
        message: `Every network of ${cluster} is for clients only`,
        reason: "Client networks never carry heartbeats, so the nodes could not see each other.",
        cure: "Set the role of one network to both or internal.",
      }),
    ];
  });
}

/** R25: a group address must be a valid host address in a client network. */
export function checkR25(intent: Intent, inventory: Inventory): Refusal[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "ipAddress") return [];
    const { address, prefixLength, name } = resource;
    const why = whyUnusable(`${address}/${prefixLength}`);
    if (why !== null)
      return [
        groupAddressRefusal(at, name, {
          about: [address],
          what: `${address} is ${why}`,
          cure: "Choose a valid host address.",
        }),
      ];
    const outside = networkProblem(at, { name, address });
    return outside.length > 0 ? outside : subnetProblem({ intent, inventory }, at, resource);
  });
}

function networkProblem(at: GroupContext, { name, address }: { name: string; address: string }): Refusal[] {
  const networks = Object.entries(at.pair.networks);
  const home = networks.find(([, { subnet }]) => {
    const cidr = parseCidr(subnet);
    return cidr !== null && inSubnet(address, cidr);
  });
  if (networks.length === 0 || (home !== undefined && home[1].role !== "internal")) return [];
  // Adoption lists only the networks of Corosync's links.
  if (home === undefined && at.pair.engine === "adopted") return [];
  return home === undefined
    ? [
        groupAddressRefusal(at, name, {
          about: [address, at.cluster],
          what: `${address} is not in any network of ${at.cluster}`,
          cure: "Add its subnet to the pair's networks.",
        }),
      ]
    : [
        groupAddressRefusal(at, name, {
          about: [address, "network", home[0]],
          what: `${address} is in network ${home[0]}, which is internal to the pair`,
          cure: `If clients are to use ${home[0]}, set its role to both. If the address is new, you can choose one in another network instead.`,
        }),
      ];
}

function groupAddressRefusal(
  at: GroupContext,
  resource: string,
  { about, what, cure }: { about: string[]; what: string; cure: string },
): Refusal {
  return refusal("R25", resourceObjects(at, resource), {
    about,
    message: `Resource ${resource} of group ${at.name}: ${what}`,
    reason: "Clients must be able to reach the address on either node.",
    cure,
  });
}

/** A node with no static address in the subnet can hold the group address, but has no route to that subnet. */
function subnetProblem(
  { intent, inventory }: Fleet,
  at: GroupContext,
  { name, address, prefixLength }: { name: string; address: string; prefixLength: number },
): Refusal[] {
  return at.pair.nodes
    .filter((node) => inventory.nodes.some((item) => item.name === node))
    .filter((node) => addressIn(intent, inventory, { node, subnet: `${address}/${prefixLength}` }) === null)
    .map((node) =>
      warning("R25", [...resourceObjects(at, name), ["node", node]], {
        about: [address],
        message: `${node} has no static address in the subnet of ${address}/${prefixLength}`,
        reason: "The address would come up on an interface that has no other address in that subnet.",
        cure: `Give ${node} a static address in that subnet, or correct the prefix length of ${name}.`,
      }),
    );
}
