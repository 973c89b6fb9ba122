/** Stores each state of a simulated node once, with what was computed from it. Most pairs repeat the same few nodes. */
import { isFollower, type NodeRecord, recordOf, type SimNode } from "./node.ts";

export interface CachedNode {
  id: number;
  state: SimNode;
  /** Identifies the sessions that can still appear in a record. */
  sessionsId: number;
  publishedId: number;
  /** A bit for each term that it may still use or send. */
  terms: number;
}

/** Caches a function of a node and one more argument, which `keyOf` identifies. */
export function cached<Argument, Result>(
  keyOf: (argument: Argument) => number,
  compute: (node: CachedNode, argument: Argument) => Result,
): (node: CachedNode, argument: Argument) => Result {
  const results: Map<number, Result>[] = [];
  return (node, argument) => {
    while (results.length <= node.id) results.push(new Map());
    const [known, key] = [results[node.id], keyOf(argument)];
    const found = known?.get(key);
    if (found !== undefined) return found;
    const result = compute(node, argument);
    known?.set(key, result);
    return result;
  };
}

const endedSession = 4;

export interface NodeCache {
  store(state: SimNode): CachedNode;
  /** Renumbers the sessions and drops what can no longer matter, which makes the number of states finite. */
  simplify(node: CachedNode, peer: CachedNode): CachedNode;
}

export function nodeCache(): NodeCache {
  const nodes = new Map<string, CachedNode>();
  const records = new Map<string, number>();

  function store(state: SimNode): CachedNode {
    const key = JSON.stringify(Object.values(state));
    const known = nodes.get(key);
    if (known) return known;
    const { session, term, published, seen } = state;
    const record = JSON.stringify(published);
    const node = {
      id: nodes.size,
      state,
      sessionsId: session * 100 + (published?.session ?? 0) * 10 + (seen?.session ?? 0),
      publishedId: records.get(record) ?? records.size,
      terms: ((1 << term) | (1 << (published?.term ?? 0)) | (1 << (seen?.term ?? 0))) & ~1,
    };
    records.set(record, node.publishedId);
    nodes.set(key, node);
    return node;
  }

  return {
    store,
    simplify: cached(
      (peer: CachedNode) => peer.sessionsId,
      (node, peer) => store(simplified(node.state, peer.state)),
    ),
  };
}

function numbering(owner: SimNode, reader: SimNode): (session: number) => number {
  const visible = [...new Set([0, owner.session, owner.published?.session ?? 0, reader.seen?.session ?? 0])];
  return (session) => (visible.includes(session) ? visible.indexOf(session) : endedSession);
}

function simplified(node: SimNode, peer: SimNode): SimNode {
  const [own, theirs] = [numbering(node, peer), numbering(peer, node)];
  // Nobody reads a position that is meant for an ended session.
  const position = <Value extends string>(value: Value, session: number): Value | "ahead" =>
    value === "reached" && session !== peer.session ? "ahead" : value;
  const { published, seen } = node;
  const isOffered = seen?.offeredTo === node.session;
  const offer = position(node.offer, node.sharedWith);
  const isRead = (session: number): boolean => session !== 0 && session === peer.session;
  // An excluded session that has ended is forgotten.
  const isPast = node.standing === "sole" && theirs(node.sharedWith) === endedSession;
  const sharedWith = isPast ? 0 : theirs(node.sharedWith);
  const next = recordOf({ ...node, offer, sharedWith });
  const mine: NodeRecord | null = published && {
    ...published,
    session: own(published.session),
    offeredTo: theirs(published.offeredTo),
    // An offer that nobody reads counts as published.
    ...(!isRead(published.offeredTo) &&
      !isRead(node.sharedWith) && { offer: next.offer, offeredTo: next.offeredTo }),
  };
  const readsTerm =
    node.session !== 0 || (node.role === "primary" && node.standing === "shared" && node.offer !== "revoked");
  const isSteering = node.server === "writable";
  return {
    ...node,
    // A follower's stopped server is a passing fault.
    server: isFollower(node.standing) && node.server !== "writable" ? "readonly" : node.server,
    session: own(node.session),
    sharedWith,
    awaited: isSteering ? theirs(node.awaited) : 0,
    inForce: theirs(node.inForce),
    barrier: isSteering ? position(node.barrier, offer === "none" ? node.awaited : -1) : "none",
    // The worst case.
    hasAllCommits: node.hasAllCommits && (node.standing !== "replica" || node.session !== 0),
    offer,
    published: mine,
    seen: seen && {
      ...seen,
      session: theirs(seen.session),
      offer: isOffered ? seen.offer : "none",
      offeredTo: isOffered ? own(seen.offeredTo) : 0,
      term: readsTerm ? seen.term : 0,
    },
  };
}
