/** The entries of a service's, pair's or cluster's history, as sentences that name their subject. Audit events are in `event-text.ts`. */
import type { FailoverRecord } from "../mscs/history/failovers.ts";
import { type Service, serviceSentence } from "../services/service.ts";

/** For example "web/http was down: no host takes new clients." */
export function periodSentence(
  id: string,
  { state, reason }: Pick<Service, "state" | "reason">,
  isOngoing: boolean,
): string {
  return serviceSentence({ id, state, reason }, isOngoing ? "is" : "was");
}

/** For example "data/sql moved from db-1 to db-2". It has no period, so that a cause can follow. */
export function failoverClause(
  id: string,
  { from, to, outcome }: Pick<FailoverRecord, "from" | "to" | "outcome">,
): string {
  if (outcome === "failed") return `${id} could not be brought online`;
  if (outcome === "running") {
    if (to === null) return from === null ? `${id} is starting` : `${id} was interrupted on ${from}`;
    return from === null || from === to
      ? `${id} is starting on ${to}`
      : `${id} is moving from ${from} to ${to}`;
  }
  if (to === null) return `${id} stopped${from === null ? "" : ` on ${from}`}`;
  if (from === null) return `${id} started on ${to}`;
  return from === to ? `${id} restarted on ${to}` : `${id} moved from ${from} to ${to}`;
}

const convergenceVerbs = { done: "converged", running: "is converging", superseded: "began to converge" };

/** For example "web converged because web-3 was lost." `cause` is the clause that a host has recorded. */
export function convergenceSentence(
  cluster: string,
  cause: string,
  phase: keyof typeof convergenceVerbs,
): string {
  return `${cluster} ${convergenceVerbs[phase]} because ${cause}.`;
}

const fenceResults = new Map([
  ["reboot", "reset"],
  ["off", "powered off"],
  ["on", "powered on"],
]);

/** For example "db-1 was powered off." `action` and `status` are Pacemaker's words. */
export function fenceSentence({
  target,
  action,
  status,
}: Record<"target" | "action" | "status", string>): string {
  const verb = status === "success" ? "was" : status === "pending" ? "is being" : "could not be";
  return `${target} ${verb} ${fenceResults.get(action) ?? "fenced"}.`;
}
