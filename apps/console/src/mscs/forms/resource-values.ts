/** Converts a resource between the fleet file and form values. Defaults are not written. */

import {
  entriesAt,
  listAt,
  type Path,
  type PlainMap,
  setAt,
  textAt,
  unlessEmpty,
} from "@bulkhead/core/draft/plain-data";
import { type Field, onlyFields } from "@bulkhead/core/fleet";
import {
  commonFieldsOf,
  type ResourceTypeName,
  resourceFields,
  resourceTitle,
  resourceType,
  resourceTypes,
} from "@bulkhead/core/mscs";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";

export interface ResourceValues {
  name: string;
  type: ResourceTypeName;
  /** The type-specific settings. */
  settings: Settings;
  dependsOn: string[];
  possibleOwners: string[];
  failure: Settings;
  times: Settings;
  nodes: Settings;
}

const failureFields = onlyFields(resourceFields, "restart", "retryAfterS");

/** Those of the named common fields that the type has. */
function commonFields(type: ResourceTypeName, ...names: string[]): Field[] {
  return commonFieldsOf(resourceType(type)).filter(
    ({ name, kind }) => names.includes(name) && kind !== "never",
  );
}

/** Returns a type's timeout and interval fields. `isAliveS` is included only if it has a thorough check. */
export function timingFields(type: ResourceTypeName): Field[] {
  return commonFields(type, "pendingTimeoutS", "looksAliveS", "isAliveS");
}

/** The fields that say on which nodes the resource runs. Some apply only to certain values of `runs`. */
export function runsFields(type: ResourceTypeName, chosen: unknown = "replicated"): Field[] {
  const runs = resourceType(type).runs ?? chosen;
  return commonFields(
    type,
    "runs",
    ...(runs === "replicated" ? ["primaries"] : []),
    ...(runs === "one" ? [] : ["cloneOptions", "cloneId"]),
  );
}

/** Returns default form values for a new resource of this type. */
export function newResource(type: ResourceTypeName): ResourceValues {
  return resourceValues("", { type });
}

/** Converts a fleet file entry to form values. */
export function resourceValues(name: string, file: PlainMap): ResourceValues {
  const type = typeOf(file);
  return {
    name,
    type,
    settings: toFormValues(resourceType(type).fields, file),
    dependsOn: listAt(file, "dependsOn"),
    possibleOwners: listAt(file, "possibleOwners"),
    failure: toFormValues(failureFields, file),
    times: toFormValues(timingFields(type), file),
    nodes: toFormValues(runsFields(type), file),
  };
}

/**
 * Converts form values to fleet file keys, with undefined for omitted keys. Possible owners are written only
 * if they exclude a node.
 */
export function resourceFile(values: ResourceValues, nodes: readonly string[]): PlainMap {
  const { type, possibleOwners } = values;
  const isEverywhere = nodes.every((node) => possibleOwners.includes(node));
  return {
    type,
    ...toFileValues(resourceType(type).fields, values.settings),
    ...toFileValues(runsFields(type), {}),
    ...toFileValues(runsFields(type, values.nodes["runs"]), values.nodes),
    dependsOn: unlessEmpty(values.dependsOn),
    possibleOwners: isEverywhere ? undefined : unlessEmpty(possibleOwners),
    ...toFileValues(failureFields, values.failure),
    ...toFileValues(timingFields(type), values.times),
  };
}

/** Falls back to the first type for a new or invalid entry. */
export function typeOf(resource: PlainMap): ResourceTypeName {
  return resourceTypes.find(({ type }) => type === textAt(resource, "type"))?.type ?? "ipAddress";
}

/** Removes a resource, and the dependencies on it. @param path The path of the group's resources. */
export function withoutResource(file: PlainMap, path: Path, name: string): PlainMap {
  const others = entriesAt(file, ...path).filter(([other]) => other !== name);
  const cleaned = others.map(([other, resource]) => {
    const dependencies = listAt(resource, "dependsOn");
    const rest = unlessEmpty(dependencies.filter((dependency) => dependency !== name));
    return [other, dependencies.includes(name) ? setAt(resource, ["dependsOn"], rest) : resource] as const;
  });
  return setAt(file, path, Object.fromEntries(cleaned));
}

/** Returns a message for each required dependency that has not been selected. */
export function missingDependencies(
  type: ResourceTypeName,
  chosen: readonly string[],
  others: readonly { name: string; type: ResourceTypeName }[],
): string[] {
  const types = others.filter(({ name }) => chosen.includes(name)).map((other) => other.type as string);
  return resourceType(type)
    .requires.filter(({ anyOf }) => !anyOf.some((wanted) => types.includes(wanted)))
    .map(({ anyOf, why }) => `This resource must depend on ${anyOf.map(resourceTitle).join(" or ")}. ${why}`);
}
