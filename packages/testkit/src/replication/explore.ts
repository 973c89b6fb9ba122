/** Visits every reachable state of a replicated pair under the given rules, and checks the invariants. */
import { decider, type Rules } from "@bulkhead/core/mscs/replication";
import { adviceJudge } from "./advice.ts";
import { Edges, type Target } from "./edges.ts";
import { type EventKind, eventKinds, powerLoss, type Setup } from "./events.ts";
import { observe, type SimNode } from "./node.ts";
import { canCommit, isMember, pairSimulation, type SimPair } from "./pair.ts";

export interface Exploration {
  states: number;
  violation: string | null;
  /** The events that lead to the violation. */
  trace: string[];
}

type Test = (node: SimNode, peer: SimNode) => boolean;
const holdsForEither = ({ node, peer }: SimPair, test: Test): boolean =>
  test(node.state, peer.state) || test(peer.state, node.state);

function forbiddenStates(setup: Setup): [string, Test][] {
  const commits: Test = (node, peer) => canCommit(node, peer, setup);
  // A primary that is not fenced, or has run without Pacemaker, cannot be stopped in time. It must only be unable to commit.
  const isManaged: Test = (node) =>
    setup.arbiter === "fencing" &&
    node.server === "writable" &&
    node.published !== null &&
    !node.isInterrupted;
  const mayWrite: Test = (node, peer) => commits(node, peer) || isManaged(node, peer);
  return [
    ["two primaries", (node, peer) => mayWrite(node, peer) && mayWrite(peer, node)],
    ["two primaries", (node, peer) => node.standing === "sole" && peer.standing === "sole"],
    ["a lost commit", (node, peer) => !node.hasAllCommits && (commits(node, peer) || !peer.hasAllCommits)],
  ];
}

/** From each state in `from`, some sequence of these events must lead to `goal`. */
interface Recovery {
  name: string;
  from: Test;
  through: readonly EventKind[];
  goal: Test;
  /** From these states, a split must leave a node that reaches `goal`, whichever one can get the witness's vote. */
  afterSplit?: Test;
}

const isPrimary: Test = (node) => isMember(node) && node.role === "primary" && node.server === "writable";

/** A strict primary cannot commit without its replica. */
function servesAlone(setup: Setup): Test {
  return (node, peer) => isPrimary(node, peer) && (setup.isStrict === true || canCommit(node, peer, setup));
}

function recoveriesOf(setup: Setup): Recovery[] {
  const hasWitness = setup.arbiter === "witness";
  const serves: Test = (node, peer) => isPrimary(node, peer) && canCommit(node, peer, setup);
  const isInSync: Test = (node, peer) =>
    serves(node, peer) && node.offer === "reached" && peer.grant === "reached";
  const canWin: Test = ({ term, isTermAgreed, openTerm, hasWon }) =>
    !hasWitness || (isTermAgreed && (term === openTerm || hasWon));
  // Not after a forced promotion of its peer, whose data the admin has chosen.
  const canResume = ({ isTermStored, standing, role }: SimNode): boolean =>
    isTermStored || (hasWitness && standing === "shared" && role !== "primary");
  const needsNoAdmin = (node: SimNode, peer: SimNode): boolean =>
    ![node, peer].some(({ standing }) => standing === "forced") ||
    ![node, peer].some(({ standing }) => standing === "sole");
  return [
    {
      name: "no protected primary after the faults have ended",
      from: needsNoAdmin,
      through: ["usual", "witness", "return"],
      goal: (node, peer) => isInSync(node, peer) && canWin(node, peer) && canWin(peer, node),
    },
    {
      name: "no synchronous replica while the witness is lost",
      from: needsNoAdmin,
      through: ["usual", "return"],
      goal: isInSync,
    },
    {
      name: "no writes after the loss of one node",
      from: (node, peer) =>
        peer.status === "off" &&
        isMember(node) &&
        node.published !== null &&
        (canWin(node, peer) || node.standing === "sole") &&
        ((node.standing === "replica" && node.grant === "reached") ||
          (canResume(node) && peer.standing !== "forced") ||
          (node.server === "writable" && !node.isInterrupted)),
      through: ["usual", "witness"],
      goal: servesAlone(setup),
      // A former primary that has not stepped down yet asks for the vote too.
      afterSplit: (node, peer) =>
        [node, peer].every(isMember) &&
        node.published !== null &&
        peer.role !== "primary" &&
        needsNoAdmin(node, peer) &&
        (node.standing === "sole" || (isPrimary(node, peer) && !node.isInterrupted && canWin(node, peer))),
    },
  ];
}

