/** The controller computes one list of problems. The console, the CLI, incidents and metrics all read that list. */

import type { Fix } from "../fixes/fix.ts";
import type { Refusal } from "../fleet/index.ts";
import type { ProblemCode } from "./registry.ts";

/** A `note` describes a state that an admin asked for, or that passes without help. It alerts nobody. */
type Severity = "error" | "warn" | "note";

/** A WLBS cluster, a pair, a node that belongs to neither, the wall between the tiers, the audit log, or a controller. */
export interface Place {
  kind: "wlbs" | "mscs" | "node" | "wall" | "audit" | "controller";
  name: string;
}

export interface Problem extends Fix {
  code: ProblemCode;
  /** Identifies the problem within its place, even if its code or message changes. Incidents store it, so its format must never change. */
  key: string;
  severity: Severity;
  place: Place;
  /** The affected part of the place; null if the whole place is affected. */
  subject: { kind: "node" | "rule" | "group" | "network"; name: string } | null;
  /** The nodes that have or report the problem. */
  nodes: string[];
  /** The node that a problem of a whole pair is about. */
  concerns?: string;
  /** The key of the problem of the same place that explains this one. */
  rootCause?: string;
  /** Like `rootCause`, but as a `problemId`, which can be of another place. Only lists follow it, and incidents do not. */
  causedBy?: string;
  message: string;
  /** Observations that support the message, one per line. */
  evidence: string[];
  /** When the problem began or, if that is unknown, when this controller first saw it. Epoch milliseconds. */
  since: number;
  /** Present if a maintenance window covers the problem. */
  isPlanned?: true;
}

export type Alert = Problem & { severity: "error" | "warn" };

/** True for errors and warnings outside maintenance windows. */
export function isAlert(problem: Problem): problem is Alert {
  return problem.severity !== "note" && !problem.isPlanned;
}

export function placeId({ kind, name }: Place): string {
  return `${kind} ${name}`;
}

/** Unique within the fleet. */
export function problemId({ place, key }: Pick<Problem, "place" | "key">): string {
  return `${placeId(place)} ${key}`;
}

export function problemsOf(problems: readonly Problem[], kind: Place["kind"], name: string): Problem[] {
  return problems.filter(({ place }) => place.kind === kind && place.name === name);
}

/** The problems that a node has, reports or is the subject of, worst first. */
export function problemsOfNode(problems: readonly Problem[], node: string): Problem[] {
  const isNode = (part: Place | Problem["subject"]) => part?.kind === "node" && part.name === node;
  return worstFirst(
    problems.filter(({ nodes, place, subject }) => nodes.includes(node) || isNode(place) || isNode(subject)),
  );
}

/** Errors, warnings, notes, and then whatever a maintenance window covers. The sort is stable. */
export function worstFirst(problems: readonly Problem[]): Problem[] {
  const rank = ({ severity, isPlanned }: Problem): number =>
    isPlanned ? 3 : { error: 0, warn: 1, note: 2 }[severity];
  return problems.toSorted((a, b) => rank(a) - rank(b));
}

/** The key of the problem that a violation of the wall causes. */
export function wallKey({ rule, objects }: Pick<Refusal, "rule" | "objects">): string {
  return `${rule} ${objects.map(({ kind, name }) => `${kind}:${name}`).join(" ")}`;
}

/** The key of the problem that states a service's state. The keys of groups are stored in the incidents of earlier versions. */
export function serviceKey({ tier, cluster, name }: ServiceName, isNote: boolean): string {
  return tier === "wlbs" ? `service ${name}` : `${cluster} ${isNote ? "order" : "group"} group ${name}`;
}

interface ServiceName {
  tier: "wlbs" | "mscs";
  cluster: string;
  name: string;
}

export function isStateOf({ place, key, code }: Problem, service: ServiceName): boolean {
  // A running group's warnings have the same key.
  const isState = /^(service|group)-/.test(code);
  return (
    isState &&
    place.name === service.cluster &&
    [true, false].some((isNote) => key === serviceKey(service, isNote))
  );
}
