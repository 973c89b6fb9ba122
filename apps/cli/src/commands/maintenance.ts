/** `bulkhead silence`: maintenance windows, during which problems don't open incidents. */
import { shellWord } from "@bulkhead/core/fleet";
import { type MaintenanceWindow, parseWindowDuration, windowDurationHint } from "@bulkhead/core/incidents";
import { type Command, InvalidArgumentError } from "commander";
import { Failure } from "../failure.ts";
import { print, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";

interface WindowOptions {
  for?: number;
  reason?: string;
}

export function addMaintenance(program: Command, session: Session): void {
  const silence = program
    .command("silence")
    .description("silence the alerts of a node, cluster or pair for a time, or list what is silenced")
    .argument("[name]", "a node, cluster or pair (default: list the maintenance windows)")
    .option(
      "--for <time>",
      "duration, from 1m to 30d; the window ends automatically (required)",
      durationOption,
    )
    .option("--reason <text>", "reason for the maintenance, shown to other users (required)")
    .action((name: string | undefined, options: WindowOptions) =>
      name === undefined && options.for === undefined && options.reason === undefined
        ? list(session)
        : begin(session, name, options),
    );
  silence
    .command("end")
    .description("end a maintenance window early")
    .argument("<name>")
    .action(async (name: string) => {
      const done = await session.api().work.end.mutate({ name });
      print(
        session.json(),
        done,
        ({ ended }) => `Ended the maintenance window for ${ended}. Alerts are active again.`,
      );
    });
}

async function list(session: Session): Promise<void> {
  const { plannedWork = [] } = await session.api().fleet.snapshot.query({ brief: true });
  print(session.json(), plannedWork, listText);
}

async function begin(
  session: Session,
  name: string | undefined,
  { for: forMs, reason }: WindowOptions,
): Promise<void> {
  if (name === undefined || forMs === undefined || reason === undefined)
    throw new Failure(`Specify a name, --for and --reason: ${example(name)}`, { exitCode: 2 });
  print(session.json(), await session.api().work.begin.mutate({ name, reason, forMs }), startedText);
}

const example = (name = "NAME"): string => `bulkhead silence ${shellWord(name)} --for 2h --reason "new disk"`;

function durationOption(text: string): number {
  const ms = parseWindowDuration(text);
  if (ms === null) throw new InvalidArgumentError(windowDurationHint);
  return ms;
}

function startedText({ name, until }: MaintenanceWindow): string {
  return `Alerts for ${name} are silenced until ${timeText(until)}. To finish early, run: bulkhead silence end ${shellWord(name)}`;
}

function listText(windows: readonly MaintenanceWindow[]): string {
  if (windows.length === 0) return `No maintenance windows. To start one, run: ${example()}`;
  const rows = windows.map(({ name, until, reason, by }) => [name, timeText(until), by, reason]);
  return table(["name", "until", "by", "reason"], rows);
}
