/** Detects a pair that waits for an admin, because fencing has failed. */
import type { MscsCluster } from "./mscs.ts";

/** A lost node whose groups cannot move because fencing has failed. */
export interface StuckNode {
  node: string;
  /** Failed attempts since the last successful one. */
  attempts: number;
  /** In Pacemaker's format: "2026-11-22 21:24:45Z". */
  lastAt: string;
  /** The groups that may still be running on the node. */
  groups: string[];
}

/** The nodes that are still unclean after a failed fencing attempt. Empty during the first attempt. */
export function stuckNodes({ view }: Pick<MscsCluster, "view">): StuckNode[] {
  if (view === null || view.engineBlind !== null) return [];
  const groups = view.groups.filter(({ state }) => state === "unknown").map(({ name }) => name);
  return view.nodes.flatMap(({ name, state }): StuckNode[] => {
    if (state !== "unclean") return [];
    // The history is newest first. Failures before the last success belong to an earlier outage.
    const tried = view.fenceHistory.filter(({ target }) => target === name);
    const good = tried.findIndex(({ status }) => status === "success");
    const failed = (good < 0 ? tried : tried.slice(0, good)).filter(({ status }) => status === "failed");
    const [last] = failed;
    return last ? [{ node: name, attempts: failed.length, lastAt: last.completed, groups }] : [];
  });
}
