/** A deployment's state in words, for the console and the command line. */
import type { DeploymentView } from "../context.ts";

export type DeploymentStatus =
  DeploymentView["state"] | "queued" | "canceled" | "rolling back" | "rolled back" | "rollback failed";

/** `state` keeps its four released values, so the finer ones come from other keys. */
export function deploymentStatus(
  view: Pick<DeploymentView, "state" | "queue" | "canceledBy" | "rollbacks">,
): DeploymentStatus {
  const rollbacks = view.rollbacks?.map(({ state }) => state) ?? [];
  if (rollbacks.includes("failed")) return "rollback failed";
  if (view.canceledBy) return "canceled";
  if (rollbacks.length > 0) return view.state === "running" ? "rolling back" : "rolled back";
  return view.queue?.isQueued ? "queued" : view.state;
}

type DeployedNode = DeploymentView["nodes"][number];

export type RolloutStatus =
  DeployedNode["state"] | "not changed" | "unconfirmed" | "rolling back" | "rolled back" | "not rolled back";

/** What has happened to one node. Its `state` only says how far the new policy got. */
export function rolloutStatus(view: Pick<DeploymentView, "state">, node: DeployedNode): RolloutStatus {
  const { state, rollback } = node;
  const isRunning = view.state === "running";
  if (state === "waiting") return isRunning && rollback === undefined ? state : "not changed";
  if (state === "refused" || state === "offline") return state;
  if (rollback === undefined) return state === "sent" && !isRunning ? "unconfirmed" : state;
  if (rollback === "accepted") return "rolled back";
  return isRunning && (rollback === "waiting" || rollback === "sent") ? "rolling back" : "not rolled back";
}

/** For example "2 of 3 accepted", or "1 rolled back, 2 not changed". */
export function rolloutCounts(view: Pick<DeploymentView, "state" | "nodes">): string {
  const { nodes } = view;
  if (nodes.every(({ rollback }) => rollback === undefined))
    return `${nodes.filter(({ state }) => state === "accepted").length} of ${nodes.length} accepted`;
  return [...Map.groupBy(nodes, (node) => rolloutStatus(view, node))]
    .map(([status, same]) => `${same.length} ${status}`)
    .join(", ");
}
