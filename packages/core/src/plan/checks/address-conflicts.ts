/**
 * Finds conflicts over addresses that policies do not list: resource agent parameters, addresses of enrolled nodes, and fence
 * targets. Earlier versions allowed such conflicts, so one that is already deployed is only a warning and blocks no other change.
 */
import {
  addressOwner,
  canonicalAddress,
  defineMessages,
  getOwn,
  type Message,
  type Refusal,
  render,
  wallRefusal,
} from "../../fleet/index.ts";
import {
  type AddressAgent,
  addressAgent,
  type FenceTarget,
  fenceDevicesOf,
  fenceTarget,
} from "../../mscs/index.ts";
import { backTierNodes, dedicatedIps, floatingAddresses, virtualIps } from "../intent-queries.ts";
import { type Objects, type RefusalMessage, refusal, refusalKey, warnIf } from "../refusals.ts";
import { isOwnAddress } from "../static-addresses.ts";
import type { Intent, Inventory, InventoryNode } from "../types.ts";
import { pairObjects } from "./iteration.ts";
import { hasSubnet } from "./wlbs-host-checks.ts";

interface Claim {
  address: string;
  owner: Message;
  object: Objects[number];
  group?: string;
  resource?: string;
}

interface AgentClaim extends Claim, Pick<AddressAgent, "use"> {
  cluster: string;
  group: string;
  resource: string;
  parameter: string;
}

interface NodeAddress {
  node: InventoryNode;
  at: InventoryNode["addresses"][number];
}

interface AddressIndex {
  intent: Intent;
  inventory: Inventory;
  vips: Claim[];
  groups: Claim[];
  agents: AgentClaim[];
  /** The enrolled nodes that report this address. */
  heldAt(address: string): NodeAddress[];
}

type Claimant = Omit<Claim, "address">;

const nodeClaimant = (node: string): Claimant => ({
  owner: addressOwner("node", node),
  object: ["node", node],
});

const resourceOf = ({ group, resource }: Claimant): string[] => (group ? [`${group}/${resource}`] : []);

interface Device extends FenceTarget {
  host: string;
  node: string;
  cluster: string;
}

function deviceObjects({ host, cluster, node }: Device): Objects {
  return [["address", host], ...pairObjects(cluster, node)];
}

const say = defineMessages({
  "agent-address": (conflict: RefusalMessage, claimants: Claimant[]): Refusal => {
    const found = render(conflict);
    const objects = claimants.map(({ object: [kind, name] }) => ({ kind, name }));
    return { ...found, objects: [...found.objects, ...objects], about: claimants.flatMap(resourceOf) };
  },
  "vip-on-node": ({ address, owner, object }: Claim, { node: { name }, at }: NodeAddress) =>
    refusal("R5", [["address", address], object, ["node", name]], {
      about: [at.interface],
      message: `Virtual IP ${address} of ${render(owner)} is an address of node ${name} (${at.interface})`,
      reason: "Clients would reach that node instead of the cluster, or the node would become unreachable.",
      fix: `If ${name} no longer exists, revoke it under Machines. If nothing on it uses the address, remove the address there. Otherwise choose a free virtual IP.`,
    }),
  "same-fence-target": (device: Device, other: Device) => {
    const plug = device.plugs.find((one) => other.plugs.includes(one));
    const [first, second] = [device, other].map(({ node, cluster }) => `${node} in ${cluster}`).sort();
    return refusal("B-fencing", [...deviceObjects(device), ...pairObjects(other.cluster, other.node)], {
      about: plug === undefined ? [] : [plug],
      message: `${first} and ${second} have the same fence target, ${device.host}${plug === undefined ? "" : ` plug ${plug}`}`,
      reason:
        "Fencing would power off the wrong machine, while the failed node could keep writing to its disks.",
      fix: "Give each node the address or plug of its own power controller under fencing.nodes.",
    });
  },
  "fence-address-taken": (device: Device, claim: Claimant) =>
    refusal("R5", [...deviceObjects(device), claim.object], {
      about: resourceOf(claim),
      message: `Fence address ${device.host} of ${device.node} in ${device.cluster} is also the address of ${render(claim.owner)}`,
      reason: `If fence requests reach another machine, ${device.node} cannot be fenced and its groups do not fail over.`,
      fix: `Correct the fence address of ${device.node} under mscs.${device.cluster}.fencing.`,
    }),
});

