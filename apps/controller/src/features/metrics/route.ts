/** `/metrics`: Prometheus metrics of the fleet and the controller. Requires permission to see the fleet. */
import { isOwnIncident, ownFleet, signInMessage } from "@bulkhead/api";
import { refusalLine } from "@bulkhead/core/fleet";
import { refuseRole } from "@bulkhead/core/people";
import { metricsPage } from "@bulkhead/net";
import type { FastifyInstance } from "fastify";
import { collectDefaultMetrics, Registry } from "prom-client";
import { type ActorOf, refuseRequest } from "../../base/http-requests.ts";
import { type MetricsSource, metrics } from "./readings.ts";

export interface MetricsRouteOptions {
  readSource(): Promise<MetricsSource>;
  actorOf: ActorOf;
}

export function registerMetrics(app: FastifyInstance, { readSource, actorOf }: MetricsRouteOptions): void {
  const registry = new Registry();
  // Process metrics, such as memory and CPU time.
  collectDefaultMetrics({ register: registry });
  const page = metricsPage("bulkhead_", metrics, registry);
  app.get("/metrics", async (request, reply) => {
    const actor = await actorOf(request);
    if (!actor) return refuseRequest(reply, 401, signInMessage);
    const refusal = refuseRole(actor, "see", "own");
    if (refusal) return refuseRequest(reply, 403, refusalLine(refusal));
    const all = await readSource();
    return reply
      .type(page.contentType)
      .send(await (actor.clusters ? limitedPage(all, actor.clusters) : page.text(all)));
  });
}

/** For a role that is limited to clusters. Each request gets its own registry, so that values never leak between roles. */
function limitedPage(all: MetricsSource, clusters: readonly string[]): Promise<string> {
  const placed = Object.entries(metrics).filter(([, { labels }]) =>
    labels.some((label) => ["cluster", "pair", "node", "place"].includes(label)),
  );
  return metricsPage("bulkhead_", Object.fromEntries(placed)).text({
    ...all,
    fleet: ownFleet(all.fleet, clusters),
    incidents: all.incidents.filter((incident) => isOwnIncident(incident, clusters)),
  });
}
