/** Describes what a plan changes on each node. A stored plan keeps its wording (`wordedLike`). */
import {
  getOwn,
  isSameJson,
  pairsWithTerms,
  type ServedPair,
  servedPairs,
  termPort,
  type WitnessPolicy,
} from "../../fleet/index.ts";
import type { Vip, WlbsPolicy } from "../../wlbs/index.ts";
import type { Policies } from "../clusters.ts";
import type { NodeChange, NodePolicy } from "../types.ts";
import { mscsChanges } from "./mscs-changes.ts";
import { wlbsChanges } from "./wlbs-changes.ts";

/** The nodes whose policy differs, sorted by name. `before` is null if the node had no policy. */
export function changesBetween(before: Policies, after: Policies): NodeChange[] {
  const describe = cachedDescriber();
  return Object.entries(after).flatMap(([node, policy]) => {
    const old = getOwn(before, node);
    const lines = old !== undefined && isSame(old, policy) ? [] : describe(old, policy);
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
function cachedDescriber(): (before: NodePolicy | undefined, after: NodePolicy) => string[] {
  const known = new Map<WlbsPolicy, { before: WlbsPolicy; lines: string[] }>();
  return (before, after) => {
    if (before?.service !== "wlbs" || after.service !== "wlbs") return describe(before, after);
    const found = known.get(after.wlbs);
    if (found?.before === before.wlbs) return found.lines;
    const lines = orWallChange(wlbsChanges(before.wlbs, after.wlbs));
    known.set(after.wlbs, { before: before.wlbs, lines });
    return lines;
  };
}

function describe(before: NodePolicy | undefined, after: NodePolicy): string[] {
  if (before === undefined || before.service !== after.service) return [describeRoleChange(before, after)];
  if (before.service === "mscs" && after.service === "mscs")
    return orWallChange(mscsChanges(before.mscs, after.mscs));
  if (before.service === "witness" && after.service === "witness")
    return orWallChange(witnessChanges(before.witness, after.witness));
  return orWallChange([]);
}

/** Lists the pairs that were added or removed, and those that begin or cease to need terms. */
function witnessChanges(before: WitnessPolicy, after: WitnessPolicy): string[] {
  const [old, present] = [before, after].map(servedPairs);
  const isIn = (pairs: ServedPair[] | undefined, { cluster }: ServedPair) =>
    pairs?.some((pair) => pair.cluster === cluster) ?? false;
  const [hadTerms, hasTerms] = [pairsWithTerms(before), pairsWithTerms(after)];
  return [
    ...hasTerms.flatMap((pair) =>
      hadTerms.includes(pair) ? [] : [`decides the takeovers of ${pair}, on TCP port ${termPort}`],
    ),
    ...hadTerms.flatMap((pair) =>
      hasTerms.includes(pair) ? [] : [`no longer decides the takeovers of ${pair}`],
    ),
    ...(present ?? []).flatMap((pair) => (isIn(old, pair) ? [] : [`serves MSCS pair ${pair.cluster}, too`])),
    ...(old ?? []).flatMap((pair) =>
      isIn(present, pair) ? [] : [`no longer serves MSCS pair ${pair.cluster}`],
    ),
  ];
}

function pairsText(witness: WitnessPolicy): string {
  const names = servedPairs(witness).map(({ cluster }) => cluster);
  return names.length === 1 ? `MSCS pair ${names[0]}` : `MSCS pairs ${names.join(", ")}`;
}

/** If no field differs, only the wall's address lists have changed. */
function orWallChange(lines: string[]): string[] {
  return lines.length > 0 ? lines : ["gets updated address lists for the wall; its service does not change"];
}

function describeRoleChange(before: NodePolicy | undefined, after: NodePolicy): string {
  const left = before === undefined || before.service === "none" ? "" : `leaves ${titleOf(before)}; `;
  switch (after.service) {
    case "wlbs":
      return `${left}joins WLBS cluster ${after.wlbs.cluster} with virtual ${vipList(after.wlbs.vips)}`;
    case "mscs":
      return `${left}becomes a node of MSCS pair ${after.mscs.cluster}`;
    case "witness":
      return `${left}becomes the witness of ${pairsText(after.witness)}`;
    case "none":
      return `${left}no longer has a service`;
  }
}

function titleOf(policy: NodePolicy): string {
  switch (policy.service) {
    case "wlbs":
      return `WLBS cluster ${policy.wlbs.cluster} (its connections end)`;
    case "mscs":
      return `MSCS pair ${policy.mscs.cluster} (${policy.mscs.engine === "adopted" ? "its groups keep running" : "its groups stop here"})`;
    case "witness":
      return `its place as witness of ${pairsText(policy.witness)}`;
    case "none":
      return "nothing";
  }
}

function vipList(vips: readonly Vip[]): string {
  return `${vips.length === 1 ? "IP" : "IPs"} ${vips.map(({ address }) => address).join(", ")}`;
}
