/** Recognizes a group that only gives clients an address for the replica of another group. */
import type { MscsGroup } from "../types.ts";
import { hasPrimary } from "./runs.ts";

interface Pair {
  groups: readonly MscsGroup[];
}

/** The group whose replica it serves. Undefined for any other kind of group. */
export function replicaBehind({ groups }: Pair, group: MscsGroup): MscsGroup | undefined {
  const { waitForFencing, resources, apartFrom = [] } = group;
  if (waitForFencing !== false || resources.some(({ type }) => type !== "ipAddress")) return undefined;
  return groups.find((other) => apartFrom.includes(other.name) && other.resources.some(hasPrimary));
}

/** These groups are offline whenever a node is out of service, as the replica is. So they never hold up planned work. */
export function replicaAddresses(pair: Pair): string[] {
  return pair.groups.filter((group) => replicaBehind(pair, group)).map(({ name }) => name);
}
