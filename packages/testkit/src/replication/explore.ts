/** Visits every reachable state of a replicated pair under the given rules, and checks the invariants. */
import type { Rules } from "@bulkhead/core/mscs/replication";
import type { SimNode } from "./node.ts";
import { canCommit, type EventKind, isMember, pairSimulation, type SimPair } from "./pair.ts";

export interface Exploration {
  states: number;
  violation: string | null;
  /** The events that lead to the violation. */
  trace: string[];
}

type Test = (node: SimNode, peer: SimNode) => boolean;
const holdsForEither = ({ node, peer }: SimPair, test: Test): boolean =>
  test(node.state, peer.state) || test(peer.state, node.state);

/** A primary that has run without Pacemaker cannot be stopped in time. It must only be unable to commit. */
const isPrimary: Test = (node, peer) =>
  canCommit(node, peer) || (node.server === "writable" && node.published !== null && !node.isInterrupted);

const forbidden: readonly [string, Test][] = [
  ["two primaries", (node, peer) => isPrimary(node, peer) && isPrimary(peer, node)],
  ["two primaries", (node, peer) => node.standing === "sole" && peer.standing === "sole"],
  ["a lost commit", (node, peer) => !node.hasAllCommits && (canCommit(node, peer) || !peer.hasAllCommits)],
];

const serves: Test = (node, peer) => isMember(node) && node.role === "primary" && canCommit(node, peer);

/** From each state in `from`, some sequence of these events must lead to `goal`. */
const recoveries: readonly { name: string; from: Test; through: readonly EventKind[]; goal: Test }[] = [
  {
    name: "no protected primary after the faults have ended",
    from: () => true,
    through: ["usual", "return"],
    goal: (node, peer) => serves(node, peer) && node.offer === "reached" && peer.grant === "reached",
  },
  {
    name: "no writes after the loss of one node",
    from: (node, peer) =>
      peer.status === "off" &&
      isMember(node) &&
      node.published !== null &&
      ((node.standing === "replica" && node.grant === "reached") ||
        (node.server === "writable" && !node.isInterrupted)),
    through: ["usual"],
    goal: serves,
  },
];

interface Visited extends SimPair {
  parent: Visited | null;
  event: string;
  /** The event was the parent's peer's, which is this state's node. */
  isMirrored: boolean;
  /** The states that lead here without a fault. */
  usual: Visited[];
  return: Visited[];
}

function traceOf(last: Visited): string[] {
  const path: Visited[] = [];
  for (let state = last; state.parent !== null; state = state.parent) path.unshift(state);
  let isSecond = false;
  return path.map(({ event, isMirrored }) => {
    isSecond = isSecond !== isMirrored;
    return `db-${isSecond ? 2 : 1} ${event}`;
  });
}

function stuckState(
  all: readonly Visited[],
  { from, through, goal }: (typeof recoveries)[number],
): Visited | undefined {
  const recovers = new Set(all.filter((state) => holdsForEither(state, goal)));
  for (const state of recovers)
    for (const kind of through) if (kind !== "fault") for (const source of state[kind]) recovers.add(source);
  return all.find((state) => !recovers.has(state) && holdsForEither(state, from));
}

export function explore(rules: Rules): Exploration {
  const simulation = pairSimulation(rules);
  const all: Visited[] = [];
  const known: Map<number, Visited>[] = [];

  /** A pair and its mirror image are the same state. */
  function enter(
    { node, peer }: SimPair,
    { parent, event, isMirrored }: Pick<Visited, "parent" | "event" | "isMirrored">,
  ): Visited {
    const [row, key] = [Math.max(node.id, peer.id), Math.min(node.id, peer.id)];
    while (known.length <= row) known.push(new Map());
    const found = known[row]?.get(key);
    if (found) return found;
    const state: Visited = { node, peer, parent, event, isMirrored, usual: [], return: [] };
    known[row]?.set(key, state);
    all.push(state);
    return state;
  }

  // States that need few faults come first, so that a violation is found early.
  const queue = new Set([enter(simulation.first, { parent: null, event: "", isMirrored: false })]);
  let [visited, queuedUpTo] = [0, 0];
  for (const state of queue) {
    const broken = forbidden.find(([, test]) => holdsForEither(state, test));
    if (broken) return { states: all.length, violation: broken[0], trace: traceOf(state) };
    for (const side of [state, { node: state.peer, peer: state.node }])
      simulation.events(side, (event, kind, pair) => {
        const next = enter(pair, { parent: state, event, isMirrored: side !== state });
        if (kind === "fault") return;
        next[kind].push(state);
        queue.add(next);
      });
    visited += 1;
    if (visited < queue.size) continue;
    for (const afterFault of all.slice(queuedUpTo)) queue.add(afterFault);
    queuedUpTo = all.length;
  }
  for (const recovery of recoveries) {
    const stuck = stuckState(all, recovery);
    if (stuck) return { states: all.length, violation: recovery.name, trace: traceOf(stuck) };
  }
  return { states: all.length, violation: null, trace: [] };
}
