/** Queries on an intent that several checks share. */
import { parseCidr } from "../fleet/index.ts";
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

/** All floating addresses: the ipAddress resources of all groups. `owner` appears in messages and in policies. */
export function floatingAddresses(
  intent: Intent,
): Record<"address" | "owner" | "cluster" | "group" | "resource", string>[] {
  return Object.entries(intent.mscs).flatMap(([cluster, { groups }]) =>
    Object.entries(groups).flatMap(([group, { resources }]) =>
      resources.flatMap((resource) =>
        resource.type === "ipAddress"
          ? [
              {
                address: resource.address,
                owner: `resource ${resource.name} of group ${group} in ${cluster}`,
                cluster,
                group,
                resource: resource.name,
              },
            ]
          : [],
      ),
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
