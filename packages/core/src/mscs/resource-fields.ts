/** The schema of a resource. Type-specific fields are in `resources/`. */
import {
  defaultsTo,
  type Field,
  type IntentOf,
  optional,
  required,
  type Shape,
  valuesOf,
} from "../fleet/index.ts";
import { portlessProbeFields, serverProbeFields } from "./probe-fields.ts";
import { type ResourceType, resourceTypes, supportTypes } from "./resources/types.ts";

/** The restart policy of a resource. The defaults match MSCS. */
export const restartFields = [
  {
    name: "action",
    title: "Restart action",
    help: "failover: restart it, and move the group if that does not help. restart: restart it, never move the group. none: leave it failed.",
    kind: "choice",
    choices: ["failover", "restart", "none"],
    ...defaultsTo("failover"),
  },
  {
    name: "threshold",
    title: "Restart threshold",
    help: "Maximum number of restarts on one node within the period.",
    kind: "number",
    range: [0, 1000],
    ...defaultsTo(3),
    isAlwaysWritten: true,
  },
  {
    name: "periodS",
    title: "Restart period",
    help: "The failure count resets after this long without a new failure.",
    kind: "number",
    range: [1, 1_000_000],
    unit: "s",
    ...defaultsTo(900),
    isAlwaysWritten: true,
  },
  {
    name: "delayMs",
    title: "Restart delay",
    help: "Time between a failure and the restart.",
    kind: "number",
    range: [0, 600_000],
    unit: "ms",
    ...defaultsTo(500),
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

/** A time of up to a day that overrides the type's own. */
const typeTiming = {
  kind: "number",
  range: [1, 86_400],
  unit: "s",
  empty: "the type's default",
  ...optional,
} as const;

/** The fields common to all resource types. */
export const resourceFields = [
  {
    name: "runs",
    title: "Runs on",
    help: "one: on the group's owner. both: on both nodes. replicated: on both nodes, as the primary on the owner and as a replica on the other.",
    kind: "choice",
    choices: ["one", "both", "replicated"],
    ...defaultsTo("one"),
    isSparse: true,
  },
  {
    name: "dependsOn",
    title: "Dependencies",
    help: "Resources of the group that must be online before this one starts.",
    kind: "names",
    key: "pacemakerId",
    ...optional,
  },
  {
    name: "possibleOwners",
    title: "Possible owners",
    help: "Nodes on which the resource can run. A group runs only where all of its resources can.",
    kind: "nodes",
    empty: "both nodes",
    ...optional,
  },
  {
    name: "pendingTimeoutS",
    title: "Pending timeout",
    help: "How long starting or stopping may take.",
    ...typeTiming,
  },
  {
    name: "looksAliveS",
    title: "LooksAlive interval",
    help: "Time between quick health checks.",
    ...typeTiming,
  },
  {
    name: "isAliveS",
    title: "IsAlive interval",
    help: "Time between thorough health checks, for types that have one.",
    ...typeTiming,
  },
  ...serverProbeFields,
  {
    name: "restart",
    title: "Restarts",
    help: "What happens when the resource fails.",
    kind: "object",
    plural: "restarts",
    fields: restartFields,
    text: restartText,
    ...defaultsTo({}),
    // An export should always show when a group fails over.
    isAlwaysWritten: true,
  },
  {
    name: "retryAfterS",
    title: "Retry after failure",
    help: "Time until the next attempt after the resource has failed on both nodes. A failed start is retried every few seconds unless this is set to never.",
    kind: "either",
    options: [
      { kind: "number", range: [1, 10_000_000], unit: "s" },
      { kind: "choice", choices: ["never"] },
    ],
    unit: "s",
    error: "expected a whole number of seconds from 1 to 10000000, or never",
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
  {
    name: "primaries",
    title: "Primaries",
    help: "With 2, a replicated resource is promoted on both nodes, as a cluster file system needs.",
    kind: "number",
    range: [1, 2],
    ...defaultsTo(1),
    isSparse: true,
  },
  {
    name: "cloneOptions",
    title: "Clone options",
    help: "Options of the Pacemaker clone that the resource agent needs, for example notify: true.",
    kind: "parameters",
    ...optional,
    isSparse: true,
  },
  {
    name: "cloneId",
    title: "Clone ID",
    help: "The ID of the Pacemaker clone. Adoption sets it, so that your scripts still find the clone.",
    kind: "text",
    pattern: {
      source: "^[A-Za-z_][A-Za-z0-9_.-]{0,127}$",
      says: "expected a Pacemaker ID, for example db-clone",
    },
    values: "a Pacemaker ID",
    ...optional,
    isSparse: true,
  },
] as const satisfies readonly Field[];

/** Why the type does not have this common field, or null if it does. */
function whyUnsupported(name: string, { type, isAliveLevel, runs, mayRun }: ResourceType): string | null {
  const subject = `a resource of type ${type}`;
  if (name === "isAliveS")
    return isAliveLevel === null ? `${subject} has no thorough check, only looksAlive` : null;
  if (name === "probe" || name === "probes")
    return supportTypes.includes(type) || type === "drbd" ? `${subject} is not a server` : null;
  if (name === "runs" && runs !== undefined) return `${subject} always has runs: ${runs}`;
  if (name === "primaries")
    return mayRun?.includes("replicated") ? null : `${subject} cannot have two primaries`;
  const isAboutClones = ["runs", "cloneOptions", "cloneId"].includes(name);
  return isAboutClones && (runs ?? mayRun) === undefined ? `${subject} runs on one node at a time` : null;
}

/** The common fields of a type. Unsupported ones stay in the list, so that the error can explain why. */
export function commonFieldsOf(type: ResourceType): Field[] {
  return resourceFields.map((field): Field => {
    const why = whyUnsupported(field.name, type);
    if (why !== null) return { ...field, kind: "never", error: `${field.name} is not supported: ${why}` };
    const portless = portlessProbeFields.find(({ name }) => name === field.name);
    if (portless && !type.fields.some(({ name }) => name === "port")) return portless;
    if (field.name !== "runs" || type.mayRun?.includes("replicated")) return field;
    const error = `expected one or both: a resource of type ${type.type} cannot be promoted, so use type ocf with an agent that can`;
    return { ...field, choices: ["one", "both"], error };
  });
}

function shapeOf(descriptor: ResourceType): Shape {
  const { type, fields, minAgentLevel } = descriptor;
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
      ...commonFieldsOf(descriptor),
    ],
    ...(minAgentLevel === undefined ? {} : { minAgentLevel }),
  };
}

export const resourceShape: Shape = {
  kind: "variants",
  options: resourceTypes.map(shapeOf),
  error: `set type to one of ${resourceTypes.map(({ type }) => type).join(", ")}`,
};
