/**
 * Groups problems into incidents. Problems that occur in one place in quick succession belong to one incident. A later problem opens a new
 * incident even if the first is still open, so that a standing problem, such as a missing witness, does not hide new failures.
 */
import { placeId } from "../problems/index.ts";
import { isOutage } from "./outages.ts";
import { type Incident, type IncidentProblem, type PlacedAlert, problemsPerIncidentMax } from "./types.ts";
import { withWordings, wordingOf } from "./wordings.ts";

/** An incident closes after this long without problems, so that a flapping node is one incident. */
export const closeAfterMs = 30_000;
/** An incident accepts new problems for this long after its last change. */
export const joinMs = 600_000;

export interface Step {
  /** The incidents that are open after this step. */
  open: Incident[];
  /**
   * The changes to store. `more` means that an open incident gained a problem, that one of its warnings became an error, or that a service
   * went down again. `restored` means that its services are back, but other problems remain.
   */
  changes: { what: "begin" | "more" | "restored" | "end"; incident: Incident; problems: IncidentProblem[] }[];
}

export function followIncidents(
  open: readonly Incident[],
  alerts: readonly PlacedAlert[],
  now: number,
): Step {
  const step: Step = { open: [], changes: [] };
  const byIncident = new Map<Incident, PlacedAlert[]>(open.map((incident) => [incident, []]));
  const byPlace = new Map<string, PlacedAlert[]>();
  const openByPlace = Map.groupBy(open, ({ place }) => placeId(place));
  for (const alert of alerts) {
    const place = placeId(alert.place);
    const incident = incidentFor(alert, openByPlace.get(place) ?? [], now);
    if (incident) byIncident.get(incident)?.push(alert);
    else byPlace.set(place, [...(byPlace.get(place) ?? []), alert]);
  }
  for (const [incident, current] of byIncident) update(step, incident, { current, now });
  for (const current of byPlace.values()) begin(step, current, now);
  return step;
}

/** Prefers the incident that already has this problem, then any that still accepts new ones. */
function incidentFor(alert: PlacedAlert, here: readonly Incident[], now: number): Incident | undefined {
  const isSame = ({ key }: IncidentProblem) => key === alert.key;
  const isRecent = (at: number) => now - at < joinMs;
  return (
    here.find(({ troubles }) => troubles.some((old) => isSame(old) && isRecent(old.endedAt ?? now))) ??
    here.find(
      (incident) =>
        incident.troubles.length < problemsPerIncidentMax &&
        !incident.troubles.some(isSame) &&
        isRecent(lastChange(incident)),
    )
  );
}

function lastChange({ troubles }: Incident): number {
  return Math.max(...troubles.map(({ beganAt, endedAt }) => endedAt ?? beganAt));
}

function begin(step: Step, current: readonly PlacedAlert[], now: number): void {
  const [first] = current;
  if (!first) return;
  const { place } = first;
  const problems = oldestFirst(current.slice(0, problemsPerIncidentMax).map(recorded));
  const beganAt = Math.min(...problems.map((problem) => problem.beganAt));
  const id = `${place.kind}-${place.name}-${now}`;
  const incident = { id, place, beganAt, endedAt: null, troubles: problems };
  step.open.push(incident);
  step.changes.push({ what: "begin", incident, problems });
}

function update(
  step: Step,
  before: Incident,
  { current, now }: { current: readonly PlacedAlert[]; now: number },
): void {
  const byKey = new Map(current.map((alert) => [alert.key, alert]));
  // A problem that returns after a quiet period may have a different cause, so it gets a new entry if there is room.
  const room = problemsPerIncidentMax - before.troubles.length;
  const latest = new Map(before.troubles.map((problem) => [problem.key, problem]));
  // So does one that becomes an outage or stops being one, so that an outage's entry covers only the outage.
  const successorOf = (old: IncidentProblem): PlacedAlert | undefined => {
    const alert = byKey.get(old.key);
    return alert && (room === 0 || isOutage(alert) === isOutage(old)) ? alert : undefined;
  };
  const active = [...latest.values()].filter(
    (old) =>
      room === 0 || (now - (old.endedAt ?? now) < closeAfterMs && successorOf(old) === byKey.get(old.key)),
  );
  const known = new Set(active.map(({ key }) => key));
  const added = current
    .filter(({ key }) => !known.has(key))
    .slice(0, room)
    .map((alert) => {
      const old = latest.get(alert.key);
      const since = old ? Math.max(alert.since, old.endedAt ?? old.beganAt) : alert.since;
      const problem = recorded({ ...alert, since });
      // Its start can be backdated, but the timeline must have its words after those that they replace.
      return old?.endedAt === null ? { ...problem, wordings: [wordingOf(problem, now)] } : problem;
    });
  // Version 0.2 could store several open entries with one key. All of them must end, or the incident would never close.
  const kept = before.troubles.map((old) =>
    active.includes(old) || old.endedAt === null ? refreshed(old, successorOf(old), now) : old,
  );
  const incident: Incident = {
    ...before,
    place: current[0]?.place ?? before.place,
    troubles: oldestFirst([...kept, ...added]),
  };
  const endedAt = Math.max(...incident.troubles.map((problem) => problem.endedAt ?? now));
  if (current.length === 0 && now - endedAt >= closeAfterMs) {
    const ended = { ...incident, endedAt };
    step.changes.push({ what: "end", incident: ended, problems: ended.troubles });
    return;
  }
  const problems = [...kept.filter((problem, index) => isWorse(problem, before.troubles[index])), ...added];
  step.open.push(incident);
  if (problems.length > 0) step.changes.push({ what: "more", incident, problems });
}

function isWorse(problem: IncidentProblem, old: IncidentProblem | undefined): boolean {
  const isDownAgain =
    isOutage(problem) && problem.endedAt === null && !(old?.endedAt === null && isOutage(old));
  return isDownAgain || problem.severity !== old?.severity;
}

/** Problems are not always detected in the order in which they began. */
function oldestFirst(problems: readonly IncidentProblem[]): IncidentProblem[] {
  return problems.toSorted((a, b) => a.beganAt - b.beganAt);
}

function recorded(alert: PlacedAlert): IncidentProblem {
  const { code, key, severity, message, fix, evidence, since, service, subject, concerns, rootCause } = alert;
  const about = {
    ...(rootCause !== undefined && { rootCause }),
    ...(service && { service }),
    ...(subject?.kind === "node" && { node: subject.name }),
    ...(concerns !== undefined && { concerns }),
  };
  return { code, key, ...about, severity, text: message, cure: fix, evidence, beganAt: since, endedAt: null };
}

/** An entry keeps its start, its worst severity and, once the problem is gone, its last message. */
function refreshed(old: IncidentProblem, current: PlacedAlert | undefined, now: number): IncidentProblem {
  if (!current) return { ...old, endedAt: old.endedAt ?? now };
  const latest = {
    ...(old.concerns !== undefined && { concerns: old.concerns }),
    ...recorded(current),
    beganAt: old.beganAt,
    severity: old.severity === "error" ? old.severity : current.severity,
    evidence: current.evidence.length > 0 ? current.evidence : old.evidence,
  };
  return withWordings(latest, old, now);
}
