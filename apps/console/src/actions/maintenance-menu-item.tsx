/** The menu item that silences the alerts of a node, cluster or pair with a maintenance window. */
import { BellOff } from "lucide-react";
import { goTo } from "../navigation.ts";
import { maintenancePath } from "../paths.ts";
import { ActionItem } from "./action-item.tsx";

export function MaintenanceMenuItem({ on }: { on: string }) {
  return (
    <ActionItem
      needs="operate"
      icon={<BellOff aria-hidden />}
      label="Silence alerts"
      onSelect={() => goTo(maintenancePath(on))}
    />
  );
}
