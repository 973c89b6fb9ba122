/** Makes a service's state follow the services that it uses. */

import { fixTo } from "../fixes/fix.ts";
import type { ServiceLinks } from "../fleet/index.ts";
import { isServed, type Service, type ServiceStatus, type Verdict } from "./service.ts";
import { down, off, partlyDown, unknown } from "./status.ts";

/** A probe or request that depends on the used service needs this long to pass again. */
export const recoveryMs = 5_000;
/** A probe can fail this long before a pair has declared a node lost. */
const detectionMs = 10_000;

export function withUses(own: Verdict, used: readonly Service[], now: number): Verdict {
  if (used.length === 0) return own;
  const verdict = { ...own, uses: used.map(({ id }) => id) };
  if (own.state === "off") return verdict;
  for (const inherit of [whileDown, whileOff, whileDegraded, whileUnknown, whileRecovering])
    for (const service of used) {
      const rootCause = service.rootCause ?? service.id;
      const status = inherit(own, service, now);
      if (status)
        return {
          ...verdict,
          ...status,
          ...fixTo("see the cause", { kind: "show", what: "service", name: rootCause }),
          rootCause,
        };
    }
  return verdict;
}

type Inherit = (own: Verdict, used: Service, now: number) => ServiceStatus | null;

const whileDown: Inherit = (_, { id, state, isPlanned }) =>
  state === "down"
    ? {
        ...down("dependency", `clients ${isPlanned ? "wait or fail" : "fail"} because ${id} is down`),
        isPlanned,
      }
    : null;

const whileOff: Inherit = (_, { id, state }) =>
  state === "off" ? off("dependency", `clients fail because ${id} is off`) : null;

const whileDegraded: Inherit = (own, { id, affectsClients, isPlanned }) =>
  affectsClients && !own.affectsClients
    ? { ...partlyDown("dependency", `some clients fail because ${id} is degraded`), isPlanned }
    : null;

/** A service that nothing checks is not suspect. */
const whileUnknown: Inherit = (own, { id, state, cause, since, isNew }, now) => {
  // Hosts that start together pass their probes one after another, which must not count as having worked.
  const isStarting = state === "unknown" && own.state === "degraded" && now - since < detectionMs;
  if (isNew && (isStarting || (cause === "pending" && isServed(own))))
    return unknown("dependency", `it uses ${id}, which has not started yet`);
  if (state !== "unknown" || !["no-report", "unconfirmed", "dependency"].includes(cause)) return null;
  if (isServed(own)) return unknown("dependency", `it uses ${id}, whose state is unknown`);
  return own.affectsClients && now - since < detectionMs
    ? { ...own, cause: "dependency", reason: `clients fail, and ${id} may be down` }
    : null;
};

const whileRecovering: Inherit = (own, { id, lastOutage }, now) =>
  own.affectsClients && lastOutage && now - lastOutage.endedAt < recoveryMs
    ? { ...own, cause: "dependency", reason: `it has not recovered from the outage of ${id} yet` }
    : null;

export function linksOf(services: readonly Pick<Service, "id" | "uses">[]): ServiceLinks {
  return new Map(services.flatMap(({ id, uses }) => (uses ? [[id, uses]] : [])));
}
