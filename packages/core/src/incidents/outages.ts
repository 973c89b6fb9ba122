/** What clients experienced during an incident, from the services' history and the pair's failovers. */

import { withItsStop } from "../mscs/history/owners.ts";
import type { FailoverRecord } from "../mscs/index.ts";
import { serviceId } from "../services/index.ts";
import { lostMembers, quorumReason } from "./losses.ts";
import type { Incident, IncidentProblem, Outage } from "./types.ts";

/** A stretch of time in which a service was in one state. */
export interface ServicePeriod extends Outage {
  /** A service state, or `partial` if some of its clients failed. */
  state: string;
}

export interface IncidentFacts {
  /** The periods of the place's services during the incident; null if the history is unavailable. */
  periods: readonly ServicePeriod[] | null;
  /** The pair's recent failovers, in any order. */
  failovers: readonly FailoverRecord[];
  now: number;
}

/** A failover's times come from a node's clock, and its problems are detected a little later. */
const failoverSlackMs = 60_000;
/** A clock that is further off is a problem of its own. */
const clockSlackMs = 10_000;
export const faultCauses: readonly FailoverRecord["cause"][] = [
  "node-lost",
  "node-fenced",
  "resource-failed",
];

/** Whether the problem is that a service is down for all of its clients. */
export function isOutage({ service }: Pick<IncidentProblem, "service">): boolean {
  return service !== undefined && !service.isPartial;
}

/** The completed failovers after a fault that coincide with one of the incident's problems, oldest first. */
export function failoversOf({ troubles }: Incident, { failovers }: IncidentFacts): FailoverRecord[] {
  const coincides = ({ startedAt, endedAt }: FailoverRecord): boolean =>
    troubles.some(
      ({ beganAt }) =>
        beganAt >= startedAt - failoverSlackMs && beganAt <= (endedAt ?? startedAt) + failoverSlackMs,
    );
  const isFault = ({ cause, from }: FailoverRecord): boolean =>
    faultCauses.includes(cause) ||
    (cause === "quorum-lost" && lostMembers({ troubles }).some(({ concerns }) => concerns === from));
  return failovers
    .map((record) => withItsStop(record, failovers))
    .filter((record) => isFault(record) && record.outcome === "online" && record.from !== record.to)
    .filter(coincides)
    .toSorted((a, b) => a.startedAt - b.startedAt);
}

/**
 * Oldest first. The history is the source. For a service that it has no outage of, the incident's own problems count, and then a failover
 * that the controller did not see: a gap in the history must not hide an outage.
 */
export function outagesOf(incident: Incident, facts: IncidentFacts): Outage[] {
  const known = failedPeriods(incident, facts, "down");
  const missed = failoversOf(incident, facts).flatMap(({ group, detail, startedAt, endedAt }): Outage[] => {
    const service = groupServiceId(incident, group);
    if (known.some((outage) => outage.service === service)) return [];
    return [{ service, title: group, reason: detail, beganAt: startedAt, endedAt }];
  });
  return [...known, ...missed]
    .map((outage) => ({ ...outage, reason: quorumReason(incident, outage) ?? outage.reason }))
    .toSorted((a, b) => a.beganAt - b.beganAt);
}

/** The periods in which all or some clients of a service failed. */
export function failedPeriods(
  { troubles }: Incident,
  { periods }: IncidentFacts,
  kind: "down" | "partial",
): Outage[] {
  const stored = (periods ?? []).flatMap(({ state, ...period }) => (state === kind ? [period] : []));
  const seen = troubles.flatMap(({ service, beganAt, endedAt }): Outage[] =>
    service &&
    (service.isPartial ? "partial" : "down") === kind &&
    !stored.some((one) => one.service === service.id)
      ? [{ service: service.id, title: service.title, reason: service.reason, beganAt, endedAt }]
      : [],
  );
  return [...stored, ...seen];
}

/** The failover that ended this outage, and not an earlier or later one of the same incident. */
export function failoverDuring(
  outage: Outage,
  failovers: readonly FailoverRecord[],
): FailoverRecord | undefined {
  const distanceOf = ({ startedAt, endedAt }: FailoverRecord): number =>
    Math.max(0, outage.beganAt - (endedAt ?? startedAt), startedAt - (outage.endedAt ?? startedAt));
  return failovers
    .filter((one) => distanceOf(one) <= clockSlackMs)
    .toSorted((a, b) => distanceOf(a) - distanceOf(b))[0];
}

export function groupServiceId({ place }: Incident, group: string): string {
  return serviceId(place.name, group);
}

export interface Downtime {
  service: string;
  /** The reason of the last outage. */
  reason: string;
  totalMs: number;
  count: number;
  isOngoing: boolean;
}

/** One entry per service, longest first. */
export function downtimesOf(outages: readonly Outage[], now: number): Downtime[] {
  const lengthOf = ({ beganAt, endedAt }: Outage): number => Math.max(0, (endedAt ?? now) - beganAt);
  const byService = new Map<string, Downtime>();
  for (const outage of outages.toSorted((a, b) => b.beganAt - a.beganAt)) {
    const { service, reason } = outage;
    const sum = byService.get(service) ?? { service, reason, totalMs: 0, count: 0, isOngoing: false };
    byService.set(service, {
      ...sum,
      totalMs: sum.totalMs + lengthOf(outage),
      count: sum.count + 1,
      isOngoing: sum.isOngoing || outage.endedAt === null,
    });
  }
  return [...byService.values()].toSorted((a, b) => b.totalMs - a.totalMs);
}
