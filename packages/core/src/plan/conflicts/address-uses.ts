/** The uses of each address, and how to undo the edit that added one. */
import { getOwn, groupBy, inSubnet, isIpv4, parseCidr, type Service } from "../../fleet/index.ts";
import { fenceDevicesOf, fenceTarget } from "../../mscs/index.ts";
import { agentClaims } from "../checks/address-conflicts.ts";
import { hasSubnet } from "../checks/wlbs-host-checks.ts";
import { bareAddress, dedicatedIps, nodeNamed, nodeRoles, virtualIps } from "../intent-queries.ts";
import { isOwnAddress } from "../static-addresses.ts";
import type { Intent, InventoryNode } from "../types.ts";
import { compareUses, type DeclaredUse, type Fleet, type Use } from "./use.ts";

interface AddressUse extends DeclaredUse {
  /** Whether this use is the reason why a node reports the address. */
  explains(node: InventoryNode): boolean;
  /** The host whose dedicated IP it is. */
  host?: string;
}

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
    role: `a virtual IP of cluster ${cluster}`,
    path: ["wlbs", cluster, "vips", address],
    objects: [["wlbs-cluster", cluster]],
    // The agent adds a virtual IP without a subnet, so one with a subnet is the machine's own unless it is deployed.
    explains: ({ name, addresses }) =>
      Object.hasOwn(getOwn(source.wlbs, cluster)?.hosts ?? {}, name) &&
      (source === deployed || !addresses.some((at) => at.address === address && hasSubnet(at))),
    undo: (draft) => removeVip(draft, deployed, { address, cluster }),
  }));
}

function removeVip(draft: Intent, deployed: Intent, at: { address: string; cluster: string }): string | null {
  const { address, cluster } = at;
  const wlbs = getOwn(draft.wlbs, cluster);
  if (!wlbs) return null;
  const listed = wlbs.vips.map(bareAddress);
  const missing = (getOwn(deployed.wlbs, cluster)?.vips ?? []).filter(
    (vip) => !listed.includes(bareAddress(vip)),
  );
  const former = missing.find((vip) => isIpv4(bareAddress(vip)) === isIpv4(address)) ?? missing[0];
  wlbs.vips = wlbs.vips.flatMap((vip) => (bareAddress(vip) === address ? (former ?? []) : vip));
  if (former === undefined)
    return wlbs.vips.length > 0
      ? `Remove ${address} from wlbs.${cluster}.vips, or replace it with a free address.`
      : `Replace ${address} with a free address in wlbs.${cluster}.vips.`;
  for (const rule of Object.values(wlbs.rules)) if (rule.vip === address) rule.vip = bareAddress(former);
  return `Change ${address} back to ${former} in wlbs.${cluster}.vips.`;
}

function dedicatedUses(source: Intent, fleet: Fleet): AddressUse[] {
  return dedicatedIps(source).map(({ address, node, cluster }) => ({
    subject: address,
    tier: "wlbs",
    role: `the dedicated IP of ${node} in cluster ${cluster}`,
    path: ["wlbs", cluster, "hosts", node, "dedicatedIp"],
    objects: [
      ["wlbs-cluster", cluster],
      ["wlbs-host", node],
    ],
    host: node,
    explains: ({ name }) => name === node,
    undo: (draft) => resetDedicatedIp(draft, fleet, { node, cluster }),
  }));
}

function resetDedicatedIp(
  draft: Intent,
  { deployed, inventory }: Fleet,
  { node, cluster }: { node: string; cluster: string },
): string | null {
  const hosts = getOwn(draft.wlbs, cluster)?.hosts;
  const host = getOwn(hosts, node);
  if (!hosts || !host) return null;
  const former = getOwn(getOwn(deployed.wlbs, cluster)?.hosts, node);
  if (former) {
    Object.assign(host, { dedicatedIp: former.dedicatedIp, interface: former.interface });
    return `Change the dedicatedIp of ${node} back to ${former.dedicatedIp}.`;
  }
  const subnet = parseCidr(host.dedicatedIp);
  const own = nodeNamed(inventory, node)?.addresses.find(
    (at) => subnet !== null && hasSubnet(at) && at.address !== subnet.address && inSubnet(at.address, subnet),
  );
  // A placeholder that conflicts with nothing keeps the host in the draft, so that its other errors are still found.
  host.dedicatedIp = own ? `${own.address}/${own.prefixLength}` : node;
  if (own) host.interface = own.interface;
  return `Set the dedicatedIp of ${node} to ${own ? `its own address, ${host.dedicatedIp}` : "its own address"}.`;
}

