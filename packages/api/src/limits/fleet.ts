/** The snapshot as a limited role sees it. Fields are copied one by one, so that a new field stays hidden by default. */
import type { ObjectRef } from "@bulkhead/core/fleet";
import type { Incident } from "@bulkhead/core/incidents";
import { clustersText, coversCluster, type RoleScope } from "@bulkhead/core/people";
import { type Problem, wallKey } from "@bulkhead/core/problems";
import { applyChange, type Change, diffJson } from "../changes/change.ts";
import type { Services } from "../context.ts";
import type { FleetSnapshot, FleetUpdate } from "../snapshot.ts";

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

/** Excludes a witness that also serves another role's pair. */
export function scopeAmong(all: readonly Members[], clusters: readonly string[]): RoleScope {
  const rest = all.filter(({ name }) => !coversCluster({ clusters }, name));
  const theirs = new Set(rest.flatMap(({ nodes }) => nodes));
  return {
    clusters,
    nodes: all.flatMap(({ nodes }) => nodes).filter((node) => !theirs.has(node)),
  };
}

export function scopeOf(fleet: FleetSnapshot, clusters: readonly string[]): RoleScope {
  return scopeAmong(membersOf(fleet), clusters);
}

/** Null if the name does not identify an owner, as with addresses and groups. */
export function isOwnObject(territory: RoleScope, { kind, name }: ObjectRef): boolean | null {
  const [, cluster] = (kind === "fleet" && /^(?:wlbs|mscs)\.([^.]+)/.exec(name)) || [];
  if (cluster !== undefined) return coversCluster(territory, cluster);
  if (kind === "node" || kind === "wlbs-host") return territory.nodes.includes(name);
  return kind === "wlbs-cluster" || kind === "mscs-cluster" ? coversCluster(territory, name) : null;
}

export function isOwnIncident(
  { place }: Pick<Incident | Problem, "place">,
  clusters: readonly string[],
): boolean {
  return (place.kind === "wlbs" || place.kind === "mscs") && coversCluster({ clusters }, place.name);
}

export function ownFleet(fleet: FleetSnapshot, clusters: readonly string[]): FleetSnapshot {
  const isOwn = ({ name }: { name: string }) => coversCluster({ clusters }, name);
  const members = membersOf(fleet);
  const territory = scopeAmong(members, clusters);
  const homes = new Map(
    members.filter(isOwn).flatMap(({ name, nodes }) => nodes.map((node) => [node, name])),
  );
  const plannedWork = fleet.plannedWork?.filter((work) => isOwn(work) || homes.has(work.name)) ?? [];
  const violations = fleet.violations.filter(({ objects }) =>
    objects.some((object) => isOwnObject(territory, object)),
  );
  const isOwnProblem = (problem: Problem): boolean => {
    const { code, key, place, nodes } = problem;
    if (place.kind === "wall") return violations.some((violation) => wallKey(violation) === key);
    // The policy of a shared witness also describes other pairs.
    const quotesPolicy = code === "policy-refused" || code === "policy-unknown";
    return (
      isOwnIncident(problem, clusters) &&
      (!quotesPolicy || nodes.every((node) => territory.nodes.includes(node)))
    );
  };
  return {
    at: fleet.at,
    // The label keeps a partial view from being mistaken for the whole fleet.
    fleetName: `${fleet.fleetName} (only ${clustersText({ clusters })})`,
    // Agent updates are fleet-wide, and their status names other nodes.
    nodes: fleet.nodes.flatMap(({ agent: _agent, newController: _news, ...node }) => {
      const cluster = homes.get(node.name);
      if (cluster === undefined) return [];
      if (territory.nodes.includes(node.name)) return [node];
      const { stray: _stray, plannedWork: work, ...shared } = node;
      const isKnown = work && plannedWork.some(({ name }) => name === work.name);
      return [{ ...shared, cluster, lastRefusal: null, ...(isKnown ? { plannedWork: work } : {}) }];
    }),
    services: fleet.services.filter(({ cluster }) => isOwn({ name: cluster })),
    wlbs: fleet.wlbs.filter(isOwn),
    mscs: fleet.mscs.filter(isOwn).map((pair) => ({
      ...pair,
      acts: pair.acts.map(({ withoutNames, ...act }) => ({ ...act, ...withoutNames })),
    })),
    ...(plannedWork.length > 0 ? { plannedWork } : {}),
    violations,
    problems: fleet.problems.filter(isOwnProblem),
  };
}

type Filter = (fleet: FleetSnapshot) => FleetSnapshot;

/** Applies the filter to every way of reading the snapshot. */
export function filteredFleet(fleet: Services["fleet"], filter: Filter): Services["fleet"] {
  return {
    ...fleet,
    snapshot: (options) => filter(fleet.snapshot(options)),
    changes: (signal) => filteredChanges(fleet.changes(signal), filter),
    async *live(signal) {
      for await (const snapshot of fleet.live(signal)) yield filter(snapshot);
    },
  };
}

async function* filteredChanges(
  source: AsyncIterable<FleetUpdate>,
  filter: Filter,
): AsyncGenerator<FleetUpdate> {
  let whole: FleetSnapshot | null = null;
  let lastSent: FleetSnapshot | null = null;
  for await (const news of source) {
    whole =
      "picture" in news
        ? (JSON.parse(news.picture) as FleetSnapshot)
        : applyChange<FleetSnapshot | null>(whole, JSON.parse(news.change) as Change);
    if (whole === null) continue;
    const own = filter(whole);
    const { at } = news;
    yield lastSent
      ? { at, change: JSON.stringify(diffJson(lastSent, own)) }
      : { at, picture: JSON.stringify(own) };
    lastSent = own;
  }
}
