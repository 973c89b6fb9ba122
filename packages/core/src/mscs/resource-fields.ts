/** The schema of a resource. The fields that only one type has are in `resources/`. */
import { type Field, type IntentOf, optional, required, type Shape, valuesOf } from "../fleet/index.ts";
import { type ResourceType, resourceTypes } from "./resources/types.ts";

const aDayS = 86_400;

/** What happens when a resource fails. The defaults are those of MSCS. */
export const restartFields = [
  {
    name: "action",
    title: "Restart action",
    help: "failover: restart it, and move the group if that does not help. restart: restart it, never move the group. none: leave it failed.",
    kind: "choice",
    choices: ["failover", "restart", "none"],
    fallback: "failover",
    isRequired: false,
  },
  {
    name: "threshold",
    title: "Restart threshold",
    help: "Allowed restarts on one node within the period.",
    kind: "number",
    range: [0, 1000],
    fallback: 3,
    isRequired: false,
    isAlwaysWritten: true,
  },
  {
    name: "periodS",
    title: "Restart period",
    help: "Failures are forgotten after this time without a new one.",
    kind: "number",
    range: [1, 1_000_000],
    unit: "s",
    fallback: 900,
    isRequired: false,
    isAlwaysWritten: true,
  },
  {
    name: "delayMs",
    title: "Restart delay",
    help: "Time between a failure and the restart.",
    kind: "number",
    range: [0, 600_000],
    unit: "ms",
    fallback: 500,
    isRequired: false,
  },
] as const satisfies readonly Field[];

export type Restart = IntentOf<typeof restartFields>;

export const defaultRestart = valuesOf(restartFields, {});

/** RetryPeriodOnFailure: an hour, and never shorter than the restart period (R29). */
export function defaultRetryAfterS({ periodS }: { periodS: number }): number {
  return Math.max(3600, periodS);
}

function restartText({ action, threshold, periodS, delayMs }: Restart): string {
  if (action === "none") return "none";
  const then = action === "failover" ? "then failover" : "then offline";
  return `${threshold} in ${periodS} s (each after ${delayMs} ms), ${then}`;
}

/** What resources of all types have. */
export const resourceFields = [
  {
    name: "dependsOn",
    title: "Dependencies",
    help: "Resources of the group that must be online before this one starts.",
    kind: "names",
    ...optional,
  },
  {
    name: "possibleOwners",
    title: "Possible owners",
    help: "Nodes on which it may run. A group runs only where all of its resources can.",
    kind: "nodes",
    empty: "both nodes",
    ...optional,
  },
  {
    name: "pendingTimeoutS",
    title: "Pending timeout",
    help: "How long starting or stopping may take.",
    kind: "number",
    range: [1, aDayS],
    unit: "s",
    empty: "the type's default",
    ...optional,
  },
  {
    name: "looksAliveS",
    title: "LooksAlive interval",
    help: "Time between two quick checks.",
    kind: "number",
    range: [1, aDayS],
    unit: "s",
    empty: "the type's default",
    ...optional,
  },
  {
    name: "isAliveS",
    title: "IsAlive interval",
    help: "Time between two thorough checks, for types that have one.",
    kind: "number",
    range: [1, aDayS],
    unit: "s",
    empty: "the type's default",
    ...optional,
  },
  {
    name: "restart",
    title: "Restarts",
    help: "What happens when it fails.",
    kind: "object",
    plural: "restarts",
    fields: restartFields,
    text: restartText,
    fallback: {},
    isRequired: false,
    // Readers of an export should see when a group moves.
    isAlwaysWritten: true,
  },
  {
    name: "retryAfterS",
    title: "Retry after failure",
    help: "Time until the next attempt after it has failed on both nodes. A failed start is retried every few seconds, unless this is never.",
    kind: "either",
    options: [
      { kind: "number", range: [1, 10_000_000], unit: "s" },
      { kind: "choice", choices: ["never"] },
    ],
    unit: "s",
    error: "write a whole number of seconds from 1 to 10000000, or never",
    codec: {
      read: (written: number | "never"): number | null => (written === "never" ? null : written),
      write: (seconds: number | null): number | "never" => seconds ?? "never",
    },
    stored: { kind: "number", isNullable: true },
    empty: "never",
    ...optional,
    usual: ({ restart = defaultRestart }: { restart?: Restart }): number => defaultRetryAfterS(restart),
    defaultText: "3600, or the restart period if that is longer",
  },
] as const satisfies readonly Field[];

function shapeOf({ type, fields, later, isAliveLevel }: ResourceType): Shape {
  // The field stays known to types without a thorough check, so that the error can explain why it is refused.
  const error = `a resource of type ${type} has no thorough check beside looksAlive, so it takes no isAliveS`;
  const common = resourceFields.map(
    (field): Field =>
      field.name === "isAliveS" && isAliveLevel === null ? { ...field, kind: "never", error } : field,
  );
  return {
    kind: "object",
    plural: type,
    fields: [
      {
        name: "type",
        title: "Type",
        help: "The type of the resource.",
        kind: "choice",
        choices: [type],
        ...required,
      },
      ...fields,
      ...common,
    ],
    ...(later ? { later: `resources of type ${type}` } : {}),
  };
}

export const resourceShape: Shape = {
  kind: "variants",
  options: resourceTypes.map(shapeOf),
  error: `write type: and one of ${resourceTypes.map(({ type }) => type).join(", ")}`,
};
