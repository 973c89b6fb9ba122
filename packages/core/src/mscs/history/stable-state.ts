/** The last stable state of a group, which the failover history compares changes against. */

import type { ClusterView, GroupView } from "../live/view.ts";
import type { FailoverRecord } from "./failovers.ts";

export interface StableState {
  state: GroupView["state"];
  /** Null if the group was not running anywhere. */
  owner: string | null;
  /**
   * When the last owner acquired the group, according to Pacemaker. Both nodes derive the next failover's ID
   * from it.
   */
  since: number | null;
  at: number;
  /** When the read of that view began. Absent in the files of agents up to 0.4. */
  readAt?: number;
  isOrderedOffline: boolean;
  isHalted: boolean;
  /** The cause of the group's last failover, if known. */
  cause: FailoverRecord["cause"] | null;
  /** While the group is offline, the time at which each node was last seen down. */
  away?: Record<string, number>;
  /** This node has rebooted since the state was recorded. */
  isFromLastBoot?: boolean;
}

/** A view and the time it was read, in epoch milliseconds. */
interface TimedView {
  at: number;
  readAt?: number;
  view: ClusterView;
}

export function stableStateOf({ at, readAt = at }: TimedView, group: GroupView): StableState {
  const isServing = group.state === "online" || group.state === "partial";
  return {
    state: group.state,
    owner: isServing ? group.owner : null,
    since: group.since,
    at,
    readAt,
    isOrderedOffline: group.isOrderedOffline,
    isHalted: group.failovers?.isHalted === true,
    cause: null,
  };
}

/** Records which nodes are down while the group is offline, because it may be waiting for one of them. */
export function withDownNodes(
  settled: StableState,
  { at, view }: TimedView,
  before: StableState["away"],
): StableState {
  if (settled.owner !== null) return settled;
  const missing = view.nodes.filter(({ state }) => state === "down" || state === "unclean");
  return { ...settled, away: { ...before, ...Object.fromEntries(missing.map(({ name }) => [name, at])) } };
}
