/** The menu of actions for the whole pair. */
import { Button } from "@bulkhead/ui/button.tsx";
import { AdvancedMenuGroup, Menu } from "@bulkhead/ui/menu.tsx";
import { ChevronDown, FileCode2, Plus } from "lucide-react";
import { ActionItem } from "../../actions/action-item.tsx";
import { MaintenanceMenuItem } from "../../actions/maintenance-menu-item.tsx";
import { goTo } from "../../navigation.ts";
import { groupFormPath, pairFormPath } from "../../paths.ts";
import { CommandItems, type CommandProps } from "./command-controls.tsx";

export function PairMenu({ cluster, onAction }: CommandProps) {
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
        onSelect={() => goTo(groupFormPath(cluster.name, null))}
      />
      <ActionItem
        needs="deploy"
        icon={<FileCode2 aria-hidden />}
        label="Edit pair"
        onSelect={() => goTo(pairFormPath(cluster.name))}
      />
      <MaintenanceMenuItem on={cluster.name} />
      <AdvancedMenuGroup hint="To repair the pair by hand, or to work on Pacemaker or Corosync itself.">
        <CommandItems cluster={cluster} object={{ kind: "pair", name: cluster.name }} onAction={onAction} />
      </AdvancedMenuGroup>
    </Menu>
  );
}
