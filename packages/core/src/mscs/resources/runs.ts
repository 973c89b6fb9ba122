/** Whether a resource runs on one node, on both, or as a primary with a replica (docs/internals/decisions/0020). */
import type { Runs } from "./descriptor.ts";
import { type ResourceTypeName, resourceType } from "./types.ts";

interface Placed {
  type: ResourceTypeName;
  runs?: Runs;
  primaries?: number;
}

/** Use this instead of the field `runs`, which is absent by default and for types that fix it. */
export function runsOf({ type, runs }: Placed): Runs {
  return resourceType(type).runs ?? runs ?? "one";
}

/** True if the resource has an instance on each node. It is then a clone, outside the Pacemaker group. */
export function isCloned(resource: Placed): boolean {
  return runsOf(resource) !== "one";
}

/** True if the resource is replicated and has a single primary, whose node is the group's owner. */
export function hasPrimary(resource: Placed): boolean {
  return runsOf(resource) === "replicated" && resource.primaries !== 2;
}

/** False if all of the group's resources are active on both nodes. Such a group cannot be moved. */
export function hasOwner({ resources }: { resources: readonly Placed[] }): boolean {
  return resources.some((resource) => !isCloned(resource) || hasPrimary(resource));
}
