/**
 * The next step of a node of replicated PostgreSQL, with one table for each call from Pacemaker. The resource agent carries
 * out the step, observes its effect and decides again, until it gets an outcome.
 */
import { alone, type Conditions, follower, holder, type Rule, winnable } from "./facts.ts";

/** Each is a function of the resource agent. */
export const steps = [
  "publish",
  "note_interruption",
  "note_continuity",
  "begin_session",
  "end_session",
  "take_grant",
  "hold_commits",
  "find_barrier",
  "release_commits",
  "offer_barrier",
  "offer_wal_end",
  "revoke_offer",
  "propose_term",
  "accept_term",
  "confirm_term",
  "claim_term",
  "give_up_term",
  "mark_sole",
  "mark_winner",
  "mark_survivor",
  "mark_forced",
  "mark_shared",
  "mark_replica",
  "mark_stale",
  "start_standby",
  "start_primary",
  "restart_primary",
  "promote_server",
  "stop_server",
  "become_primary",
  "become_standby",
  "become_stopped",
  "rewind",
  "copy",
  "wait_a_moment",
] as const;
export type Step = (typeof steps)[number];

/** `eligible` gives the node a promotion score. */
export type Outcome = "done" | "eligible" | "failed" | "refused";
type Table = readonly Rule<Step | Outcome>[];

const voidGrant = ["released", "lapsed"] as const;
const newReplica: Conditions = { standing: alone, peer: "replica", peerSession: "new", lineage: "same" };

const publish: Table = [{ when: { record: ["outdated", "missing"] }, result: "publish" }];

const afterRestart: Table = [
  // The peer has seen this node leave, and may have continued alone. With an agreed term, the witness would know that.
  {
    when: { record: "missing", session: "yes", term: ["none", "proposed"] },
    isSafeguard: true,
    result: "end_session",
  },
  {
    when: { record: "missing", role: "primary", membership: "continuous" },
    isSafeguard: true,
    result: "note_interruption",
  },
];

const endSession: Table = [
  // Nodes that meet after a reboot compare their WAL instead, which is exact.
  { when: { term: "stored", peer: [...holder, ...follower] }, result: "end_session" },
  { when: { peerOffer: "revoked" }, result: "end_session" },
  { when: { session: "yes", standing: ["none", ...holder, "stale", "damaged"] }, result: "end_session" },
];

const takeGrant: Table = [
  // Replay proves that the WAL continues this node's data.
  { when: { standing: "replica", grant: "none" }, onlyIf: { peerOffer: "replayed" }, result: "take_grant" },
  // In a switchover, it also needs the commits that did not wait.
  { when: { grant: "valid", peerOffer: "ahead" }, result: "take_grant" },
];

/** The replica gives up its term before the primary changes its own, so the two never claim different ones. */
const agreeOnTerm: Table = [
  {
    when: { session: "yes", peerRole: "primary", arbiter: "witness", witness: ["won", "closed"] },
    result: "propose_term",
  },
  { when: { term: "proposed" }, onlyIf: { grant: "valid", peerTerm: "same" }, result: "confirm_term" },
  // The setting was turned off, and only a new session has no term.
  { when: { term: ["proposed", "agreed"], peerRole: "primary", arbiter: "fencing" }, result: "end_session" },
];

const hasTerm: Conditions = { standing: "shared", term: "agreed" };
/**
 * A replica that cannot claim the term can take over only from a former primary that has none. Otherwise a primary that steps
 * down keeps its term, with which it can continue if the replica is lost before it takes over.
 */
const yieldTerm: Table = [
  { when: { ...hasTerm, peer: "replica", peerClaims: ["soon", "not_now"] }, result: "give_up_term" },
  { when: { ...hasTerm, peer: "replica", witness: ["silent", "closed"] }, result: "give_up_term" },
];

/** Once the replica has given up its grant, a former primary no longer needs it to start. */
const reclaim: Table = [
  { when: { standing: "shared" }, onlyIf: { peerGrant: "released" }, result: "mark_sole" },
];

