/** Draws a group's resource dependency tree. */

import { type GroupView, isAllOnline, type MscsCluster, resourceCondition } from "@bulkhead/api/conditions";
import { outputText, serviceId } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { resourceSummary, resourceTitle } from "@bulkhead/core/mscs";
import { cn } from "@bulkhead/ui/cn.ts";
import { EllipsisMenu, MenuSeparator } from "@bulkhead/ui/menu.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { ArrowDown, Pencil } from "lucide-react";
import { ActionItem } from "../../actions/action-item.tsx";
import { goTo } from "../../navigation.ts";
import { resourceFormPath } from "../../paths.ts";
import { CommandItems } from "../actions/command-controls.tsx";
import type { GroupProps } from "./group-card.tsx";
import { InstanceList } from "./instance-list.tsx";
import { dependencyLevels } from "./levels.ts";
import { groupPolicy, resourcesInStartOrder } from "./start-order.ts";

/** Renders the top level first, because it starts last. Each resource names its own dependencies: it may need only part of the level below. */
export function ResourceTree({ cluster, group, onAction }: GroupProps) {
  const policies = groupPolicy(cluster, group.name)?.resources ?? [];
  const resources = resourcesInStartOrder(cluster, group).map((resource) => {
    const policy = policies.find((each) => each.name === resource.name);
    return { ...resource, policy, dependsOn: policy?.dependsOn ?? [] };
  });
  const levels = dependencyLevels(resources).toReversed();
  if (levels.length === 0) return <p className="px-4 py-4 text-muted">This group has no resources yet.</p>;
  return (
    <ol aria-label="Resources, in reverse start order" className="grid justify-items-stretch gap-2 px-4 py-4">
      {levels.map((level) => (
        <li key={level.map((resource) => resource.name).join()}>
          <ul className="grid gap-2 sm:auto-cols-fr sm:grid-flow-col">
            {level.map((resource) => (
              <ResourceBox
                key={resource.name}
                cluster={cluster}
                group={group}
                resource={resource}
                onAction={onAction}
              />
            ))}
          </ul>
        </li>
      ))}
    </ol>
  );
}

type PlacedResource = GroupView["resources"][number] & {
  policy: MscsCluster["groups"][number]["resources"][number] | undefined;
};

interface ResourceProps extends GroupProps {
  resource: PlacedResource;
}

function ResourceBox({ cluster, group, resource, onAction }: ResourceProps) {
  const condition = resourceCondition(cluster, resource);
  const { policy } = resource;
  const isExplainedByGroup = group.isOrderedOffline && resource.state === "offline";
  return (
    <li
      className={cn(
        "min-w-0 rounded-md border py-2 pr-1.5 pl-3 transition-colors duration-200",
        condition.role === "bad" && "border-bad-line bg-bad-soft",
        condition.role === "unknown" && "hatched",
        condition.role === "active" && "bg-active-soft",
      )}
    >
      <div className="flex items-start gap-x-3">
        <div className="min-w-0 flex-1">
          <p className="flex flex-wrap items-baseline justify-between gap-x-3">
            <span>
              <span className="font-medium">{resource.name}</span>{" "}
              <span className="text-muted">{policy ? resourceTitle(policy.type) : resource.type}</span>
            </span>
            <State role={condition.role} word={condition.word} className="text-dense" />
          </p>
          <p className="flex flex-wrap justify-between gap-x-3 text-[12px] text-muted">
            <span className="font-mono break-all">
              {policy ? resourceSummary(policy) : "not in the fleet file"}
            </span>
            <Failures resource={resource} />
          </p>
          {policy && policy.dependsOn.length > 0 ? (
            <p className="flex items-center gap-1 text-[12px] text-muted">
              <ArrowDown aria-hidden className="size-3 shrink-0" /> Depends on {policy.dependsOn.join(", ")}
            </p>
          ) : null}
          {condition.why && !isExplainedByGroup ? (
            <p className="text-[12px] leading-4">{condition.why}</p>
          ) : null}
          <InstanceList cluster={cluster.name} group={group.name} resource={resource} />
          {resource.failureLog && !isAllOnline(resource) ? (
            <pre className="mt-1.5 rounded-md border bg-sunken p-2 font-mono text-[12px] leading-4 break-words whitespace-pre-wrap">
              {resource.failureLog.map(outputText).join("\n")}
            </pre>
          ) : null}
        </div>
        <ResourceMenu cluster={cluster} group={group} resource={resource} onAction={onAction} />
      </div>
    </li>
  );
}

function Failures({ resource: { failCount, policy } }: { resource: PlacedResource }) {
  if (failCount === 0) return null;
  const limit =
    policy && policy.restart.action !== "none"
      ? `, ${plural(policy.restart.threshold, "restart")} allowed`
      : "";
  return (
    <span className="font-medium text-warn">
      {plural(failCount, "failure")}
      {limit}
    </span>
  );
}

function ResourceMenu({ cluster, group, resource, onAction }: ResourceProps) {
  return (
    <EllipsisMenu
      label={`Actions for resource ${resource.name} of ${serviceId(cluster.name, group.name)}`}
      variant="quiet"
      className="size-7"
    >
      <CommandItems
        cluster={cluster}
        object={{ kind: "resource", name: `${group.name}/${resource.name}` }}
        onAction={onAction}
      />
      <MenuSeparator />
      <ActionItem
        needs="deploy"
        icon={<Pencil aria-hidden />}
        label="Edit properties"
        onSelect={() => goTo(resourceFormPath(cluster.name, group.name, resource.name))}
      />
    </EllipsisMenu>
  );
}
