/** The options and the confirmation with which a patch run, maintenance, drill or release starts. */

import type { JobView } from "@bulkhead/api";
import type { Refusal } from "@bulkhead/core/fleet";
import { shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { defaultSettings, type PatchRequest, zonedTime } from "@bulkhead/core/patching/request";
import type { ReleaseRequest } from "@bulkhead/core/releases/request";
import type { Command } from "commander";
import { Failure } from "../../failure.ts";
import { parseDuration } from "../../option-values.ts";
import { print } from "../../output.ts";
import { confirmYes, isInteractive } from "../../prompt.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { endTime, startTime } from "./times.ts";

export interface SharedOptions {
  at?: string;
  until?: string;
  reason?: string;
  drainTimeout?: number;
  healthTimeout?: number;
  dryRun?: boolean;
  yes?: boolean;
  wait: boolean;
}

export const minutes = (seconds: number): string => `${seconds / 60}m`;

export function addSchedule(command: Command): Command {
  return command
    .option("--at <time>", "start at this time, such as 02:00 or 2026-12-27T02:00+01:00 (default: now)")
    .option(
      "--until <time>",
      "take no machine after this time or duration (default: 30m per machine, at least 4h)",
    );
}

export function addSharedOptions(command: Command): Command {
  const { drainTimeoutS, healthTimeoutS } = defaultSettings;
  return command
    .option(
      "--drain-timeout <time>",
      `close a host's connections after this time (default: ${minutes(drainTimeoutS)})`,
      parseDuration,
    )
    .option(
      "--health-timeout <time>",
      `halt if a machine is not back or healthy after this time (default: ${minutes(healthTimeoutS)})`,
      parseDuration,
    )
    .option("--reason <text>", "reason for the work, shown to other users")
    .option("--dry-run", "only show the plan")
    .option("--yes", "start without asking")
    .option("--no-wait", "return as soon as the job has started");
}

export function sharedRequest(
  options: SharedOptions,
): Pick<PatchRequest, "reason" | "drainTimeoutS" | "healthTimeoutS" | "startAt" | "endAt"> {
  const { at, until, reason = null, drainTimeout, healthTimeout } = options;
  const startAt = at === undefined ? null : startTime(at, Date.now());
  return {
    reason,
    drainTimeoutS: drainTimeout ?? defaultSettings.drainTimeoutS,
    healthTimeoutS: healthTimeout ?? defaultSettings.healthTimeoutS,
    startAt,
    endAt: until === undefined ? null : endTime(until, startAt ?? Date.now()),
  };
}

interface Proposal {
  plan: { request: Pick<PatchRequest, "startAt"> | ReleaseRequest; refusals: Refusal[] };
  text: string;
  start: () => Promise<JobView>;
}

/** Prints the plan. Returns the job if the command should follow it. */
export async function confirmAndStart(
  session: Session,
  { plan, text, start }: Proposal,
  options: SharedOptions,
): Promise<JobView | null> {
  const errors = plan.refusals.filter(({ severity }) => severity === "error");
  if (errors.length > 0 || options.dryRun) {
    if (errors.length > 0) process.exitCode = errors[0]?.rule === "B-patch-request" ? 2 : 1;
    print(session.json(), plan, () => text);
    return null;
  }
  if (!session.json()) writeLine(`${text}\n`);
  if (!options.yes && !isInteractive())
    throw new Failure("Nothing was started. To start without being asked, add --yes.");
  if (!options.yes && !(await confirmYes('Start? Type "yes":'))) throw new Failure("Nothing was started.");
  const job = await start();
  const id = shortHash(job.id);
  const startAt = "startAt" in plan.request ? plan.request.startAt : null;
  if (startAt !== null || !options.wait) {
    const when = startAt === null ? "has started" : `starts at ${zonedTime(startAt)}`;
    print(
      session.json(),
      job,
      () => `Job ${id} ${when}. To follow it, run: bulkhead jobs show ${shellWord(id)}`,
    );
    return null;
  }
  if (!session.json())
    writeLine(
      `Job ${id} continues if you press Ctrl-C. To stop it, run: bulkhead jobs cancel ${shellWord(id)}`,
    );
  return job;
}