/** Runs before the server is queried, because commits may be waiting for this answer. */
const answer: Table = [
  ...afterRestart,
  ...endSession,
  { when: { standing: "replica", session: "no", record: ["current", "outdated"] }, result: "begin_session" },
  ...publish,
  { when: {}, result: "done" },
];

const reasonsToContinueAlone: readonly Conditions[] = [
  { awaited: "gone" },
  { awaited: "peer", stream: "stalled" },
  { awaited: "peer", steering: "ignored" },
  { awaited: "peer", barrier: "failed" },
];

const primary: Table = [
  // As on a plain server, it keeps its timeline, and its commits wait for the same replica.
  {
    when: { aborted: "yes", standing: holder, startable: "yes", waited: "briefly" },
    result: "restart_primary",
  },
  { when: { server: ["stopped", "exited", "foreign", "hung", "readonly"] }, result: "failed" },
  { when: { standing: ["none", ...follower] }, result: "failed" },
  { when: { standing: "shared", peer: alone }, result: "refused" },
  ...afterRestart,
  ...publish,
  { when: { peer: "unknown" }, result: "eligible" },
  { when: { membership: "interrupted" }, onlyIf: { standing: alone }, result: "note_continuity" },

  // Commits continue without the replica only once it can no longer be promoted.
  {
    when: { offer: "revoked", awaited: ["peer", "gone"] },
    onlyIf: { peerGrant: voidGrant },
    result: "release_commits",
  },
  { when: { offer: "revoked" }, onlyIf: { peerGrant: voidGrant }, result: "mark_sole" },
  // This replica keeps its grant, so the standing is on disk before any commit is released.
  { when: { offer: "revoked", term: "agreed" }, onlyIf: { witness: "won" }, result: "mark_winner" },
  // If the node that loses quorum won the term, neither could run.
  { when: { offer: "revoked", term: "agreed", witness: winnable, quorum: "own" }, result: "claim_term" },
  { when: { offer: "revoked", term: "agreed", witness: "closed", peer: "absent" }, result: "refused" },
  { when: { offer: "revoked", waited: "briefly" }, result: "wait_a_moment" },
  { when: { offer: "revoked" }, result: "eligible" },
  { when: { standing: "shared", awaited: "nobody" }, result: "revoke_offer" },
  { when: { standing: "shared", membership: "interrupted" }, result: "revoke_offer" },
  ...reasonsToContinueAlone.flatMap(
    (reason): Table => [
      { when: { ...reason, standing: "shared" }, result: "revoke_offer" },
      { when: { ...reason, standing: alone }, result: "release_commits" },
    ],
  ),

  // The replica is offered a position only after commits are known to wait for it.
  {
    when: { ...newReplica, mode: "synchronous", awaited: "nobody", stream: "current", steering: "confirmed" },
    result: "hold_commits",
  },
  { when: { barrier: "none", awaited: "peer" }, onlyIf: { steering: "confirmed" }, result: "find_barrier" },
  // Without a term, it could not continue if the replica were lost now.
  { when: { ...newReplica, peerClaims: "soon" }, result: "eligible" },
  { when: { ...newReplica, barrier: "found" }, result: "mark_shared" },
  { when: { peerSession: "shared", peerTerm: "other", arbiter: "witness" }, result: "accept_term" },
  { when: { standing: "shared", offer: "none", barrier: "found" }, result: "offer_barrier" },
  { when: {}, result: "eligible" },
];

const canStart: Conditions = { server: "stopped", startable: "yes" };
const passedOver: Conditions = { waited: ["long", "very_long"], walEnd: "known" };

