/** Lists a pair's groups, with failed groups first. */
import { serviceCondition } from "@bulkhead/api/conditions";
import { EmptyState, Section } from "@bulkhead/ui/page.tsx";
import { Plus } from "lucide-react";
import { ActionLink } from "../../actions/action-link.tsx";
import { groupFormPath } from "../../paths.ts";
import { useServices } from "../../states/service-states.ts";
import type { PairViewProps } from "../pair-view-props.ts";
import { GroupCard } from "./group-card.tsx";
import { UnreportedGroups } from "./unreported-groups.tsx";

export function GroupsView({ cluster, onAction }: PairViewProps) {
  const services = useServices();
  const rank = (name: string) => (serviceCondition(services, cluster.name, name).role === "bad" ? 0 : 1);
  const groups = (cluster.view?.groups ?? []).toSorted((a, b) => rank(a.name) - rank(b.name));
  const add = (
    <ActionLink needs="deploy" href={groupFormPath(cluster.name, null)} size="sm">
      <Plus aria-hidden /> New group
    </ActionLink>
  );
  return (
    <Section
      title="Groups"
      note="Resources start from the bottom up and stop from the top down."
      actions={add}
    >
      {groups.length + cluster.groups.length === 0 ? (
        <EmptyState title="This pair has no groups yet" action={add}>
          A group is a set of resources that run and move together, such as an address, a disk and a database.
          Clients connect to the group's address, regardless of which node is running it.
        </EmptyState>
      ) : null}
      <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
        {groups.map((group) => (
          <GroupCard key={group.name} cluster={cluster} group={group} onAction={onAction} />
        ))}
        <UnreportedGroups cluster={cluster} />
      </div>
    </Section>
  );
}
