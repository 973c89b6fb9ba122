/** Backups, restore tests, restores and cutovers of replicated databases, as jobs. See docs/internals/job-internals.md. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import { type MscsPolicy, namesOf, type PairCommand, prerequisiteGroups } from "@bulkhead/core/mscs";
import type { JobRow } from "@bulkhead/db";
import type { Base, Feature } from "../../../base/feature.ts";
import type { CommandsFeature } from "../../commands/feature.ts";
import type { JobsFeature } from "../../jobs/feature.ts";
import { hasFailed } from "../../jobs/job-kind.ts";
import type { JobRunner } from "../../jobs/job-runner.ts";
import type { MaintenanceFeature } from "../../maintenance/feature.ts";
import type { NodesFeature } from "../../nodes/feature.ts";
import type { StatusFeature } from "../../status/feature.ts";
import { BackupJob } from "../backups/backup-job.ts";
import type { BackupsFeature } from "../backups/monitor.ts";
import { BackupScheduler } from "../backups/scheduler.ts";
import type { Sources } from "../database.ts";
import { isReplacement, ReplacementJob } from "../replacement/replacement-job.ts";
import { JobStarter } from "./job-starter.ts";
import { objection, refusalOf } from "./refusals.ts";
import { databaseJobsService } from "./service.ts";
import { hasBegun, inputOf, stepOf } from "./stored-job.ts";

interface Uses {
  nodes: NodesFeature;
  jobs: JobsFeature;
  backups: BackupsFeature;
  maintenance: MaintenanceFeature;
  status: StatusFeature;
  commands: CommandsFeature;
}

/** A copy that takes longer leaves the pair unprotected for long enough to deserve an alert. */
const windowMs = 6 * 3_600_000;

export async function startDatabaseJobs(
  base: Base,
  { nodes: { hub }, jobs: { runner }, backups, maintenance, status: { snapshots }, commands }: Uses,
): Promise<Feature> {
  await base.failures.load("the results of restore tests", backups.records.open());
  const sources: Sources = { ...base, hub, runner, backups, snapshots, mscs: commands.mscs };
  runner.register(new ReplacementJob(sources));
  runner.register(new BackupJob(sources));
  maintenance.addWindows(() => windows(runner, base.clock.nowMs()));
  commands.addGuard((policy, command) => refuseStart(runner, policy, command));
  const starter = new JobStarter(sources);
  const scheduler = new BackupScheduler(sources, starter);
  const services = { databaseJobs: databaseJobsService({ ...sources, starter }) };
  return { services: () => services, tick: () => scheduler.check() };
}

/** Without held jobs, whose steps may be days behind the machines. */
function replacements(runner: JobRunner): JobRow[] {
  return runner.running("database").flatMap(({ row, isHeld }) => (!isHeld && isReplacement(row) ? row : []));
}

/** The pair is unprotected on purpose until its replica has the new data. */
function windows(runner: JobRunner, now: number): MaintenanceWindow[] {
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
function refuseStart(runner: JobRunner, policy: MscsPolicy, command: PairCommand): Refusal | null {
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
  return job ? refusalOf(job.subject, "started", objection("kept-offline", job)) : null;
}
