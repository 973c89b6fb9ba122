/**
 * A simulated node of replicated PostgreSQL: its state, what it observes, and the effect of each step. It makes no decision.
 * A WAL position is reduced to whether the replica has reached it.
 */
import type { Observations, Role, Standing, Step } from "@bulkhead/core/mscs/replication";

type Position = "none" | "ahead" | "reached";
/** Sessions are numbered from 1. */
type Session = number;
/** The witness's terms are numbered from 1, the newest first. */
type Term = number;

export interface NodeRecord {
  standing: Standing;
  role: Role;
  session: Session;
  offer: Position | "revoked";
  offeredTo: Session;
  term: Term;
  descendsFromForced: boolean;
}

export interface SimNode {
  /** `detached`: Pacemaker has left, and the server keeps running. */
  status: "off" | "detached" | "member";
  /** From its first write until a demotion or a stop is done, Pacemaker promotes no other node. */
  isPromoted: boolean;
  published: NodeRecord | null;
  /** The peer's record, as far as it has arrived. */
  seen: NodeRecord | null;

  standing: Standing;
  /** For `sole`: the session that it has won the term against. */
  sharedWith: Session;
  descendsFromForced: boolean;
  hasAllCommits: boolean;
  /** A snapshot has replaced its data, and its replica has commits that it lacks. */
  isSetBack: boolean;
  server: "clean" | "crashed" | "readonly" | "writable";
  /** The session that commits really wait for. It follows `awaited` at the next reload. */
  inForce: Session;

  /** A stopped node is a standby that takes no steps. */
  role: Role;
  isInterrupted: boolean;
  session: Session;
  grant: Position;
  awaited: Session;
  barrier: Position;
  offer: Position | "revoked";
  term: Term;
  isTermAgreed: boolean;
  /** The term is from before a reboot. */
  isTermStored: boolean;

  /** The witness's record. Both nodes have the same `openTerm`, which is 0 if neither knows the current one. */
  openTerm: Term;
  hasWon: boolean;
}

type Lasting =
  "standing" | "sharedWith" | "descendsFromForced" | "hasAllCommits" | "isSetBack" | "server" | "openTerm";

/** Only the data directory and the witness survive. */
export function poweredOff(disk: Pick<SimNode, Lasting>): SimNode {
  return {
    status: "off",
    isPromoted: false,
    published: null,
    seen: null,
    standing: disk.standing,
    sharedWith: disk.sharedWith,
    descendsFromForced: disk.descendsFromForced,
    hasAllCommits: disk.hasAllCommits,
    isSetBack: disk.isSetBack,
    server: disk.server === "clean" ? "clean" : "crashed",
    inForce: 0,
    role: "standby",
    isInterrupted: false,
    session: 0,
    grant: "none",
    awaited: 0,
    barrier: "none",
    offer: "none",
    term: 0,
    isTermAgreed: false,
    isTermStored: false,
    openTerm: disk.openTerm,
    hasWon: false,
  };
}

/** The same, with the agreed term on its disk. */
export function poweredOffWithTerm(node: SimNode): SimNode {
  const { session, term, isTermAgreed, hasWon } = node;
  return {
    ...poweredOff(node),
    ...(isTermAgreed && { session, term, isTermAgreed, isTermStored: true, hasWon }),
  };
}

export const isRunning = ({ server }: SimNode): boolean => server !== "clean" && server !== "crashed";

export const isFollower = (standing: Standing): boolean => ["replica", "stale", "damaged"].includes(standing);

export function recordOf(node: SimNode): NodeRecord {
  const { standing, role, session, sharedWith, term, descendsFromForced } = node;
  const offer = standing === "sole" && sharedWith !== 0 ? "revoked" : node.offer;
  const offeredTo = offer === "none" ? 0 : sharedWith;
  return { standing, role, session, offer, offeredTo, term, descendsFromForced };
}

function lineageOf({ standing, descendsFromForced, seen }: SimNode): Observations["lineage"] {
  if (descendsFromForced === (seen?.descendsFromForced ?? false)) return "same";
  if (seen?.standing === "forced") return "superseded";
  return standing === "forced" ? "supersedes" : "same";
}

function termFacts(node: SimNode): Pick<Observations, "term" | "peerTerm" | "witness"> {
  const { term, isTermAgreed, openTerm, hasWon } = node;
  const peerTerm = node.seen?.term ?? 0;
  const agreed = node.isTermStored ? "stored" : "agreed";
  const answer = hasWon ? "won" : term === openTerm ? "open" : "closed";
  return {
    term: term === 0 ? "none" : isTermAgreed ? agreed : "proposed",
    peerTerm: peerTerm === 0 ? "none" : peerTerm === term ? "same" : "other",
    witness: term === 0 ? "closed" : answer,
  };
}