const standby: Table = [
  // Another program has promoted it.
  { when: { server: "writable", standing: "replica" }, result: "mark_stale" },
  { when: { server: ["writable", "exited", "hung"] }, result: "failed" },
  ...answer.slice(0, -1),
  ...reclaim,
  ...yieldTerm,
  ...takeGrant,
  ...agreeOnTerm,
  // A restore can take longer than Pacemaker allows for a promotion.
  { when: { request: "restore", right: "yes", startable: "yes" }, result: "mark_forced" },

  { when: { launch: "outdated", startable: "yes" }, result: "stop_server" },
  { when: { server: "foreign", standing: [...holder, "replica", "stale"] }, result: "stop_server" },
  { when: { ...canStart, standing: "replica" }, result: "start_standby" },
  { when: { ...canStart, standing: "stale", peerRole: ["stopped", "standby"] }, result: "start_standby" },
  // Recovery empties unlogged tables, so a clean server stays stopped while it may be promoted again.
  { when: { ...canStart, standing: holder, clean: "no" }, result: "start_standby" },
  { when: { ...canStart, standing: holder, peerRole: "primary" }, result: "start_standby" },

  // If Pacemaker does not promote this node, for example because its address fails or its data was set back, the peer can take over.
  { when: { ...passedOver, ...newReplica }, result: "mark_shared" },
  { when: { ...passedOver, peerSession: "shared", offer: "none" }, result: "offer_wal_end" },
  {
    when: { ...canStart, waited: "very_long", peerSession: "shared", peerReady: "no" },
    result: "start_standby",
  },

  { when: { startable: "no" }, result: "done" },
  // A server that is still recovering leaves the promotion to a peer that is ready.
  { when: { standing: holder, server: "recovering" }, result: "done" },
  { when: { right: ["yes", "after_revoking"] }, result: "eligible" },
  { when: { right: "after_claiming", witness: "open" }, result: "eligible" },
  { when: { standing: "replica", grant: "valid", peerRole: "primary" }, result: "eligible" },
  { when: {}, result: "done" },
];

/** Pacemaker promotes by a score that may be out of date, so everything is checked again. */
const promote: Table = [
  ...afterRestart,
  ...endSession,
  { when: { role: "primary", record: ["outdated", "missing"] }, result: "publish" },
  { when: { role: "primary" }, result: "done" },
  { when: { server: "writable", standing: alone }, result: "become_primary" },
  { when: { server: ["writable", "exited"] }, result: "failed" },
  { when: { startable: "no" }, result: "refused" },

  ...takeGrant,
  { when: { right: "after_revoking", offer: ["none", "open", "final"] }, result: "revoke_offer" },
  { when: { right: "after_revoking", record: ["outdated", "missing"] }, result: "publish" },
  { when: { right: "after_claiming" }, isSafeguard: true, result: "claim_term" },
  { when: { right: ["after_revoking", "not_now", "no"], waited: "briefly" }, result: "wait_a_moment" },
  {
    when: { right: ["after_revoking", "not_now", "no", "diverged", "set_back"] },
    isSafeguard: true,
    result: "refused",
  },
  // A peer that never answers is as good as unreachable, and must not keep the database down.
  { when: { standing: holder, peerWal: "pending", waited: "briefly" }, result: "wait_a_moment" },

  // A promotion would discard the WAL after a recovery target.
  { when: { launch: "outdated" }, isSafeguard: true, result: "stop_server" },
  { when: { server: ["foreign", "hung"] }, result: "stop_server" },
  { when: { server: "stopped", standing: "replica" }, result: "start_standby" },
  // The standing is on disk before the first write.
  { when: { request: ["promote", "restore"] }, result: "mark_forced" },
  { when: { standing: "none" }, result: "mark_sole" },
  {
    when: { standing: "shared", term: ["agreed", "stored"], witness: "won" },
    isSafeguard: true,
    result: "mark_winner",
  },
  { when: { standing: "replica", term: "stored" }, result: "mark_survivor" },
  { when: { standing: ["shared", "replica"] }, isSafeguard: true, result: "mark_sole" },
  { when: { server: "stopped", clean: "yes" }, result: "start_primary" },
  { when: { server: "stopped" }, result: "start_standby" },
  { when: { server: "readonly" }, result: "promote_server" },
  { when: {}, result: "wait_a_moment" },
];

