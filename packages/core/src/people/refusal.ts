/** What a role may not do, in words: the API refuses with them, and the console shows them where an act is blocked. */
import type { Refusal } from "../fleet/refusals/refusal.ts";
import { allows, clustersText, type Grant, grantText } from "./grant.ts";
import { may, type Permission, permissions, type RoleId, roleIds } from "./roles.ts";
import { type Owed, owedRefusals } from "./sign-in.ts";

/** The same in one short sentence, for an act that is shown blocked. Null = the role may do it. */
export function roleBlockedBy(grant: Grant, permission: Permission): string | null {
  const { role } = grant;
  if (allows(grant, permission)) return null;
  if (may(role, permission))
    return `Your role is ${grantText(grant)}. This needs a role for the whole fleet.`;
  const able = rolesWith(permission);
  const last = able.pop();
  return `Your role is ${role}. This needs the role ${able.length > 0 ? `${able.join(", ")} or ` : ""}${last}.`;
}

/** Null = the role may do it. A limited role is refused, unless the caller says that it keeps to the `own` clusters of the role. */
export function refuseRole(
  grant: Grant & { owes?: Owed | undefined },
  permission: Permission,
  reach: "fleet" | "own" = "fleet",
): Refusal | null {
  const { role, clusters, owes } = grant;
  if (owes === "factor") return owedRefusals.factor;
  if (allows(grant, permission) && (clusters === null || reach === "own")) return null;
  if (may(role, permission)) return outOfReach(grant, "This concerns the whole fleet");
  return {
    rule: "B-role",
    severity: "error",
    objects: [],
    message: `The role "${role}" may not ${permissions[permission]}`,
    reason: `That needs the permission "${permission}", which these roles have: ${rolesWith(permission).join(", ")}.`,
    cure: "Ask somebody who has such a role, or ask an admin for another role.",
  };
}

export function outOfReach(grant: Pick<Grant, "clusters">, message: string): Refusal {
  return {
    rule: "B-role-limit",
    severity: "error",
    objects: [],
    message,
    reason: `Your role is limited to ${clustersText(grant)}.`,
    cure: "Ask an admin of the whole fleet to do it, or to widen your role.",
  };
}

const rolesWith = (permission: Permission): RoleId[] => roleIds.filter((id) => may(id, permission));
