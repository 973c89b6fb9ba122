/** Messages for actions that a role does not allow. The API returns them, and the console shows them on disabled controls. */

import { createRefusal } from "../fleet/refusals/create.ts";
import type { Refusal } from "../fleet/refusals/refusal.ts";
import { allows, clustersText, type Grant, grantText } from "./grant.ts";
import { may, type Permission, permissions, type RoleId, roleIds } from "./roles.ts";
import { authStepRefusals, type PendingAuthStep } from "./sign-in.ts";

/** A short explanation for a disabled control, or null if the role allows the action. */
export function roleBlockedBy(grant: Grant, permission: Permission): string | null {
  const { role } = grant;
  if (allows(grant, permission)) return null;
  if (may(role, permission)) return `Your role is ${grantText(grant)}. This requires a fleet-wide role.`;
  const able = rolesWith(permission);
  const last = able.pop();
  return `Your role is ${role}. This requires the ${able.length > 0 ? `${able.join(", ")} or ` : ""}${last} role.`;
}

/** Returns null if the action is allowed. A limited role is refused unless `reach` is "own": the action stays within its clusters. */
export function refuseRole(
  grant: Grant & { owes?: PendingAuthStep | undefined },
  permission: Permission,
  reach: "fleet" | "own" = "fleet",
): Refusal | null {
  const { role, clusters, owes } = grant;
  if (owes === "factor") return authStepRefusals.factor;
  if (allows(grant, permission) && (clusters === null || reach === "own")) return null;
  if (may(role, permission)) return outOfScope(grant, "This action applies to the whole fleet");
  return createRefusal("B-role", [], {
    message: `The role "${role}" is not allowed to ${permissions[permission]}`,
    reason: `This requires the "${permission}" permission, which these roles have: ${rolesWith(permission).join(", ")}.`,
    cure: "Ask a colleague with one of these roles, or ask an admin to change your role.",
  });
}

export function outOfScope(grant: Pick<Grant, "clusters">, message: string): Refusal {
  return createRefusal("B-role-limit", [], {
    message,
    reason: `Your role is limited to ${clustersText(grant)}.`,
    cure: "Ask a fleet-wide admin to do it, or to extend your role.",
  });
}

const rolesWith = (permission: Permission): RoleId[] => roleIds.filter((id) => may(id, permission));
