/** The uses of each address, and how to undo the edit that added one. */
import {
  type Cidr,
  defineMessages,
  getOwn,
  inSubnet,
  isIpv4,
  type Message,
  parseCidr,
  type Service,
} from "../../fleet/index.ts";
import { fenceDevicesOf, fenceTarget } from "../../mscs/index.ts";
import { agentClaims } from "../checks/address-conflicts.ts";
import { hostObjects, resourceObjects } from "../checks/iteration.ts";
import { hasSubnet } from "../checks/wlbs-host-checks.ts";
import {
  bareAddress,
  dedicatedIps,
  floatingAddresses,
  nodeNamed,
  nodeRoles,
  virtualIps,
} from "../intent-queries.ts";
import { isOwnAddress } from "../static-addresses.ts";
import type { Intent, InventoryNode } from "../types.ts";
import { compareUses, type DeclaredUse, type Fleet, type Use } from "./use.ts";

interface AddressUse extends DeclaredUse {
  /** Whether this use is the reason why a node reports the address. */
  explains(node: InventoryNode): boolean;
  /** The host whose dedicated IP it is. */
  host?: string;
}

type ResourcePlace = { cluster: string; group: string; name: string };

const say = defineMessages({
  vip: (cluster: string) => `a virtual IP of cluster ${cluster}`,
  "dedicated-ip": (node: string, cluster: string) => `the dedicated IP of ${node} in cluster ${cluster}`,
  resource: (name: string, group: string, pair: string) =>
    `the address of resource ${name} of group ${group} in pair ${pair}`,
  fence: (node: string, pair: string) => `the fence address of ${node} in pair ${pair}`,
  held: (node: string, nic: string) => `an address of node ${node} (${nic})`,

  "remove-vip": (vip: string, cluster: string) =>
    `Remove ${vip} from wlbs.${cluster}.vips, or replace it with a free address.`,
  "replace-vip": (vip: string, cluster: string) =>
    `Replace ${vip} with a free address in wlbs.${cluster}.vips.`,
  "restore-vip": (vip: string, cluster: string, former: string) =>
    `Change ${vip} back to ${former} in wlbs.${cluster}.vips.`,
  "restore-dedicated-ip": (node: string, former: string) =>
    `Change the dedicatedIp of ${node} back to ${former}.`,
  "use-own-address": (node: string, own: string | null) =>
    `Set the dedicatedIp of ${node} to ${own ? `its own address, ${own}` : "its own address"}.`,
  "restore-address": ({ name, group }: ResourcePlace, { address, prefixLength }: Cidr) =>
    `Change the address of resource ${name} of group ${group} back to ${address}/${prefixLength}.`,
  "restore-parameters": ({ name, group }: ResourcePlace) =>
    `Change the address of resource ${name} of group ${group} back to its deployed value.`,
  "choose-address": ({ name, group }: ResourcePlace) =>
    `Choose a free address for resource ${name} of group ${group}.`,
  "remove-leftover": (node: string) =>
    `If nothing on ${node} uses the address any more, remove it there and plan again.`,
});

export function addressUses(fleet: Fleet): Use[] {
  const { intent, inventory, deployed } = fleet;
  const usesIn = (source: Intent) => [
    ...vipUses(source, fleet),
    ...dedicatedUses(source, fleet),
    ...resourceUses(source, fleet),
  ];
  const deployedUses = usesIn(deployed);
  const wantedUses = usesIn(intent);
  const vips = new Set(virtualIps(deployed).map(({ address }) => address));
  // A dedicated IP that the machine already has is not new, even if the host is.
  const isOnHost = ({ host, subject }: AddressUse) =>
    host !== undefined &&
    !vips.has(subject) &&
    nodeNamed(inventory, host)?.addresses.some((at) => at.address === subject && hasSubnet(at));
  return [
    ...compareUses(wantedUses, deployedUses).map(
      (use): Use => (use.state === "new" && isOnHost(use) ? { ...use, state: "current" } : use),
    ),
    // A new fence address has its own refusal, which already names the right side.
    ...compareUses(fenceUses(intent), fenceUses(deployed)).filter(({ state }) => state === "current"),
    ...heldUses(fleet, [...wantedUses, ...deployedUses]),
  ];
}

