/** What a pair, its groups and their resources can be told. What only one type of resource has is in `resources/`. */
import { type Field, valuesOf } from "../fleet/index.ts";

const aDayS = 86_400;

export const pairFields = [
  {
    name: "nodes",
    title: "Nodes",
    help: "The two nodes.",
    kind: "own",
    values: "two names of nodes",
    fallback: null,
    isRequired: true,
  },
  {
    name: "engine",
    title: "Engine",
    help: "made: Bulkhead sets up Corosync and Pacemaker. adopted: the pair was set up outside Bulkhead, which manages only its groups; membership, witness and fencing stay as they are.",
    kind: "choice",
    choices: ["made", "adopted"],
    fallback: "made",
    isRequired: false,
  },
  {
    name: "networks",
    title: "Networks",
    help: "By name, each with a subnet and a role. The first two that are not only for clients carry heartbeats.",
    kind: "own",
    values: "{ subnet, role: both, internal or client }; the network of the group addresses",
    fallback: null,
    isRequired: false,
  },
  {
    name: "witness",
    title: "Witness",
    help: "The third vote: another node, which runs corosync-qnetd. Without it the pair is not protected.",
    kind: "own",
    values: "the name of a node; none",
    fallback: null,
    isRequired: false,
  },
  {
    name: "fencing",
    title: "Fencing",
    help: "How a lost node is switched off: a fence agent and its parameters, for both nodes and for each. Without it the pair is not protected.",
    kind: "own",
    values: "{ agent, parameters, nodes }; none",
    fallback: null,
    isRequired: false,
  },
  {
    name: "tokenMs",
    title: "Token timeout",
    help: "A node counts as lost after this time without a heartbeat. Below 1000 ms, healthy nodes fence each other under load.",
    kind: "own",
    values: "1000 to 30000 ms; 1000",
    fallback: 1000,
    isRequired: false,
  },
  {
    name: "protected",
    title: "Protected",
    help: "A plan that leaves the pair out is refused.",
    kind: "own",
    values: "true, false",
    fallback: false,
    isRequired: false,
  },
] as const satisfies readonly Field[];

export const groupFields = [
  {
    name: "preferredOwners",
    title: "Preferred owners",
    help: "Where the group runs when both nodes are up, in order of preference.",
    kind: "nodes",
    fallback: null,
    isRequired: false,
    isAlwaysWritten: true,
  },
  {
    name: "failback",
    title: "Failback",
    help: "Whether the group returns to its preferred owner when that node is back. With windowHours, only between these two hours, in the local time of the nodes.",
    kind: "own",
    values: "{ allow: false } or { allow: true, windowHours: [2, 4] }; not allowed",
    fallback: null,
    isRequired: false,
  },
  {
    name: "failover",
    title: "Failover limit",
    help: "Allowed failovers within the period. After that the group stays offline.",
    kind: "own",
    values: "{ threshold: 0 to 1000, periodHours: 0 to 1193 }; 10 in 6 hours",
    fallback: null,
    isRequired: false,
  },
  {
    name: "priority",
    title: "Priority",
    help: "Groups with a higher priority come online first. noAutoStart: the group does not start automatically.",
    kind: "choice",
    choices: ["high", "medium", "low", "noAutoStart"],
    fallback: "medium",
    isRequired: false,
  },
  {
    name: "antiAffinity",
    title: "Anti-affinity classes",
    help: "Groups that share one of these names run on different nodes while both are up.",
    kind: "names",
    fallback: null,
    isRequired: false,
  },
  {
    name: "persistentState",
    title: "Persistent state",
    help: "A group that was taken offline stays offline when the pair restarts. Off: it comes online then.",
    kind: "flag",
    fallback: true,
    isRequired: false,
  },
] as const satisfies readonly Field[];

/** What resources of all types have. */
export const resourceFields = [
  {
    name: "dependsOn",
    title: "Dependencies",
    help: "Resources of the group that must be online before this one starts.",
    kind: "names",
    fallback: null,
    isRequired: false,
  },
  {
    name: "possibleOwners",
    title: "Possible owners",
    help: "Nodes on which it may run. A group runs only where all of its resources can.",
    kind: "nodes",
    empty: "both nodes",
    fallback: null,
    isRequired: false,
  },
  {
    name: "restart",
    title: "Restarts",
    help: "What happens when it fails.",
    kind: "own",
    values: "see below",
    fallback: null,
    isRequired: false,
  },
  {
    name: "pendingTimeoutS",
    title: "Pending timeout",
    help: "How long starting or stopping may take.",
    kind: "number",
    range: [1, aDayS],
    unit: "s",
    empty: "the type's default",
    fallback: null,
    isRequired: false,
  },
  {
    name: "looksAliveS",
    title: "LooksAlive interval",
    help: "Time between two quick checks.",
    kind: "number",
    range: [1, aDayS],
    unit: "s",
    empty: "the type's default",
    fallback: null,
    isRequired: false,
  },
  {
    name: "isAliveS",
    title: "IsAlive interval",
    help: "Time between two thorough checks, for types that have one.",
    kind: "number",
    range: [1, aDayS],
    unit: "s",
    empty: "the type's default",
    fallback: null,
    isRequired: false,
  },
  {
    name: "retryAfterS",
    title: "Retry after failure",
    help: "Time until the next attempt after it has failed on both nodes. A failed start is retried every few seconds, unless this is never.",
    kind: "own",
    values: "1 to 10000000 s, or never; 3600, or the restart period where that is longer",
    fallback: null,
    isRequired: false,
  },
] as const satisfies readonly Field[];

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

export const defaultRestart = valuesOf(restartFields, {});

/** RetryPeriodOnFailure: an hour, and never shorter than the restart period (R29). */
export function defaultRetryAfterS({ periodS }: { periodS: number }): number {
  return Math.max(3600, periodS);
}
