/** Single sign-on: the OpenID Connect provider, and the mapping from its groups to roles. */

import { getOwn } from "../fleet/records.ts";
import type { Grant } from "./grant.ts";

export interface GroupRole extends Grant {
  group: string;
}

export interface Provider {
  /** Shown on the button on the sign-in page. */
  name: string;
  issuer: string;
  clientId: string;
  clientSecret: string;
  /** Space-separated. */
  scopes: string;
  groupsClaim: string;
  groups: GroupRole[];
  /** Whether people must sign in to the provider again before sensitive actions. */
  asksAgain: boolean;
}

export const providerDefaults = {
  name: "single sign-on",
  scopes: "openid email profile",
  groupsClaim: "groups",
  asksAgain: true,
};

/** The first matching entry sets the role, and all matching entries with that role add their clusters. Null means no access. */
export function grantOfGroups(lines: readonly GroupRole[], groups: readonly string[]): Grant | null {
  const fitting = lines.filter(({ group }) => groups.includes(group));
  const role = fitting[0]?.role;
  if (role === undefined) return null;
  const limits = fitting.filter((line) => line.role === role).map(({ clusters }) => clusters);
  return {
    role,
    clusters: limits.includes(null) ? null : [...new Set(limits.flatMap((names) => names ?? []))],
  };
}

/**
 * Reads the groups from a claim or a path into one, such as `realm_access.roles`. Some providers send a single group as a string.
 * Returns null if the claim is missing.
 */
export function groupsIn(claims: Record<string, unknown>, name: string): string[] | null {
  const value = getOwn(claims, name) ?? name.split(".").reduce<unknown>(member, claims) ?? null;
  return value === null ? null : [value].flat().filter((group) => typeof group === "string");
}

/** Entra ID omits the groups if there are more than 200, and sends a pointer to Microsoft Graph or `hasgroups` instead. */
export function hasGroupsOverage(claims: Record<string, unknown>, name: string): boolean {
  if (groupsIn(claims, name) !== null) return false;
  const pointers = claims["_claim_names"];
  // The pointer is named `groups` even if the groups are configured to go into another claim.
  return Boolean(member(pointers, name) ?? member(pointers, "groups") ?? claims["hasgroups"]);
}

const member = (value: unknown, key: string): unknown =>
  getOwn(value as Record<string, unknown> | null | undefined, key);
