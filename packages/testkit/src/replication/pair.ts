/** The interactions of two simulated nodes: records, WAL, commits and membership. */
import type { Rules } from "@bulkhead/core/mscs/replication";
import { type EventKind, eventKinds, nodeEvents, type Setup, type Surroundings } from "./events.ts";
import { isFollower, isRunning, type NodeRecord, poweredOff, type SimNode } from "./node.ts";
import { type CachedNode, cached, nodeCache } from "./node-cache.ts";
import { termNumbering } from "./terms.ts";

export interface SimPair {
  node: CachedNode;
  peer: CachedNode;
}

type Visit = (name: string, kind: EventKind, next: SimPair) => void;

export const isMember = ({ status }: SimNode): boolean => status === "member";

function streams(node: SimNode, peer: SimNode): boolean {
  const isReceiving =
    peer.status !== "off" && peer.session !== 0 && isRunning(peer) && peer.server !== "writable";
  return isReceiving && isRunning(node) && !isFollower(node.standing) && node.standing !== "none";
}

export function canCommit(node: SimNode, peer: SimNode, { isStrict }: Setup): boolean {
  if (node.server !== "writable") return false;
  return node.inForce === 0 ? !isStrict : node.inForce === peer.session && streams(node, peer);
}

const reached = <Other extends string>(position: Other): Other | "reached" =>
  position === "ahead" ? "reached" : position;
const withReached = (record: NodeRecord | null): NodeRecord | null =>
  record && { ...record, offer: reached(record.offer) };

export interface PairSimulation {
  /** A new pair, in which one node has the data. */
  first: SimPair;
  /** Visits every event of `pair.node`. */
  events(pair: SimPair, visit: Visit): void;
}

export function pairSimulation(rules: Rules, setup: Setup): PairSimulation {
  const cache = nodeCache();
  const eventsOf = nodeEvents(rules, setup);
  const renumberTerms = termNumbering(cache);
  const changed = (node: CachedNode, change: Partial<SimNode>): CachedNode =>
    cache.store({ ...node.state, ...change });
  const edit = (change: (state: SimNode) => Partial<SimNode>): ((node: CachedNode) => CachedNode) => {
    const apply = cached(Number, (node) => changed(node, change(node.state)));
    return (node) => apply(node, 0);
  };
  const ownEvents = cached(
    (around: Surroundings) =>
      +around.isPeerReplica * 64 +
      +around.isPeerForced * 32 +
      +around.isPeerOff * 16 +
      +around.isPeerMember * 8 +
      +around.isPeerPromoted * 4 +
      +around.isPeerWritable * 2 +
      +around.peerHasAllCommits,
    (node, around) =>
      eventsOf(node.state, around)
        .map(({ name, kind, change }) => ({ name, kind, next: changed(node, change) }))
        .sort((a, b) => eventKinds.indexOf(a.kind) - eventKinds.indexOf(b.kind))
        .filter(({ next }, index, all) => all.findIndex((other) => other.next === next) === index),
  );
  const informed = cached(
    (peer: CachedNode) => peer.publishedId,
    (node, peer) => changed(node, { seen: peer.state.published }),
  );
  const returned = edit(() => ({ status: "member" }));
  const superseded = edit(() => ({ descendsFromForced: false }));
  const outdated = edit(() => ({ hasAllCommits: false }));
  const complete = edit(() => ({ hasAllCommits: true }));
  const sent = edit(({ barrier, offer, published }) => ({
    barrier: reached(barrier),
    offer: reached(offer),
    published: withReached(published),
  }));
  const received = edit(({ grant, seen }) => ({ grant: reached(grant), seen: withReached(seen) }));
  const fresh = (hasAllCommits: boolean): CachedNode =>
    cache.store(
      poweredOff({
        standing: "none",
        sharedWith: 0,
        descendsFromForced: false,
        hasAllCommits,
        isSetBack: false,
        server: "clean",
        openTerm: 0,
      }),
    );

  /** The worst case: a client commits at once whenever the peer's commits don't wait. */
  function settled(node: CachedNode, peer: CachedNode): CachedNode {
    const { server, inForce } = peer.state;
    const commitsAlone = server === "writable" && inForce === 0 && !setup.isStrict;
    return cache.simplify(commitsAlone ? outdated(node) : node, peer);
  }

  function events({ node, peer }: SimPair, visit: Visit): void {
    const [own, other] = [node.state, peer.state];
    const emit = (name: string, kind: EventKind, [first, second]: [CachedNode, CachedNode]): void => {
      if (first === node && second === peer) return;
      const next = renumberTerms(settled(first, second), settled(second, first));
      if (next && (next[0] !== node || next[1] !== peer)) visit(name, kind, { node: next[0], peer: next[1] });
    };
    const around: Surroundings = {
      isPeerOff: other.status === "off",
      isPeerReplica: setup.mayRestore === true && other.standing === "replica",
      isPeerForced: other.standing === "forced",
      isPeerMember: isMember(other),
      isPeerPromoted: isMember(other) && other.isPromoted,
      isPeerWritable: other.server === "writable",
      peerHasAllCommits: other.hasAllCommits,
    };
    for (const { name, kind, next } of ownEvents(node, around)) {
      // Each forced promotion has a token of its own, so the peer's descent from an earlier one doesn't count.
      const isForcedNow = next.state.standing === "forced" && own.standing !== "forced";
      emit(name, kind, [next, isForcedNow ? superseded(peer) : peer]);
    }
    if (streams(own, other))
      emit("sends its WAL", "usual", [sent(node), received(own.hasAllCommits ? complete(peer) : peer)]);
    if (isMember(own)) emit("gets the peer's record", "usual", [informed(node, peer), peer]);
    // Pacemaker removes a node's record before it lets the node join again.
    else if (other.seen === null) emit("returns", "return", [returned(node), peer]);
  }

  return { first: { node: fresh(true), peer: fresh(false) }, events };
}
