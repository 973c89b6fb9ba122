/** Lets the local commands take every name that `bulkhead` prints for this node's cluster or pair. */
import type { MscsPolicy } from "@bulkhead/core/mscs";
import {
  type FleetObject,
  fleetObjects,
  type ObjectKind,
  resolveName,
  whyUnusable,
} from "@bulkhead/core/names";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import type { CommandResult } from "@bulkhead/protocol";
import { requestLocalServer } from "@bulkhead/runtime";
import { InvalidArgumentError } from "commander";

export function policyObjects(front: WlbsPolicy | null, pair: MscsPolicy | null): FleetObject[] {
  const members =
    pair?.nodes.map(({ node, address }) => ({
      name: node,
      cluster: pair.cluster,
      addresses: [{ address }],
    })) ?? [];
  return fleetObjects({
    nodes: members,
    wlbs: front ? [{ ...front, name: front.cluster }] : [],
    mscs: pair ? [{ name: pair.cluster, nodes: members, groups: pair.groups }] : [],
  });
}

/** Undefined if nothing has the name, or if the agent does not respond. The command itself then reports that. */
export async function resolveLocal(
  socket: string,
  text: string,
  kinds: readonly ObjectKind[],
): Promise<FleetObject | undefined> {
  const response = await requestLocalServer(socket, { verb: "names" }, { timeoutMs: 10_000 }).catch(
    () => null,
  );
  const objects = ((response as CommandResult | null)?.data ?? []) as FleetObject[];
  // GROUP and GROUP/RESOURCE keep their meaning, even if a group has the name of its pair.
  const exact = objects.filter(({ kind, name }) => kinds.includes(kind) && name === text);
  const found = exact.length > 0 ? exact : resolveName(objects, text, kinds);
  const why = whyUnusable(text, found, true);
  if (why !== null) throw new InvalidArgumentError(why);
  return found[0];
}
