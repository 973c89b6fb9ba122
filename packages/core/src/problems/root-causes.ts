/** Links each problem to the one that explains it, so that a list can lead with that one and give one fix. */
import { groupBy } from "../fleet/index.ts";
import { type Problem, placeId, problemId } from "./problem.ts";
import type { ProblemCode } from "./registry.ts";

interface Explanation {
  causes: readonly ProblemCode[];
  /** Within the same place, and about the same node. */
  effects: readonly ProblemCode[];
  isCause?(problem: Problem): boolean;
}

/** No effect is also a cause, so a link always leads to a root. */
const explanations: readonly Explanation[] = [
  {
    causes: ["disk-nearly-full", "disk-stalled"],
    // A warning is about a disk that still has space, or that nothing uses.
    isCause: ({ severity }) => severity === "error",
    effects: [
      "standby-not-ready",
      "replica-lagging",
      "probe-fails",
      "hook-failed",
      "host-failing",
      "policy-refused",
    ],
  },
  { causes: ["fence-failed", "node-unclean", "not-protected"], effects: ["member-not-reporting"] },
  {
    causes: ["no-interface", "no-dedicated-ip", "interface-is-port", "media-disconnected"],
    effects: ["host-lost", "host-converging", "no-lease"],
  },
];

const nodesOf = ({ nodes, concerns }: Problem): readonly string[] =>
  concerns === undefined ? nodes : [concerns];

export function withRootCauses(problems: readonly Problem[]): Problem[] {
  const byPlace = groupBy(problems, ({ place }) => placeId(place));
  return problems.map((problem) => {
    const nodes = nodesOf(problem);
    const explains = ({ causes, effects, isCause }: Explanation, other: Problem): boolean =>
      effects.includes(problem.code) &&
      causes.includes(other.code) &&
      (isCause?.(other) ?? true) &&
      // An alert must not hide behind a problem that alerts nobody.
      (!other.isPlanned || problem.isPlanned === true) &&
      nodes.length > 0 &&
      nodes.every((node) => nodesOf(other).includes(node));
    const cause = byPlace
      .get(placeId(problem.place))
      ?.find((other) => explanations.some((each) => explains(each, other)));
    return cause ? { ...problem, rootCause: cause.key } : problem;
  });
}

/** A problem, and those that it explains. */
export interface ProblemTree {
  root: Problem;
  effects: Problem[];
}

/** A root takes the position of the first problem of its tree. An effect whose cause is not in the list is a root. */
export function byRootCause(problems: readonly Problem[]): ProblemTree[] {
  const byId = new Map(problems.map((problem) => [problemId(problem), problem]));
  const rootOf = (problem: Problem): Problem =>
    byId.get(problemId({ ...problem, key: problem.rootCause ?? problem.key })) ?? problem;
  return [...groupBy(problems, rootOf)].map(([root, all]) => ({
    root,
    effects: all.filter((one) => one !== root),
  }));
}