function vipUses(source: Intent, { deployed }: Fleet): AddressUse[] {
  return virtualIps(source).map(({ address, cluster }) => ({
    subject: address,
    tier: "wlbs",
    role: say("vip", cluster),
    path: ["wlbs", cluster, "vips", address],
    objects: [["wlbs-cluster", cluster]],
    // The agent adds a virtual IP without a subnet, so one with a subnet is the machine's own unless it is deployed.
    explains: ({ name, addresses }) =>
      Object.hasOwn(getOwn(source.wlbs, cluster)?.hosts ?? {}, name) &&
      (source === deployed || !addresses.some((at) => at.address === address && hasSubnet(at))),
    undo: (draft) => removeVip(draft, deployed, { address, cluster }),
  }));
}

function removeVip(
  draft: Intent,
  deployed: Intent,
  at: { address: string; cluster: string },
): Message | null {
  const { address, cluster } = at;
  const wlbs = getOwn(draft.wlbs, cluster);
  if (!wlbs) return null;
  const listed = wlbs.vips.map(bareAddress);
  const missing = (getOwn(deployed.wlbs, cluster)?.vips ?? []).filter(
    (vip) => !listed.includes(bareAddress(vip)),
  );
  const former = missing.find((vip) => isIpv4(bareAddress(vip)) === isIpv4(address)) ?? missing[0];
  wlbs.vips = wlbs.vips.flatMap((vip) => (bareAddress(vip) === address ? (former ?? []) : vip));
  if (former === undefined) return say(wlbs.vips.length > 0 ? "remove-vip" : "replace-vip", address, cluster);
  for (const rule of Object.values(wlbs.rules)) if (rule.vip === address) rule.vip = bareAddress(former);
  return say("restore-vip", address, cluster, former);
}

function dedicatedUses(source: Intent, fleet: Fleet): AddressUse[] {
  return dedicatedIps(source).map(({ address, node, cluster }) => ({
    subject: address,
    tier: "wlbs",
    role: say("dedicated-ip", node, cluster),
    path: ["wlbs", cluster, "hosts", node, "dedicatedIp"],
    objects: hostObjects(cluster, node),
    host: node,
    explains: ({ name }) => name === node,
    undo: (draft) => resetDedicatedIp(draft, fleet, { node, cluster }),
  }));
}

function resetDedicatedIp(
  draft: Intent,
  { deployed, inventory }: Fleet,
  { node, cluster }: { node: string; cluster: string },
): Message | null {
  const hosts = getOwn(draft.wlbs, cluster)?.hosts;
  const host = getOwn(hosts, node);
  if (!hosts || !host) return null;
  const former = getOwn(getOwn(deployed.wlbs, cluster)?.hosts, node);
  if (former) {
    Object.assign(host, { dedicatedIp: former.dedicatedIp, interface: former.interface });
    return say("restore-dedicated-ip", node, former.dedicatedIp);
  }
  const subnet = parseCidr(host.dedicatedIp);
  const own = nodeNamed(inventory, node)?.addresses.find(
    (at) => subnet !== null && hasSubnet(at) && at.address !== subnet.address && inSubnet(at.address, subnet),
  );
  // A placeholder that conflicts with nothing keeps the host in the draft, so that its other errors are still found.
  host.dedicatedIp = own ? `${own.address}/${own.prefixLength}` : node;
  if (own) host.interface = own.interface;
  return say("use-own-address", node, own ? host.dedicatedIp : null);
}

