/** Reads how a resource runs, and a group's gateways, from clones; the inverse of `compile-clone.ts`. */

import { getOwn } from "../../fleet/records.ts";
import { type ResourceTypeName, resourceType } from "../resources/types.ts";
import type { ResourceCommon } from "../types.ts";
import { type CibClone, type CibModel, cloneGroupMeta, cloneId, gatewayCheckId } from "./cib-model.ts";

/** Pacemaker's spellings of true. */
export const isTrue = (text: string | undefined): boolean => /^(true|on|yes|y|1)$/i.test(text ?? "");

/** The meta attributes that follow from other fields, or that have only one useful value in a pair. */
export const structuralCloneMeta: readonly string[] = [
  cloneGroupMeta,
  "promotable",
  "promoted-max",
  "promoted-node-max",
  "master-max",
  "master-node-max",
  "clone-max",
  "clone-node-max",
  "globally-unique",
  "priority",
];

export function cloneRuns({ meta }: CibClone): "both" | "replicated" {
  return isTrue(meta["promotable"]) ? "replicated" : "both";
}

export function primaryCount({ meta }: CibClone): number {
  return Number(meta["promoted-max"] ?? meta["master-max"] ?? 1) >= 2 ? 2 : 1;
}

type CloneFields = Pick<ResourceCommon, "runs" | "primaries" | "cloneOptions" | "cloneId">;

/** Fields with their default are omitted, as in a policy. */
export function cloneFieldsOf(clone: CibClone, type: ResourceTypeName): CloneFields {
  const { runs: fixed, cloneMeta } = resourceType(type);
  const usual: Record<string, string> = { interleave: "true", ...cloneMeta };
  const meta = { ...clone.meta, interleave: String(isTrue(clone.meta["interleave"])) };
  const options = Object.entries(meta).filter(
    ([name, value]) => !structuralCloneMeta.includes(name) && getOwn(usual, name) !== value,
  );
  const runs = cloneRuns(clone);
  return {
    ...(fixed === undefined ? { runs } : {}),
    ...(runs === "replicated" && primaryCount(clone) === 2 ? { primaries: 2 } : {}),
    ...(options.length === 0 ? {} : { cloneOptions: Object.fromEntries(options) }),
    ...(clone.id === cloneId(clone.primitive.id) ? {} : { cloneId: clone.id }),
  };
}

export function gatewaysOf({ clones = [] }: CibModel, group: string): { gateways?: string[] } {
  const check = clones.find(({ primitive }) => primitive.id === gatewayCheckId(group));
  const gateways = check?.primitive.attributes["host_list"]?.split(/\s+/).filter((text) => text !== "") ?? [];
  return gateways.length === 0 ? {} : { gateways };
}
