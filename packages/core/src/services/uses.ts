/** Makes a service's state follow the services that it uses. */

import { fixTo } from "../fixes/fix.ts";
import { defineMessages, type ServiceLinks } from "../fleet/index.ts";
import { type Explanation, isServed, type Service, type Status, type Verdict } from "./service.ts";
import { down, explain, off, partlyDown, unknown } from "./status.ts";

/** A probe or request that depends on the used service needs this long to pass again. */
export const recoveryMs = 5_000;
/** A probe can fail this long before a pair has declared a node lost. */
const detectionMs = 10_000;

const rootCauseOf = ({ rootCause, id }: Service): string => rootCause ?? id;

function inherited(used: Service, reason: string): Explanation {
  return explain(reason, fixTo("see the cause", { kind: "show", what: "service", name: rootCauseOf(used) }));
}

const say = defineMessages({
  down: (used: Service) =>
    inherited(used, `clients ${used.isPlanned ? "wait or fail" : "fail"} because ${used.id} is down`),
  off: (used: Service) => inherited(used, `clients fail because ${used.id} is off`),
  degraded: (used: Service) => inherited(used, `some clients fail because ${used.id} is degraded`),
  starting: (used: Service) => inherited(used, `it uses ${used.id}, which has not started yet`),
  unknown: (used: Service) => inherited(used, `it uses ${used.id}, whose state is unknown`),
  suspect: (used: Service) => inherited(used, `clients fail, and ${used.id} may be down`),
  recovering: (used: Service) => inherited(used, `it has not recovered from the outage of ${used.id} yet`),
});

export function withUses(own: Verdict, used: readonly Service[], now: number): Verdict {
  if (used.length === 0) return own;
  const verdict = { ...own, uses: used.map(({ id }) => id) };
  if (own.state === "off") return verdict;
  for (const inherit of [whileDown, whileOff, whileDegraded, whileUnknown, whileRecovering])
    for (const service of used) {
      const status = inherit(own, service, now);
      if (status) return { ...verdict, ...status, rootCause: rootCauseOf(service) };
    }
  return verdict;
}

type Inherit = (own: Verdict, used: Service, now: number) => Status | null;

const whileDown: Inherit = (_, used) =>
  used.state === "down" ? { ...down("dependency", say("down", used)), isPlanned: used.isPlanned } : null;

const whileOff: Inherit = (_, used) => (used.state === "off" ? off("dependency", say("off", used)) : null);

const whileDegraded: Inherit = (own, used) =>
  used.affectsClients && !own.affectsClients
    ? { ...partlyDown("dependency", say("degraded", used)), isPlanned: used.isPlanned }
    : null;

/** A service that nothing checks is not suspect, unless it was last seen down. */
const whileUnknown: Inherit = (own, used, now) => {
  const { state, cause, since, isNew, isUnrecovered } = used;
  // Hosts that start together pass their probes one after another, which must not count as having worked.
  const isStarting = state === "unknown" && own.state === "degraded" && now - since < detectionMs;
  if (isNew && (isStarting || (cause === "pending" && isServed(own))))
    return unknown("dependency", say("starting", used));
  const isSuspect = isUnrecovered || ["no-report", "unconfirmed", "dependency"].includes(cause);
  if (state !== "unknown" || !isSuspect) return null;
  if (isServed(own)) return unknown("dependency", say("unknown", used));
  return own.affectsClients && now - since < detectionMs
    ? { ...own, cause: "dependency", message: say("suspect", used) }
    : null;
};

const whileRecovering: Inherit = (own, used, now) =>
  own.affectsClients && used.lastOutage && now - used.lastOutage.endedAt < recoveryMs
    ? { ...own, cause: "dependency", message: say("recovering", used) }
    : null;

export function linksOf(services: readonly Pick<Service, "id" | "uses">[]): ServiceLinks {
  return new Map(services.flatMap(({ id, uses }) => (uses ? [[id, uses]] : [])));
}
