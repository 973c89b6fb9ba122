/** A role together with where it counts: in the whole fleet, or in named clusters and pairs. */
import { isSameName } from "../fleet/names.ts";
import { may, type Permission, type RoleId, roleIds, roles } from "./roles.ts";

export interface Grant {
  role: RoleId;
  /** Clusters and pairs by name; null = the whole fleet. */
  clusters: readonly string[] | null;
}

/** All other permissions concern the whole fleet, so no limited role has them. */
const limitable: readonly Permission[] = ["see", "operate", "deploy", "readLog", "exportLog"];

export function allows({ role, clusters }: Grant, permission: Permission): boolean {
  return may(role, permission) && (clusters === null || limitable.includes(permission));
}

export function reaches({ clusters }: Pick<Grant, "clusters">, cluster: string): boolean {
  return clusters === null || clusters.some((name) => isSameName(name, cluster));
}

/** The most that both allow. */
export function commonGrant(one: Grant, other: Grant): Grant {
  const isInBoth = (permission: Permission) => may(one.role, permission) && may(other.role, permission);
  return {
    role: roleIds.findLast((id) => roles[id].may.every(isInBoth)) ?? "viewer",
    clusters: one.clusters?.filter((name) => reaches(other, name)) ?? other.clusters,
  };
}

export function clustersText({ clusters }: Pick<Grant, "clusters">): string {
  return clusters === null ? "whole fleet" : clusters.join(", ") || "no cluster";
}

/** `operator`, or `operator of web, data`. */
export function grantText(grant: Grant): string {
  return grant.clusters === null ? grant.role : `${grant.role} of ${clustersText(grant)}`;
}

/** What a limited role has in the fleet now: its clusters and pairs, and the nodes that serve no others. */
export interface Territory {
  clusters: readonly string[];
  nodes: readonly string[];
  /** All other clusters and pairs, and their nodes. */
  others: readonly string[];
}

/** Beside a filter of the audit log: only events about this. The controller sets it, never who asks. */
export interface Within {
  within?: Territory | undefined;
}