/** The observations of a healthy node. */
export function observe(node: SimNode, arbiter: Observations["arbiter"]): Observations {
  const { seen, published, standing, server } = node;
  const peerSession = seen?.session ?? 0;
  const isCurrent = JSON.stringify(published) === JSON.stringify(recordOf(node));
  const offered = node.session !== 0 && seen?.offeredTo === node.session ? seen.offer : "none";
  const sharing = peerSession !== node.sharedWith ? "new" : standing === "sole" ? "excluded" : "shared";
  const isAwaited = node.awaited === peerSession && seen?.standing === "replica" && sharing !== "excluded";
  const awaited = isAwaited ? "peer" : "gone";
  const [content, peerContent] = node.hasAllCommits
    ? (["data", "empty"] as const)
    : (["empty", "data"] as const);
  return {
    role: node.role,
    standing,
    content: standing === "none" ? content : "-",
    mode: "synchronous",
    request: "none",
    waited: "briefly",
    record: published === null ? "missing" : isCurrent ? "current" : "outdated",
    membership: node.isInterrupted ? "interrupted" : "continuous",
    peer: seen?.standing ?? "absent",
    peerRole: seen?.role ?? "stopped",
    peerContent: seen?.standing === "none" ? peerContent : "-",
    peerReady: "no",
    peerNode: "online",
    lineage: lineageOf(node),
    peerWal: node.isSetBack && seen?.standing === "replica" ? "longer" : "unknown",
    server: !isRunning(node) ? "stopped" : server === "writable" ? "writable" : "readonly",
    witnessWal: "covered",
    peerMayLack: "no",
    aborted: "no",
    startable: "yes",
    clean: server === "clean" ? "yes" : "no",
    launch: "current",
    walEnd: server === "clean" || server === "readonly" ? "known" : "unknown",
    session: node.session === 0 ? "no" : "yes",
    peerOffer: offered !== "reached" ? offered : server === "readonly" ? "replayed" : "received",
    grant: ({ none: "none", ahead: "pending", reached: "valid" } as const)[node.grant],
    peerSession: peerSession === 0 ? "none" : sharing,
    offer: node.offer === "none" || node.offer === "revoked" ? node.offer : "open",
    awaited: node.awaited === 0 ? "nobody" : awaited,
    steering: node.inForce === node.awaited ? "confirmed" : "ignored",
    stream: "current",
    barrier: node.barrier === "none" ? "none" : "found",
    arbiter,
    ...termFacts(node),
    peerClaims: "yes",
    quorum: "own",
    history: "follows",
  };
}

/** Higher than any number in use, because sessions are renumbered after each step. */
const newSession = 9;
/** The witness's current term, while it has no number. */
export const newTerm = 9;

const noTerm = { term: 0, isTermAgreed: false, isTermStored: false, hasWon: false } as const;

function marked(standing: Standing, sharedWith = 0): Partial<SimNode> {
  // The worst case: a node that begins to follow lacks commits.
  const commits = isFollower(standing) && { hasAllCommits: false, isSetBack: false };
  return { standing, sharedWith, descendsFromForced: false, offer: "none", ...noTerm, ...commits };
}

/** Only a peer or a witness that the node reaches can show that it was set back, so the loss counts only then. */
const served = (
  { hasAllCommits, awaited }: SimNode,
  { launch, peerWal, witnessWal }: Observations,
): Partial<SimNode> => ({
  server: "writable",
  isPromoted: true,
  inForce: awaited,
  hasAllCommits: hasAllCommits && launch === "current" && peerWal !== "longer" && witnessWal !== "later",
  isSetBack: false,
});

const released = { awaited: 0, barrier: "none" } as const;
const steppedDown = (): Partial<SimNode>[] => [{ role: "standby", isInterrupted: false, ...released }];

/** The possible effects of each step. The first is the usual one. */
export const effects: Record<
  Step,
  (node: SimNode, peerHasAllCommits: boolean, facts: Observations) => Partial<SimNode>[]
> = {
  publish: (node) => [{ published: recordOf(node) }],
  note_interruption: () => [{ isInterrupted: true }],
  note_continuity: () => [{ isInterrupted: false }],
  begin_session: () => [{ session: newSession }],
  end_session: () => [{ session: 0, grant: "none", ...noTerm }],
  take_grant: ({ seen }) => [{ grant: seen?.offer === "ahead" ? "ahead" : "reached" }],
  hold_commits: ({ seen }) => [{ awaited: seen?.session ?? 0, barrier: "none" }],
  find_barrier: () => [{ barrier: "ahead" }],
  release_commits: () => [released],
  offer_barrier: ({ barrier }) => [{ offer: barrier }],
  offer_wal_end: (_, peerHasAllCommits) => [
    { offer: "ahead" },
    ...(peerHasAllCommits ? [{ offer: "reached" } as const] : []),
  ],
  revoke_offer: () => [{ offer: "revoked" }],
  propose_term: ({ openTerm }) => [{ ...noTerm, term: openTerm || newTerm, openTerm: openTerm || newTerm }],
  accept_term: ({ seen }) => [{ term: seen?.term ?? 0, isTermAgreed: true, hasWon: false }],
  confirm_term: () => [{ isTermAgreed: true }],
  claim_term: ({ term, openTerm }) => (term === openTerm ? [{ openTerm: 0, hasWon: true }] : []),
  give_up_term: () => [noTerm],
  mark_sole: () => [marked("sole")],
  mark_winner: ({ sharedWith }) => [marked("sole", sharedWith)],
  mark_survivor: () => [marked("sole")],
  // The admin has accepted the loss of every commit that it lacks.
  mark_forced: () => [
    { ...marked("forced"), descendsFromForced: true, hasAllCommits: true, isSetBack: false },
  ],
  mark_shared: ({ seen }) => [marked("shared", seen?.session)],
  mark_replica: () => [marked("replica")],
  mark_stale: () => [marked("stale")],
  start_standby: () => [{ server: "readonly" }],
  start_primary: (node, _, facts) => [served(node, facts)],
  restart_primary: ({ awaited }) => [{ inForce: awaited }],
  promote_server: (node, _, facts) => [served(node, facts)],
  stop_server: ({ server }) => [{ server: server === "writable" ? "clean" : "crashed", inForce: 0 }],
  become_primary: () => [{ role: "primary" }],
  become_standby: steppedDown,
  become_stopped: steppedDown,
  rewind: () => [marked("replica"), marked("damaged")],
  copy: ({ seen }) => [
    { ...marked("replica"), descendsFromForced: seen?.standing === "forced", session: 0, grant: "none" },
  ],
  wait_a_moment: () => [],
};
