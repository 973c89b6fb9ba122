/** Keeps alerts and commands from interfering with a job that is replacing a database's data. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import {
  databaseJobRefusal,
  databaseObjection,
  type MscsPolicy,
  namesOf,
  type PairCommand,
  prerequisiteGroups,
} from "@bulkhead/core/mscs";
import type { JobRow } from "@bulkhead/db";
import { hasFailed } from "../../jobs/job-kind.ts";
import type { JobRunner } from "../../jobs/job-runner.ts";
import { namedJob } from "../context.ts";
import { hasBegun, inputOf, isReplacement, stepOf } from "../jobs/stored-job.ts";

/** A copy that takes longer leaves the pair unprotected for long enough to deserve an alert. */
const windowMs = 6 * 3_600_000;

/** Without held jobs, whose steps may be days behind the machines. */
function replacements(runner: JobRunner): JobRow[] {
  return runner.running("database").flatMap(({ row, isHeld }) => (!isHeld && isReplacement(row) ? row : []));
}

/** The pair is unprotected on purpose until its replica has the new data. */
export function replacementWindows(runner: JobRunner, now: number): MaintenanceWindow[] {
  return replacements(runner).flatMap((row) => {
    const beganAt = stepOf(row, "offline", "promote")?.startedAt ?? null;
    if (beganAt === null || now >= beganAt + windowMs) return [];
    const { title: reason, by, id: job } = row;
    return {
      name: inputOf(row).cluster,
      reason,
      by,
      beganAt,
      until: beganAt + windowMs,
      isAutomatic: true,
      job,
    };
  });
}

/** A server that started between two steps would run on half of the change. */
export function refuseStart(runner: JobRunner, policy: MscsPolicy, command: PairCommand): Refusal | null {
  if (command.verb !== "online" && command.verb !== "restart") return null;
  const { group } = namesOf(command);
  const started = [group, ...prerequisiteGroups(policy, group)];
  const job = replacements(runner).find((row) => {
    const input = inputOf(row);
    const isEnding =
      row.canceledBy !== null || row.steps.some(hasFailed) || hasBegun(row, "online", "follow");
    return (
      input.cluster === policy.cluster &&
      started.includes(input.group) &&
      hasBegun(row, "offline") &&
      !isEnding
    );
  });
  return job
    ? databaseJobRefusal(job.subject, "started", databaseObjection("kept-offline", namedJob(job)))
    : null;
}
