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
