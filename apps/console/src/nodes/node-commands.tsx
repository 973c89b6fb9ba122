/** The commands on a node's page: one button, and a menu with the rest. */

import type { FleetSnapshot } from "@bulkhead/api";
import { EllipsisMenu, MenuSeparator } from "@bulkhead/ui/menu.tsx";
import { PackageCheck, Siren } from "lucide-react";
import { type ReactNode, useContext, useState } from "react";
import { ActionItem } from "../actions/action-item.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { MaintenanceMenuItem } from "../actions/maintenance-menu-item.tsx";
import { drillOf } from "../drills/drill-state.ts";
import { OpenFixContext } from "../how-to-fix.tsx";
import { ServiceButton, ServiceMenuItems } from "../jobs/service-control.tsx";
import { CommandDialog } from "../mscs/actions/command-dialog.tsx";
import type { PairAction } from "../mscs/actions/pair-action.ts";
import { AdvancedNodeItems, nodeRecovery } from "../mscs/nodes/node-menu.tsx";
import { replaceUrl, useSearchParams } from "../navigation.ts";
import { PatchDialog } from "../patching/patch-dialog.tsx";
import { newServicePath, nodePath } from "../paths.ts";
import type { FleetNode } from "../states/other-states.ts";
import type { Action } from "../wlbs/actions/action.ts";
import { ActionDialog } from "../wlbs/actions/action-dialog.tsx";
import { AdvancedHostItems, hostRecovery } from "../wlbs/actions/host-menu.tsx";
import { MachineMenuItems } from "./machine-menu-items.tsx";
import { clustersToJoin } from "./next-step.ts";
import { ReplaceDialog } from "./replace-dialog.tsx";
import { RevokeDialog } from "./revoke-dialog.tsx";

export function NodeCommands({ fleet, node }: { fleet: FleetSnapshot; node: FleetNode }) {
  const { name } = node;
  const [dialog, setDialog] = useState<"patch" | "replace" | "revoke" | null>(null);
  const [hostAction, setHostAction] = useState<Action | null>(null);
  const [pairAction, setPairAction] = useState<PairAction | null>(null);
  const openFix = useContext(OpenFixContext);
  const isTakingOut = useSearchParams().has("maintain");
  const close = () => (isTakingOut ? replaceUrl(nodePath(name)) : setDialog(null));
  const cluster = fleet.wlbs.find((each) => each.name === node.cluster);
  const host = cluster?.hosts.find((each) => each.node === name);
  const pair = fleet.mscs.find(({ nodes }) => nodes.some((each) => each.name === name));
  const asHost = cluster && host && { cluster, host, onAction: setHostAction };
  const asPairNode = pair && { cluster: pair, name, onAction: setPairAction };
  const recovery = asHost ? hostRecovery(asHost) : asPairNode ? nodeRecovery(asPairNode) : null;
  const isSpare = node.role === null && node.online && !node.plannedWork;
  return (
    <>
      {isSpare ? (
        <SpareButtons fleet={fleet} node={node} />
      ) : (
        <ServiceButton name={name} recovery={recovery} variant="primary" />
      )}
      <EllipsisMenu label={`Actions for ${name}`}>
        {recovery || isSpare ? <ServiceMenuItems name={name} /> : <MaintenanceMenuItem on={name} />}
        <ActionItem
          needs="operate"
          icon={<PackageCheck aria-hidden />}
          label="Patch"
          onSelect={() => setDialog("patch")}
        />
        <ActionItem
          needs="operate"
          icon={<Siren aria-hidden />}
          label="Run a drill"
          reason={node.role === null ? `${name} is in no cluster or pair.` : null}
          onSelect={() => openFix(drillOf(fleet, name))}
        />
        <MenuSeparator />
        <MachineMenuItems onReplace={() => setDialog("replace")} onRevoke={() => setDialog("revoke")} />
        {asHost ? <AdvancedHostItems {...asHost} /> : null}
        {asPairNode ? <AdvancedNodeItems {...asPairNode} /> : null}
      </EllipsisMenu>
      <PatchDialog
        subject={isTakingOut || dialog === "patch" ? { node: name, isMaintenance: isTakingOut } : null}
        onClose={close}
      />
      <ReplaceDialog name={dialog === "replace" ? name : null} nodes={fleet.nodes} onClose={close} />
      <RevokeDialog node={dialog === "revoke" ? node : null} onClose={close} />
      {cluster ? (
        <ActionDialog action={hostAction} cluster={cluster} onClose={() => setHostAction(null)} />
      ) : null}
      {pair ? <CommandDialog cluster={pair} action={pairAction} onClose={() => setPairAction(null)} /> : null}
    </>
  );
}

function SpareButtons({ fleet, node }: { fleet: FleetSnapshot; node: FleetNode }): ReactNode {
  const links = clustersToJoin(fleet, node).map(({ cluster, href }) => ({
    label: `Add to ${cluster}`,
    href,
  }));
  return (links.length > 0 ? links : [{ label: "New service", href: newServicePath }]).map(
    ({ label, href }) => (
      <ActionLink key={href} needs="deploy" variant="primary" href={href}>
        {label}
      </ActionLink>
    ),
  );
}
