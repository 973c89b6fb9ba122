/** A host's state for one port rule, as hooks see it. */

import { type Probe, probesOf } from "../../probes/index.ts";
import type { Hook } from "../hook-fields.ts";
import type { PortRule, RuleView, WlbsPolicy, WlbsStatus } from "../types.ts";

export const servingStates = ["serving", "draining", "standby", "failed", "stopped"] as const;
export type ServingState = (typeof servingStates)[number];

export interface RuleObservation {
  policy: Pick<WlbsPolicy, "heartbeat">;
  rule: PortRule;
  status: Pick<
    WlbsStatus,
    "state" | "hostId" | "members" | "history" | "joinedAt" | "leaseAlive" | "isCountUnknown"
  >;
  view: RuleView;
  failingProbes: readonly Probe[];
}

/** Covers a convergence, a handshake in progress, and the next count of connections. */
const settleMs = 2_500;

/**
 * The state, and how long it must last before it counts. A host also has no clients for a moment while it starts or while rules
 * change, and a hook that stopped its server then would cause an outage.
 */
export function servingStateOf(seen: RuleObservation): { state: ServingState; afterMs: number } {
  const { policy, rule, status, view, failingProbes } = seen;
  if (status.state === "stopped" || status.state === "suspended" || view.state === "disabled")
    return { state: "stopped", afterMs: 0 };
  if (view.ownedCount > 0 && status.leaseAlive) return { state: "serving", afterMs: 0 };
  if (view.ownedCount > 0 || status.state === "converging")
    return {
      state: "failed",
      afterMs: settleMs + 2 * policy.heartbeat.periodMs * policy.heartbeat.tolerance,
    };
  if (view.health === "failing") {
    const isStandby =
      failingProbes.length > 0 && failingProbes.every(({ hookState }) => hookState === "standby");
    return { state: isStandby ? "standby" : "failed", afterMs: settleMs };
  }
  const firstProbeMs = view.health === "unknown" ? probesOf(rule).map(({ timeoutMs }) => timeoutMs) : [];
  const afterMs = settleMs + Math.max(0, ...firstProbeMs);
  const hasClients = view.openConnections > 0 || view.keptClients !== undefined || status.isCountUnknown;
  if (view.drainingCount > 0 && hasClients) return { state: "draining", afterMs };
  return { state: status.state === "draining" || view.state === "draining" ? "stopped" : "standby", afterMs };
}

/** The host's state as this hook sees it. */
export function stateFor({ when, waitForDrain }: Hook, state: ServingState): ServingState {
  return state === "draining" && waitForDrain === false && when !== "draining" ? "standby" : state;
}

export function runsIn(hook: Hook, hostState: ServingState): boolean {
  const { when, keepalivedArgs } = hook;
  const state = stateFor(hook, hostState);
  // keepalived has no such state.
  if (when === "changed") return !(keepalivedArgs && state === "draining");
  return when === "not-serving" ? state !== "serving" && state !== "draining" : when === state;
}
