/** An item in an action menu. Unavailable actions stay visible and show the reason. */
import type { Permission } from "@bulkhead/core/people";
import { MenuItem } from "@bulkhead/ui/menu.tsx";
import type { ReactNode } from "react";
import { useDenialReason } from "../auth/role.ts";

export function ActionItem(props: {
  icon?: ReactNode;
  label: string;
  needs: Permission;
  /** Why it is unavailable. */
  reason?: string | null;
  onSelect: () => void;
}) {
  const reason = useDenialReason(props.needs) ?? props.reason ?? null;
  return (
    <MenuItem onSelect={props.onSelect} disabled={reason !== null}>
      {props.icon}
      <span>
        {props.label}
        {reason ? <span className="block max-w-64 text-[12px] leading-4 text-muted">{reason}</span> : null}
      </span>
    </MenuItem>
  );
}