interface Visited extends SimPair, Target {
  index: number;
  parent: Visited | null;
  event: string;
  /** The event was the parent's peer's, which is this state's node. */
  isMirrored: boolean;
  /** The states in which only its node, or only its peer, is left. Without the vote, a node stops as if it were off. */
  alone: [Visited | null, Visited | null];
  /** The kinds of the events that can happen next, other than faults. */
  exits: number;
}

const bitsOf = (kinds: readonly EventKind[]): number =>
  kinds.reduce((bits, kind) => bits | (1 << eventKinds.indexOf(kind)), 0);

function traceOf(last: Visited): string[] {
  const path: Visited[] = [];
  for (let state = last; state.parent !== null; state = state.parent) path.unshift(state);
  let isSecond = false;
  return path.map(({ event, isMirrored }) => {
    isSecond = isSecond !== isMirrored;
    return `db-${isSecond ? 2 : 1} ${event}`;
  });
}

function statesThatRecover(
  all: readonly Visited[],
  edges: Edges,
  { through, goal }: Pick<Recovery, "through" | "goal">,
): { has(state: Visited): boolean } {
  const recovers = new Uint8Array(all.length);
  const pending = all.filter((state) => holdsForEither(state, goal));
  for (const { index } of pending) recovers[index] = 1;
  for (let state = pending.pop(); state; state = pending.pop())
    for (const source of edges.sourcesOf(state, through)) {
      if (recovers[source] === 0) pending.push(all[source] ?? state);
      recovers[source] = 1;
    }
  return { has: ({ index }) => recovers[index] === 1 };
}

/** The possible states after a split. If both nodes or neither ask for the vote, either node can get it. */
function splitter(rules: Rules, { arbiter }: Setup): (state: Visited) => Visited[] {
  const decide = decider("vote", rules);
  return ({ node, peer, alone }) => {
    const asks = [node, peer].map(({ state }) => decide(observe(state, arbiter)) === "eligible");
    return alone.flatMap((left, side) => (left && (asks[side] || !asks[1 - side]) ? left : []));
  };
}

function wrongAdvice(
  { all, edges }: { all: readonly Visited[]; edges: Edges },
  rules: Rules,
  setup: Setup,
): Omit<Exploration, "states"> {
  const judge = adviceJudge(rules, setup);
  const recovering = new Map<number, ReturnType<typeof statesThatRecover>>();
  for (const state of all) {
    const violation = judge(state, {
      canContinue: (kinds) => (state.exits & bitsOf(kinds)) !== 0,
      recoversThrough(through) {
        const states =
          recovering.get(bitsOf(through)) ??
          statesThatRecover(all, edges, { through, goal: servesAlone(setup) });
        recovering.set(bitsOf(through), states);
        return states.has(state);
      },
    });
    if (violation !== null) return { violation, trace: traceOf(state) };
  }
  return { violation: null, trace: [] };
}

export function explore(rules: Rules, setup: Setup): Exploration {
  const simulation = pairSimulation(rules, setup);
  const forbidden = forbiddenStates(setup);
  const all: Visited[] = [];
  // Only those that are no faults.
  const edges = new Edges();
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
    const state: Visited = {
      index: all.length,
      node,
      peer,
      parent,
      event,
      isMirrored,
      lastEdge: -1,
      alone: [null, null],
      exits: 0,
    };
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
        if (event === powerLoss) state.alone[side === state ? 1 : 0] = next;
        if (kind === "fault") return;
        edges.add(state.index, kind, next);
        if (next !== state) state.exits |= 1 << eventKinds.indexOf(kind);
        queue.add(next);
      });
    visited += 1;
    if (visited < queue.size) continue;
    for (const afterFault of all.slice(queuedUpTo)) queue.add(afterFault);
    queuedUpTo = all.length;
  }
  const split = splitter(rules, setup);
  for (const recovery of recoveriesOf(setup)) {
    const { name, from, afterSplit } = recovery;
    const recovers = statesThatRecover(all, edges, recovery);
    const stuck = all.find((state) => !recovers.has(state) && holdsForEither(state, from));
    if (stuck) return { states: all.length, violation: name, trace: traceOf(stuck) };
    const outvoted =
      afterSplit &&
      all.find(
        (state) => holdsForEither(state, afterSplit) && split(state).some((left) => !recovers.has(left)),
      );
    if (outvoted)
      return { states: all.length, violation: "no writes after a split", trace: traceOf(outvoted) };
  }
  return { states: all.length, ...wrongAdvice({ all, edges }, rules, setup) };
}