interface ResourcePlace {
  cluster: string;
  group: string;
  name: string;
}

function resourceUses(source: Intent, { deployed, inventory }: Fleet): AddressUse[] {
  const use = (address: string, at: ResourcePlace, field: string[]): AddressUse => ({
    subject: address,
    tier: "mscs",
    role: `the address of resource ${at.name} of group ${at.group} in pair ${at.cluster}`,
    path: ["mscs", at.cluster, "groups", at.group, "resources", at.name, ...field],
    objects: [
      ["mscs-cluster", at.cluster],
      ["group", at.group],
      ["resource", at.name],
    ],
    explains: (node) =>
      (getOwn(source.mscs, at.cluster)?.nodes.includes(node.name) ?? false) &&
      (source === deployed || !isOwnAddress(inventory, node, address)),
    undo: (draft) => resetResource(draft, deployed, at),
  });
  const plain = Object.entries(source.mscs).flatMap(([cluster, { groups }]) =>
    Object.entries(groups).flatMap(([group, { resources }]) =>
      resources.flatMap((resource) =>
        resource.type === "ipAddress"
          ? [use(resource.address, { cluster, group, name: resource.name }, ["address"])]
          : [],
      ),
    ),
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

function resetResource(draft: Intent, deployed: Intent, at: ResourcePlace): string | null {
  const group = getOwn(getOwn(draft.mscs, at.cluster)?.groups, at.group);
  if (!group) return null;
  const former = getOwn(getOwn(deployed.mscs, at.cluster)?.groups, at.group)?.resources.find(
    ({ name }) => name === at.name,
  );
  const resource = group.resources.find(({ name }) => name === at.name);
  const what = `resource ${at.name} of group ${at.group}`;
  if (resource?.type === "ipAddress" && former?.type === "ipAddress") {
    const { address, prefixLength } = former;
    Object.assign(resource, { address, prefixLength, interface: former.interface });
    return `Change the address of ${what} back to ${address}/${prefixLength}.`;
  }
  if (resource?.type === "ocf" && former?.type === "ocf") {
    resource.parameters = former.parameters;
    return `Change the address of ${what} back to its deployed value.`;
  }
  group.resources = group.resources.filter((each) => each !== resource);
  return `Choose a free address for ${what}.`;
}

function fenceUses({ mscs }: Intent): DeclaredUse[] {
  return Object.entries(mscs).flatMap(([cluster, { nodes, fencing }]) =>
    nodes.flatMap((node): DeclaredUse[] => {
      const hosts = new Set(
        fenceDevicesOf(fencing).flatMap((device) => fenceTarget(device, node).host ?? []),
      );
      const role = `the fence address of ${node} in pair ${cluster}`;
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
  const usesOf = groupBy(declared, ({ subject }) => subject);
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
          role: `an address of node ${name} (${nic})`,
          path: null,
          objects: [["node", name]],
          ...(isLeftover
            ? {
                alternative: `If nothing on ${name} uses the address any more, remove it there and plan again.`,
              }
            : {}),
        };
      }),
  );
}

/** Whether the node has an earlier address in the same subnet, so that it stays reachable without this one. */
function isSecondary({ addresses }: InventoryNode, address: string): boolean {
  const index = addresses.findIndex((at) => at.address === address);
  return addresses.slice(0, index).some((at) => hasSubnet(at) && inSubnet(address, at));
}