const stopServer: Table = [
  // A server that the pair has not taken over is left alone.
  { when: { server: "foreign", standing: [...holder, ...follower] }, result: "stop_server" },
  // In any role: after a failed promotion, the server can still become writable.
  {
    when: { server: ["exited", "hung", "recovering", "readonly", "writable"] },
    isSafeguard: true,
    result: "stop_server",
  },
];

const demote: Table = [
  ...afterRestart,
  ...stopServer,
  { when: { ...newReplica, clean: "yes" }, result: "mark_shared" },
  { when: { peerSession: "shared", offer: ["none", "open"], clean: "yes" }, result: "offer_wal_end" },
  ...yieldTerm,
  { when: { role: "primary" }, result: "become_standby" },
  ...publish,
  { when: {}, result: "done" },
];

const stop: Table = [
  ...afterRestart,
  // A replica first lets its peer continue alone, so that no commit waits. Without a peer to see that, it keeps its grant.
  { when: { session: "yes", peer: ["none", ...holder, ...follower] }, result: "end_session" },
  ...publish,
  {
    when: { standing: "replica", peer: "shared", peerRole: ["primary", "standby"], waited: "briefly" },
    result: "wait_a_moment",
  },
  ...stopServer,
  ...yieldTerm,
  { when: { role: ["standby", "primary"] }, result: "become_stopped" },
  ...reclaim,
  { when: {}, result: "done" },
];

/** The background job that makes a standby a replica of the running primary. */
const rejoin: Table = [
  { when: { peerRole: ["stopped", "standby"] }, isSafeguard: true, result: "done" },
  // That primary kept running without Pacemaker, and has missed this node's promotion.
  { when: { standing: holder, peer: "shared" }, isSafeguard: true, result: "done" },
  { when: { standing: [...holder, "replica"], lineage: "superseded" }, result: "mark_stale" },
  { when: { request: "recopy" }, result: "copy" },
  { when: { lineage: "superseded" }, result: "copy" },
  { when: { standing: ["stale", "damaged"] }, result: "copy" },
  { when: { content: ["missing", "empty"] }, result: "copy" },
  { when: { content: ["data", "unknown"] }, result: "refused" },
  { when: { history: "foreign" }, result: "refused" },
  { when: { content: "standby" }, result: "mark_replica" },
  // It may have acknowledged commits that the primary lacks. A copy keeps them in the previous directory.
  { when: { standing: alone }, result: "mark_stale" },
  { when: { history: "broken" }, result: "mark_stale" },
  { when: { standing: "shared", history: "follows" }, result: "mark_replica" },
  { when: { standing: "shared", history: "diverged", peerMayLack: "yes" }, result: "mark_stale" },
  // Whatever it has beyond the point of the promotion was never acknowledged.
  { when: { standing: "shared", history: "diverged", startable: "yes" }, result: "rewind" },
  { when: {}, result: "done" },
];

/** In a split, the witness's vote goes to a node that is `eligible` here, rather than to the one with the lower ID. */
const vote: Table = [
  { when: { standing: alone }, result: "eligible" },
  // It may be about to continue alone.
  { when: { role: "primary" }, result: "eligible" },
  { when: {}, result: "done" },
];

/** If a node that is `eligible` here becomes too sick to hand over, it leaves the pair, because its peer could then continue. */
const guard: Table = [
  { when: { standing: "replica", peer: "shared" }, result: "eligible" },
  // The pair counts as protected once the replica is ready. A primary whose Pacemaker hangs right then would never learn of that.
  { when: { standing: "shared", peer: "replica" }, result: "eligible" },
  { when: {}, result: "done" },
];

export const stepTables = { answer, primary, standby, promote, demote, stop, rejoin, vote, guard };
