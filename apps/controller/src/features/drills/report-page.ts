/** Renders a drill's report for an auditor. */
import {
  actionLabels,
  type DrilledService,
  type DrillReport,
  interruptionText,
  provenText,
  type ReportedStep,
  verdictLabels,
} from "@bulkhead/core/drills";
import { type ReportEntry, reportPage } from "../../base/report-page.ts";

const tones = { running: "skipped", passed: "pass", failed: "fail", incomplete: "warning" } as const;

const marks: Record<ReportedStep["state"], ReportEntry["mark"]> = {
  pending: { tone: "skipped", word: "Not run" },
  running: { tone: "skipped", word: "In progress" },
  done: { tone: "pass", word: "Passed" },
  skipped: { tone: "skipped", word: "Skipped" },
  failed: { tone: "fail", word: "Failed" },
  refused: { tone: "fail", word: "Refused" },
  canceled: { tone: "warning", word: "Canceled" },
};

const timeText = (at: number | null): string =>
  at === null ? "not yet" : `${new Date(at).toISOString().slice(0, 19)}Z`;

export function drillPage(report: DrillReport): string {
  const { id, title, by, reason, verdict, summary, startedAt, finishedAt, services, steps } = report;
  return reportPage({
    title,
    mark: { tone: tones[verdict], word: verdictLabels[verdict] },
    facts: [
      ["Result", summary ?? verdictLabels[verdict]],
      ["Started", `${timeText(startedAt)} by ${by}`],
      ["Ended", timeText(finishedAt)],
      ["Reason", reason ?? "none given"],
      [
        "Method",
        "Other machines connected to each service four times a second. An interruption is a time in which these connections failed or had to wait. A service that uses the drilled one counts with the downtime in its availability.",
      ],
      ["Report", id],
    ],
    sections: [
      { title: "Services", entries: services.map(serviceEntry) },
      { title: "Steps", entries: steps.map(stepEntry) },
    ],
  });
}

function serviceEntry(service: DrilledService): ReportEntry {
  return {
    mark: service.isProven ? { tone: "pass", word: "Proven" } : { tone: "warning", word: "Not proven" },
    title: service.service,
    text: `Failover is ${provenText(service)}. Interruption: ${interruptionText(service)}. Connections tried: ${service.connections}.`,
  };
}

function stepEntry({
  node,
  action,
  state,
  message,
  startedAt,
  finishedAt,
  bootIds,
  services,
}: ReportedStep): ReportEntry {
  const lines = [
    message,
    startedAt !== null && `Started: ${timeText(startedAt)}. Ended: ${timeText(finishedAt)}.`,
    bootIds && `Boot ID before: ${bootIds.before}\nBoot ID after: ${bootIds.after}`,
    ...services.map((one) => `Interruption of ${one.service}: ${interruptionText(one)}`),
  ];
  return {
    mark: marks[state],
    title: `${node}: ${actionLabels[action]}`,
    text: lines.filter(Boolean).join("\n"),
  };
}
