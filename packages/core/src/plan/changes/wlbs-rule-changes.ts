/** Finds the changes to a port rule. */
import { isSameJson, onlyFields, policyFields, serviceId, valueText } from "../../fleet/index.ts";
import { probesOf } from "../../probes/index.ts";
import { type PortRule, ruleFields, type WlbsPolicy } from "../../wlbs/index.ts";
import { type Change, change, inService, ownedBy, valueChange } from "./change.ts";
import { changedFields } from "./compare.ts";
import { hookTexts } from "./rule-text.ts";

/** `hosts` comes from the new policy and maps host IDs to names. */
export function ruleChanges(before: PortRule, after: PortRule, { cluster, hosts }: WlbsPolicy): Change[] {
  const stays = new Set(before.weights.map(({ hostId }) => hostId));
  // Added and removed hosts get separate lines, so compare only the hosts that are in both policies.
  const common = hosts.filter(({ hostId }) => stays.has(hostId));
  const shares = common.flatMap(({ node, hostId }) => {
    const isOwn = (row: { hostId: number }): boolean => row.hostId === hostId;
    const weight = ({ weights }: PortRule): string => valueText(weights.find(isOwn)?.weight);
    const priority = ({ priorities }: PortRule): string => valueText(priorities.find(isOwn)?.priority);
    return ownedBy("node", node, [
      ...valueChange("weight", weight(before), weight(after)),
      ...valueChange("handling priority", priority(before), priority(after)),
    ]);
  });
  return inService(serviceId(cluster, after.name), [
    ...changedFields(policyFields(ruleFields, "ports", "vip", "probe", "hooks"), before, after),
    ...changedFields(onlyFields(ruleFields, "ports", "vip"), before, after),
    ...shares,
    ...differences(probesOf(before), probesOf(after)).flatMap(([old, probe]) =>
      changedFields(onlyFields(ruleFields, "probe"), { probe: old }, { probe }),
    ),
    ...differences(hookTexts(before), hookTexts(after)).flatMap(([old, hook]) =>
      valueChange("hook", old ?? "none", hook ?? "none"),
    ),
    ...(isReordered(probesOf(before), probesOf(after)) ? [change("probes-reordered")] : []),
    ...(isReordered(hookTexts(before), hookTexts(after)) ? [change("hooks-reordered")] : []),
  ]);
}

/** Pairs the removed entries with the added ones, and the rest with null. */
function differences<T>(before: readonly T[], after: readonly T[]): [T | null, T | null][] {
  const [removed, added] = [without(before, after), without(after, before)];
  const length = Math.max(removed.length, added.length);
  return Array.from({ length }, (_, at) => [removed[at] ?? null, added[at] ?? null]);
}

function isReordered<T>(before: readonly T[], after: readonly T[]): boolean {
  return differences(before, after).length === 0 && !isSameJson(before, after);
}

/** Each of `others` cancels one equal entry. */
function without<T>(entries: readonly T[], others: readonly T[]): T[] {
  return others.reduce<T[]>(
    (rest, other) => {
      const at = rest.findIndex((entry) => isSameJson(entry, other));
      return rest.filter((_, index) => index !== at);
    },
    [...entries],
  );
}
