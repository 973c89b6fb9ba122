/** Compiles the resources that run on both nodes to clones (docs/internals/decisions/0020). */
import { hasPrimary, isCloned, runsOf } from "../resources/runs.ts";
import { resourceType } from "../resources/types.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { type CibClone, cloneGroupMeta, cloneId, resourceId } from "./cib-model.ts";
import { priorities, startSequence } from "./compile-group.ts";
import { compileResource } from "./compile-resource.ts";

type Engine = MscsPolicy["engine"];

/** A top-level CIB resource of a group: one of its clones, or the Pacemaker group of its other resources. */
export interface GroupPart {
  id: string;
  /** It serves once it is promoted, rather than once it has started. */
  isPromotable: boolean;
  /** It serves on one node at a time. */
  isSingle: boolean;
}

export function clonePart(group: string, resource: MscsResource, engine: Engine): GroupPart {
  return {
    id: resource.cloneId ?? cloneId(resourceId(group, resource.name, engine)),
    isPromotable: runsOf(resource) === "replicated",
    isSingle: hasPrimary(resource),
  };
}

export const plainPart = (id: string): GroupPart => ({ id, isPromotable: false, isSingle: true });

/** The clones in start order, then the Pacemaker group if there is one. */
export function groupParts(group: MscsGroup, engine: Engine): GroupPart[] {
  const clones = clonedResources(group).map((resource) => clonePart(group.name, resource, engine));
  return hasMembers(group) ? [...clones, plainPart(group.name)] : clones;
}

/** The part that decides the group's owner, and that the others follow. Undefined if it has no owner. */
export function leadPart(group: MscsGroup, engine: Engine): GroupPart | undefined {
  return groupParts(group, engine).find(({ isSingle }) => isSingle);
}

/** False if every resource is a clone. There is then no Pacemaker group. */
export function hasMembers({ resources }: MscsGroup): boolean {
  return resources.length === 0 || !resources.every(isCloned);
}

export function clonedResources(group: MscsGroup): MscsResource[] {
  return group.resources.some(isCloned) ? startSequence(group).filter(isCloned) : [];
}

export function compileClones(group: MscsGroup, engine: Engine): CibClone[] {
  return clonedResources(group).map((resource) => {
    const { id, isPromotable, isSingle } = clonePart(group.name, resource, engine);
    const context = { group, engine, mayStayStopped: false };
    return {
      id,
      group: group.name,
      meta: {
        // An instance waits only for what it depends on at its own node.
        interleave: "true",
        ...(isPromotable ? { promotable: "true", "promoted-max": isSingle ? "1" : "2" } : {}),
        priority: String(priorities[group.priority]),
        ...resourceType(resource.type).cloneMeta,
        ...resource.cloneOptions,
        [cloneGroupMeta]: group.name,
      },
      startsOffline: group.priority === "noAutoStart",
      primitive: compileResource(resourceId(group.name, resource.name, engine), resource, context),
    };
  });
}
