/** `bulkhead incidents`: lists incidents, shows one, acknowledges it or adds a note. */

import type { IncidentView } from "@bulkhead/api";
import { deliveredText, undeliveredText } from "@bulkhead/core/contacts";
import { howToFix } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import {
  eventText,
  type Incident,
  partsOf,
  placeText,
  resolvedText,
  summaryLines,
  type TimelineStep,
  timelineOf,
  titleOf,
} from "@bulkhead/core/incidents";
import type { Command } from "commander";
import { parseLimit } from "../option-values.ts";
import { printReport, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";

export function addIncidents(program: Command, session: Session): void {
  const command = program
    .command("incidents")
    .description("list incidents, newest first, or show one in full")
    .argument("[id]")
    .option("--limit <n>", "number of incidents to show, up to 500", parseLimit, 20)
    .action(async (id: string | undefined, options: { limit: number }) => {
      const { incidents } = session.api();
      if (id === undefined) return printReport(session.json(), await incidents.list.query(options), listText);
      printReport(session.json(), await incidents.get.query({ id }), timelineText);
    });
  command
    .command("ack")
    .alias("acknowledge")
    .description("show others that you are handling an incident")
    .argument("<id>")
    .action(async (id: string) => {
      printReport(session.json(), await session.api().incidents.acknowledge.mutate({ id }), acknowledgedText);
    });
  command
    .command("note")
    .description("add a note to the timeline of an incident")
    .argument("<id>")
    .argument("<text...>")
    .action(async (id: string, words: string[]) => {
      const incident = await session.api().incidents.addNote.mutate({ id, text: words.join(" ") });
      printReport(session.json(), incident, () => `Added the note to incident ${id}.`);
    });
}

function acknowledgedText({ acknowledged }: Incident): string {
  return acknowledged
    ? `Acknowledged by ${acknowledged.by} at ${timeText(acknowledged.at)}.`
    : "Not acknowledged.";
}

function listText(incidents: readonly Incident[]): string {
  if (incidents.length === 0) return "No incidents yet.";
  const rows = incidents.map((incident) => {
    const { id, place, beganAt, acknowledged } = incident;
    return [
      timeText(beganAt),
      durationText(incident),
      place.name,
      id,
      acknowledged?.by ?? "-",
      titleOf(incident),
    ];
  });
  return `${table(["started", "open for", "location", "id", "acknowledged", "summary"], rows)}\n\nFor details, run: bulkhead incidents ID`;
}

function timelineText({ incident, deeds, notices, untold }: IncidentView): string {
  const { beganAt, endedAt, summary, acknowledged } = incident;
  const end =
    endedAt === null
      ? "Still ongoing"
      : `Resolved at ${timeText(endedAt)} (open for ${durationText(incident)})`;
  const lines = summary ? summaryLines(summary) : [];
  const width = Math.max(...lines.map(([term]) => term.length)) + 2;
  return [
    titleOf(incident),
    "",
    ...lines.map(([term, text]) => `${`${term}:`.padEnd(width)}${text}`),
    "",
    `${placeText(incident)}: started at ${timeText(beganAt)}. ${end}.`,
    ...(acknowledged || endedAt === null ? [acknowledgedText(incident)] : []),
    ...partsOf(timelineOf(incident, deeds, notices)).flatMap(({ title, steps }) => [
      "",
      ...(title === null ? [] : [title]),
      ...steps.flatMap(stepLines),
    ]),
    ...untold.map((one) => `  ${undeliveredText(one)}`),
  ].join("\n");
}

type Step = TimelineStep<IncidentView["deeds"][number], IncidentView["notices"][number]>;

function stepLines(step: Step): string[] {
  const time = `  ${timeText(step.at)}  `;
  switch (step.what) {
    case "began":
      return [
        `${time}${step.trouble.text}`,
        ...step.trouble.evidence.map((line) => `${" ".repeat(time.length)}${line}`),
        ...(step.trouble.endedAt === null && step.trouble.cure
          ? [`${" ".repeat(time.length)}${howToFix} ${step.trouble.cure}`]
          : []),
      ];
    case "ended":
      return [`${time}${resolvedText(step.trouble)}: ${step.trouble.text}`];
    case "done":
      return [`${time}${eventText(step.deed)}`];
    case "response":
      return [`${time}${step.text}`];
    case "told":
      return [`${time}${deliveredText(step.notice)}.`];
  }
}

function durationText({ beganAt, endedAt }: { beganAt: number; endedAt: number | null }): string {
  return endedAt === null ? "ongoing" : duration(endedAt - beganAt);
}
