/** Writes an incident's summary: which services were down and for how long, why, what Bulkhead did, and what is left to do. */
import type { AuditEvent } from "../audit/index.ts";
import { compareNames, formatList } from "../fleet/index.ts";
import { duration, shortHash } from "../format/format.ts";
import type { FailoverRecord } from "../mscs/index.ts";
import type { Problem, ProblemCode } from "../problems/index.ts";
import { mainProblem, rootCauseOf } from "./headline.ts";
import { lostHosts, overlaps, quorumReason } from "./losses.ts";
import {
  downtimesOf,
  failedPeriods,
  failoverDuring,
  failoversOf,
  groupServiceId,
  type IncidentFacts,
  isOutage,
  outagesOf,
} from "./outages.ts";
import type { Incident, IncidentProblem, IncidentSummary, Outage } from "./types.ts";

export interface SummaryFacts extends IncidentFacts {
  /** The incident's audit events, oldest first. */
  events: readonly AuditEvent[];
  /** The current problems of its place, including notes. */
  problems: readonly Problem[];
}

/** Each part lists at most this many sentences. The timeline has the rest. */
const sentencesMax = 5;
/** A shorter gap in a service's history is not worth mentioning. */
const unknownMinMs = 2_000;

/** States that an admin chose, and that last until an admin ends them. */
const leftByAdmins: readonly ProblemCode[] = [
  "service-off",
  "host-stopped",
  "host-suspended",
  "rule-disabled",
  "worker-disabled",
  "node-paused",
  "group-stopped",
];

export function summarize(incident: Incident, facts: SummaryFacts): IncidentSummary {
  const outages = outagesOf(incident, facts);
  const failovers = failoversOf(incident, facts);
  return {
    impact: impactText(incident, outages, facts),
    cause: paragraph(causes(incident, outages, failovers), "Unknown."),
    actions: paragraph(actions(incident, failovers, facts), "No automatic action."),
    remaining: paragraph(remaining(incident, failovers, facts), "Nothing."),
    outages,
  };
}

/** The summary as labeled lines, in reading order. */
export function summaryLines({ impact, cause, actions, remaining }: IncidentSummary): [string, string][] {
  return [
    ["Impact", impact],
    ["Cause", cause],
    ["What Bulkhead did", actions],
    ["Left to do", remaining],
  ];
}

function impactText(incident: Incident, outages: readonly Outage[], facts: SummaryFacts): string {
  const { periods, now } = facts;
  const down = downtimesOf(outages, now).map(({ service, totalMs, count, isOngoing }) => {
    const time = `${duration(totalMs)}${count > 1 ? ` in ${count} outages` : ""}`;
    return isOngoing ? `${service} is down (${time} so far)` : `${service} was down for ${time}`;
  });
  const partial = downtimesOf(failedPeriods(incident, facts, "partial"), now).map(
    ({ service, totalMs, isOngoing }) => {
      const time = duration(totalMs);
      return `Some clients of ${service} ${isOngoing ? `fail (${time} so far)` : `failed for ${time}`}`;
    },
  );
  const harm = [...down, ...partial];
  const gaps = downtimesOf(periods?.filter(({ state }) => state === "unknown") ?? [], now).filter(
    ({ totalMs }) => totalMs >= unknownMinMs,
  );
  const [longest] = gaps;
  const names = formatList(gaps.map(({ service }) => service));
  const unknown = longest
    ? ` The state of ${names} was unknown for ${gaps.length > 1 ? "up to " : ""}${duration(longest.totalMs)}.`
    : "";
  if (periods === null) return paragraph(harm, "Unknown: there is no service history for this incident.");
  const none = incident.endedAt === null ? "No service has gone down." : "No service went down.";
  return `${paragraph(harm, longest ? "No outage was seen." : none)}${unknown}`;
}

function causes(
  incident: Incident,
  outages: readonly Outage[],
  failovers: readonly FailoverRecord[],
): string[] {
  if (outages.length === 0) return [mainProblem(incident)?.text ?? ""];
  // A failover knows more than the service did when it went down.
  const explained = (outage: Outage) =>
    failoverDuring(
      outage,
      failovers.filter(({ group }) => groupServiceId(incident, group) === outage.service),
    )?.detail;
  // A recovery leads with its own cause.
  return outages
    .toSorted((a, b) => b.beganAt - a.beganAt)
    .map((outage) => quorumReason(incident, outage) ?? explained(outage) ?? outage.reason);
}

