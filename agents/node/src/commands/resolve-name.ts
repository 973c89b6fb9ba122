/** Resolves a name in a local command, among those of this node's cluster or pair. */
import { type FleetObject, type ObjectKind, resolveName, whyUnusable } from "@bulkhead/core/names";
import type { CommandResult } from "@bulkhead/protocol";
import { requestLocalServer } from "@bulkhead/runtime";
import { InvalidArgumentError } from "commander";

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
