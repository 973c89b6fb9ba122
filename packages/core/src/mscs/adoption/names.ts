/**
 * Maps the node names of an adopted pair. Pacemaker often uses full host names, while the nodes are enrolled
 * under other names. The fleet file uses the enrolled names, and the names in Pacemaker are left unchanged.
 */

import { canonicalAddress, findName, getOwn, similarName } from "../../fleet/index.ts";
import { mapFenceNodes } from "../fencing/devices.ts";
import type { MscsPolicy } from "../types.ts";

export interface EnrolledNode {
  name: string;
  /** Output of `uname -n` on the node. */
  hostname: string;
  addresses: readonly { address: string }[];
}

/**
 * Maps Pacemaker node names to enrolled names. Matches by address, then by host name, then by lowercase short
 * name. Nodes that are not enrolled are omitted.
 */
export function enrolledNames(
  nodes: readonly { name: string; addresses: readonly string[] }[],
  enrolled: readonly EnrolledNode[],
): Record<string, string> {
  const found = nodes.flatMap(({ name, addresses }): [string, string][] => {
    const own = addresses.map((address) => canonicalAddress(address) ?? address);
    const [byAddress, ...others] = enrolled.filter((node) =>
      node.addresses.some(({ address }) => own.includes(address)),
    );
    if (byAddress !== undefined && others.length === 0) return [[name, byAddress.name]];
    const names = enrolled.map((node) => node.name);
    const byHostname = enrolled.find(({ hostname }) => findName([hostname], name) !== null)?.name;
    const likely = findName(names, name) ?? byHostname ?? similarName(names, name);
    return likely === null ? [] : [[name, likely]];
  });
  // Two Pacemaker nodes must not map to the same enrolled node.
  return new Set(found.map(([, name]) => name)).size === found.length ? Object.fromEntries(found) : {};
}

/** Renames the nodes in a policy. Nodes that are not in `names` keep their names. */
export function withNodeNames(policy: MscsPolicy, names: Readonly<Record<string, string>>): MscsPolicy {
  const named = (name: string) => getOwn(names, name) ?? name;
  const [first, second] = policy.nodes;
  const { fencing } = policy;
  return {
    ...policy,
    nodes: [
      { ...first, node: named(first.node) },
      { ...second, node: named(second.node) },
    ],
    fencing:
      fencing &&
      mapFenceNodes(fencing, (own) =>
        Object.fromEntries(Object.entries(own).map(([name, set]) => [named(name), set])),
      ),
    groups: policy.groups.map((group) => ({
      ...group,
      preferredOwners: group.preferredOwners.map(named),
      resources: group.resources.map((item) => ({
        ...item,
        possibleOwners: item.possibleOwners.map(named),
      })),
    })),
  };
}
