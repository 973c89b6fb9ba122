/** B-uses and B-outside-check: the links between services, and the settings of their outside checks. */
import {
  closestNames,
  defineMessages,
  didYouMean,
  findName,
  formatList,
  getOwn,
  isSameJson,
  type ObjectRef,
  usersOf,
} from "../../fleet/index.ts";
import { hasPort, portsOf } from "../../wlbs/index.ts";
import { type Objects, type RefusalMessage, refs, refusal, warning } from "../refusals.ts";
import { type DeclaredService, linksIn, observersOf, serviceFinder, servicesIn } from "../services.ts";
import type { Intent, Inventory } from "../types.ts";

function placeOf({ tier, cluster, name, isWorker }: DeclaredService, ...path: string[]): Objects {
  const section = isWorker ? "workers" : tier === "wlbs" ? "rules" : "groups";
  return [["fleet", [tier, cluster, section, name, ...path].join(".")]];
}

/** The services that a text names, and their clusters. */
type Services = { ids: string[]; clusters: ObjectRef[] };

function withClusters({ wlbs }: Intent, ids: string[]): Services {
  const names = [...new Set(ids.map((id) => id.slice(0, id.indexOf("/"))))];
  const kindOf = (name: string) => (Object.hasOwn(wlbs, name) ? "wlbs-cluster" : "mscs-cluster");
  return { ids, clusters: names.map((name) => ({ kind: kindOf(name), name })) };
}

const say = defineMessages({
  "unknown-service": (service: DeclaredService, name: string, similar: Services) =>
    refusal("B-uses", placeOf(service, "uses", name), {
      message: `${service.id} uses ${name}, which is not in the fleet file`,
      reason: "A service can use only a port rule or a group of this fleet.",
      mentions: similar.clusters,
      fix: [didYouMean(similar.ids), `Correct the name, or remove it from uses.`].filter(Boolean).join(" "),
    }),
  "service-cycle": (last: DeclaredService, { ids, clusters }: Services) =>
    refusal("B-uses", placeOf(last, "uses", ids[0] ?? ""), {
      about: ids,
      message:
        ids.length === 1
          ? `${last.id} uses itself`
          : `These services use each other: ${[...ids, ids[0]].join(" → ")}`,
      mentions: clusters,
      reason: "In a cycle, no service can be the cause of an outage.",
      fix: `Remove ${ids[0]} from uses in ${last.id}.`,
    }),
  "pool-never-paused": (service: DeclaredService) =>
    warning("B-uses", placeOf(service, "pgbouncer"), {
      message: `The PgBouncer of ${service.id} is never paused`,
      reason: "The service uses no database.",
      fix: "Name the database's group in uses.",
    }),
  "users-affected": (service: DeclaredService, { ids, clusters }: Services) =>
    warning("B-uses", placeOf(service), {
      message: `This plan changes ${service.id}, which ${formatList(ids)} ${ids.length === 1 ? "uses" : "use"}`,
      reason: `If the change interrupts ${service.id}, their clients fail too.`,
      mentions: clusters,
      fix: "Deploy it when a short interruption is acceptable.",
    }),
  "observer-not-enrolled": (service: DeclaredService, name: string, similar: string[]) =>
    refusal("B-not-enrolled", placeOf(service, "outsideCheck", "observers"), {
      message: `Observer ${name} of ${service.id} is not enrolled`,
      reason: "An observer runs the agent.",
      mentions: refs("node", similar),
      fix: `${didYouMean(similar) ?? ""} Enroll it, or remove it from observers.`.trim(),
    }),
  "observer-in-same-tier": (service: DeclaredService, node: string) =>
    refusal("B-outside-check", placeOf(service, "outsideCheck", "observers"), {
      about: [node],
      message: `${node} cannot check ${service.id} from outside, because both are in the ${service.tier === "wlbs" ? "front" : "back"} tier`,
      reason: "A node connects only to the addresses in its policy, which are those of the other tier.",
      fix: "Name a node of the other tier, or an enrolled node that is in no cluster.",
    }),
  "foreign-port": (service: DeclaredService, port: number) =>
    refusal("B-outside-check", placeOf(service, "outsideCheck", "port"), {
      about: [`${port}`],
      message: `The outside check of ${service.id} connects to port ${port}, which is not a port of that rule`,
      reason: "It would check another service.",
      fix: "Set one of the rule's ports, or remove port.",
    }),
});

