/** Replicated databases: their status, their declared settings, and restarts. See docs/guides/postgresql-settings.md. */
import type { DatabasesContext, DatabaseTarget, Missing } from "@bulkhead/api";
import { databaseProblems } from "@bulkhead/core/doctor";
import type { Base, Feature } from "../../base/feature.ts";
import type { CommandsFeature } from "../commands/feature.ts";
import type { DeploymentsFeature } from "../deployments/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { MaintenanceFeature } from "../maintenance/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import type { StatusFeature } from "../status/feature.ts";
import { type BackupsFeature, startBackups } from "./backups/monitor.ts";
import { checkBackups } from "./backups/plan-check.ts";
import { type Database, deployedDatabases, findDatabase, requireDatabase, stateOf } from "./catalog.ts";
import { startDatabaseJobs } from "./jobs/start.ts";
import { createDatabase } from "./servers/create.ts";
import { Readings } from "./servers/readings.ts";
import { DatabaseSampler, readSamples } from "./servers/samples.ts";
import { databaseView } from "./servers/view.ts";
import { applySettings } from "./settings/apply-settings.ts";
import { checkDatabases } from "./settings/plan-check.ts";
import { RestartJob } from "./settings/restart-job.ts";
import type { Sources } from "./sources.ts";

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
  backups: Pick<BackupsFeature, "inspect" | "proofRisks">;
}

export async function startPostgresql(base: Base, uses: Uses): Promise<PostgresqlFeature> {
  const {
    secrets,
    nodes: { hub },
    services,
    jobs: { runner },
    deployments,
    status,
    commands,
  } = uses;
  const backups = startBackups(base, uses);
  status.backups.withBackups = (list) => backups.withBackups(list);
  status.backups.isExpected = (problem) => backups.isExpected(problem);
  const jobs = await startDatabaseJobs(base, { ...uses, backups });
  const { fleetCache } = base;
  const readings = new Readings({ ...base, hub });
  const sources: Sources = {
    ...base,
    hub,
    readings,
    runner,
    namedSecrets: secrets.namedSecrets,
    verifier: services.verifier,
    mscs: commands.mscs,
    operations: (pair) => status.snapshots.now().mscs.find(({ name }) => name === pair)?.acts ?? [],
  };
  const sampler = new DatabaseSampler({ ...base, readings });
  const restarts = new RestartJob(sources);
  runner.register(restarts);
  async function bytesOf(id: string): Promise<number> {
    const database = deployedDatabases(fleetCache).find((one) => one.id === id);
    const [server] = database ? await readings.read(database, 60_000) : [];
    return server?.status?.databases.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0) ?? 0;
  }
  deployments.applier.checkDatabases = async (plan) =>
    (await Promise.all([checkDatabases(sources, plan), checkBackups(sources, plan, bytesOf)])).flat();
  deployments.rollouts.applySettings = (change, work) => applySettings(sources, change, work);

  async function about<T>(
    target: DatabaseTarget,
    work: (database: Database) => Promise<T>,
  ): Promise<T | Missing> {
    const database = requireDatabase(fleetCache, target);
    return "missing" in database ? database : await work(database);
  }

  const databases: DatabasesContext = {
    async get(target) {
      const database = findDatabase(fleetCache, target);
      return database === null || "missing" in database ? database : await databaseView(sources, database);
    },
    samples: (query) => about(query, (database) => readSamples(base, database, query.from)),
    create: (actor, request) =>
      about(request, (database) => createDatabase(sources, actor, { ...request, database })),
    restart: (actor, target) => about(target, (database) => restarts.start(actor, database)),
  };
  return {
    backups,
    services: (baseUrl) => ({ databases, ...jobs.services?.(baseUrl) }),
    tick() {
      backups.tick?.();
      sampler.check();
      jobs.tick?.();
    },
    problems: () => [
      ...(backups.problems?.() ?? []),
      ...deployedDatabases(fleetCache).flatMap((database) => {
        const { cluster } = database.pair;
        return databaseProblems({
          cluster,
          database,
          readings: readings.running(database),
          seen: database.resource.follow && stateOf(base, database).seen,
          isBusy: runner.lockHolder({ clusters: [cluster], nodes: [] }) !== null,
        });
      }),
    ],
    stop: async () => sampler.close(),
  };
}
