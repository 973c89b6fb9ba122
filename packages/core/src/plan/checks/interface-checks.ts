/** Network interface checks (R15, B-card): a named interface must exist, and an omitted one must be detectable on each node. */
import { defineMessages } from "../../fleet/index.ts";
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
import { subnetText } from "../pair-networks.ts";
import { type Objects, type RefusalMessage, refusal, warnIf } from "../refusals.ts";
import type { Intent, Inventory, InventoryNode } from "../types.ts";
import { eachCluster, eachResource, type GroupContext, hostObjects, resourceObjects } from "./iteration.ts";

type Host = { cluster: string; name: string; dedicatedIp: string };

/** A group address on one node of its pair. */
interface Place {
  at: GroupContext;
  node: InventoryNode;
  resource: GroupAddress & { name: string };
}

function objectsOf({ at, node, resource }: Place): Objects {
  return [...resourceObjects(at, resource.name), ["node", node.name]];
}

const say = defineMessages({
  "no-host-interface": ({ cluster, name, dedicatedIp }: Host, node: InventoryNode, candidates: string[]) =>
    refusal("R15", hostObjects(cluster, name, bareAddress(dedicatedIp)), {
      message:
        candidates.length > 1
          ? `Dedicated IP ${dedicatedIp} is on more than one interface of ${name}: ${candidates.join(" and ")}`
          : `Dedicated IP ${dedicatedIp} is not on any interface of ${name}, which has ${describeInterfaces(node)}`,
      reason: "Unless the fleet file names the interface, Bulkhead uses the one that has the dedicated IP.",
      fix:
        candidates.length > 1
          ? `Set interface: ${candidates[0]} for ${name}, or name the other interface if that one carries the cluster's traffic.`
          : `Set dedicatedIp to an address that ${name} has, or configure this address on ${name}.`,
    }),
  "unknown-interface": ({ at, node, resource }: Place, nic: string) =>
    refusal("B-card", objectsOf({ at, node, resource }), {
      message: `${node.name} has no interface ${nic} for ${resource.address} of group ${at.name}: it has ${describeInterfaces(node)}`,
      reason: "The address could not come up on that node, so the group could not fail over to it.",
      fix: `Remove the interface field from ${resource.name}. Each node then picks the interface by subnet.`,
    }),
  "cannot-detect": ({ at, node, resource }: Place) =>
    refusal("B-card", objectsOf({ at, node, resource }), {
      message: `The nodes of ${at.cluster} have different interface names for ${subnetText(resource)}, and the agent on ${node.name} is too old to pick the interface by subnet`,
      reason: `Both nodes share one configuration, so each must pick the interface for ${resource.address} when the address starts.`,
      fix: `Run the install command on ${node.name} to update its agent, then plan again.`,
    }),
  "none-in-subnet": ({ at, node, resource }: Place) =>
    refusal("B-card", objectsOf({ at, node, resource }), {
      message: `${node.name} has no interface in ${subnetText(resource)}, the subnet of ${resource.address} of group ${at.name}: it has ${describeInterfaces(node)}`,
      reason: "Unless the fleet file names the interface, Bulkhead picks it by subnet.",
      fix: `Give ${node.name} a static address in ${subnetText(resource)}, or set the interface field of ${resource.name}.`,
    }),
  "several-in-subnet": ({ at, node, resource }: Place, candidates: string[]) =>
    refusal("B-card", objectsOf({ at, node, resource }), {
      message: `${candidates.join(" and ")} on ${node.name} are both in ${subnetText(resource)}, the subnet of ${resource.address} of group ${at.name}`,
      reason: "Bulkhead cannot determine from the subnet which interface should carry the address.",
      fix: `Set interface: ${candidates[0]} for ${resource.name}, or name the other interface if that one faces the clients.`,
    }),
});

/** Refuses hosts whose interface is neither named nor detectable. `checkR15` checks named interfaces. */
export function checkHostInterfaces(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return eachCluster(intent, (cluster, { hosts }) =>
    Object.entries(hosts).flatMap(([name, host]) => {
      const node = nodeNamed(inventory, name);
      if (host.interface !== null || node === undefined) return [];
      const candidates = hostInterfaces(inventory, name, host);
      return say("no-host-interface", { cluster, name, dedicatedIp: host.dedicatedIp }, node, candidates);
    }),
  );
}

/** Checks that both nodes of a pair have an interface for each group address, either named or detectable. */
export function checkGroupInterfaces(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "ipAddress") return [];
    const nic = resource.interface;
    // A deployed interface may just be unplugged at the moment.
    const isDeployed = deployedInterface(inventory, resource.address) === nic;
    return inventory.nodes
      .filter(({ name }) => at.pair.nodes.includes(name))
      .flatMap((node) => {
        const place = { at, node, resource };
        if (nic !== null)
          return hasInterface(node, nic) ? [] : warnIf(isDeployed, say("unknown-interface", place, nic));
        if (!detectsInterfaces(node)) return say("cannot-detect", place);
        if (at.pair.engine === "adopted") return [];
        const candidates = subnetInterfaces({ intent, inventory }, node, resource);
        if (candidates.length === 0) return say("none-in-subnet", place);
        return candidates.length === 1 ? [] : say("several-in-subnet", place, candidates);
      });
  });
}
