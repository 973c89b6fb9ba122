/** The commands of a group, resource, node or pair, from the command table. Menus, buttons, the palette and fixes all use them. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import {
  type MscsVerb,
  type PairCommand,
  pairCommandLabel,
  pairCommandSpec,
  verbsFor,
} from "@bulkhead/core/mscs";
import { groupAction, groupBlockedBy, groupVerbLabel } from "./group-actions.ts";
import { nodeAction, nodeBlockedBy, wholePairAction, wholePairBlockedBy } from "./node-actions.ts";
import type { Mode, PairAction } from "./pair-action.ts";
import { resourceAction, resourceBlockedBy } from "./resource-actions.ts";

export interface PairChoice {
  verb: MscsVerb;
  mode: Mode;
  label: string;
  blockedBy: () => string | null;
  build: () => PairAction;
}

function entries<Verb extends MscsVerb>(verb: Verb): { verb: Verb; mode: Mode; label: string }[] {
  const { modes } = pairCommandSpec(verb).menu;
  const each = modes ? (Object.keys(modes) as Mode[]) : [null];
  return each.map((mode) => ({ verb, mode, label: pairCommandLabel(verb, mode) }));
}

/** Empty if the pair does not report such a group or resource. */
export function pairChoices(cluster: MscsCluster, { kind, name }: PairCommand["object"]): PairChoice[] {
  if (kind === "pair")
    return verbsFor(kind)
      .flatMap(entries)
      .map((entry) => ({
        ...entry,
        blockedBy: () => wholePairBlockedBy(cluster, entry),
        build: () => wholePairAction(cluster, entry),
      }));
  if (kind === "node")
    return verbsFor(kind)
      .flatMap(entries)
      .map((entry) => ({
        ...entry,
        blockedBy: () => nodeBlockedBy(cluster, { ...entry, node: name }),
        build: () => nodeAction(cluster, { ...entry, node: name }),
      }));
  const [groupName, resourceName] = name.split("/");
  const group = cluster.view?.groups.find((each) => each.name === groupName);
  if (group && kind === "group")
    return verbsFor(kind).map((verb) => ({
      verb,
      mode: null,
      label: groupVerbLabel(verb, cluster, group),
      blockedBy: () => groupBlockedBy(verb, cluster, group),
      build: () => groupAction(verb, cluster, group),
    }));
  const resource = group?.resources.find((each) => each.name === resourceName);
  if (!group || !resource) return [];
  return verbsFor("resource")
    .filter((verb) => (pairCommandSpec(verb).agent ?? resource.type) === resource.type)
    .flatMap(entries)
    .map((entry) => ({
      ...entry,
      blockedBy: () => resourceBlockedBy(entry.verb, { cluster, group, resource }),
      build: () => resourceAction(entry.verb, { cluster, group, resource }),
    }));
}

export type WantedCommand = Pick<PairCommand, "verb" | "object"> & { mode?: Mode };

export function pairChoice(
  cluster: MscsCluster,
  { object, verb, mode = null }: WantedCommand,
): PairChoice | null {
  return pairChoices(cluster, object).find((each) => each.verb === verb && each.mode === mode) ?? null;
}
