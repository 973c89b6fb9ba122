/** Writes the text of a notification: the summary, the problems, their fixes, the time and a link. */

import { howToFix } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import {
  type Incident,
  isNameless,
  mainProblem,
  placeText,
  resolvedText,
  rootCauseOf,
  summaryLines,
  titleOf,
} from "../incidents/index.ts";
import { type NotificationKind, severityOf } from "./notifications.ts";

export interface IncidentUpdate {
  what: NotificationKind;
  incident: Incident;
  /** The incident's page in the console; null if the console's address is not configured. */
  url: string | null;
  /** How many notifications of this kind the contact point already has about this incident. */
  earlier?: number;
}

/** Identifies a notification within its incident. It is the same in every attempt. */
export function notificationId({ what, earlier = 0 }: Pick<IncidentUpdate, "what" | "earlier">): string {
  return earlier === 0 ? what : `${what}-${earlier + 1}`;
}

/** All fields are plain text, and may quote output from nodes. */
export interface Message {
  state: "error" | "warn" | "over";
  /** A single line. */
  title: string;
  paragraphs: string[];
  /** The place and the time. */
  facts: string[];
  url: string | null;
}

const labels = { error: "Error", warn: "Warning", over: "Resolved" };

export function messageOf({ what, incident, url }: IncidentUpdate): Message {
  const { beganAt, endedAt } = incident;
  const state = endedAt === null ? severityOf(incident) : "over";
  const main = mainProblem(incident);
  const text = titleOf(incident);
  const place = isNameless(incident.place.kind) ? placeText(incident).toLowerCase() : incident.place.name;
  const facts = [
    placeText(incident),
    endedAt === null
      ? `Since ${timeText(beganAt)}`
      : `From ${timeText(beganAt)} to ${timeText(endedAt)} (open for ${duration(endedAt - beganAt)})`,
  ];
  if (what === "test")
    return { state, title: "Test message from Bulkhead", paragraphs: [text], facts: [], url };
  const label = what === "restored" ? "Service restored" : labels[state];
  const isRecovery = what === "end" || what === "restored";
  const summary = isRecovery && incident.summary ? summaryLines(incident.summary) : [];
  const open = incident.troubles.filter((trouble) => trouble.endedAt === null);
  const problems = [main, ...incident.troubles.filter((trouble) => trouble !== main)];
  return {
    state,
    title: textThatFits(oneLine(`${label} in ${place}: ${text}`), ({ length }) => length <= 200),
    paragraphs: [
      ...(summary.length > 0
        ? [summary.map(([term, value]) => `${term}: ${oneLine(value)}`).join("\n")]
        : []),
      ...problems.flatMap((trouble) => (trouble ? [problemText(trouble, open)] : [])),
    ],
    facts,
    url,
  };
}

function problemText(problem: Incident["troubles"][number], open: Incident["troubles"]): string {
  const { text: raw, cure, endedAt } = problem;
  const text = oneLine(raw);
  if (endedAt !== null) return `${resolvedText(problem)}: ${text}`;
  return cure === null || rootCauseOf(problem, open) ? text : `${text}\n${howToFix} ${oneLine(cure)}`;
}

/** Formats the message as plain text, for email. */
export function messageText({ paragraphs, facts, url }: Message): string {
  return [...paragraphs, facts.join("\n"), url ?? ""].filter((part) => part !== "").join("\n\n");
}

/** Removes line breaks and control characters, so that quoted text cannot pose as another part of the message. */
function oneLine(text: string): string {
  return text.replace(/[\p{Cc}\s]+/gu, " ").trim();
}

/** Shortens a message to fit a receiver's size limit. The first paragraph is kept, and a final paragraph counts the omitted ones. */
export function messageThatFits(message: Message, fits: (part: Message) => boolean): Message {
  if (fits(message)) return message;
  const [main = "", ...others] = message.paragraphs;
  const part = (first: string, kept: number): Message => {
    const left = others.length - kept;
    const note =
      left === 0 ? [] : [`${left} more ${left === 1 ? "problem is" : "problems are"} listed in Bulkhead.`];
    return { ...message, paragraphs: [first, ...others.slice(0, kept), ...note] };
  };
  const first = textThatFits(main, (text) => fits(part(text, 0)));
  return part(
    first,
    largest(others.length, (kept) => fits(part(first, kept))),
  );
}

/** Truncates the text without splitting a surrogate pair, and appends an ellipsis. */
export function textThatFits(text: string, fits: (part: string) => boolean): string {
  if (fits(text)) return text;
  const cut = (length: number) => `${text.slice(0, length).replace(/[\uD800-\uDBFF]$/, "")}…`;
  return cut(largest(text.length, (length) => fits(cut(length))));
}

/** Binary search from 0 to `max`; 0 if nothing fits. */
function largest(max: number, fits: (count: number) => boolean): number {
  let [low, high] = [0, max];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (fits(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}

const timeForm: Intl.DateTimeFormatOptions = {
  year: "numeric",
  month: "2-digit",
  day: "2-digit",
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  timeZoneName: "short",
};

/** The controller's local time with its zone, for example "2026-12-22 02:13:05 CET". */
function timeText(at: number): string {
  return new Date(at).toLocaleString("sv-SE", timeForm);
}
