/** The services for a role that cannot read the nodes' logs. */
import type { Service } from "@bulkhead/core/services";
import type { Services } from "../context.ts";
import { filteredFleet } from "./fleet.ts";

export function withoutLogs(all: Services): Services {
  return {
    ...all,
    fleet: filteredFleet(all.fleet, (fleet) => ({ ...fleet, services: fleet.services.map(withoutLog) })),
  };
}

/** The log of a group's failed resource is part of its pair's state, which every role sees. */
function withoutLog(service: Service): Service {
  if (service.logNode === undefined) return service;
  const { log: _log, logNode: _node, ...rest } = service;
  return rest;
}
