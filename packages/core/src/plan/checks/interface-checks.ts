/** Network interface checks (R15, B-card): a named interface must exist, and an omitted one must be detectable on each node. */
import { networkOf, type Refusal, type RefusalText } from "../../fleet/index.ts";
import { bareAddress, nodeNamed } from "../intent-queries.ts";
import {
  deployedInterface,
  describeInterfaces,
  detectsInterfaces,
  type GroupAddress,
  hasInterface,
  hostInterfaces,
  subnetInterfaces,
} from "../interfaces.ts";
import { refusal, warning } from "../refusals.ts";
import type { Intent, Inventory, InventoryNode } from "../types.ts";
import { eachResource, type GroupContext, resourceObjects } from "./mscs-iteration.ts";

/** Refuses hosts whose interface is neither named nor detectable. `checkR15` checks named interfaces. */
export function checkHostInterfaces(intent: Intent, inventory: Inventory): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { hosts }]) =>
    Object.entries(hosts).flatMap(([name, host]) => {
      const node = nodeNamed(inventory, name);
      if (host.interface !== null || node === undefined) return [];
      const several = hostInterfaces(inventory, name, host);
      return [
        refusal(
          "R15",
          [
            ["wlbs-cluster", cluster],
            ["wlbs-host", name],
            ["address", bareAddress(host.dedicatedIp)],
          ],
          {
            message:
              several.length > 1
                ? `Dedicated IP ${host.dedicatedIp} is on more than one interface of ${name}: ${several.join(" and ")}`
                : `Dedicated IP ${host.dedicatedIp} is not on any interface of ${name}, which has ${describeInterfaces(node)}`,
            reason:
              "Unless the fleet file names the interface, Bulkhead uses the one that has the dedicated IP.",
            cure:
              several.length > 1
                ? `Set interface: ${several[0]} for ${name}, or name the other interface if that one carries the cluster's traffic.`
                : `Set dedicatedIp to an address that ${name} has, or configure this address on ${name}.`,
          },
        ),
      ];
    }),
  );
}

/** Checks that both nodes of a pair have an interface for each group address, either named or detectable. */
export function checkGroupInterfaces(intent: Intent, inventory: Inventory): Refusal[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "ipAddress") return [];
    return inventory.nodes
      .filter(({ name }) => at.pair.nodes.includes(name))
      .flatMap((node) => {
        const place = { intent, inventory, at, node, resource };
        return resource.interface === null
          ? checkDetectedInterface(place)
          : checkNamedInterface(place, resource.interface);
      });
  });
}

interface InterfaceContext {
  intent: Intent;
  inventory: Inventory;
  at: GroupContext;
  node: InventoryNode;
  resource: GroupAddress & { name: string };
}

/** Only a warning if the address is already deployed on this interface, which may just be unplugged at the moment. */
function checkNamedInterface(
  { inventory, at, node, resource }: InterfaceContext,
  interfaceName: string,
): Refusal[] {
  if (hasInterface(node, interfaceName) === true) return [];
  const report = deployedInterface(inventory, resource.address) === interfaceName ? warning : refusal;
  return [
    report("B-card", [...resourceObjects(at, resource.name), ["node", node.name]], {
      message: `${node.name} has no interface ${interfaceName} for ${resource.address} of group ${at.name}: it has ${describeInterfaces(node)}`,
      reason: "The address could not come up on that node, so the group could not fail over to it.",
      cure: `Remove the interface field from ${resource.name}. Each node then picks the interface by subnet.`,
    }),
  ];
}

function checkDetectedInterface(place: InterfaceContext): Refusal[] {
  const { at, node, resource } = place;
  const subnet = networkOf(resource);
  const subnetText = `${subnet.address}/${subnet.prefixLength}`;
  const refuse = (words: RefusalText) => [
    refusal("B-card", [...resourceObjects(at, resource.name), ["node", node.name]], words),
  ];
  if (!detectsInterfaces(node))
    return refuse({
      message: `The nodes of ${at.cluster} have different interface names for ${subnetText}, and the agent on ${node.name} is too old to pick the interface by subnet`,
      reason: `Both nodes share one configuration, so each must pick the interface for ${resource.address} when the address starts.`,
      cure: `Run the install command on ${node.name} to update its agent, then plan again.`,
    });
  if (at.pair.engine === "adopted") return [];
  const cards = subnetInterfaces(place, node, resource);
  if (cards.length === 1) return [];
  return cards.length === 0
    ? refuse({
        message: `${node.name} has no interface in ${subnetText}, the subnet of ${resource.address} of group ${at.name}: it has ${describeInterfaces(node)}`,
        reason: "Unless the fleet file names the interface, Bulkhead picks it by subnet.",
        cure: `Give ${node.name} a static address in ${subnetText}, or set the interface field of ${resource.name}.`,
      })
    : refuse({
        message: `${cards.join(" and ")} on ${node.name} are both in ${subnetText}, the subnet of ${resource.address} of group ${at.name}`,
        reason: "Bulkhead cannot determine from the subnet which interface should carry the address.",
        cure: `Set interface: ${cards[0]} for ${resource.name}, or name the other interface if that one faces the clients.`,
      });
}
