/** A button whose act needs a permission. Who does not have it finds the button blocked, with the reason. */
import type { Permission } from "@bulkhead/core/people";
import { Button, type ButtonProps } from "@bulkhead/ui/button.tsx";
import { useRoleBlock } from "../auth/role.ts";

export function ActButton({ needs, blockedBy, ...button }: ButtonProps & { needs: Permission }) {
  return <Button {...button} blockedBy={useRoleBlock(needs) ?? blockedBy} />;
}
