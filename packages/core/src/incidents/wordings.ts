/** Keeps what a problem said at each time, because its latest message can name a cause that came later. */
import { isSameJson } from "../fleet/index.ts";
import { type IncidentProblem, type Wording, wordingsPerProblemMax } from "./types.ts";

export const wordingOf = ({ code, severity, text, evidence }: IncidentProblem, at: number): Wording => ({
  at,
  ...(code && { code }),
  severity,
  text,
  evidence,
});

export function wordingsOf(problem: IncidentProblem): Wording[] {
  return problem.wordings ?? [wordingOf(problem, problem.beganAt)];
}

/** Durations and counts change every second. A number in a name, as in db-1, is kept. */
export const withoutNumbers = (text: string): string =>
  text.replace(/(?<![\w.-])\d[\d.,]*( (ms|s|min|h|d)\b)?/g, "").replace(/ +/g, " ");

export function withWordings(latest: IncidentProblem, old: IncidentProblem, now: number): IncidentProblem {
  const before = wordingsOf(old);
  const last = before.at(-1) ?? wordingOf(old, old.beganAt);
  const next = wordingOf(latest, now);
  if (!old.wordings && old.endedAt === null && isSameJson({ ...last, at: now }, next)) return latest;
  const isChanged =
    old.endedAt !== null ||
    next.severity !== last.severity ||
    withoutNumbers(next.text) !== withoutNumbers(last.text) ||
    (last.evidence.length === 0 && next.evidence.length > 0);
  if (!isChanged || before.length >= wordingsPerProblemMax) return { ...latest, wordings: before };
  const ended = old.endedAt === null ? last : { ...last, endedAt: old.endedAt };
  return { ...latest, wordings: [...before.slice(0, -1), ended, next] };
}