/** `deployed` is the intent of the current plan, or null before the first deployment. */
export function checkAddressConflicts(
  intent: Intent,
  inventory: Inventory,
  deployed: Intent | null,
): RefusalMessage[] {
  const found = conflicts(intent, inventory);
  if (found.length === 0 || deployed === null) return found;
  const keyOf = (conflict: RefusalMessage) => refusalKey(render(conflict));
  const known = new Set(conflicts(deployed, inventory).map(keyOf));
  return found.map((conflict) => warnIf(known.has(keyOf(conflict)), conflict));
}

function conflicts(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const reported = inventory.nodes.flatMap((node) => node.addresses.map((at) => ({ node, at })));
  const addressIndex: AddressIndex = {
    intent,
    inventory,
    vips: virtualIps(intent).map(({ address, cluster }) => ({
      address,
      owner: addressOwner("cluster", cluster),
      object: ["wlbs-cluster", cluster],
    })),
    groups: floatingAddresses(intent).map(({ cluster, ...claim }) => ({
      ...claim,
      object: ["mscs-cluster", cluster],
    })),
    agents: agentClaims(intent),
    heldAt: index(reported, ({ at }) => at.address),
  };
  return [...agentConflicts(addressIndex), ...vipConflicts(addressIndex), ...fenceConflicts(addressIndex)];
}

function index<T>(items: readonly T[], keyOf: (item: T) => string): (key: string) => T[] {
  const byKey = Map.groupBy(items, keyOf);
  return (key) => byKey.get(key) ?? [];
}

const addressOf = ({ address }: Claim) => address;

/** Loopback and link-local addresses may be on many machines at once. */
const isLocal = (host: string) => /^(127\.|169\.254\.|::1$|fe[89ab].:|localhost$)/.test(host);

export function agentClaims(intent: Intent): AgentClaim[] {
  return Object.entries(intent.mscs).flatMap(([cluster, { groups }]) =>
    Object.entries(groups).flatMap(([group, { resources }]) =>
      resources.flatMap((resource) => {
        const agent = resource.type === "ocf" ? addressAgent(resource.agent) : null;
        if (resource.type !== "ocf" || agent === null) return [];
        const owner = addressOwner("resource", resource.name, group, cluster);
        return agent.parameters.flatMap((name): AgentClaim[] => {
          const address = canonicalAddress(
            getOwn(resource.parameters, name)
              ?.trim()
              .split(/[/%\s]/)[0] ?? "",
          );
          if (address === null || isLocal(address)) return [];
          const place = { cluster, group, resource: resource.name, parameter: name };
          return [{ address, owner, object: ["mscs-cluster", cluster], ...place, use: agent.use }];
        });
      }),
    ),
  );
}

/** R4 and R5 for resources of type `ocf`. */
function agentConflicts({ intent, inventory, vips, groups, agents, heldAt }: AddressIndex): RefusalMessage[] {
  const hosts = dedicatedIps(intent).map(
    ({ address, node }): Claim => ({
      address,
      owner: addressOwner("dedicated-ip", node),
      object: ["wlbs-host", node],
    }),
  );
  const vipsAt = index(vips, addressOf);
  const claimsAt = index<Claim & Partial<AgentClaim>>([...hosts, ...groups, ...agents], addressOf);
  return agents.flatMap((claim) => {
    const { address, owner, cluster, use } = claim;
    const [vip] = vipsAt(address);
    if (vip)
      return say("agent-address", wallRefusal("address-is-vip", address, owner, vip.object[1]), [claim]);
    const takenBy = (other: Claimant) =>
      say("agent-address", wallRefusal("address-taken", address, owner, other.owner), [claim, other]);
    const isPartner = (other: Claim & Partial<AgentClaim>) =>
      other.object[0] === "mscs-cluster" &&
      other.object[1] === cluster &&
      [use, other.use].includes("routes");
    // Each conflict is reported once, at the later claim.
    const other = claimsAt(address).find((each) => each === claim || !isPartner(each));
    if (other && other !== claim) return takenBy(other);
    const pair = getOwn(intent.mscs, cluster)?.nodes ?? [];
    const holder = heldAt(address).find(
      ({ node }) => !pair.includes(node.name) || (use === "holds" && isOwnAddress(inventory, node, address)),
    )?.node.name;
    return holder === undefined ? [] : takenBy(nodeClaimant(holder));
  });
}