function resourceUses(source: Intent, { deployed, inventory }: Fleet): AddressUse[] {
  const use = (address: string, at: ResourcePlace, field: string[]): AddressUse => ({
    subject: address,
    tier: "mscs",
    role: say("resource", at.name, at.group, at.cluster),
    path: ["mscs", at.cluster, "groups", at.group, "resources", at.name, ...field],
    objects: resourceObjects({ cluster: at.cluster, name: at.group }, at.name),
    explains: (node) =>
      (getOwn(source.mscs, at.cluster)?.nodes.includes(node.name) ?? false) &&
      (source === deployed || !isOwnAddress(inventory, node, address)),
    undo: (draft) => resetResource(draft, deployed, at),
  });
  const plain = floatingAddresses(source).map(({ address, cluster, group, resource }) =>
    use(address, { cluster, group, name: resource }, ["address"]),
  );
  const claims = agentClaims(source);
  const agents = claims.map(({ address, cluster, group, resource, parameter }) =>
    use(address, { cluster, group, name: resource }, ["parameters", parameter]),
  );
  // An agent that routes an address to the node works together with the resource that holds it.
  const routed = new Set(
    claims.flatMap(({ use: kind, cluster, address }) => (kind === "routes" ? `${cluster} ${address}` : [])),
  );
  return [...plain, ...agents].map((each) => {
    const shares = `${each.path?.[1]} ${each.subject}`;
    return routed.has(shares) ? { ...each, shares } : each;
  });
}

function resetResource(draft: Intent, deployed: Intent, at: ResourcePlace): Message | null {
  const group = getOwn(getOwn(draft.mscs, at.cluster)?.groups, at.group);
  if (!group) return null;
  const former = getOwn(getOwn(deployed.mscs, at.cluster)?.groups, at.group)?.resources.find(
    ({ name }) => name === at.name,
  );
  const resource = group.resources.find(({ name }) => name === at.name);
  if (resource?.type === "ipAddress" && former?.type === "ipAddress") {
    const { address, prefixLength } = former;
    Object.assign(resource, { address, prefixLength, interface: former.interface });
    return say("restore-address", at, former);
  }
  if (resource?.type === "ocf" && former?.type === "ocf") {
    resource.parameters = former.parameters;
    return say("restore-parameters", at);
  }
  group.resources = group.resources.filter((each) => each !== resource);
  return say("choose-address", at);
}

function fenceUses({ mscs }: Intent): DeclaredUse[] {
  return Object.entries(mscs).flatMap(([cluster, { nodes, fencing }]) =>
    nodes.flatMap((node): DeclaredUse[] => {
      const hosts = new Set(
        fenceDevicesOf(fencing).flatMap((device) => fenceTarget(device, node).host ?? []),
      );
      const role = say("fence", node, cluster);
      const path = ["mscs", cluster, "fencing"];
      return [...hosts].map((subject) => ({
        subject,
        tier: "mscs",
        role,
        path,
        objects: [["mscs-cluster", cluster]],
      }));
    }),
  );
}

/** The addresses that nodes report and that no use in the fleet file or the deployed plan accounts for. */
function heldUses({ intent, inventory, deployed }: Fleet, declared: readonly AddressUse[]): Use[] {
  const usesOf = Map.groupBy(declared, ({ subject }) => subject);
  const roles = new Map([...nodeRoles(intent), ...nodeRoles(deployed)].map((at) => [at.node, at]));
  const running = new Set(nodeRoles(deployed).map(({ node }) => node));
  const heartbeats = new Set(inventory.inForce?.own.map(({ address }) => address));
  return inventory.nodes.flatMap((node) =>
    node.addresses
      .filter(({ address }) => !usesOf.get(address)?.some((use) => use.explains(node)))
      .map(({ address, interface: nic }): Use => {
        const { name } = node;
        const at = roles.get(name);
        const tier: Service | null = at ? (at.role === "wlbs" ? "wlbs" : "mscs") : null;
        const isLeftover = !heartbeats.has(address) && (!running.has(name) || isSecondary(node, address));
        return {
          subject: address,
          state: "current",
          tier,
          role: say("held", name, nic),
          path: null,
          objects: [["node", name]],
          ...(isLeftover && { alternative: say("remove-leftover", name) }),
        };
      }),
  );
}

/** Whether the node has an earlier address in the same subnet, so that it stays reachable without this one. */
function isSecondary({ addresses }: InventoryNode, address: string): boolean {
  const index = addresses.findIndex((at) => at.address === address);
  return addresses.slice(0, index).some((at) => hasSubnet(at) && inSubnet(address, at));
}
