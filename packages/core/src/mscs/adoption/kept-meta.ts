/**
 * The changes to resources that an admin wrote (`keepSettings`). Each function returns nothing for a value
 * that already means what the fleet file says, however it is spelled or inherited. Null removes a value.
 */

import { getOwn } from "../../fleet/records.ts";
import type { CibClone, CibGroup, CibModel, CibPrimitive } from "../pacemaker/cib-model.ts";
import { priorities } from "../pacemaker/compile-group.ts";
import { isTrue, primaryCount, structuralCloneMeta } from "../pacemaker/decompile-clone.ts";
import {
  failureHandling,
  isWithheld,
  keptPriority,
  returnsToPreferred,
  stickinessOf,
} from "../pacemaker/decompile-kept.ts";
import { timingOf } from "../pacemaker/decompile-resource.ts";

type Values = Readonly<Record<string, string>>;
type Changes = Record<string, string | null>;

function changesBetween(
  found: Values,
  wanted: Values,
  stays: (name: string, value: string) => boolean,
): Changes {
  const removed = Object.entries(found).filter(
    ([name, value]) => !Object.hasOwn(wanted, name) && !stays(name, value),
  );
  return Object.fromEntries([
    ...removed.map(([name]): [string, null] => [name, null]),
    ...Object.entries(wanted).filter(([name, value]) => getOwn(found, name) !== value),
  ]);
}

/** Only OCF agents have parameters in a fleet file. */
export function keptParameters(found: CibPrimitive, wanted: CibPrimitive): Changes {
  return wanted.agent.class === "ocf" ? changesBetween(found.attributes, wanted.attributes, isWithheld) : {};
}

export function keptRestartMeta(found: CibPrimitive, wanted: CibPrimitive, inherited: Values): Changes {
  if (timingOf(wanted).isBlocking) return {};
  const [has, wants] = [failureHandling({ ...inherited, ...found.meta }), failureHandling(wanted.meta)];
  const { "migration-threshold": threshold, "failure-timeout": period = "0" } = wanted.meta;
  const expiry = has.periodS === wants.periodS ? {} : { "failure-timeout": period };
  // Both are ways to restart a resource without moving its group.
  if (threshold === undefined && !has.isCritical) return expiry;
  return {
    ...(has.threshold !== wants.threshold && { "migration-threshold": threshold ?? "INFINITY" }),
    ...(has.isCritical !== wants.isCritical && { critical: String(wants.isCritical) }),
    ...expiry,
  };
}

/** Medium is Pacemaker's default of 0 here, so that it equals the priority of the admin's other resources. */
function priorityChange(found: Values, wanted: Values): Changes {
  const priority = String(Number(wanted["priority"]) - priorities.medium);
  return keptPriority(found) === keptPriority({ priority }) ? {} : { priority };
}

export function keptCloneMeta(found: CibClone, wanted: CibClone): Changes {
  const { priority: _, ...meta } = wanted.meta;
  const has = { ...found.meta, interleave: String(isTrue(found.meta["interleave"])) };
  const changes = changesBetween(
    has,
    meta,
    (name) => name !== "promotable" && structuralCloneMeta.includes(name),
  );
  // A pair has no third node, so any higher limit means two primaries.
  if (primaryCount(found) === 2 && primaryCount(wanted) === 2) delete changes["promoted-max"];
  return { ...changes, ...priorityChange(found.meta, wanted.meta) };
}

interface GroupContext {
  /** With the preferences that apply after the write. */
  live: CibModel;
  hasStickinessRule: boolean;
}

export function keptGroupMeta(found: CibGroup, wanted: CibGroup, context: GroupContext): Changes {
  const ordered = wanted.meta["ordered"] ?? "true";
  const isOrderSame = wanted.members.length < 2 || (found.meta["ordered"] ?? "true") === ordered;
  const stickiness = stickinessChange(found, wanted.meta["resource-stickiness"] ?? "0", context);
  return {
    ...(!isOrderSame && { ordered }),
    ...(stickiness !== null && { "resource-stickiness": stickiness }),
    ...priorityChange(found.meta, wanted.meta),
  };
}

/** The admin's scores are tuned against the stickiness, so it changes as little as failback allows. */
function stickinessChange(
  found: CibGroup,
  wanted: string,
  { live, hasStickinessRule }: GroupContext,
): string | null {
  if (returnsToPreferred(found, live) !== (wanted === "0")) return wanted;
  // Without any, Pacemaker would undo a move to balance the nodes.
  return wanted !== "0" && stickinessOf(found, live) === 0 && !hasStickinessRule ? "1" : null;
}
