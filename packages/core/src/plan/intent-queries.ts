/** Queries on an intent that several checks share. */
import { addressOwner, type Message, parseCidr } from "../fleet/index.ts";
import { memoize } from "./memoize.ts";
import type { Intent, Inventory, InventoryNode } from "./types.ts";

/** Strips the prefix length from a CIDR string. Returns any other string unchanged. */
export function bareAddress(cidr: string): string {
  return parseCidr(cidr)?.address ?? cidr;
}

/** All virtual IPs, canonical, with their cluster. */
export function virtualIps(intent: Intent): { address: string; cluster: string }[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { vips }]) =>
    vips.map((vip) => ({ address: bareAddress(vip), cluster })),
  );
}

/** All dedicated IPs, canonical, with the host they belong to. */
export function dedicatedIps(intent: Intent): { address: string; node: string; cluster: string }[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { hosts }]) =>
    Object.entries(hosts).map(([node, host]) => ({ address: bareAddress(host.dedicatedIp), node, cluster })),
  );
}

interface FloatingAddress extends Record<"address" | "cluster" | "group" | "resource", string> {
  /** Appears in refusals and in policies. */
  owner: Message;
}

/** All floating addresses: the ipAddress resources of all groups. */
export function floatingAddresses(intent: Intent): FloatingAddress[] {
  return Object.entries(intent.mscs).flatMap(([cluster, { groups }]) =>
    Object.entries(groups).flatMap(([group, { resources }]) =>
      resources
        .filter((resource) => resource.type === "ipAddress")
        .map(({ name, address }) => {
          const owner = addressOwner("resource", name, group, cluster);
          return { address, owner, cluster, group, resource: name };
        }),
    ),
  );
}

/** Finds an enrolled node by name. */
export function nodeNamed({ nodes }: Inventory, name: string): InventoryNode | undefined {
  return nodesByName(nodes).get(name);
}

const nodesByName = memoize((nodes: InventoryNode[]) => new Map(nodes.map((node) => [node.name, node])));

export interface NodeRole {
  node: string;
  role: "wlbs" | "mscs" | "witness";
  cluster: string;
}

/** Every node in the intent, with its role. In an invalid intent, a node can appear more than once. */
export const nodeRoles = memoize((intent: Intent): readonly NodeRole[] => {
  const wlbs = Object.entries(intent.wlbs).flatMap(([cluster, { hosts }]) =>
    Object.keys(hosts).map((node) => ({ node, role: "wlbs" as const, cluster })),
  );
  const mscs = Object.entries(intent.mscs).flatMap(([cluster, { nodes, witness }]) => [
    ...nodes.map((node) => ({ node, role: "mscs" as const, cluster })),
    ...(witness === null ? [] : [{ node: witness, role: "witness" as const, cluster }]),
  ]);
  return [...wlbs, ...mscs];
});

/** The nodes and witnesses of all pairs. */
export function backTierNodes(intent: Intent): Set<string> {
  return new Set(nodeRoles(intent).flatMap(({ node, role }) => (role === "wlbs" ? [] : [node])));
}
