/**
 * A simulated node of replicated PostgreSQL: its state, what it observes, and the effect of each step. It makes no decision.
 * A WAL position is reduced to whether the replica has reached it.
 */
import type { Observations, Role, Standing, Step } from "@bulkhead/core/mscs/replication";

type Position = "none" | "ahead" | "reached";
/** Sessions are numbered from 1. */
type Session = number;

export interface NodeRecord {
  standing: Standing;
  role: Role;
  session: Session;
  offer: Position | "revoked";
  offeredTo: Session;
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
  sharedWith: Session;
  hasAllCommits: boolean;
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
}

/** Only the data directory survives. */
export function poweredOff(
  disk: Pick<SimNode, "standing" | "sharedWith" | "hasAllCommits" | "server">,
): SimNode {
  return {
    status: "off",
    isPromoted: false,
    published: null,
    seen: null,
    standing: disk.standing,
    sharedWith: disk.sharedWith,
    hasAllCommits: disk.hasAllCommits,
    server: disk.server === "clean" ? "clean" : "crashed",
    inForce: 0,
    role: "standby",
    isInterrupted: false,
    session: 0,
    grant: "none",
    awaited: 0,
    barrier: "none",
    offer: "none",
  };
}

export const isRunning = ({ server }: SimNode): boolean => server !== "clean" && server !== "crashed";

export const isFollower = (standing: Standing): boolean => ["replica", "stale", "damaged"].includes(standing);

function recordOf({ standing, role, session, offer, sharedWith }: SimNode): NodeRecord {
  return { standing, role, session, offer, offeredTo: offer === "none" ? 0 : sharedWith };
}

/** The observations of a healthy node. */
export function observe(node: SimNode): Observations {
  const { seen, published, standing, server } = node;
  const peerSession = seen?.session ?? 0;
  const isCurrent = JSON.stringify(published) === JSON.stringify(recordOf(node));
  const offered = node.session !== 0 && seen?.offeredTo === node.session ? seen.offer : "none";
  const awaited = node.awaited === peerSession && seen?.standing === "replica" ? "peer" : "gone";
  const sharing = peerSession === node.sharedWith ? "shared" : "new";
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
    lineage: "same",
    server: !isRunning(node) ? "stopped" : server === "writable" ? "writable" : "readonly",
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
    history: "follows",
  };
}

/** Higher than any number in use, because sessions are renumbered after each step. */
const newSession = 9;

function marked(standing: Standing, sharedWith = 0): Partial<SimNode> {
  // The worst case: a node that begins to follow lacks commits.
  return { standing, sharedWith, offer: "none", ...(isFollower(standing) && { hasAllCommits: false }) };
}

const released = { awaited: 0, barrier: "none" } as const;

/** The possible effects of each step. The first is the usual one. */
export const effects: Record<
  Step,
  (node: SimNode, peerHasAllCommits: boolean, facts: Observations) => Partial<SimNode>[]
> = {
  publish: (node) => [{ published: recordOf(node) }],
  note_interruption: () => [{ isInterrupted: true }],
  note_continuity: () => [{ isInterrupted: false }],
  begin_session: () => [{ session: newSession }],
  end_session: () => [{ session: 0, grant: "none" }],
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
  mark_sole: () => [marked("sole")],
  mark_forced: () => [marked("forced")],
  mark_shared: ({ seen }) => [marked("shared", seen?.session)],
  mark_replica: () => [marked("replica")],
  mark_stale: () => [marked("stale")],
  start_standby: () => [{ server: "readonly" }],
  start_primary: ({ awaited }) => [{ server: "writable", isPromoted: true, inForce: awaited }],
  promote_server: ({ hasAllCommits, awaited }, _, { launch }) => [
    {
      server: "writable",
      isPromoted: true,
      inForce: awaited,
      hasAllCommits: hasAllCommits && launch === "current",
    },
  ],
  stop_server: ({ server }) => [{ server: server === "writable" ? "clean" : "crashed", inForce: 0 }],
  become_primary: () => [{ role: "primary" }],
  become_standby: () => [{ role: "standby", isInterrupted: false, ...released }],
  become_stopped: () => [{ role: "standby", isInterrupted: false, ...released }],
  rewind: () => [marked("replica"), marked("damaged")],
  copy: () => [{ ...marked("replica"), session: 0, grant: "none" }],
  wait_a_moment: () => [],
};
