/** Lets an admin name the service that a drill should prove. */
import { isSameName } from "../fleet/index.ts";
import {
  type FleetObject,
  isService,
  nodeKinds,
  placeKinds,
  resolveName,
  serviceKinds,
  uniqueName,
} from "../names/index.ts";
import { nodePrefix } from "../patching/request.ts";

/** The cluster, pair or node that `text` means, as a patch run names it. Returns the candidates if it is ambiguous. */
export function drillTarget(objects: readonly FleetObject[], text: string): string | FleetObject[] {
  const kinds = text.startsWith(nodePrefix) ? nodeKinds : [...placeKinds, ...nodeKinds, ...serviceKinds];
  const found = resolveName(objects, text, kinds);
  const [only, other] = found;
  if (other) return found;
  if (!only || (isSameName(only.name, text) && !isService(only))) return text;
  return isService(only) ? (only.cluster ?? text) : uniqueName(objects, only);
}
