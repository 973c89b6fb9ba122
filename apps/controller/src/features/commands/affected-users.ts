/** Names the services whose clients fail when a command interrupts one that they use. */
import { affectedUsersText } from "@bulkhead/core/fleet";
import { linksIn } from "@bulkhead/core/plan";
import { type StrandedService, serviceId } from "@bulkhead/core/services";
import type { FleetCache } from "../../base/fleet-cache.ts";

/** One sentence for each of these port rules or groups that has users. */
export function affectedUsers({ applied }: FleetCache, cluster: string, names: readonly string[]): string[] {
  const ids = names.map((name) => serviceId(cluster, name));
  return applied ? affectedUsersText(linksIn(applied.plan.intent), ids) : [];
}

/** The warnings about these services, followed by those about their users. */
export function warningsWithUsers(
  fleetCache: FleetCache,
  cluster: string,
  stranded: readonly StrandedService[],
): string[] {
  const names = stranded.map(({ name }) => name);
  return [...stranded.map(({ warning }) => warning), ...affectedUsers(fleetCache, cluster, names)];
}
