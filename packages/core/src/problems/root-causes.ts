/** Links each problem to the one that explains it, so that a list can lead with that one and give one fix. */
import { type Problem, placeId, problemId, worstFirst } from "./problem.ts";
import type { ProblemCode } from "./registry.ts";

interface Explanation {
  causes: readonly ProblemCode[];
  /** Within the same place, and about the same node. */
  effects: readonly ProblemCode[];
  isCause?(problem: Problem): boolean;
  /** The effect is about the one host that misses the cause's node. */
  isSeenByPeer?: true;
}

/** A cause can be an effect too, but the links form no cycle. */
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
  { causes: ["agent-unsupported"], effects: ["member-not-reporting", "host-not-reporting"] },
  { causes: ["node-uninstalled"], effects: ["member-not-reporting", "host-not-reporting", "host-lost"] },
  { causes: ["fence-failed", "node-unclean", "not-protected"], effects: ["member-not-reporting"] },
  {
    causes: ["no-interface", "no-dedicated-ip", "interface-is-port", "media-disconnected"],
    effects: ["host-lost", "host-converging", "no-lease"],
  },
  { causes: ["host-lost"], effects: ["alone"], isSeenByPeer: true },
];

const nodesOf = ({ nodes, concerns }: Problem): readonly string[] =>
  concerns === undefined ? nodes : [concerns];

export function withRootCauses(problems: readonly Problem[]): Problem[] {
  const byPlace = Map.groupBy(problems, ({ place }) => placeId(place));
  const linked = problems.map((problem) => {
    const nodes = nodesOf(problem);
    const explains = ({ causes, effects, isCause, isSeenByPeer }: Explanation, other: Problem): boolean =>
      effects.includes(problem.code) &&
      causes.includes(other.code) &&
      (isCause?.(other) ?? true) &&
      // An alert must not hide behind a problem that alerts nobody.
      (!other.isPlanned || problem.isPlanned === true) &&
      nodes.length > 0 &&
      (isSeenByPeer ? nodes.length === 1 : nodes.every((node) => nodesOf(other).includes(node)));
    const cause = byPlace
      .get(placeId(problem.place))
      ?.find((other) => explanations.some((each) => explains(each, other)));
    return cause ? { ...problem, rootCause: cause.key } : problem;
  });
  return withSharedUnits(linked);
}

const restartOf = ({ repair }: Problem) => repair?.actions.find((action) => action.kind === "restartUnit");

/** One stopped server fails all of its port rules. The worst problem whose restart also repairs the others is their root. */
function withSharedUnits(problems: readonly Problem[]): Problem[] {
  const candidates = worstFirst(problems.filter((one) => one.rootCause === undefined && restartOf(one)));
  const byPlace = Map.groupBy(candidates, ({ place }) => placeId(place));
  return problems.map((problem) => {
    const own = problem.rootCause === undefined && restartOf(problem);
    if (!own) return problem;
    const root = byPlace.get(placeId(problem.place))?.find((other) => {
      const { unit, host } = restartOf(other) ?? {};
      return unit === own.unit && (host === null || host === own.host);
    });
    return root && root !== problem ? { ...problem, rootCause: root.key } : problem;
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
  const rootOf = (problem: Problem): Problem => {
    const cause = byId.get(
      problem.causedBy ?? problemId({ ...problem, key: problem.rootCause ?? problem.key }),
    );
    return cause && problemId(cause) !== problemId(problem) ? rootOf(cause) : problem;
  };
  return [...Map.groupBy(problems, rootOf)].map(([root, all]) => ({
    root,
    effects: all.filter((one) => one !== root),
  }));
}
