/** The `work` part of the API context: maintenance windows for nodes, clusters and pairs. */
import type { MaintenanceContext, Missing } from "@bulkhead/api";
import { findName, isSameName } from "@bulkhead/core/fleet";
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import type { Clock } from "@bulkhead/runtime";
import { eventBy } from "../../base/audit-events.ts";
import type { ChangeFeed } from "../../base/change-feed.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import { type MaintenanceWindows, windowEvent } from "./maintenance-windows.ts";
import type { PlannedReboots } from "./planned-reboots.ts";

export interface MaintenanceServiceOptions {
  windows: MaintenanceWindows;
  reboots: PlannedReboots;
  jobWindows(): MaintenanceWindow[];
  fleetCache: FleetCache;
  feed: ChangeFeed;
  clock: Clock;
}

export function maintenanceService({
  windows,
  reboots,
  jobWindows,
  fleetCache,
  feed,
  clock,
}: MaintenanceServiceOptions): MaintenanceContext {
  return {
    async begin(actor, { name: wanted, reason, forMs }) {
      const plan = fleetCache.applied?.plan;
      const clusters = [...wlbsClusters(plan), ...mscsPairs(plan)].map(({ cluster }) => cluster);
      const names = [...clusters, ...fleetCache.nodes.map((node) => node.name)];
      const name = findName(names, wanted);
      if (name === null) return unknown(wanted, names);
      const beganAt = clock.nowMs();
      const until = beganAt + forMs;
      const work = { name, reason, by: actor.name, beganAt, until };
      const detail = { reason, until: new Date(until).toISOString() };
      await windows.begin(work, eventBy(actor, { at: beganAt, ...windowEvent("work.begin", name, detail) }));
      feed.notify();
      return work;
    },
    async end(actor, wanted) {
      const isMeant = ({ name }: MaintenanceWindow): boolean => isSameName(name, wanted);
      if (jobWindows().some(isMeant) && !windows.active.some(isMeant))
        return {
          missing: `A window that you started on ${wanted}`,
          fix: "Its window belongs to a patch run, maintenance or drill, and ends with it: bulkhead jobs",
        };
      const names = [...new Set([...windows.active, ...reboots.windows()].map((work) => work.name))];
      const name = findName(names, wanted);
      if (name === null) return unknown(wanted, names);
      await windows.end(name, eventBy(actor, { at: clock.nowMs(), ...windowEvent("work.end", name, {}) }));
      reboots.forget(name);
      feed.notify();
      return { ended: name };
    },
  };
}

function unknown(name: string, known: readonly string[]): Missing {
  const fix = known.length === 0 ? "There are none." : `Choose one of: ${known.join(", ")}.`;
  return { missing: `"${name}"`, fix };
}
