/** Commands and queries to WLBS hosts and MSCS pairs. */

import type { Services } from "@bulkhead/api";
import type { MscsPolicy, ValidationTest } from "@bulkhead/core/mscs";
import type { Base, Feature } from "../../base/feature.ts";
import type { ClusterEventsFeature } from "../cluster-events/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { KeyRotationFeature } from "../key-rotation/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { PeopleFeature } from "../people/feature.ts";
import type { PoolsFeature } from "../pools/feature.ts";
import type { ServiceHistoryFeature } from "../service-history/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import type { CommandGuard } from "./mscs/pairs.ts";
import { mscsService } from "./mscs/service.ts";
import { runValidation } from "./mscs/validate.ts";
import { registerValidation } from "./mscs/validation-route.ts";
import { closeOpenRequests } from "./wlbs/command-audit.ts";
import { workerMover } from "./wlbs/move-worker.ts";
import { unitsService } from "./wlbs/restart-unit.ts";
import { wlbsService } from "./wlbs/service.ts";

export interface CommandsFeature extends Feature, Pick<Services, "wlbs" | "mscs"> {
  addGuard(guard: CommandGuard): void;
  /** Validates a deployed pair, and stores nothing. */
  testPair(policy: MscsPolicy): Promise<ValidationTest[]>;
}

interface Uses {
  people: PeopleFeature;
  nodes: NodesFeature;
  jobs: JobsFeature;
  services: ServicesFeature;
  serviceHistory: ServiceHistoryFeature;
  pools: PoolsFeature;
  keyRotation: KeyRotationFeature;
  clusterEvents: ClusterEventsFeature;
}

export async function startCommands(
  base: Base,
  {
    people,
    nodes: { hub, confirmations, safety, readLogs },
    jobs: { runner },
    services: { verifier, observers },
    serviceHistory: { periods },
    pools,
    keyRotation,
    clusterEvents,
  }: Uses,
): Promise<CommandsFeature> {
  await closeOpenRequests(base.db, base.clock);
  const stop = new AbortController();
  const { operations: acts, failovers: book, reviews } = clusterEvents;
  const guards: CommandGuard[] = [];
  const pairOptions = {
    ...base,
    guards,
    hub,
    confirmations,
    safety,
    runner,
    acts,
    book,
    periods,
    reviews,
    verifier,
    observers,
    pools,
    stopping: stop.signal,
  };
  const front = {
    ...base,
    hub,
    confirmations,
    verifier,
    rotations: keyRotation.rotations,
    stopping: stop.signal,
  };
  const services = {
    wlbs: { ...wlbsService(front), moveWorker: workerMover(front) },
    units: unitsService({ ...front, readLogs }),
    mscs: mscsService(pairOptions),
  };
  return {
    ...services,
    addGuard: (guard) => void guards.push(guard),
    testPair: (policy) => runValidation(pairOptions, { policy, plan: base.fleetCache.applied?.plan }),
    services: () => services,
    stop: async () => stop.abort(),
    routes: (app) => registerValidation(app, { db: base.db, actorOf: people.actorOf }),
  };
}
