/** The title of an incident and the name of its place. */
import { compareNames, formatList } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import type { Place } from "../problems/index.ts";
import { lostHosts, lostMembers, lostWitness } from "./losses.ts";
import {
  downtimesOf,
  failoversOf,
  groupServiceId,
  type IncidentFacts,
  isOutage,
  outagesOf,
} from "./outages.ts";
import type { Incident, IncidentProblem, Outage } from "./types.ts";

/**
 * A service that is down, then the one that was down last, then one that fails some clients. Otherwise the first error or the first
 * warning, or the problem that explains it.
 */
export function mainProblem({ troubles }: Pick<Incident, "troubles">): IncidentProblem | undefined {
  const [outage] = troubles
    .filter(isOutage)
    .toSorted((a, b) => (b.endedAt ?? Number.MAX_SAFE_INTEGER) - (a.endedAt ?? Number.MAX_SAFE_INTEGER));
  const worst =
    outage ??
    troubles.find(({ service }) => service) ??
    troubles.find(({ severity }) => severity === "error") ??
    troubles[0];
  return worst && (rootCauseOf(worst, troubles) ?? worst);
}

export function rootCauseOf(
  { rootCause }: IncidentProblem,
  troubles: readonly IncidentProblem[],
): IncidentProblem | undefined {
  return troubles.findLast(({ key }) => key === rootCause);
}

/** Incidents from before version 0.3 have no stored title. */
export function titleOf(incident: Pick<Incident, "title" | "troubles">): string {
  return incident.title ?? mainProblem(incident)?.text ?? "";
}

/** What is down now. Otherwise the main event, which a later outage only adds to. */
export function worstFact(incident: Incident, facts: IncidentFacts): string {
  const troubles = incident.troubles.filter(isOutage);
  const down = troubles.flatMap(({ service, endedAt }) => (service && endedAt === null ? [service] : []));
  if (down.length > 1)
    return `${formatList(down.map(({ id }) => id))} are down${reasonText(down.map(({ reason }) => reason))}`;
  const own = new Set([
    ...troubles.flatMap(({ service }) => service?.id ?? []),
    ...failoversOf(incident, facts).map(({ group }) => groupServiceId(incident, group)),
  ]);
  const outages = outagesOf(incident, facts).filter(({ service }) => own.has(service));
  const isHarming = incident.troubles.some(({ service, endedAt }) => service && endedAt === null);
  if (down.length === 1 || (isHarming && outages.length === 0)) return mainProblem(incident)?.text ?? "";
  const loss = firstLoss(incident, facts);
  const laterAt = (loss?.beganAt ?? Number.POSITIVE_INFINITY) + survivedMs;
  const first = outages.filter(({ beganAt }) => beganAt <= laterAt);
  const failovers = facts.failovers.filter(({ startedAt, from }) => startedAt <= laterAt || from === null);
  const main =
    failoverText(incident, { ...facts, failovers }, first) ??
    pastOutageText(first, facts.now) ??
    (loss ?? mainProblem(incident))?.text ??
    "";
  const later = pastOutageText(
    outages.filter(({ beganAt }) => beganAt > laterAt),
    facts.now,
  );
  return later === null ? main : `${main} Later, ${later}`;
}

/** A service that lasts this long after the loss of a machine has survived it. */
const survivedMs = 5_000;

/** The loss of a host, if the incident began with it, or the first loss of a node whose groups have failed over. */
function firstLoss(incident: Incident, facts: IncidentFacts): IncidentProblem | undefined {
  const [host] = lostHosts(incident);
  if (host) return host.beganAt <= incident.beganAt + survivedMs ? host : undefined;
  const [failover] = failoversOf(incident, facts);
  return lostMembers(incident).find(({ concerns }) => concerns === failover?.from);
}

/** Null unless the loss of one node explains the longest downtime. */
function failoverText(incident: Incident, facts: IncidentFacts, outages: readonly Outage[]): string | null {
  const [longest] = downtimesOf(outages, facts.now);
  if (!longest) return null;
  const failovers = failoversOf(incident, facts).filter(({ cause }) => cause !== "resource-failed");
  const main = failovers.findLast(({ group }) => groupServiceId(incident, group) === longest.service);
  if (!main?.from || longest.count > 1) return null;
  const { from, to } = main;
  const groups = [
    ...new Set(failovers.filter((one) => one.to === to).map(({ group }) => groupServiceId(incident, group))),
  ].sort(compareNames);
  const isWithoutStandby = incident.troubles.some(
    ({ code, key, endedAt }) => code === "not-protected" && endedAt === null && key.includes(` ${from} is `),
  );
  const verb = isWithoutStandby ? `now ${groups.length === 1 ? "runs" : "run"} on` : "failed over to";
  const standby = isWithoutStandby ? ` No node can take over until ${from} is back.` : "";
  const witness = outages.map((outage) => lostWitness(incident, outage)).find(Boolean);
  const failed = witness === undefined ? from : `${from} and the witness ${witness}`;
  return `${failed} failed. ${formatList(groups)} ${verb} ${to} (${duration(longest.totalMs)} interruption).${standby}`;
}

function pastOutageText(outages: readonly Outage[], now: number): string | null {
  const downtimes = downtimesOf(outages, now);
  const [longest] = downtimes;
  if (!longest) return null;
  const time = duration(longest.totalMs);
  const isExact = downtimes.every(({ totalMs }) => duration(totalMs) === time);
  const subject = `${formatList(downtimes.map(({ service }) => service))} ${downtimes.length === 1 ? "was" : "were"}`;
  return `${subject} down for ${isExact ? "" : "up to "}${time}${reasonText(downtimes.map(({ reason }) => reason))}`;
}

/** Ends a sentence about several services, with their reason if they share it. */
function reasonText(reasons: readonly string[]): string {
  const [reason = "", ...others] = new Set(reasons);
  return reason === "" || others.length > 0 ? "." : `: ${reason.replace(/\.$/, "")}.`;
}

const kindLabels: Record<Place["kind"], string> = {
  wall: "The wall",
  audit: "The audit log",
  wlbs: "WLBS cluster",
  mscs: "Pair",
  node: "Node",
  controller: "Controller",
};

/** A fleet has only one wall and one audit log, so their names are not shown. */
export const isNameless = (kind: Place["kind"]): boolean => kind === "wall" || kind === "audit";

export function placeText({ place: { kind, name } }: { place: Place }): string {
  return isNameless(kind) ? kindLabels[kind] : `${kindLabels[kind]} ${name}`;
}
