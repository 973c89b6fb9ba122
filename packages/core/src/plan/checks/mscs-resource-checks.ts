/** Checks for resource dependencies (R26): unknown names, cycles, required types, and weak dependencies. */
import { defineMessages } from "../../fleet/index.ts";
import {
  type MscsResource,
  orderByDependency,
  type RequiredDependency,
  resourceTitle,
  resourceType,
  withDependencies,
} from "../../mscs/index.ts";
import { type RefusalMessage, refusal, warning } from "../refusals.ts";
import type { Intent } from "../types.ts";
import { eachGroup, eachResource, type GroupContext, resourceObjects } from "./iteration.ts";

const say = defineMessages({
  "missing-type": (at: GroupContext, { name, type }: MscsResource, { anyOf, why }: RequiredDependency) =>
    refusal("R26", resourceObjects(at, name), {
      about: [type, ...anyOf],
      message: `${resourceTitle(type)} ${name} of group ${at.name} must depend on a resource of type ${anyOf.map(resourceTitle).join(" or ")}`,
      reason: why,
      fix: `Add a resource of type ${anyOf.join(" or ")} to group ${at.name} and list it in the dependsOn field of ${name}.`,
    }),
  "name-without-address": (at: GroupContext, name: string, ip: string) =>
    refusal("R26", resourceObjects(at, name), {
      about: [ip],
      message: `Network name ${name} of group ${at.name} points to ${ip}, but does not depend on that address`,
      reason: "A name can only be registered once its address is up.",
      fix: `Set ip to an ipAddress resource of ${at.name}, and add the same resource to dependsOn.`,
    }),
  "no-dns-server": (at: GroupContext, name: string) =>
    refusal("B-network-name", resourceObjects(at, name), {
      message: `Network name ${name} of group ${at.name} is registered in DNS, but no server is set`,
      reason: "DNS updates are sent only to the zone's primary server.",
      fix: "Set server to the address of the primary server, or use update: hosts.",
    }),
  "weak-dependency": (at: GroupContext, user: string, { name, restart }: MscsResource) =>
    warning("B-weak-dependency", resourceObjects(at, user), {
      about: [name],
      message: `Resource ${user} of group ${at.name} triggers a failover when it fails, but its dependency ${name} does not`,
      reason: `With restart action ${restart.action}, the group stays where it is, and ${user} is down for as long as ${name} is.`,
      fix: `Set the restart action of ${name} to failover, or that of ${user} to ${restart.action}.`,
    }),
});

/** R26: dependencies stay inside the group, name existing resources and have no cycle. */
export function checkR26(intent: Intent): RefusalMessage[] {
  return eachGroup(intent, ({ name, group }) => orderByDependency(name, group.resources).refusals);
}

/** R26: a resource depends, directly or indirectly, on the types that its own type requires. */
export function checkRequiredTypes(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    const requires = hasUnknownDependency(resource, at) ? [] : resourceType(resource.type).requires;
    return requires
      .filter(({ anyOf }) => !dependencyTypes(resource, at).some((type) => anyOf.includes(type)))
      .map((required) => say("missing-type", at, resource, required));
  });
}

/** The types of all direct and indirect dependencies. Tolerates other errors in the group. */
function dependencyTypes(resource: MscsResource, { group }: GroupContext): MscsResource["type"][] {
  // The address of an NFS share may depend on the share instead, since they start in that order.
  const isItsAddress = ({ name, type }: MscsResource): boolean =>
    resource.type === "nfsShare" &&
    type === "ipAddress" &&
    withDependencies(group, name).includes(resource.name);
  return [
    ...withDependencies(group, resource.name),
    ...group.resources.filter(isItsAddress).map(({ name }) => name),
  ]
    .filter((name) => name !== resource.name)
    .flatMap((name) => group.resources.filter((item) => item.name === name).map(({ type }) => type));
}

/** An unknown dependency is refused separately, and fixing its name may also satisfy the required type. */
function hasUnknownDependency({ dependsOn }: MscsResource, { group }: GroupContext): boolean {
  return dependsOn.some((name) => !group.resources.some((item) => item.name === name));
}

/** A network name must depend on the group address that it points to, and DNS updates need a server. */
export function checkNetworkNames(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "networkName") return [];
    const { name, ip, dependsOn, update, server } = resource;
    const isAddress = at.group.resources.some((other) => other.name === ip && other.type === "ipAddress");
    if (!isAddress || !dependsOn.includes(ip))
      return isAddress && hasUnknownDependency(resource, at) ? [] : say("name-without-address", at, name, ip);
    return update === "hosts" || server !== null ? [] : say("no-dns-server", at, name);
  });
}

/** Warns if a resource that triggers failover depends on one that does not: both stay down when the dependency fails. */
export function checkWeakDependencies(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    if (resource.restart.action !== "failover") return [];
    return at.group.resources
      .filter(({ name, restart }) => resource.dependsOn.includes(name) && restart.action !== "failover")
      .map((dependency) => say("weak-dependency", at, resource.name, dependency));
  });
}
