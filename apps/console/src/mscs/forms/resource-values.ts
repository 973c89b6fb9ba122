/** A resource between the fleet file and its form. What is at its default is not written. Pure. */
import { type Field, onlyFields, policyFields } from "@bulkhead/core/fleet";
import { type ResourceTypeName, resourceFields, resourceTitle, resourceType } from "@bulkhead/core/mscs";
import type { Plain } from "../../fleet-file/plain-data.ts";
import { type Settings, settingsFile, settingsOf } from "./settings.ts";

export interface ResourceValues {
  name: string;
  type: ResourceTypeName;
  /** What only the type has. */
  settings: Settings;
  dependsOn: string[];
  possibleOwners: string[];
  failure: Settings;
  times: Settings;
}

const failureFields = onlyFields(resourceFields, "restart", "retryAfterS");

/** Seconds that all types have; those for a thorough check only where there is one. */
export function timesOf(type: ResourceTypeName): Field[] {
  const { isAliveLevel } = resourceType(type);
  return policyFields(resourceFields, "dependsOn", "possibleOwners", "restart", "retryAfterS").filter(
    ({ name }) => name !== "isAliveS" || isAliveLevel !== null,
  );
}

/** A form for a new resource of a type, its fields at their defaults. */
export function newResource(type: ResourceTypeName): ResourceValues {
  return resourceValues("", { type });
}

/** The form of what the fleet file says. */
export function resourceValues(name: string, file: Readonly<Record<string, unknown>>): ResourceValues {
  const type = (file["type"] ?? "ipAddress") as ResourceTypeName;
  return {
    name,
    type,
    settings: settingsOf(resourceType(type).fields, file),
    dependsOn: (file["dependsOn"] ?? []) as string[],
    possibleOwners: (file["possibleOwners"] ?? []) as string[],
    failure: settingsOf(failureFields, file),
    times: settingsOf(timesOf(type), file),
  };
}

/**
 * What the fleet file is to say, key by key; undefined = not said. Possible owners are said only where they exclude a node.
 */
export function resourceFile(
  values: ResourceValues,
  nodes: readonly string[],
): Record<string, Plain | undefined> {
  const { type, possibleOwners } = values;
  const isEverywhere = nodes.every((node) => possibleOwners.includes(node));
  return {
    type,
    ...settingsFile(resourceType(type).fields, values.settings),
    dependsOn: filled(values.dependsOn),
    possibleOwners: isEverywhere ? undefined : filled(possibleOwners),
    ...settingsFile(failureFields, values.failure),
    ...settingsFile(timesOf(type), values.times),
  };
}

const filled = (list: readonly string[]) => (list.length > 0 ? [...list] : undefined);

/** Required dependencies that the chosen ones do not fulfil, a sentence each. */
export function missingDependencies(
  type: ResourceTypeName,
  chosen: readonly string[],
  others: readonly { name: string; type: ResourceTypeName }[],
): string[] {
  const types = others.filter(({ name }) => chosen.includes(name)).map((other) => other.type as string);
  return resourceType(type)
    .requires.filter(({ anyOf }) => !anyOf.some((wanted) => types.includes(wanted)))
    .map(({ anyOf, why }) => `It must depend on ${anyOf.map(resourceTitle).join(" or ")}. ${why}`);
}
