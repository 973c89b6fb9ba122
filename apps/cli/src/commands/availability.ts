/** `bulkhead availability`: the availability of all services, or the states of one. */

import type { ServiceAvailability, ServicePeriods } from "@bulkhead/api";
import { timeExamples } from "@bulkhead/core/audit";
import { duration, plural } from "@bulkhead/core/format";
import { availabilityText, historyRanges } from "@bulkhead/core/history";
import type { Command } from "commander";
import { Failure } from "../failure.ts";
import { timeParser } from "../option-values.ts";
import { printReport, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";

interface AvailabilityOptions {
  since?: number;
  until?: number;
  outages?: boolean;
}

export function addAvailability(program: Command, session: Session): void {
  program
    .command("availability")
    .description("show the availability of all services, or the states and outages of one")
    .argument("[service]", "a port rule or group, such as web/http")
    .option(
      "--since <time>",
      `start, such as ${timeExamples} (default: 24 hours before the end)`,
      timeParser("from"),
    )
    .option("--until <time>", "end (default: now)", timeParser("until"))
    .option("--outages", "list only the periods in which the service was down")
    .action(async (service: string | undefined, { since, until, outages }: AvailabilityOptions) => {
      if (service === undefined && (since ?? until ?? outages) !== undefined)
        throw new Failure(
          "--since, --until and --outages need a service. To list services, run: bulkhead availability",
        );
      const { history } = session.api();
      if (service === undefined)
        return printReport(session.json(), await history.availability.query(), listText);
      const from = since ?? Math.max(0, (until ?? Date.now()) - historyRanges.day);
      const found = await history.periods.query({ service, from, to: until ?? null });
      printReport(session.json(), found, () => periodsText(found, outages === true));
    });
}

const durationText = (ms: number): string => (ms === 0 ? "none" : duration(ms));

function listText(services: readonly ServiceAvailability[]): string {
  if (services.length === 0) return "No services are deployed.";
  const rows = services.map(({ service, day, month }) => [
    service,
    ...[day, month].flatMap((one) => [
      availabilityText(one),
      durationText(one.downMs),
      durationText(one.partialMs),
      durationText(one.unknownMs),
    ]),
  ]);
  const head = ["service", "24 hours", "down", "partial", "unknown", "30 days", "down", "partial", "unknown"];
  return `${table(head, rows)}\n\nFor details, run: bulkhead availability SERVICE`;
}

function periodsText(found: ServicePeriods, isOutagesOnly: boolean): string {
  const { service, outages, availability } = found;
  if (found.periods.length === 0)
    return `${service} has no history in this period. Its history begins when it first works.`;
  const { partialMs, downMs, offMs, unknownMs } = availability;
  const rows = (isOutagesOnly ? outages : found.periods).map(({ state, reason, from, to }) => [
    timeText(from),
    duration(to - from),
    state,
    reason,
  ]);
  return [
    `${service}, ${timeText(found.from)} to ${timeText(found.to)}`,
    `Availability: ${availabilityText(availability)}`,
    `Downtime: ${durationText(downMs)}${outages.length === 0 ? "" : ` in ${plural(outages.length, "outage")}`}`,
    `Partial outages: ${durationText(partialMs)}`,
    `Off: ${durationText(offMs)}`,
    `Unknown: ${durationText(unknownMs)}`,
    ...(rows.length === 0 ? [] : ["", table(["started", "duration", "state", "reason"], rows)]),
  ].join("\n");
}