function actions(
  incident: Incident,
  failovers: readonly FailoverRecord[],
  { events, periods }: SummaryFacts,
): string[] {
  const routes = new Map<string, string[]>();
  for (const { group, from, to } of failovers) {
    const route = `${from === null ? "" : `from ${from} `}to ${to}`;
    routes.set(route, [...(routes.get(route) ?? []), groupServiceId(incident, group)]);
  }
  // If clients failed all the while, the other hosts did not take them.
  const wereServed = (problem: IncidentProblem): boolean =>
    !incident.troubles.some((one) => one.service && overlaps(one, problem)) ||
    (periods ?? []).some((one) => one.state === "degraded" && overlaps(one, problem));
  const hostsOf = (problems: readonly IncidentProblem[]): string[] => [
    ...new Set(problems.filter(wereServed).flatMap(({ node }) => node ?? [])),
  ];
  const lost = hostsOf(lostHosts(incident));
  const failing = hostsOf(incident.troubles.filter(({ code }) => code === "probe-fails"));
  return [
    ...[...routes].map(
      ([route, groups]) => `Moved ${formatList([...new Set(groups)].sort(compareNames))} ${route}`,
    ),
    ...restarts(incident, events),
    ...(lost.length > 0 ? [`Moved the clients of ${formatList(lost)} to the other hosts`] : []),
    ...(failing.length > 0
      ? [`Sent no new clients to ${formatList(failing)} while the health check failed`]
      : []),
    ...rolledBack(events).map((id) => `Started a rollback of deployment ${id}`),
  ];
}

/** Groups that recovered on their node before any user ran a command. */
function restarts(incident: Incident, events: readonly AuditEvent[]): string[] {
  const failed = new Set<string>();
  return events.flatMap(({ action, actor, object, outcome, detail }) => {
    if (actor.kind === "user" || actor.kind === "token") failed.clear();
    if (action !== "mscs.group-state") return [];
    const { state, owner } = (detail["to"] ?? {}) as { state?: string; owner?: string };
    if (outcome === "failed") failed.add(object.name);
    return state === "online" && failed.delete(object.name)
      ? [`Restarted ${groupServiceId(incident, object.name)} on ${owner}`]
      : [];
  });
}

function rolledBack(events: readonly AuditEvent[]): string[] {
  return events.flatMap(({ action, outcome, detail: { rollbackOf } }) =>
    action === "deployment.apply" && outcome === "done" && typeof rollbackOf === "string"
      ? [shortHash(rollbackOf)]
      : [],
  );
}

function remaining(incident: Incident, failovers: readonly FailoverRecord[], facts: SummaryFacts): string[] {
  const open = incident.troubles.filter(({ endedAt }) => endedAt === null);
  // An incident also closes when a maintenance window begins, with its problems unsolved.
  const standing = facts.problems.filter(
    ({ code, key, isPlanned }) =>
      leftByAdmins.includes(code) || (isPlanned && incident.troubles.some((one) => one.key === key)),
  );
  const failedNodes = failovers.flatMap(({ cause, from }) => (cause !== "resource-failed" && from) || []);
  return [
    ...[...open.filter(isOutage), ...open.filter((one) => !isOutage(one) && !rootCauseOf(one, open))].map(
      ({ text, cure }) => cure ?? text,
    ),
    ...standing.map(({ message, fix }) => `${message} ${fix ?? ""}`),
    ...failedNodes.map((node) => `Find out why ${node} failed`),
    ...rolledBack(facts.events).map(
      (id) => `Correct the change in deployment ${id} before you apply it again`,
    ),
  ];
}

/** Sentences keep their case, because many begin with a name. */
function paragraph(sentences: readonly string[], otherwise: string): string {
  const all = [...new Set(sentences.map((text) => text.trim().replace(/\.$/, "")))].filter(Boolean);
  if (all.length === 0) return otherwise;
  const more = all.length > sentencesMax ? [`(${all.length - sentencesMax} more in the timeline.)`] : [];
  return [...all.slice(0, sentencesMax).map((text) => `${text}.`), ...more].join(" ");
}