export function checkUses(intent: Intent): RefusalMessage[] {
  const services = servicesIn(intent);
  const find = serviceFinder(services);
  const ids = services.map(({ id }) => id);
  const unknown = services.flatMap((service) =>
    (service.uses ?? []).filter((name) => find(name) === undefined).map((name) => ({ service, name })),
  );
  const cycle = findCycle(linksIn(intent));
  const last = services.find(({ id }) => id === cycle.at(-1));
  return [
    ...unknown.map(({ service, name }, index) => {
      // The search for similar names is slow in a large fleet.
      const similar = index < 10 ? closestNames(ids, name) : [];
      return say("unknown-service", service, name, withClusters(intent, similar));
    }),
    ...(last ? [say("service-cycle", last, withClusters(intent, cycle.slice(0, 10)))] : []),
    ...services
      .filter(({ pgbouncer, uses }) => pgbouncer && !uses)
      .map((each) => say("pool-never-paused", each)),
  ];
}

/** Empty if there is none. It keeps its own stack, because a chain can be longer than the call stack. */
function findCycle(links: Map<string, string[]>): string[] {
  const done = new Set<string>();
  for (const start of links.keys()) {
    const path = [start];
    const onPath = new Set(path);
    for (let id = path.at(-1); id !== undefined; id = path.at(-1)) {
      const next = links.get(id)?.find((used) => !done.has(used));
      if (next !== undefined && onPath.has(next)) return path.slice(path.indexOf(next));
      if (next === undefined) {
        done.add(id);
        onPath.delete(id);
        path.pop();
      } else {
        onPath.add(next);
        path.push(next);
      }
    }
  }
  return [];
}

export function checkOutsideChecks(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const enrolled = inventory.nodes.map(({ name }) => name);
  const members = {
    wlbs: new Set(Object.values(intent.wlbs).flatMap(({ hosts }) => Object.keys(hosts))),
    mscs: new Set(Object.values(intent.mscs).flatMap(({ nodes, witness }) => [...nodes, witness])),
  };
  return servicesIn(intent).flatMap((service) => [
    ...observersOf(service).flatMap((written) => {
      const node = findName(enrolled, written);
      if (node === null)
        return say("observer-not-enrolled", service, written, closestNames(enrolled, written));
      return members[service.tier].has(node) ? say("observer-in-same-tier", service, node) : [];
    }),
    ...checkPort(intent, service),
  ]);
}

function checkPort({ wlbs }: Intent, service: DeclaredService): RefusalMessage[] {
  const { tier, cluster, name, outsideCheck } = service;
  const rule = tier === "wlbs" ? getOwn(getOwn(wlbs, cluster)?.rules, name) : undefined;
  if (!rule || !outsideCheck || outsideCheck.port === null || hasPort(rule, outsideCheck.port)) return [];
  return [say("foreign-port", service, outsideCheck.port)];
}

/** Names the users of each service that the plan may interrupt. */
export function checkAffectedUsers(before: Intent | null, after: Intent): RefusalMessage[] {
  const links = linksIn(after);
  const used = new Set([...links.values()].flat());
  return servicesIn(after).flatMap((service) => {
    const old = before && used.has(service.id) ? servingPart(before, service) : undefined;
    if (old === undefined || isSameJson(old, servingPart(after, service))) return [];
    return say("users-affected", service, withClusters(after, usersOf(links, [service.id])));
  });
}

/** The settings whose change can interrupt clients. */
function servingPart({ wlbs, mscs }: Intent, { tier, cluster, name }: DeclaredService): unknown {
  if (tier === "mscs") return getOwn(getOwn(mscs, cluster)?.groups, name)?.resources;
  const rule = getOwn(getOwn(wlbs, cluster)?.rules, name);
  return rule && [portsOf(rule), rule.vip, rule.protocol, rule.mode, rule.sources ?? null];
}
