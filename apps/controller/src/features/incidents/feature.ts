/** Groups problems into incidents and stores them. */

import { isServed, type Service } from "@bulkhead/core/services";
import type { Base, Feature } from "../../base/feature.ts";
import { Hook } from "../../base/hook.ts";
import type { AgentUpdatesFeature } from "../agent-updates/feature.ts";
import type { ClusterEventsFeature } from "../cluster-events/feature.ts";
import type { DeploymentsFeature } from "../deployments/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { ServiceHistoryFeature } from "../service-history/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import type { StatusFeature } from "../status/feature.ts";
import { incidentAlerts, pastOutageAlerts } from "./alerts.ts";
import { busyPairs } from "./busy-pairs.ts";
import { IncidentWatch } from "./incident-watch.ts";
import { Summaries } from "./summaries.ts";

export interface IncidentsFeature extends Feature {
  watch: IncidentWatch;
  summaries: Summaries;
  /** An incident opened, grew or closed. */
  onChange: Hook<[]>;
}

interface Uses {
  services: ServicesFeature;
  serviceHistory: ServiceHistoryFeature;
  clusterEvents: ClusterEventsFeature;
  deployments: DeploymentsFeature;
  agentUpdates: AgentUpdatesFeature;
  status: StatusFeature;
  jobs: JobsFeature;
}

export async function startIncidents(
  base: Base,
  { services, serviceHistory, clusterEvents, deployments, agentUpdates, status, jobs }: Uses,
): Promise<IncidentsFeature> {
  const onChange = new Hook<[]>();
  const snapshot = () => status.snapshots.now();
  const summaries = new Summaries({
    ...base,
    periods: serviceHistory.periods,
    failovers: clusterEvents.failovers,
    snapshot: () => status.snapshots.latest(),
  });
  const watch = new IncidentWatch({
    ...base,
    find: () => incidentAlerts(snapshot()),
    isServed: (id) => snapshot().services.some((service) => service.id === id && isServed(service)),
    describe: (incident) => summaries.describe(incident),
    changes: () =>
      new Map(
        [...agentUpdates.updates.changing, ...deployments.rollouts.changing].map(([node, before]) => [
          node,
          { before, after: base.fleetCache.policyOf(node) },
        ]),
      ),
    busyPairs: () => busyPairs(base, jobs.runner),
    onChange: () => onChange.emit(),
  });
  await base.failures.load("the open incidents", watch.open());
  // An outage can be over before the next tick, or even before its start is announced.
  const unseen = new Map<string, Service>();
  services.monitor.onChange.add(({ id, at, service, previous }) => {
    if (!isUnplannedOutage(service) && !isUnplannedOutage(previous)) return;
    const past = unseen.get(id);
    unseen.delete(id);
    if (past && at > past.since) watch.check(pastOutageAlerts(snapshot(), past));
    const isDownNow = snapshot().services.some((each) => each.id === id && each.state === "down");
    if (service && isUnplannedOutage(service) && !isDownNow) unseen.set(id, service);
    else watch.check();
  });
  return { watch, summaries, onChange, tick: () => watch.check(), flush: () => watch.settled() };
}

/** An outage that another service causes belongs to that one's incident. */
function isUnplannedOutage(service: Service | null): boolean {
  return service?.state === "down" && !service.isPlanned && !service.isNew && service.rootCause === undefined;
}
