/** Finds the changes to a cluster's workers. */
import { policyFields, serviceId } from "../../fleet/index.ts";
import { type WlbsPolicy, type WorkerPolicy, workerFields } from "../../wlbs/index.ts";
import { type Change, change, inService, ownedBy, valueChange } from "./change.ts";
import { changedFields, missingFrom, withFormer } from "./compare.ts";

export function workerChanges({ workers: before = [] }: WlbsPolicy, policy: WlbsPolicy): Change[] {
  const { cluster, workers = [] } = policy;
  // A renamed worker's unit stays under Bulkhead's control.
  const removed = missingFrom(workers, missingFrom(workers, before, "name"), "unit");
  return [
    ...removed.map((worker) => change("worker-removed", serviceId(cluster, worker.name), worker)),
    ...withFormer(before, workers, "name").flatMap(([old, worker]) => {
      const id = serviceId(cluster, worker.name);
      if (!old) return change("worker-added", id, worker);
      return inService(id, [
        ...changedFields(policyFields(workerFields), old, worker),
        ...priorityChanges(old, worker, policy),
      ]);
    }),
  ];
}

function priorityChanges(before: WorkerPolicy, after: WorkerPolicy, { hosts }: WlbsPolicy): Change[] {
  return withFormer(before.priorities, after.priorities, "hostId").flatMap(([old, { hostId, priority }]) => {
    const node = hosts.find((host) => host.hostId === hostId)?.node;
    return old && node
      ? ownedBy("node", node, valueChange("priority", `${old.priority}`, `${priority}`))
      : [];
  });
}
