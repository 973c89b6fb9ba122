/** Messages for actions that a role does not allow. The API returns them, and the console shows them on disabled controls. */

import { createRefusal } from "../fleet/refusals/create.ts";
import type { Refusal } from "../fleet/refusals/refusal.ts";
import { defineMessages, render } from "../fleet/text/message.ts";
import { allows, clustersText, type Grant, grantText } from "./grant.ts";
import { may, type Permission, permissions, type RoleId, roleIds } from "./roles.ts";
import { authStepRefusals, type PendingAuthStep } from "./sign-in.ts";

const say = defineMessages({
  "role-limited": (grant: Grant) => ({
    hint: `Your role is ${grantText(grant)}. This requires a fleet-wide role.`,
    refusal: outOfScope(grant, "This action applies to the whole fleet"),
  }),
  "permission-missing": (role: RoleId, permission: Permission) => {
    const able = roleIds.filter((id) => may(id, permission));
    return {
      hint: `Your role is ${role}. This requires the ${able.length > 1 ? `${able.slice(0, -1).join(", ")} or ` : ""}${able.at(-1)} role.`,
      refusal: createRefusal("B-role", [], {
        message: `The role "${role}" is not allowed to ${permissions[permission]}`,
        reason: `This requires the "${permission}" permission, which these roles have: ${able.join(", ")}.`,
        fix: "Ask a colleague with one of these roles, or ask an admin to change your role.",
      }),
    };
  },
});

const denial = (grant: Grant, permission: Permission) =>
  may(grant.role, permission)
    ? say("role-limited", grant)
    : say("permission-missing", grant.role, permission);

/** A short explanation for a disabled control, or null if the role allows the action. */
export function roleBlockedBy(grant: Grant, permission: Permission): string | null {
  return allows(grant, permission) ? null : render(denial(grant, permission)).hint;
}

/** Returns null if the action is allowed. A limited role is refused unless `reach` is "own": the action stays within its clusters. */
export function refuseRole(
  grant: Grant & { owes?: PendingAuthStep | undefined },
  permission: Permission,
  reach: "fleet" | "own" = "fleet",
): Refusal | null {
  if (grant.owes === "factor") return authStepRefusals.factor;
  if (allows(grant, permission) && (grant.clusters === null || reach === "own")) return null;
  return render(denial(grant, permission)).refusal;
}

export function outOfScope(grant: Pick<Grant, "clusters">, message: string): Refusal {
  return createRefusal("B-role-limit", [], {
    message,
    reason: `Your role is limited to ${clustersText(grant)}.`,
    fix: "Ask a fleet-wide admin to do it, or to extend your role.",
  });
}
