/** Decides where a pair's page shows each problem, so that it appears once. */
import { absentNode, type MscsCluster } from "@bulkhead/api/conditions";
import { takeoverObstacle } from "@bulkhead/core/mscs";
import { type Problem, type ProblemCode, problemsOf } from "@bulkhead/core/problems";

/** Returns the pair's problems, except those that have a dedicated notice with a button. */
export function plainProblems(cluster: MscsCluster, problems: readonly Problem[]): Problem[] {
  const dedicated: ProblemCode[] = [
    "not-protected",
    "standby-not-ready",
    "config-drift",
    absentNode(cluster) === null ? "fence-failed" : "no-quorum",
  ];
  return problemsOf(problems, "mscs", cluster.name).filter(({ code }) => !dedicated.includes(code));
}

/** Returns the tab that explains a protection problem. */
export function protectionView({ name, view }: MscsCluster): "nodes" | "groups" | "quorum" {
  if (view?.nodes.some(({ state }) => state !== "up")) return "nodes";
  const isUnready = view?.groups.some((group) =>
    view.nodes.some((node) => takeoverObstacle(name, group, node.name)),
  );
  return isUnready ? "groups" : "quorum";
}
