/**
 * Replicated PostgreSQL databases: their status, settings, backups, restores, copies, upgrades and move-in. `packages/core/src/mscs` decides, in its folders
 * `databases` and `backups`. See docs/internals/job-internals.md.
 */
import { checksumRisks, databaseProblems, type Risk, settingRisks } from "@bulkhead/core/doctor";
import type { Database } from "@bulkhead/core/mscs";
import type { Problem } from "@bulkhead/core/problems";
import type { Base, Feature } from "../../base/feature.ts";
import type { CommandsFeature } from "../commands/feature.ts";
import type { DeploymentsFeature } from "../deployments/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { MaintenanceFeature } from "../maintenance/feature.ts";
import { askDatabase } from "../nodes/ask-database.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { isDatabaseTlsDeployed } from "../secrets/database-certificates.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import type { StatusFeature } from "../status/feature.ts";
import { BackupJob } from "./backups/backup-job.ts";
import { BackupMonitor } from "./backups/monitor.ts";
import { checkBackups } from "./backups/plan-check.ts";
import { BackupScheduler } from "./backups/scheduler.ts";
import { deployedDatabases, observe } from "./catalog.ts";
import type { PostgresqlContext } from "./context.ts";
import { CopyJob, RecoveryJob } from "./copies/copy-jobs.ts";
import { JobStarter } from "./jobs/job-starter.ts";
import { PasswordJob } from "./passwords/password-job.ts";
import { ReplacementJob } from "./replacement/replacement-job.ts";
import { refuseStart, replacementWindows } from "./replacement/safeguards.ts";
import { Readings } from "./servers/readings.ts";
import { DatabaseSampler } from "./servers/samples.ts";
import { postgresqlServices } from "./service.ts";
import { applySettings } from "./settings/apply-settings.ts";
import { ChecksumJob } from "./settings/checksum-job.ts";
import { checkDatabases } from "./settings/plan-check.ts";
import { RestartJob } from "./settings/restart-job.ts";
import { UpgradeJob } from "./upgrades/upgrade-job.ts";

interface Uses {
  secrets: SecretsFeature;
  nodes: NodesFeature;
  services: ServicesFeature;
  jobs: JobsFeature;
  deployments: DeploymentsFeature;
  maintenance: MaintenanceFeature;
  status: StatusFeature;
  commands: CommandsFeature;
}

export interface PostgresqlFeature extends Feature {
  backups: BackupMonitor;
  /** For the readiness report. It asks the servers of this pair. */
  risks(cluster: string): Promise<Risk[]>;
}

export async function startPostgresql(
  base: Base,
  {
    secrets,
    nodes: { hub },
    services: { monitor, verifier },
    jobs: { runner },
    deployments,
    maintenance,
    status,
    commands,
  }: Uses,
): Promise<PostgresqlFeature> {
  const backups = new BackupMonitor({ ...base, hub, monitor });
  await base.failures.load("the results of restore tests", backups.records.open());
  const readings = new Readings({ ...base, hub });
  const context: PostgresqlContext = {
    ...base,
    hub,
    runner,
    readings,
    backups,
    verifier,
    applier: deployments.applier,
    namedSecrets: secrets.namedSecrets,
    storeSecret: secrets.storeSecret,
    isTlsDeployed: ({ nodes }) =>
      isDatabaseTlsDeployed({ ...base, ...secrets }, base.fleetCache.applied?.plan.policies ?? {}, nodes),
    mscs: commands.mscs,
    snapshots: status.snapshots,
  };
  for (const Kind of [
    RestartJob,
    ChecksumJob,
    PasswordJob,
    ReplacementJob,
    UpgradeJob,
    CopyJob,
    RecoveryJob,
    BackupJob,
  ])
    runner.register(new Kind(context));
  deployments.applier.checkDatabases = async (plan) =>
    (await Promise.all([checkDatabases(context, plan), checkBackups(context, plan)])).flat();
  deployments.rollouts.applySettings = (change, work) => applySettings(context, change, work);
  status.backups.withBackups = (services) => backups.withBackups(services);
  status.backups.isExpected = (problem) => backups.isExpected(problem);
  maintenance.addWindows(() => replacementWindows(runner, base.clock.nowMs()));
  commands.addGuard((policy, command) => refuseStart(runner, policy, command));
  const starter = new JobStarter(context);
  const scheduler = new BackupScheduler(context, starter);
  const sampler = new DatabaseSampler({ ...base, readings });
  const services = postgresqlServices({ ...context, starter });
  return {
    backups,
    risks: (cluster) => risksOf(context, cluster),
    services: () => services,
    tick() {
      backups.check();
      sampler.check();
      scheduler.check();
    },
    problems: () => [
      ...backups.problems(),
      ...deployedDatabases(base.fleetCache).flatMap((one) => problemsOf(context, one)),
    ],
    stop: async () => sampler.close(),
  };
}

async function risksOf(context: PostgresqlContext, cluster: string): Promise<Risk[]> {
  const { fleetCache, readings } = context;
  const databases = deployedDatabases(fleetCache).filter(({ pair }) => pair.cluster === cluster);
  const risks = databases.map(async (database) => {
    const request = { ask: "tunable", ...database.target } as const;
    const [answers] = await Promise.all([
      Promise.all(database.nodes.map((node) => askDatabase(context, { node, timeoutMs: 10_000 }, request))),
      readings.read(database, 2_000),
    ]);
    const machines = answers.flatMap((answer) => (answer.ok ? answer.value : []));
    return [...checksumRisks(database, readings.running(database)), ...settingRisks(database, machines)];
  });
  return (await Promise.all(risks)).flat();
}

function problemsOf(context: PostgresqlContext, database: Database): Problem[] {
  const { cluster } = database.pair;
  return databaseProblems({
    cluster,
    database,
    readings: context.readings.running(database),
    seen: database.resource.follow && observe(context, database)?.group,
    isBusy: context.runner.lockHolder({ clusters: [cluster], nodes: [] }) !== null,
  });
}
