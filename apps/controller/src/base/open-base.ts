/** Creates the in-memory state that all features share. */
import { AuditBacklog } from "./audit-backlog.ts";
import { ChangeFeed } from "./change-feed.ts";
import { Failures } from "./failures.ts";
import type { Base } from "./feature.ts";
import { FleetCache } from "./fleet-cache.ts";
import { LiveFleet } from "./reports/live-fleet.ts";

export async function openBase(
  given: Omit<Base, "feed" | "fleetCache" | "live" | "backlog" | "failures">,
): Promise<Base> {
  const feed = new ChangeFeed(given.clock);
  const fleetCache = new FleetCache(given.db, feed);
  await fleetCache.refresh();
  return {
    ...given,
    failures: new Failures({ ...given, isDatabaseDown: () => given.db.fault() !== null }),
    feed,
    fleetCache,
    live: new LiveFleet(given.clock, feed),
    backlog: new AuditBacklog(given),
  };
}
