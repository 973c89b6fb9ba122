/** The menu of actions for the whole pair. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import type { MscsVerb } from "@bulkhead/core/mscs";
import { Button } from "@bulkhead/ui/button.tsx";
import { AdvancedMenuGroup, Menu, MenuSeparator } from "@bulkhead/ui/menu.tsx";
import { ChevronDown, FileCode2, Plus } from "lucide-react";
import { ActionItem } from "../../actions/action-item.tsx";
import { MaintenanceMenuItem } from "../../actions/maintenance-menu-item.tsx";
import { goTo } from "../../navigation.ts";
import { groupFormPath, pairFormPath } from "../../paths.ts";
import { CommandIcon } from "./command-icon.tsx";
import { type PairVerb, pairVerbBlockedBy, wholePairAction } from "./node-actions.ts";
import type { PairAction } from "./pair-action.ts";

export function PairMenu({
  cluster,
  onAction,
}: {
  cluster: MscsCluster;
  onAction: (action: PairAction) => void;
}) {
  const item = (verb: PairVerb, label: string, command: MscsVerb) => (
    <ActionItem
      needs="operate"
      icon={<CommandIcon verb={command} />}
      label={label}
      reason={pairVerbBlockedBy(verb, cluster)}
      onSelect={() => onAction(wholePairAction(verb, cluster))}
    />
  );
  return (
    <Menu
      trigger={
        <Button>
          Pair actions <ChevronDown aria-hidden />
        </Button>
      }
    >
      <ActionItem
        needs="deploy"
        icon={<Plus aria-hidden />}
        label="New group"
        reason={null}
        onSelect={() => goTo(groupFormPath(cluster.name, null))}
      />
      <ActionItem
        needs="deploy"
        icon={<FileCode2 aria-hidden />}
        label="Edit pair"
        reason={null}
        onSelect={() => goTo(pairFormPath(cluster.name))}
      />
      <MaintenanceMenuItem on={cluster.name} />
      <MenuSeparator />
      {item("clear", "Clear all failures", "clear")}
      {item("revert", "Revert to fleet file", "revert")}
      <AdvancedMenuGroup hint="To work on Pacemaker or Corosync itself. Nothing fails over meanwhile.">
        {cluster.view?.isMaintenance
          ? item("maintenanceOff", "Exit maintenance mode", "maintenance")
          : item("maintenanceOn", "Enter maintenance mode", "maintenance")}
      </AdvancedMenuGroup>
    </Menu>
  );
}
