/** The action menus for one host and for all hosts. Unavailable actions stay visible and show the reason. */
import type { WlbsHost } from "@bulkhead/api/conditions";
import { Button } from "@bulkhead/ui/button.tsx";
import { AdvancedMenuGroup, EllipsisMenu, Menu, MenuSeparator } from "@bulkhead/ui/menu.tsx";
import {
  ChevronDown,
  CircleHelp,
  CirclePause,
  CirclePlay,
  Hourglass,
  Network,
  Pencil,
  Play,
  RefreshCw,
  Square,
  Trash2,
} from "lucide-react";
import type { ReactNode } from "react";
import { ActionItem } from "../../actions/action-item.tsx";
import { MaintenanceMenuItem } from "../../actions/maintenance-menu-item.tsx";
import { type Control, ServiceMenuItems } from "../../jobs/service-control.tsx";
import { goTo } from "../../navigation.ts";
import { wlbsFormPath, wlbsLookupPath } from "../../paths.ts";
import { macsQuery, queryLabel } from "../queries/queries.ts";
import { QueryMenuItems } from "../queries/query-menu-items.tsx";
import type { ViewProps } from "../view-props.ts";
import {
  allBlockedBy,
  blockedBy,
  type HostVerb,
  hostAction,
  hostVerbLabel,
  hostVerbs,
} from "./host-actions.ts";

const icons: Record<HostVerb, ReactNode> = {
  start: <Play aria-hidden />,
  drainstop: <Hourglass aria-hidden />,
  stop: <Square aria-hidden />,
  suspend: <CirclePause aria-hidden />,
  resume: <CirclePlay aria-hidden />,
  reload: <RefreshCw aria-hidden />,
};

type MenuProps = Omit<ViewProps, "now">;

type HostProps = Omit<MenuProps, "onQuery"> & { host: WlbsHost };

const advancedHint = "To steer traffic by hand. Alerts stay on.";

function control(verb: HostVerb, { cluster, host, onAction }: HostProps): Control {
  return {
    needs: "operate",
    label: hostVerbLabel(verb, false),
    reason: blockedBy(verb, host),
    onSelect: () => onAction(hostAction(verb, cluster, host)),
  };
}

/** The command that a stopped or suspended host is waiting for. */
export function hostRecovery(props: HostProps): Control | null {
  const state = props.host.online ? props.host.status?.state : null;
  if (state === "suspended") return control("resume", props);
  return state === "stopped" || state === "draining" ? control("start", props) : null;
}

export function AdvancedHostItems(props: HostProps) {
  return (
    <AdvancedMenuGroup hint={advancedHint}>
      {hostVerbs.map((verb) => (
        <ActionItem key={verb} {...control(verb, props)} icon={icons[verb]} />
      ))}
    </AdvancedMenuGroup>
  );
}

export function HostMenu({ cluster, host, onAction, onQuery }: MenuProps & { host: WlbsHost }) {
  return (
    <EllipsisMenu label={`Actions for ${host.node}`} variant="quiet">
      <ServiceMenuItems name={host.node} />
      <MenuSeparator />
      <QueryMenuItems cluster={cluster} host={host} onQuery={onQuery}>
        <ActionItem
          needs="see"
          icon={<CircleHelp aria-hidden />}
          label={queryLabel("filter")}
          onSelect={() => goTo(wlbsLookupPath(cluster.name, host.node))}
        />
      </QueryMenuItems>
      <MenuSeparator />
      <ActionItem
        needs="deploy"
        icon={<Pencil aria-hidden />}
        label="Edit host"
        onSelect={() => goTo(wlbsFormPath(cluster.name, "host", host.node))}
      />
      <ActionItem
        needs="deploy"
        icon={<Trash2 aria-hidden />}
        label="Remove host"
        onSelect={() => goTo(wlbsFormPath(cluster.name, "remove-host", host.node))}
      />
      <AdvancedHostItems cluster={cluster} host={host} onAction={onAction} />
    </EllipsisMenu>
  );
}

/** The cluster-wide menu. Each action runs on all hosts in parallel. */
export function ClusterMenu({ cluster, onAction, onQuery }: MenuProps) {
  return (
    <Menu
      trigger={
        <Button>
          Actions for all hosts <ChevronDown aria-hidden />
        </Button>
      }
    >
      <MaintenanceMenuItem on={cluster.name} />
      <MenuSeparator />
      <QueryMenuItems cluster={cluster} host={null} onQuery={onQuery}>
        <ActionItem
          needs="see"
          icon={<Network aria-hidden />}
          label={queryLabel("ip2mac")}
          onSelect={() => onQuery(macsQuery(cluster))}
        />
      </QueryMenuItems>
      <AdvancedMenuGroup hint={advancedHint}>
        {hostVerbs.map((verb) => (
          <ActionItem
            needs="operate"
            key={verb}
            icon={icons[verb]}
            label={hostVerbLabel(verb, true)}
            reason={allBlockedBy(verb, cluster)}
            onSelect={() => onAction(hostAction(verb, cluster, null))}
          />
        ))}
      </AdvancedMenuGroup>
    </Menu>
  );
}
