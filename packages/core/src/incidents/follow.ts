/**
 * Makes incidents of what is wrong from moment to moment. What goes wrong in one place soon after something else there belongs to the same
 * incident; what comes later is one of its own, also while the first still lasts (a pair that was built without a witness).
 */
import { type Incident, type PastTrouble, type Trouble, troublesMax } from "./types.ts";

/** It ends only then: what comes and goes is one, and a node that comes back needs a moment to join. */
export const calmMs = 30_000;
/** So long after its last change an incident takes more. */
export const joinMs = 600_000;

export interface Step {
  /** Those that last. */
  open: Incident[];
  /** What is to be kept of this step: `more` came to an incident that was there, or became an error. */
  news: { what: "begin" | "more" | "end"; incident: Incident; troubles: PastTrouble[] }[];
}

export function followIncidents(open: readonly Incident[], troubles: readonly Trouble[], now: number): Step {
  const step: Step = { open: [], news: [] };
  const byIncident = new Map<Incident, Trouble[]>(open.map((incident) => [incident, []]));
  const byPlace = new Map<string, Trouble[]>();
  for (const trouble of troubles) {
    const home = homeOf(trouble, open, now);
    if (home) byIncident.get(home)?.push(trouble);
    else byPlace.set(placeKey(trouble), [...(byPlace.get(placeKey(trouble)) ?? []), trouble]);
  }
  for (const [incident, present] of byIncident) goOn(step, incident, { present, now });
  for (const present of byPlace.values()) begin(step, present, now);
  return step;
}

function placeKey({ place }: Pick<Trouble, "place">): string {
  return `${place.kind} ${place.name}`;
}

/** The incident that tells of it already, else one that takes it. */
function homeOf(trouble: Trouble, open: readonly Incident[], now: number): Incident | undefined {
  const here = open.filter((incident) => placeKey(incident) === placeKey(trouble));
  const isSame = ({ key }: PastTrouble) => key === trouble.key;
  const isRecent = (at: number) => now - at < joinMs;
  return (
    here.find(({ troubles }) => troubles.some((old) => isSame(old) && isRecent(old.endedAt ?? now))) ??
    here.find(
      (incident) =>
        incident.troubles.length < troublesMax &&
        !incident.troubles.some(isSame) &&
        isRecent(lastChange(incident)),
    )
  );
}

function lastChange({ troubles }: Incident): number {
  return Math.max(...troubles.map(({ beganAt, endedAt }) => endedAt ?? beganAt));
}

function begin(step: Step, present: readonly Trouble[], now: number): void {
  const [first] = present;
  if (!first) return;
  const { place } = first;
  const troubles = inOrder(present.slice(0, troublesMax).map(recorded));
  const beganAt = Math.min(...troubles.map((trouble) => trouble.beganAt));
  const incident = { id: `${place.kind}-${place.name}-${now}`, place, beganAt, endedAt: null, troubles };
  step.open.push(incident);
  step.news.push({ what: "begin", incident, troubles });
}

function goOn(
  step: Step,
  before: Incident,
  { present, now }: { present: readonly Trouble[]; now: number },
): void {
  const byKey = new Map(present.map((trouble) => [trouble.key, trouble]));
  // What comes back after a calm may have another cause, so it gets an entry of its own while there is room.
  const room = troublesMax - before.troubles.length;
  const latest = new Map(before.troubles.map((trouble) => [trouble.key, trouble]));
  const lasting = [...latest.values()].filter(({ endedAt }) => room === 0 || now - (endedAt ?? now) < calmMs);
  const known = new Set(lasting.map(({ key }) => key));
  const more = present
    .filter(({ key }) => !known.has(key))
    .slice(0, room)
    .map((trouble) =>
      recorded({ ...trouble, since: Math.max(trouble.since, latest.get(trouble.key)?.endedAt ?? 0) }),
    );
  const kept = before.troubles.map((old) =>
    lasting.includes(old) ? renewed(old, byKey.get(old.key), now) : old,
  );
  const incident: Incident = {
    ...before,
    place: present[0]?.place ?? before.place,
    troubles: inOrder([...kept, ...more]),
  };
  const endedAt = Math.max(...incident.troubles.map((trouble) => trouble.endedAt ?? now));
  if (present.length === 0 && now - endedAt >= calmMs) {
    const ended = { ...incident, endedAt };
    step.news.push({ what: "end", incident: ended, troubles: ended.troubles });
    return;
  }
  step.open.push(incident);
  const graver = kept.filter(({ severity }, index) => severity !== before.troubles[index]?.severity);
  const news = [...graver, ...more];
  if (news.length > 0) step.news.push({ what: "more", incident, troubles: news });
}

/** One may be seen later than another that began after it. */
function inOrder(troubles: readonly PastTrouble[]): PastTrouble[] {
  return troubles.toSorted((a, b) => a.beganAt - b.beganAt);
}

function recorded({ place: _place, since: beganAt, ...trouble }: Trouble): PastTrouble {
  return { ...trouble, beganAt, endedAt: null };
}

/** The last words stay: they say how long it was, and what came of it. */
function renewed(old: PastTrouble, present: Trouble | undefined, now: number): PastTrouble {
  if (!present) return { ...old, endedAt: old.endedAt ?? now };
  const { text, cure, evidence } = present;
  const severity = old.severity === "error" ? old.severity : present.severity;
  return {
    ...old,
    severity,
    text,
    cure,
    evidence: evidence.length > 0 ? evidence : old.evidence,
    endedAt: null,
  };
}
