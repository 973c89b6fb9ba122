/**
 * The controller's features, in start order. A feature imports only the base and the features that start before it, and calls later
 * ones through a `Hook`. `packages/tidy/src/controller-layers.test.ts` enforces this.
 */

import type { Base } from "../base/feature.ts";
import { RunningFeatures } from "../base/running-features.ts";
import { startAgentUpdates } from "./agent-updates/feature.ts";
import { startAudit } from "./audit/feature.ts";
import { startBackupCopies } from "./backup-copies/feature.ts";
import { startClusterEvents } from "./cluster-events/feature.ts";
import { startCommands } from "./commands/feature.ts";
import { startControllers } from "./controllers/feature.ts";
import type { ControllerRegistry } from "./controllers/registry.ts";
import { startDeployments } from "./deployments/feature.ts";
import { startDoctor } from "./doctor/feature.ts";
import { startDrills } from "./drills/feature.ts";
import { startHousekeeping } from "./housekeeping/feature.ts";
import { startIncidents } from "./incidents/feature.ts";
import { startJobs } from "./jobs/feature.ts";
import { startKeepalivedSwitch } from "./keepalived-switch/feature.ts";
import { startKeyRotation } from "./key-rotation/feature.ts";
import { startMaintenance } from "./maintenance/feature.ts";
import { startMetrics } from "./metrics/feature.ts";
import { type NodesFeature, startNodes } from "./nodes/feature.ts";
import { type NotificationsFeature, startNotifications } from "./notifications/feature.ts";
import { startPatching } from "./patching/feature.ts";
import { type PeopleFeature, startPeople } from "./people/feature.ts";
import { startPools } from "./pools/feature.ts";
import { startPostgresql } from "./postgresql/feature.ts";
import { startReleases } from "./releases/feature.ts";
import { startRestarts } from "./restarts/feature.ts";
import { startSecrets } from "./secrets/feature.ts";
import { startServiceHistory } from "./service-history/feature.ts";
import { startServices } from "./services/feature.ts";
import { startStatus } from "./status/feature.ts";
import { startSupport } from "./support/feature.ts";
import type { ProcessFacts } from "./support/sources.ts";

/** The running features, and those that the server calls directly. */
export interface Features {
  all: RunningFeatures;
  people: PeopleFeature;
  nodes: NodesFeature;
  notifications: NotificationsFeature;
}

export async function startFeatures(
  base: Base,
  roster: ControllerRegistry,
  facts: ProcessFacts,
): Promise<Features> {
  const all = new RunningFeatures(base.failures);
  const people = all.add(startPeople(base), "people");
  const secrets = all.add(await startSecrets(base), "secrets");
  const nodes = all.add(await startNodes(base, { secrets }), "nodes");
  const services = all.add(await startServices(base, { nodes }), "services");
  const serviceHistory = all.add(startServiceHistory(base, { nodes, services }), "service-history");
  const pools = all.add(startPools(base, { nodes, services }), "pools");
  const controllers = all.add(startControllers(base, { nodes, roster }), "controllers");
  all.add(startHousekeeping(base), "housekeeping");
  const jobs = all.add(startJobs(base), "jobs");
  const deployments = all.add(
    await startDeployments(base, { secrets, nodes, services, controllers, jobs }),
    "deployments",
  );
  const keyRotation = all.add(await startKeyRotation(base, { nodes, jobs, deployments }), "key-rotation");
  const agentUpdates = all.add(await startAgentUpdates(base, { nodes, jobs }), "agent-updates");
  const clusterEvents = all.add(await startClusterEvents(base, { nodes }), "cluster-events");
  const maintenance = all.add(await startMaintenance(base, { nodes }), "maintenance");
  const problems = () => all.problems();
  const status = all.add(
    startStatus(base, {
      secrets,
      nodes,
      services,
      deployments,
      keyRotation,
      agentUpdates,
      clusterEvents,
      maintenance,
      pools,
      problems,
    }),
    "status",
  );
  const commands = all.add(
    await startCommands(base, {
      people,
      nodes,
      jobs,
      services,
      serviceHistory,
      pools,
      keyRotation,
      clusterEvents,
    }),
    "commands",
  );
  all.add(startKeepalivedSwitch(base, { nodes, jobs }), "keepalived-switch");
  const patching = all.add(
    await startPatching(base, {
      secrets,
      nodes,
      services,
      serviceHistory,
      jobs,
      maintenance,
      status,
      commands,
    }),
    "patching",
  );
  all.add(startDrills(base, { people, services, clusterEvents, maintenance, patching }), "drills");
  const postgresql = all.add(
    await startPostgresql(base, {
      secrets,
      nodes,
      services,
      jobs,
      deployments,
      maintenance,
      status,
      commands,
    }),
    "postgresql",
  );
  all.add(await startReleases(base, { nodes, status, patching }), "releases");
  all.add(await startRestarts(base, { deployments, patching }), "restarts");
  const audit = all.add(await startAudit(base, { people, status }), "audit");
  const incidents = all.add(
    await startIncidents(base, {
      jobs,
      services,
      serviceHistory,
      clusterEvents,
      deployments,
      agentUpdates,
      status,
    }),
    "incidents",
  );
  const notifications = all.add(await startNotifications(base, { incidents }), "notifications");
  all.add(
    startMetrics(base, { people, controllers, deployments, status, audit, incidents, notifications }),
    "metrics",
  );
  const { databaseUrl } = facts;
  const backupCopies = all.add(await startBackupCopies(base, { nodes, databaseUrl }), "backup-copies");
  all.add(
    startDoctor(base, {
      databaseUrl,
      backupCopies,
      secrets,
      nodes,
      controllers,
      status,
      commands,
      notifications,
      clusterEvents,
      pools,
      postgresql,
    }),
    "doctor",
  );
  all.add(
    startSupport(base, { ...facts, secrets, nodes, services: (baseUrl) => all.services(baseUrl) }),
    "support",
  );
  await jobs.resume(await audit.logGuard.lostEvent());
  all.startTicking(base);
  return { all, people, nodes, notifications };
}
