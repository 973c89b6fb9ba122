/** Shows both nodes with a bar under the group's owner. The bar slides across when the group moves. */

import {
  type GroupView,
  type MscsCluster,
  serviceCondition,
  unknownLocation,
} from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { placeOf, servingNodes } from "@bulkhead/core/mscs";
import { clsx } from "clsx";
import { ArrowLeft, ArrowRight } from "lucide-react";
import { useServices } from "../../states/service-states.ts";

export function OwnerTrack({ cluster, group }: { cluster: MscsCluster; group: GroupView }) {
  const { role } = serviceCondition(useServices(), cluster.name, group.name);
  const isUnknown = unknownLocation(cluster, group) !== null;
  const serving = isUnknown ? [] : servingNodes(group);
  const at = cluster.nodes.findIndex(({ name }) => serving.includes(name));
  const target = currentMoveTarget(cluster, group);
  return (
    <div
      className="grid w-full max-w-72 min-w-44 gap-1 text-[12px]"
      aria-label={`${serviceId(cluster.name, group.name)} runs on ${placeOf(group) ?? "no node"}${target ? `, moving to ${target}` : ""}`}
      role="img"
    >
      <div className="grid grid-cols-2 gap-1">
        {cluster.nodes.map(({ name }, i) => (
          <span
            key={name}
            className={clsx(
              "truncate text-center",
              serving.includes(name) ? "font-medium text-text" : "text-muted",
            )}
          >
            {name === target && i === 1 ? (
              <ArrowRight className="mr-1 inline size-3 animate-pulse text-active" />
            ) : null}
            {name}
            {name === target && i === 0 ? (
              <ArrowLeft className="ml-1 inline size-3 animate-pulse text-active" />
            ) : null}
          </span>
        ))}
      </div>
      <div
        className={clsx(
          "h-1.5 overflow-hidden rounded-full bg-line/70",
          at < 0 && isUnknown && "hatched-dense",
        )}
      >
        {at < 0 ? null : (
          <span
            className={clsx(
              "block h-full rounded-full transition-transform duration-200",
              serving.length > 1 ? "w-full" : "w-1/2",
              target ? "bg-active" : role === "bad" ? "bg-bad-fill" : "bg-back",
            )}
            style={{ transform: `translateX(${at * 100}%)` }}
          />
        )}
      </div>
    </div>
  );
}

/** Returns the target of a move in progress, or null if the group is not moving. */
export function currentMoveTarget(cluster: MscsCluster, group: GroupView): string | null {
  const operation = cluster.acts.find(
    ({ state, order }) =>
      state === "running" &&
      order.object.kind === "group" &&
      order.object.name === group.name &&
      order.verb === "move",
  );
  if (operation)
    return operation.order.to ?? cluster.nodes.find(({ name }) => name !== group.owner)?.name ?? null;
  return (
    cluster.failovers.find(({ group: name, outcome }) => name === group.name && outcome === "running")?.to ??
    null
  );
}
