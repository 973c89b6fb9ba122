/** A group shown in its owner's cell, with its state, addresses and move target. */

import { type GroupView, type MscsCluster, serviceCondition } from "@bulkhead/api/conditions";
import { instanceObstacle, renderFinding } from "@bulkhead/core/mscs";
import { StateIcon, type StateRole } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import { currentMoveTarget } from "../mscs/groups/owner-track.tsx";
import { useServices } from "../states/service-states.ts";

const roleStyles: Partial<Record<StateRole, string>> = {
  bad: "border-bad-line bg-bad-soft",
  off: "border-line-strong bg-sunken text-muted",
  unknown: "hatched border-line-strong bg-surface",
  active: "border-active bg-active-soft",
};

export function GroupChip({ cluster, group }: { cluster: MscsCluster; group: GroupView }) {
  const condition = serviceCondition(useServices(), cluster.name, group.name);
  const target = currentMoveTarget(cluster, group);
  const addresses =
    cluster.groups
      .find((each) => each.name === group.name)
      ?.resources.flatMap((resource) => (resource.type === "ipAddress" ? [resource.address] : [])) ?? [];
  return (
    <span
      data-map-object={[`group:${group.name}`, ...addresses.map((address) => `address:${address}`)].join(" ")}
      data-group-chip={group.name}
      title={condition.why ?? undefined}
      className={clsx(
        "inline-flex items-center gap-2 rounded-md border px-2.5 py-1.5",
        roleStyles[target ? "active" : condition.role] ?? "border-back-line bg-back-soft",
      )}
    >
      <StateIcon role={target ? "active" : condition.role} />
      <span>
        <span className="block leading-4 font-medium">{`${cluster.name}/${group.name}`}</span>
        <span className="block text-[12px] leading-4 text-muted">
          {target && target !== group.owner ? `moving to ${target}` : condition.word.toLowerCase()}
          {addresses.length > 0 ? <span className="font-mono"> {addresses.join(", ")}</span> : null}
        </span>
      </span>
    </span>
  );
}

/** The replica of a group, shown in the cell of the node that does not own it. */
export function ReplicaChip({
  cluster,
  group,
  node,
}: {
  cluster: MscsCluster;
  group: GroupView;
  node: string;
}) {
  const obstacle = instanceObstacle(cluster.name, group, node);
  return (
    <span
      title={obstacle ? renderFinding(obstacle).message : undefined}
      className="inline-flex items-center gap-2 rounded-md border border-dashed border-back-line px-2.5 py-1.5"
    >
      <StateIcon role={obstacle ? "warn" : "ok"} />
      <span>
        <span className="block leading-4">{`${cluster.name}/${group.name}`}</span>
        <span className="block text-[12px] leading-4 text-muted">
          {obstacle ? "replica, not ready" : "replica"}
        </span>
      </span>
    </span>
  );
}
