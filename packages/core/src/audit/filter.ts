/**
 * What one may ask the audit log: the one list of questions, from which the command line, HTTP and the console are made. Who has which
 * address is looked up where the answers are found.
 */
import { type TimeSpan, timeForms, timeSpan } from "./time-span.ts";
import { type AuditOutcome, auditOutcomes } from "./types.ts";

/** Everything that is given must fit. */
export interface AuditFilter {
  /** Not earlier and not later than; epoch milliseconds. */
  from?: number | undefined;
  until?: number | undefined;
  /** Name, e-mail address or ID of who did it. In names `*` stands for any characters; case never matters. */
  person?: string | undefined;
  /** Name or IP address of what it was done to. */
  object?: string | undefined;
  /** A whole action, or one side of its full stop: `wlbs`, `drainstop`. */
  action?: string | undefined;
  outcome?: AuditOutcome | undefined;
  /** Part of the event as it is stored. */
  text?: string | undefined;
}

type Question = keyof AuditFilter | "on";

/** By their names in options and addresses; in the order in which one asks. */
export const auditQuestions: Record<Question, { value: string; help: string }> = {
  on: { value: "day", help: `only what happened on this day: ${timeForms}` },
  from: { value: "time", help: "not earlier than this" },
  until: { value: "time", help: "not later than this" },
  person: { value: "name", help: "who did it: name, e-mail address or ID; * stands for any characters" },
  object: { value: "name", help: "what it was done to: name or IP address; * stands for any characters" },
  action: { value: "action", help: "the action, such as wlbs.drainstop, or a part: wlbs, drainstop" },
  outcome: { value: "outcome", help: auditOutcomes.join(", ") },
  text: { value: "text", help: "part of the event's text" },
};

const questions = Object.keys(auditQuestions) as Question[];
const longest = 200;

/** Reads what was typed; other names are left alone. `now`: what "yesterday" counts from. */
export function readAuditFilter(
  given: Readonly<Record<string, unknown>>,
  now: number,
): { filter: AuditFilter } | { problem: string } {
  const filter: AuditFilter = {};
  for (const question of questions) {
    const value = given[question];
    if (value === undefined || value === "") continue;
    const problem =
      typeof value !== "string"
        ? `Give ${question} once`
        : takeAnswer(filter, { question, text: value, now });
    if (problem) return { problem };
  }
  if ((filter.from ?? 0) > (filter.until ?? Infinity))
    return { problem: `This time ends before it begins: ${auditFilterText(filter)}` };
  return { filter };
}

function takeAnswer(
  filter: AuditFilter,
  { question, text, now }: { question: Question; text: string; now: number },
): string | null {
  if (text.length > longest) return `"${question}" takes at most ${longest} characters`;
  switch (question) {
    case "on":
    case "from":
    case "until": {
      const span = timeSpan(text, now);
      if (!span || (question === "on" && span.from === span.until))
        return `"${text}" is not a time. Write it like this: ${timeForms}`;
      takeSpan(filter, question, span);
      return null;
    }
    case "outcome": {
      const outcome = auditOutcomes.find((each) => each === text.toLowerCase());
      if (outcome) filter.outcome = outcome;
      return outcome ? null : `"${text}" is not an outcome. There are ${auditOutcomes.join(", ")}`;
    }
    default:
      filter[question] = text.trim();
      return null;
  }
}

function takeSpan(filter: AuditFilter, question: "on" | "from" | "until", { from, until }: TimeSpan): void {
  if (question !== "until") filter.from = Math.max(from, filter.from ?? 0);
  if (question !== "from") filter.until = Math.min(until, filter.until ?? Infinity);
}

/** As it stands in an address; `readAuditFilter` takes it back. */
export function auditFilterQuery({ from, until, ...words }: AuditFilter): Record<string, string> {
  const isoTime = (at: number | undefined) => (at === undefined ? "" : new Date(at).toISOString());
  const query: Record<string, string> = {};
  for (const [name, answer] of Object.entries({ from: isoTime(from), until: isoTime(until), ...words }))
    if (answer) query[name] = answer;
  return query;
}

/** For people: `person ann, object web-2, from 2026-12-15T00:00:00.000Z`. */
export function auditFilterText(filter: AuditFilter): string {
  return Object.entries(auditFilterQuery(filter))
    .map(([name, value]) => `${name} ${value}`)
    .join(", ");
}
