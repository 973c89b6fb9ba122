/** B-uses and B-outside-check: the links between services, and the settings of their outside checks. */
import {
  closestNames,
  didYouMean,
  findName,
  formatList,
  getOwn,
  isSameJson,
  type ObjectRef,
  type Refusal,
  usersOf,
} from "../../fleet/index.ts";
import { hasPort, portsOf } from "../../wlbs/index.ts";
import { type Objects, refs, refusal, warning } from "../refusals.ts";
import { type DeclaredService, linksIn, observersOf, serviceFinder, servicesIn } from "../services.ts";
import type { Intent, Inventory } from "../types.ts";

function placeOf({ tier, cluster, name }: DeclaredService, ...path: string[]): Objects {
  return [["fleet", [tier, cluster, tier === "wlbs" ? "rules" : "groups", name, ...path].join(".")]];
}

function clustersOf({ wlbs }: Intent, serviceIds: readonly string[]): ObjectRef[] {
  const names = new Set(serviceIds.map((id) => id.slice(0, id.indexOf("/"))));
  return [...names].map((name) => ({
    kind: Object.hasOwn(wlbs, name) ? "wlbs-cluster" : "mscs-cluster",
    name,
  }));
}

export function checkUses(intent: Intent): Refusal[] {
  const services = servicesIn(intent);
  const find = serviceFinder(services);
  const ids = services.map(({ id }) => id);
  const unknown = services.flatMap((service) =>
    (service.uses ?? []).filter((name) => find(name) === undefined).map((name) => ({ service, name })),
  );
  return [
    ...unknown.map(({ service, name }, index) => {
      // The search for similar names is slow in a large fleet.
      const similar = index < 10 ? closestNames(ids, name) : [];
      return refusal("B-uses", placeOf(service, "uses", name), {
        message: `${service.id} uses ${name}, which is not in the fleet file`,
        reason: "A service can use only a port rule or a group of this fleet.",
        mentions: clustersOf(intent, similar),
        cure: [didYouMean(similar), `Correct the name, or remove it from uses.`].filter(Boolean).join(" "),
      });
    }),
    ...checkCycle(intent, services),
    ...services
      .filter(({ pgbouncer, uses }) => pgbouncer && !uses)
      .map((service) =>
        warning("B-uses", placeOf(service, "pgbouncer"), {
          message: `The PgBouncer of ${service.id} is never paused`,
          reason: "The service uses no database.",
          cure: "Name the database's group in uses.",
        }),
      ),
  ];
}

function checkCycle(intent: Intent, services: readonly DeclaredService[]): Refusal[] {
  const cycle = findCycle(linksIn(intent));
  const last = services.find(({ id }) => id === cycle.at(-1));
  if (!last) return [];
  return [
    refusal("B-uses", placeOf(last, "uses", cycle[0] ?? ""), {
      about: cycle.slice(0, 10),
      message:
        cycle.length === 1
          ? `${last.id} uses itself`
          : `These services use each other: ${[...cycle.slice(0, 10), cycle[0]].join(" → ")}`,
      mentions: clustersOf(intent, cycle.slice(0, 10)),
      reason: "In a cycle, no service can be the cause of an outage.",
      cure: `Remove ${cycle[0]} from uses in ${last.id}.`,
    }),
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

export function checkOutsideChecks(intent: Intent, inventory: Inventory): Refusal[] {
  const enrolled = inventory.nodes.map(({ name }) => name);
  const members = {
    wlbs: new Set(Object.values(intent.wlbs).flatMap(({ hosts }) => Object.keys(hosts))),
    mscs: new Set(Object.values(intent.mscs).flatMap(({ nodes, witness }) => [...nodes, witness])),
  };
  return servicesIn(intent).flatMap((service) => [
    ...observersOf(service).flatMap((written) => {
      const node = findName(enrolled, written);
      const place = placeOf(service, "outsideCheck", "observers");
      if (node === null)
        return refusal("B-not-enrolled", place, {
          message: `Observer ${written} of ${service.id} is not enrolled`,
          reason: "An observer runs the agent.",
          mentions: refs("node", closestNames(enrolled, written)),
          cure: `${didYouMean(closestNames(enrolled, written)) ?? ""} Enroll it, or remove it from observers.`.trim(),
        });
      if (!members[service.tier].has(node)) return [];
      return refusal("B-outside-check", place, {
        about: [node],
        message: `${node} cannot check ${service.id} from outside, because both are in the ${service.tier === "wlbs" ? "front" : "back"} tier`,
        reason: "A node connects only to the addresses in its policy, which are those of the other tier.",
        cure: "Name a node of the other tier, or an enrolled node that is in no cluster.",
      });
    }),
    ...checkPort(intent, service),
  ]);
}

function checkPort({ wlbs }: Intent, service: DeclaredService): Refusal[] {
  const { id, tier, cluster, name, outsideCheck } = service;
  const rule = tier === "wlbs" ? getOwn(getOwn(wlbs, cluster)?.rules, name) : undefined;
  if (!rule || !outsideCheck || outsideCheck.port === null || hasPort(rule, outsideCheck.port)) return [];
  return [
    refusal("B-outside-check", placeOf(service, "outsideCheck", "port"), {
      about: [`${outsideCheck.port}`],
      message: `The outside check of ${id} connects to port ${outsideCheck.port}, which is not a port of that rule`,
      reason: "It would check another service.",
      cure: "Set one of the rule's ports, or remove port.",
    }),
  ];
}

/** Names the users of each service that the plan may interrupt. */
export function checkAffectedUsers(before: Intent | null, after: Intent): Refusal[] {
  const links = linksIn(after);
  const used = new Set([...links.values()].flat());
  return servicesIn(after).flatMap((service) => {
    const old = before && used.has(service.id) ? servingPart(before, service) : undefined;
    if (old === undefined || isSameJson(old, servingPart(after, service))) return [];
    const users = usersOf(links, [service.id]);
    return warning("B-uses", placeOf(service), {
      message: `This plan changes ${service.id}, which ${formatList(users)} ${users.length === 1 ? "uses" : "use"}`,
      reason: `If the change interrupts ${service.id}, their clients fail too.`,
      mentions: clustersOf(after, users),
      cure: "Deploy it when a short interruption is acceptable.",
    });
  });
}

/** The settings whose change can interrupt clients. */
function servingPart({ wlbs, mscs }: Intent, { tier, cluster, name }: DeclaredService): unknown {
  if (tier === "mscs") return getOwn(getOwn(mscs, cluster)?.groups, name)?.resources;
  const rule = getOwn(getOwn(wlbs, cluster)?.rules, name);
  return rule && [portsOf(rule), rule.vip, rule.protocol, rule.mode, rule.sources ?? null];
}
