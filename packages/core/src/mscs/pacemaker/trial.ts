/** How Pacemaker treats a new resource until it has run healthily (docs/internals/decisions/0018). */
import { withDependencies } from "../commands/objects.ts";
import { isExclusive } from "../resources/types.ts";
import type { MscsGroup, MscsResource } from "../types.ts";
import type { CibFailureBan, CibOperation, CibPrimitive } from "./cib-model.ts";

/** The CIB IDs of the resources that have not yet run healthily. None of them gets a node fenced. */
export interface Trials {
  /** These start last, and their failures never restart or move the group. */
  isolated: readonly string[];
  /** Their group cannot run without these, so they follow their restart policy. */
  essential: readonly string[];
}

export const noTrials: Trials = { isolated: [], essential: [] };

/** The cluster properties that store the lists. An empty list has none. */
const properties = { isolated: "bulkhead-trial", essential: "bulkhead-trial-essential" };

export function readTrials(valueOf: (property: string) => string | null | undefined): Trials {
  const read = (name: string) => (valueOf(name) ?? "").split(" ").filter((id) => id !== "");
  return { isolated: read(properties.isolated), essential: read(properties.essential) };
}

export function trialProperties(trials: Trials): Record<string, string> {
  const kinds = (["isolated", "essential"] as const).filter((kind) => trials[kind].length > 0);
  return Object.fromEntries(kinds.map((kind) => [properties[kind], trials[kind].join(" ")]));
}

/** The group without the named resources. A dependency on one of them is replaced by that one's own. */
export function withoutResources(group: MscsGroup, names: readonly string[]): MscsGroup {
  const isKept = (name: string) => !names.includes(name);
  const resolve = (name: string) => (isKept(name) ? [name] : withDependencies(group, name).filter(isKept));
  const resources = group.resources
    .filter(({ name }) => isKept(name))
    .map((resource) => ({ ...resource, dependsOn: [...new Set(resource.dependsOn.flatMap(resolve))] }));
  return { ...group, resources };
}

/**
 * The first failure stops the resource on both nodes until it is cleared. A ban on one node would pull the
 * group to the other at its next start.
 */
export function isolatedPrimitive(primitive: CibPrimitive, resource: MscsResource): CibPrimitive {
  const operations = primitive.operations.map((item): CibOperation => ({ ...item, onFail: "stop" }));
  return withoutFencing({ ...primitive, meta: { critical: "false" }, operations }, resource);
}

/**
 * A failed stop is ignored, because it would get the node fenced. A disk or an address must never be active on
 * both nodes, so there it keeps the group in place instead.
 */
export function withoutFencing(primitive: CibPrimitive, resource: MscsResource): CibPrimitive {
  const onFail = isExclusive(resource) ? "block" : "ignore";
  const operations = primitive.operations.map(
    (item): CibOperation => (item.name === "stop" ? { ...item, onFail } : item),
  );
  return { ...primitive, operations };
}

/** The ID suffix of `failureBan`. */
export const failureBanSuffix = ".trial";

/**
 * After an ignored stop failure, Pacemaker forgets the earlier failure and disregards `migration-threshold`,
 * so it would restart the resource in a loop. The fail counts remain, as node attributes.
 */
export function failureBan({ id, meta, operations }: CibPrimitive): CibFailureBan {
  const attributes = operations
    .filter(({ name }) => name === "start" || name === "monitor")
    .map(({ name, intervalS }) => `fail-count-${id}#${name}_${intervalS * 1000}`);
  return {
    id: id + failureBanSuffix,
    resource: id,
    attributes,
    from: Number(meta["migration-threshold"] ?? 1),
  };
}
