/** Merges an incident's problems, audit events, notifications and notes into one timeline. */

import type { AuditEvent } from "../audit/index.ts";
import { duration } from "../format/format.ts";
import { isOutage } from "./outages.ts";
import type { Incident, IncidentProblem } from "./types.ts";
import { withoutNumbers, wordingsOf } from "./wordings.ts";

export type TimelineStep<Deed, Notice> =
  | { at: number; what: "began"; trouble: IncidentProblem }
  | { at: number; what: "ended"; trouble: IncidentProblem }
  | { at: number; what: "done"; deed: Deed }
  | { at: number; what: "told"; notice: Notice }
  | { at: number; what: "response"; text: string };

export function timelineOf<Deed extends AuditEvent, Notice extends { at: number }>(
  { troubles, acknowledged, notes = [] }: Pick<Incident, "troubles" | "acknowledged" | "notes">,
  deeds: readonly Deed[],
  notices: readonly Notice[],
): TimelineStep<Deed, Notice>[] {
  const response = (at: number, text: string) => ({ at, what: "response" as const, text });
  const steps: TimelineStep<Deed, Notice>[] = [
    ...troubles.flatMap(changesOf),
    ...oncePerOperation(deeds).map((deed) => ({ at: deed.at, what: "done" as const, deed })),
    ...notices.map((notice) => ({ at: notice.at, what: "told" as const, notice })),
    ...troubles.flatMap((problem, _, all) =>
      problem.endedAt === null || becameOutage(problem, all)
        ? []
        : [{ at: problem.endedAt, what: "ended" as const, trouble: problem }],
    ),
    ...(acknowledged ? [response(acknowledged.at, `${acknowledged.by} acknowledged the incident.`)] : []),
    ...notes.map(({ at, by, text }) => response(at, `${by} added a note: ${text}`)),
  ];
  return steps.toSorted((a, b) => a.at - b.at);
}

/** An outage that replaces a lesser problem does not resolve it. */
function becameOutage(problem: IncidentProblem, all: readonly IncidentProblem[]): boolean {
  const { key, endedAt } = problem;
  return (
    !isOutage(problem) &&
    all.some((next) => next.key === key && isOutage(next) && next.wordings?.[0]?.at === endedAt)
  );
}

/** Only the last change has the fix, because the earlier ones are over. Words and evidence are not repeated while a problem lasts. */
function changesOf(
  problem: IncidentProblem,
): { at: number; what: "began" | "ended"; trouble: IncidentProblem }[] {
  const shown = new Set<string>();
  return wordingsOf(problem).flatMap(({ at, endedAt, ...words }, index, all) => {
    const trouble = { ...problem, ...words, endedAt: endedAt ?? all[index + 1]?.at ?? problem.endedAt };
    const line = `${words.severity} ${withoutNumbers(words.text)}`;
    const evidence = words.evidence.filter((one) => !shown.has(one));
    const isNews = !shown.has(line) || evidence.length > 0 || trouble.endedAt === null;
    for (const one of [line, ...evidence]) shown.add(one);
    if (endedAt !== undefined) shown.clear();
    return [
      ...(isNews ? [{ at, what: "began" as const, trouble: { ...trouble, evidence } }] : []),
      ...(endedAt === undefined ? [] : [{ at: endedAt, what: "ended" as const, trouble }]),
    ];
  });
}

/** An operation on a pair is audited when it begins and when it ends. Its result replaces its start. */
function oncePerOperation<Deed extends AuditEvent>(deeds: readonly Deed[]): Deed[] {
  const ended = new Set(deeds.flatMap(({ detail }) => (detail["phase"] === "end" ? [detail["id"]] : [])));
  return deeds.filter(({ detail }) => detail["phase"] !== "begin" || !ended.has(detail["id"]));
}

/** A problem of a service has no duration of its own, because the incident's summary has the one from the history. */
export function resolvedText({ service, beganAt, endedAt }: IncidentProblem): string {
  return service || endedAt === null ? "Resolved" : `Resolved after ${duration(endedAt - beganAt)}`;
}
