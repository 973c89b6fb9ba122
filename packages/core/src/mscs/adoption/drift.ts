/**
 * Imports manual CIB changes into a policy, so that the policy matches the live configuration. Only changed
 * values are taken from the CIB, because the CIB does not contain everything in a policy.
 */

import { getOwn } from "../../fleet/records.ts";
import { type CibModel, primitivesOf } from "../pacemaker/cib-model.ts";
import { ownedIds } from "../pacemaker/compile-cib.ts";
import { decompile } from "../pacemaker/decompile-cib.ts";
import { recordedModel } from "../pacemaker/revision.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";

/**
 * `live` is the current Pacemaker configuration. Groups and constraints that Bulkhead did not write are
 * ignored. `written` is the configuration without the changes. A pair with `keepSettings` must pass it, because
 * that is more than its policy compiles to.
 */
export function withDrift(
  policy: MscsPolicy,
  live: CibModel,
  written = recordedModel(policy, (name) => getOwn(live.properties, name)),
): MscsPolicy {
  const origin = { ...policy, nodes: policy.nodes.map(({ node }) => node) };
  const owned = new Set(ownedIds(written));
  const before = decompile(written, origin).groups;
  const { groups: after, failed } = decompile(ownedObjects(live, owned), origin);
  // A group that can no longer be parsed was not deleted.
  const isUnread = (group: string) =>
    primitivesOf(live, group).some(({ id }) => failed.some(({ object }) => object === `primitive ${id}`));
  const groups = policy.groups.flatMap((group) => {
    const [was, is] = [groupNamed(before, group.name), groupNamed(after, group.name)];
    if (was === undefined || isUnread(group.name)) return [group];
    return is === undefined ? [] : [withGroupDrift(group, was, is)];
  });
  return { ...policy, groups };
}

/** The objects in the live configuration that Bulkhead created. */
function ownedObjects(live: CibModel, owned: ReadonlySet<string>): CibModel {
  const own = <T extends { id: string }>(items: readonly T[]) => items.filter(({ id }) => owned.has(id));
  return {
    ...live,
    groups: own(live.groups),
    locations: own(live.locations),
    orders: own(live.orders),
    colocations: own(live.colocations),
    clones: own(live.clones ?? []),
    rules: own(live.rules ?? []),
  };
}

function groupNamed(groups: readonly MscsGroup[], name: string): MscsGroup | undefined {
  return groups.find((group) => group.name === name);
}

function withGroupDrift(group: MscsGroup, was: MscsGroup, is: MscsGroup): MscsGroup {
  const names = (items: readonly MscsResource[]) => items.map(({ name }) => name);
  const resources = is.resources.map((found) => {
    const own = group.resources.find(({ name }) => name === found.name);
    const old = was.resources.find(({ name }) => name === found.name);
    return own === undefined || old?.type !== found.type ? found : applyChanges(own, old, found);
  });
  const order = names(group.resources);
  // The CIB lists dependencies first, so an order that differs from the policy's is not a manual change.
  const isSameOrder = names(was.resources).join() === names(is.resources).join();
  const sorted = resources.toSorted(({ name: a }, { name: b }) => order.indexOf(a) - order.indexOf(b));
  return { ...applyChanges(group, was, is), resources: isSameOrder ? sorted : resources };
}

/** Returns `own` updated with the values that differ between `was` and `is`. */
function applyChanges<T extends object>(own: T, was: T, is: T): T {
  const before = new Map(Object.entries(was));
  const moved = Object.entries(is).filter(
    ([name, value]) => JSON.stringify(value) !== JSON.stringify(before.get(name)),
  );
  // A field marked `later` is omitted when it has its default value.
  const kept = Object.entries(own).filter(([name]) => !before.has(name) || Object.hasOwn(is, name));
  return Object.fromEntries([...kept, ...moved]) as T;
}
