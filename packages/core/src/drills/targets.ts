/** Lets an admin name the service that a drill should prove. */
import { findName, isSameName } from "../fleet/index.ts";
import { nodePrefix } from "../patching/request.ts";
import type { Service } from "../services/index.ts";

type Named = Pick<Service, "id" | "name" | "cluster">;

/** Replaces each service by its cluster or pair. `taken` are the names of clusters and nodes, which take precedence. */
export function withServiceClusters(
  targets: readonly string[],
  services: readonly Named[],
  taken: readonly string[],
): string[] {
  return targets.map((target) => {
    if (target.startsWith(nodePrefix) || taken.some((name) => isSameName(name, target))) return target;
    const keyOf = ({ id, name }: Named): string => (target.includes("/") ? id : name);
    const key = findName(services.map(keyOf), target);
    const [only, other] = services.filter((service) => keyOf(service) === key);
    return only && !other ? only.cluster : target;
  });
}
