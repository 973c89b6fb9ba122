/** Finds what a plan changes on each node. */
import {
  getOwn,
  isSameJson,
  pairsWithTerms,
  type Repository,
  render,
  servedPairs,
  type WitnessPolicy,
} from "../../fleet/index.ts";
import type { WlbsPolicy } from "../../wlbs/index.ts";
import type { Policies } from "../clusters.ts";
import type { NodeChange, NodePolicy } from "../types.ts";
import { type Change, change } from "./change.ts";
import { mscsChanges } from "./mscs-changes.ts";
import { wlbsChanges } from "./wlbs-changes.ts";

/** The nodes whose policy differs, sorted by name. `before` is null if the node had no policy. */
export function changesBetween(before: Policies, after: Policies): NodeChange[] {
  const describe = cachedDescriber();
  return Object.entries(after).flatMap(([node, policy]) => {
    const old = getOwn(before, node);
    const lines = old !== undefined && isSame(old, policy) ? [] : describe(old, policy, node);
    return lines.length === 0 ? [] : [{ node, before: old?.service ?? null, after: policy.service, lines }];
  });
}

/** Compares the wall separately: it can be large, and its JSON is already cached. */
function isSame(before: NodePolicy, after: NodePolicy): boolean {
  return isSameJson(before.wall, after.wall) && hasSameService(before, after);
}

/** The policies are equal, apart from the wall's address lists. */
export function hasSameService(
  { wall: _before, ...old }: NodePolicy,
  { wall: _after, ...present }: NodePolicy,
): boolean {
  return isSameJson(old, present);
}

/** All hosts of a cluster share one policy, so its changes are described once and cached. */
function cachedDescriber(): (before: NodePolicy | undefined, after: NodePolicy, node: string) => string[] {
  const known = new Map<WlbsPolicy, { before: WlbsPolicy; lines: string[] }>();
  return (before, after, node) => {
    if (before?.service !== "wlbs" || after.service !== "wlbs")
      return nodeChanges(before, after, node).map(render);
    const found = known.get(after.wlbs);
    if (found?.before === before.wlbs) return found.lines;
    const lines = nodeChanges(before, after, node).map(render);
    known.set(after.wlbs, { before: before.wlbs, lines });
    return lines;
  };
}

function nodeChanges(before: NodePolicy | undefined, after: NodePolicy, node: string): Change[] {
  const backups = repositoryChanges(before?.repositories ?? [], after.repositories ?? [], node);
  if (before === undefined && after.service === "none" && backups.length > 0) return backups;
  if (before?.service !== after.service) return [change("role", before, after), ...backups];
  const changes = [...serviceChanges(before, after), ...backups];
  // If no field differs, only the wall's address lists have changed.
  return changes.length > 0 ? changes : [change("wall")];
}

function serviceChanges(before: NodePolicy, after: NodePolicy): Change[] {
  if (before.service === "wlbs" && after.service === "wlbs") return wlbsChanges(before.wlbs, after.wlbs);
  if (before.service === "mscs" && after.service === "mscs") return mscsChanges(before.mscs, after.mscs);
  const isWitness = before.service === "witness" && after.service === "witness";
  return isWitness ? witnessChanges(before.witness, after.witness) : [];
}

/** Lists the pairs that were added or removed, and those that begin or cease to need terms. */
function witnessChanges(before: WitnessPolicy, after: WitnessPolicy): Change[] {
  const served = (witness: WitnessPolicy): string[] => servedPairs(witness).map(({ cluster }) => cluster);
  const compared = (kind: "terms" | "pair", old: string[], present: string[]): Change[] => [
    ...present.flatMap((name) => (old.includes(name) ? [] : change(`${kind}-added`, name))),
    ...old.flatMap((name) => (present.includes(name) ? [] : change(`${kind}-removed`, name))),
  ];
  return [
    ...compared("terms", pairsWithTerms(before), pairsWithTerms(after)),
    ...compared("pair", served(before), served(after)),
  ];
}

function repositoryChanges(before: Repository[], after: Repository[], node: string): Change[] {
  const isOwn = ({ machine }: Repository): boolean => machine.node === node;
  const find = (list: Repository[], wanted: Repository): Repository | undefined =>
    list.find((one) => one.cluster === wanted.cluster && one.group === wanted.group);
  return [
    ...after.flatMap((one) => {
      const old = find(before, one);
      if (old) return isSameJson(old, one) ? [] : change("repository-changed", one);
      return isOwn(one) ? change("repository-added", one) : change("pgbackrest-added");
    }),
    ...before
      .filter((one) => isOwn(one) && !find(after, one))
      .map((one) => change("repository-removed", one)),
  ];
}
