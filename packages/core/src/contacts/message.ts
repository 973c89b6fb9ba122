/** An incident in words for people who are somewhere else: what is wrong, what to do, since when, where to read on. */
import { howToFix } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import { type Incident, isNameless, mainTrouble, placeText } from "../incidents/index.ts";
import { type NewsKind, severityOf } from "./news.ts";

export interface News {
  what: NewsKind;
  incident: Incident;
  /** Page of the incident in the console; null = nobody knows where the console is reached. */
  url: string | null;
}

/** All of it is plain text, also what somebody else has written. */
export interface Message {
  state: "error" | "warn" | "over";
  /** One line. */
  title: string;
  paragraphs: string[];
  /** Where, since when. */
  facts: string[];
  url: string | null;
}

export function messageOf({ what, incident, url }: News): Message {
  const { beganAt, endedAt } = incident;
  const state = endedAt === null ? severityOf(incident) : "over";
  const main = mainTrouble(incident);
  const text = main?.text ?? "";
  const place = isNameless(incident.place.kind) ? placeText(incident).toLowerCase() : incident.place.name;
  const facts = [
    placeText(incident),
    endedAt === null
      ? `Since ${timeText(beganAt)}`
      : `From ${timeText(beganAt)} to ${timeText(endedAt)}, ${duration(endedAt - beganAt)}`,
  ];
  if (what === "test")
    return { state, title: "Test message from Bulkhead", paragraphs: [text], facts: [], url };
  const words = { error: "Error", warn: "Warning", over: "Over" };
  return {
    state,
    title: shortened(oneLine(`${words[state]} in ${place}: ${text}`)),
    paragraphs: [main, ...incident.troubles.filter((trouble) => trouble !== main)].flatMap((trouble) =>
      trouble ? [troubleText(trouble)] : [],
    ),
    facts,
    url,
  };
}

function troubleText({ text: said, cure, beganAt, endedAt }: Incident["troubles"][number]): string {
  const text = oneLine(said);
  if (endedAt !== null) return `${text} Ended after ${duration(endedAt - beganAt)}.`;
  return cure === null ? text : `${text}\n${howToFix} ${oneLine(cure)}`;
}

/** For mails, and wherever there is nothing but text. */
export function messageText({ paragraphs, facts, url }: Message): string {
  return [...paragraphs, facts.join("\n"), url ?? ""].filter((part) => part !== "").join("\n\n");
}

/** Nobody's text looks like a part of the message that is ours. */
function oneLine(text: string): string {
  return text.replace(/[\p{Cc}\s]+/gu, " ").trim();
}

function shortened(line: string): string {
  return line.length > 200 ? `${line.slice(0, 199)}…` : line;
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

/** Local time of the controller, with its zone: "2026-12-22 02:13:05 CET". */
function timeText(at: number): string {
  return new Date(at).toLocaleString("sv-SE", timeForm);
}