/** R5 for virtual IPs. R4 covers the nodes and witnesses of pairs, R6 dedicated IPs, and R18 a host's own cluster interface. */
function vipConflicts({ intent, inventory, vips, heldAt }: AddressIndex): RefusalMessage[] {
  const backTier = backTierNodes(intent);
  const covered = new Set([
    ...dedicatedIps(intent).map(({ address }) => address),
    ...(inventory.inForce?.floating ?? []),
  ]);
  return vips.flatMap((vip) => {
    const isConflict = ({ node, at }: NodeAddress) => {
      const host = getOwn(getOwn(intent.wlbs, vip.object[1])?.hosts, node.name);
      if (host) return hasSubnet(at) && at.interface !== host.interface;
      // The agent adds virtual IPs without a subnet, and a former host keeps them until it is released.
      return !backTier.has(node.name) && (hasSubnet(at) || !node.servicesSeen.includes("wlbs"));
    };
    const held = covered.has(vip.address) ? undefined : heldAt(vip.address).find(isConflict);
    return held ? say("vip-on-node", vip, held) : [];
  });
}

/** Checks that no fence device has another machine's address, and that each fence target controls only one node. */
function fenceConflicts({ intent, vips, groups, agents, heldAt }: AddressIndex): RefusalMessage[] {
  const devices = Object.entries(intent.mscs).flatMap(([cluster, { nodes, fencing, engine }]) =>
    fenceDevicesOf(fencing).flatMap((device, level) =>
      nodes.flatMap((node) => {
        const target = fenceTarget(device, node);
        if (!target.host || isLocal(target.host)) return [];
        return [{ ...target, host: target.host, node, cluster, level, isAdopted: engine === "adopted" }];
      }),
    ),
  );
  const devicesAt = index(devices, ({ host }) => host);
  const devicesOf = index(devices, ({ cluster }) => cluster);
  const servicesAt = index<Claim>([...vips, ...groups, ...agents], addressOf);
  return devices.flatMap((device) => {
    const { host, node, kind, port } = device;
    const duplicate = devicesAt(host).find((other) => other === device || isSameTarget(device, other));
    // Bulkhead does not configure fencing for an adopted pair, so the fleet file may be incomplete.
    if (duplicate && duplicate.node !== node)
      return warnIf(device.isAdopted && duplicate.isAdopted, say("same-fence-target", device, duplicate));
    // Without plugs, an unknown agent either controls a whole machine or looks up the node by name.
    const isAmbiguous = (one: Device) => one.kind === "switch" && one.plugs.length === 0 && one.port === port;
    const [first] = devicesAt(host);
    const isPerNode = devicesOf(device.cluster).some(
      (peer) => peer.level === device.level && peer.host !== host,
    );
    if (first && first.cluster !== device.cluster && isPerNode && isAmbiguous(first) && isAmbiguous(device))
      return warnIf(true, say("same-fence-target", device, first));
    const [service] = servicesAt(host);
    if (service) return warnIf(kind === "service", say("fence-address-taken", device, service));
    // A hypervisor or an emulated BMC may run on an enrolled node, and Intel AMT shares its machine's address.
    const holder =
      kind === "board" && port === "" ? heldAt(host).find((held) => held.node.name !== node) : undefined;
    if (holder === undefined) return [];
    const isWitness = getOwn(intent.mscs, device.cluster)?.witness === holder.node.name;
    return warnIf(isWitness, say("fence-address-taken", device, nodeClaimant(holder.node.name)));
  });
}

function isSameTarget(a: Device, b: Device): boolean {
  const isWholeBoard = ({ kind, plugs }: Device) => kind === "board" && plugs.length === 0;
  return (
    a.port === b.port &&
    (isWholeBoard(a) || isWholeBoard(b) || a.plugs.some((plug) => b.plugs.includes(plug)))
  );
}
