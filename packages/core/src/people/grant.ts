/** A role and its scope: the whole fleet, or specific clusters and pairs. */
import { isSameName } from "../fleet/names.ts";
import { may, type Permission, type RoleId, roleIds, roles } from "./roles.ts";

export interface Grant {
  role: RoleId;
  /** The names of clusters and pairs, or null for the whole fleet. */
  clusters: readonly string[] | null;
}

/** All other permissions apply to the whole fleet, so a limited role never has them. */
const limitable: readonly Permission[] = ["see", "release", "operate", "deploy", "readLog", "exportLog"];

export function allows({ role, clusters }: Grant, permission: Permission): boolean {
  return may(role, permission) && (clusters === null || limitable.includes(permission));
}

export function coversCluster({ clusters }: Pick<Grant, "clusters">, cluster: string): boolean {
  return clusters === null || clusters.some((name) => isSameName(name, cluster));
}

/** The intersection of two grants. */
export function intersectGrants(one: Grant, other: Grant): Grant {
  const isInBoth = (permission: Permission) => may(one.role, permission) && may(other.role, permission);
  return {
    role: roleIds.findLast((id) => roles[id].may.every(isInBoth)) ?? "viewer",
    clusters: one.clusters?.filter((name) => coversCluster(other, name)) ?? other.clusters,
  };
}

export function clustersText({ clusters }: Pick<Grant, "clusters">): string {
  return clusters === null ? "whole fleet" : clusters.join(", ") || "no cluster";
}

/** For example `operator` or `operator of web, data`. */
export function grantText(grant: Grant): string {
  return grant.clusters === null ? grant.role : `${grant.role} of ${clustersText(grant)}`;
}

/** The current scope of a limited role: its clusters and pairs, and the nodes that serve only those. */
export interface RoleScope {
  clusters: readonly string[];
  nodes: readonly string[];
}

/** Restricts an audit log filter to a limited role's scope. Set by the controller, never by the client. */
export interface ScopeFilter {
  within?: RoleScope | undefined;
}
