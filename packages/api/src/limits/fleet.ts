/** The live picture as a limited role sees it. Pure. Its parts are listed, so that a new one stays hidden until somebody decides. */
import type { ObjectRef } from "@bulkhead/core/fleet";
import type { Incident } from "@bulkhead/core/incidents";
import { clustersText, reaches, type Territory } from "@bulkhead/core/people";
import { type Change, changeBetween, withChange } from "../changes/change.ts";
import type { FleetNews, FleetSnapshot } from "../snapshot.ts";

export interface Members {
  name: string;
  nodes: string[];
}

function membersOf({ wlbs, mscs }: FleetSnapshot): Members[] {
  return [
    ...wlbs.map(({ name, hosts }) => ({ name, nodes: hosts.map(({ node }) => node) })),
    ...mscs.map(({ name, nodes, witness }) => ({
      name,
      nodes: [...nodes.map((node) => node.name), ...(witness ? [witness.node] : [])],
    })),
  ];
}

/** A witness that also serves another pair is not part of it. */
export function territoryAmong(all: readonly Members[], clusters: readonly string[]): Territory {
  const rest = all.filter(({ name }) => !reaches({ clusters }, name));
  const theirs = new Set(rest.flatMap(({ nodes }) => nodes));
  return {
    clusters,
    nodes: all.flatMap(({ nodes }) => nodes).filter((node) => !theirs.has(node)),
    others: [...rest.map(({ name }) => name), ...theirs],
  };
}

export function territoryOf(fleet: FleetSnapshot, clusters: readonly string[]): Territory {
  return territoryAmong(membersOf(fleet), clusters);
}

/** Null = its name does not tell whose it is: an address, a group. */
export function isOwnObject(territory: Territory, { kind, name }: ObjectRef): boolean | null {
  if (kind === "node" || kind === "wlbs-host") return territory.nodes.includes(name);
  return kind === "wlbs-cluster" || kind === "mscs-cluster" ? reaches(territory, name) : null;
}

export function isOwnIncident({ place }: Incident, clusters: readonly string[]): boolean {
  return (place.kind === "wlbs" || place.kind === "mscs") && reaches({ clusters }, place.name);
}

export function ownFleet(fleet: FleetSnapshot, clusters: readonly string[]): FleetSnapshot {
  const isOwn = ({ name }: { name: string }) => reaches({ clusters }, name);
  const members = membersOf(fleet);
  const territory = territoryAmong(members, clusters);
  const homes = new Map(
    members.filter(isOwn).flatMap(({ name, nodes }) => nodes.map((node) => [node, name])),
  );
  const plannedWork = fleet.plannedWork?.filter((work) => isOwn(work) || homes.has(work.name)) ?? [];
  return {
    at: fleet.at,
    // Wherever the picture is shown, nobody should take it for the whole.
    fleetName: `${fleet.fleetName} (only ${clustersText({ clusters })})`,
    // Updates of agents go through the whole fleet, and tell whom a node waits for.
    nodes: fleet.nodes.flatMap(({ agent: _agent, newController: _news, ...node }) => {
      const cluster = homes.get(node.name);
      if (cluster === undefined) return [];
      if (territory.nodes.includes(node.name)) return [node];
      const { stray: _stray, plannedWork: work, ...shared } = node;
      const isKnown = work && plannedWork.some(({ name }) => name === work.name);
      return [{ ...shared, cluster, lastRefusal: null, ...(isKnown ? { plannedWork: work } : {}) }];
    }),
    wlbs: fleet.wlbs.filter(isOwn),
    mscs: fleet.mscs.filter(isOwn),
    ...(plannedWork.length > 0 ? { plannedWork } : {}),
    violations: fleet.violations.filter(({ objects }) =>
      objects.some((object) => isOwnObject(territory, object)),
    ),
  };
}

export async function* ownNews(
  source: AsyncIterable<FleetNews>,
  clusters: readonly string[],
): AsyncGenerator<FleetNews> {
  let whole: FleetSnapshot | null = null;
  let told: FleetSnapshot | null = null;
  for await (const news of source) {
    whole =
      "picture" in news
        ? (JSON.parse(news.picture) as FleetSnapshot)
        : withChange<FleetSnapshot | null>(whole, JSON.parse(news.change) as Change);
    if (whole === null) continue;
    const own = ownFleet(whole, clusters);
    const { at } = news;
    yield told
      ? { at, change: JSON.stringify(changeBetween(told, own)) }
      : { at, picture: JSON.stringify(own) };
    told = own;
  }
}
