/**
 * A node that is paused with `keep` accepts no new groups, whether by failover or by command. Pacemaker can
 * only ban individual groups, so the coordinator's agent bans each group from the paused node as soon as it
 * is no longer running there. Groups that are on the node when the pause begins stay.
 */
import type { ClusterView, ResourceView } from "@bulkhead/core/mscs";
import type { PacemakerActions } from "@bulkhead/pacemaker";

/** Call this whenever the view changes. It does nothing unless this node is the coordinator. */
export async function enforcePause(
  { node, actions }: { node: string; actions: Pick<PacemakerActions, "banFromPaused"> },
  view: ClusterView,
): Promise<void> {
  if (view.engineBlind !== null || view.dc !== node) return;
  for (const paused of view.nodes.filter((item) => item.pause === "keep")) {
    const bannedGroupNames = view.groups
      .filter((group) => group.resources.every((item) => hasLeft(item, paused.name)))
      .map((group) => group.name);
    await actions.banFromPaused(paused.name, bannedGroupNames);
  }
}

/** While a primary restarts, its node may have the only current copy, so it must stay eligible. */
function hasLeft({ owner, state, runs, isOrderedOffline }: ResourceView, node: string): boolean {
  if (runs === "replicated" && owner === null && !isOrderedOffline) return false;
  return owner !== node && state !== "unknown";
}
