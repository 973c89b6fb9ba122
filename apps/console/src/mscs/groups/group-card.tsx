/** A group's card: its owner, state, actions and resource tree. */

import {
  type GroupView,
  groupLinkTexts,
  type MscsCluster,
  serviceCondition,
  unknownLocation,
} from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { isOwnerless, placeOf, type VerbFor } from "@bulkhead/core/mscs";
import { EllipsisMenu, MenuSeparator } from "@bulkhead/ui/menu.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { Pencil, Plus } from "lucide-react";
import { ActionItem } from "../../actions/action-item.tsx";
import { ActionLink } from "../../actions/action-link.tsx";
import { useDenialReason } from "../../auth/role.ts";
import { goTo } from "../../navigation.ts";
import { groupFormPath, resourceFormPath, servicePath } from "../../paths.ts";
import { useServices } from "../../states/service-states.ts";
import { TextLink } from "../../text-link.tsx";
import { CommandButton, CommandItems, type CommandProps } from "../actions/command-controls.tsx";
import { groupBlockedBy, hasFailures } from "../actions/group-actions.ts";
import { LastReport } from "../last-report.tsx";
import { OwnerTrack } from "./owner-track.tsx";
import { ReplicationSummary } from "./replication-summary.tsx";
import { ResourceTree } from "./resource-tree.tsx";
import { groupPolicy } from "./start-order.ts";

export type GroupProps = CommandProps & { group: GroupView };

export function GroupCard({ cluster, group, onAction }: GroupProps) {
  const condition = serviceCondition(useServices(), cluster.name, group.name);
  const id = `${cluster.name}/${group.name}`;
  const links = groupLinkTexts(cluster, group.name);
  return (
    <article aria-label={`Group ${id}`} className="rounded-md border bg-surface">
      <header className="grid gap-x-6 gap-y-3 border-b px-4 py-3 md:grid-cols-[minmax(0,1fr)_auto]">
        <div className="min-w-0">
          <h3 className="flex flex-wrap items-baseline gap-x-3 font-semibold">
            <TextLink href={servicePath(id)}>{id}</TextLink>
            <State role={condition.role} word={condition.word} className="font-normal" />
          </h3>
          <p className="text-dense text-muted">
            <OwnerText cluster={cluster} group={group} /> {policyText(cluster, group)}
          </p>
          {links.length > 0 ? <p className="text-dense text-muted">{links.join(" ")}</p> : null}
          <p>
            <LastReport cluster={cluster} onlyOld />
          </p>
        </div>
        <div className="flex flex-wrap items-start justify-between gap-x-6 gap-y-3 md:justify-end">
          <OwnerTrack cluster={cluster} group={group} />
          <GroupActions cluster={cluster} group={group} onAction={onAction} />
        </div>
      </header>
      <ReplicationSummary cluster={cluster} group={group.name} className="border-b px-4 py-3" />
      <ResourceTree cluster={cluster} group={group} onAction={onAction} />
      <footer className="flex flex-wrap gap-x-4 border-t px-4 py-2 text-dense">
        <ActionLink
          needs="deploy"
          href={resourceFormPath(cluster.name, group.name, null)}
          variant="quiet"
          size="sm"
          className="-ml-2.5"
        >
          <Plus aria-hidden /> New resource
        </ActionLink>
        <ActionLink needs="deploy" href={groupFormPath(cluster.name, group.name)} variant="quiet" size="sm">
          <Pencil aria-hidden /> Edit properties
        </ActionLink>
      </footer>
    </article>
  );
}

function OwnerText({ cluster, group }: Omit<GroupProps, "onAction">) {
  if (unknownLocation(cluster, group)) return "Location unknown.";
  const place = placeOf(group);
  if (place === null) return "Not running.";
  if (group.state === "failed") return `Failed on ${group.owner}.`;
  if (group.since === null) return `Running on ${place}.`;
  return (
    <>
      Running on {group.owner}, started <TimeAgo at={group.since} />.
    </>
  );
}

function policyText(cluster: MscsCluster, group: GroupView): string {
  const policy = groupPolicy(cluster, group.name);
  if (!policy) return "Not in the fleet file.";
  if (isOwnerless(group)) return "This group has no owner and never moves.";
  const { failback, failover, preferredOwners } = policy;
  const owners = preferredOwners.length > 0 ? `Prefers ${preferredOwners.join(", then ")}. ` : "";
  const back = failback.allow
    ? failback.windowHours
      ? `Fails back between ${failback.windowHours.map((hour) => `${hour}:00`).join(" and ")}.`
      : "Fails back immediately."
    : "No automatic failback.";
  const counted = group.failovers ? `${group.failovers.count} of ` : "Up to ";
  const limit = `${counted}${plural(failover.threshold, "allowed failover")} in ${failover.periodHours} h.`;
  return `${owners}${back} ${limit}`;
}

/** Picks the primary action: clear after a failure, bring online if stopped, otherwise move. */
function primaryVerb(group: GroupView): VerbFor<"group"> {
  if (group.state === "failed" || (group.state === "partial" && hasFailures(group))) return "clear";
  if (isOwnerless(group)) return placeOf(group) === null ? "online" : "restart";
  return group.owner === null && group.state !== "pending" ? "online" : "move";
}

/** Shows the most likely action as a button and the rest in a menu. */
function GroupActions({ cluster, group, onAction }: GroupProps) {
  const first = primaryVerb(group);
  const commands = { cluster, onAction, object: { kind: "group", name: group.name } } as const;
  const blocked = useDenialReason("operate") ?? groupBlockedBy(first, cluster, group);
  return (
    <div className="grid justify-items-end gap-1">
      <div className="flex gap-1">
        <CommandButton {...commands} verb={first} />
        <EllipsisMenu label={`Actions for ${serviceId(cluster.name, group.name)}`}>
          <CommandItems {...commands} except={first} />
          <MenuSeparator />
          <ActionItem
            needs="deploy"
            icon={<Pencil aria-hidden />}
            label="Edit properties"
            onSelect={() => goTo(groupFormPath(cluster.name, group.name))}
          />
        </EllipsisMenu>
      </div>
      {blocked ? <p className="max-w-72 text-right text-[12px] text-muted">{blocked}</p> : null}
    </div>
  );
}
