/** The snapshot of the fleet: the applied plan joined with what the nodes report. */

import type { Problem } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import type { Base, Feature } from "../../base/feature.ts";
import type { AgentUpdatesFeature } from "../agent-updates/feature.ts";
import type { ClusterEventsFeature } from "../cluster-events/feature.ts";
import type { DeploymentsFeature } from "../deployments/feature.ts";
import type { KeyRotationFeature } from "../key-rotation/feature.ts";
import type { MaintenanceFeature } from "../maintenance/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { PoolsFeature } from "../pools/feature.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { MetricsPoller } from "./metrics-poller.ts";
import { fleetService } from "./service.ts";
import { SnapshotBuilder } from "./snapshot.ts";
import { ViolationLog } from "./violation-log.ts";

export interface StatusFeature extends Feature {
  snapshots: SnapshotBuilder;
  /** The version of each cluster's application. The feature `releases` fills it. */
  versions: Map<string, string>;
  /** The feature `postgresql` sets both members. */
  backups: {
    withBackups(services: readonly Service[]): readonly Service[];
    /** The problem needs no attention, or another problem explains it. */
    isExpected(problem: Problem): boolean;
  };
}

interface Uses {
  secrets: SecretsFeature;
  nodes: NodesFeature;
  services: ServicesFeature;
  deployments: DeploymentsFeature;
  keyRotation: KeyRotationFeature;
  agentUpdates: AgentUpdatesFeature;
  clusterEvents: ClusterEventsFeature;
  pools: PoolsFeature;
  maintenance: MaintenanceFeature;
  /** The problems that all features contribute. */
  problems: () => readonly Problem[];
}

export function startStatus(base: Base, uses: Uses): StatusFeature {
  const { nodes, deployments, keyRotation, agentUpdates, clusterEvents, maintenance } = uses;
  const { monitor, unitLogs } = uses.services;
  const poller = new MetricsPoller(base);
  const versions = new Map<string, string>();
  const backups: StatusFeature["backups"] = { withBackups: (services) => services, isExpected: () => false };
  const picture = new SnapshotBuilder({
    ...base,
    clones: nodes.clones,
    addresses: nodes.addresses,
    fleetName: "fleet",
    versionOf: (cluster) => versions.get(cluster),
    services: () => backups.withBackups(clusterEvents.proofs.withProofs(unitLogs.withLogs(monitor.list()))),
    failedTestsOf: (pair) => clusterEvents.proofs.failedTests(pair),
    keyRotationOf: (cluster) => keyRotation.rotations.view(cluster),
    failoversOf: (pair) => clusterEvents.failovers.recent(pair),
    shownOperation: (act) => uses.pools.withNames(clusterEvents.reviews.shown(act)),
    withoutLiterals: (part) => uses.secrets.namedSecrets.withoutLiterals(null, part),
    windows: () => maintenance.windows(),
    agentNewsOf: (row) => agentUpdates.updates.view(row),
    isExpected: (problem) => backups.isExpected(problem),
    otherProblems: () => [...base.health.problems, ...uses.problems()],
  });
  const violationLog = new ViolationLog({
    ...base,
    audit: base.backlog,
    find: () => picture.now().violations,
  });
  const services = { fleet: fleetService({ snapshots: picture, poller, feed: base.feed }) };
  return {
    snapshots: picture,
    versions,
    backups,
    services: () => services,
    tick() {
      // Metrics that no console shows can wait while bundles are being sent.
      if (!deployments.rollouts.isBusy()) poller.readNextShare();
      // After parsing, so that the rest of the tick reuses this snapshot.
      violationLog.check();
    },
  };
}
