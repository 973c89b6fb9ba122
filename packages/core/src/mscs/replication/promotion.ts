/** When a node of replicated PostgreSQL may be promoted, and when it knows that its peer cannot be. */
import { alone, type Conditions, type Facts, follower, holder, type Rule, winnable } from "./facts.ts";

const granted: Conditions = { standing: "replica", grant: "valid" };
const lastPrimary: Conditions = { standing: holder, lineage: "same" };
/** The peer cannot say whether it has continued. */
const withoutPeer: Conditions = { peer: ["absent", "none"] };
/** A reboot can set the data back, so the witness must vouch for it. */
const rebooted: Conditions = {
  ...withoutPeer,
  standing: ["shared", "replica"],
  term: "stored",
  witnessWal: "covered",
};

export const right: readonly Rule<Facts["right"]>[] = [
  { when: { peerRole: "primary" }, isSafeguard: true, result: "not_now" },
  { when: { peer: "unknown" }, result: "not_now" },
  // The admin has confirmed the loss.
  { when: { request: ["promote", "restore", "claimed"] }, result: "yes" },

  { when: { standing: alone, peer: alone }, result: "diverged" },
  // A replica has only what its primary has flushed. A former primary can have more, which it never acknowledged.
  { when: { ...lastPrimary, peer: "replica", peerWal: "longer" }, isSafeguard: true, result: "set_back" },
  { when: { ...lastPrimary, peer: ["replica", "shared"], peerWal: "later_timeline" }, result: "set_back" },
  { when: { witnessWal: "later" }, isSafeguard: true, result: "set_back" },
  // A peer that has just joined is about to publish its record.
  { when: { standing: alone, peer: "absent", peerNode: "online" }, result: "not_now" },
  { when: { term: "stored", peer: "absent", peerNode: "online" }, result: "not_now" },
  { when: {}, onlyIf: { standing: alone }, result: "yes" },

  { when: rebooted, onlyIf: { witness: "won" }, result: "yes" },
  { when: { ...rebooted, witness: winnable }, result: "after_claiming" },

  { when: { standing: "shared" }, onlyIf: { peerGrant: "released" }, result: "yes" },
  { when: { standing: "shared", term: "agreed" }, onlyIf: { witness: "won" }, result: "yes" },
  { when: { standing: "shared", peer: "replica" }, result: "after_revoking" },
  {
    when: { ...withoutPeer, standing: "shared", term: "agreed", witness: winnable },
    result: "after_claiming",
  },

  // A primary that has stepped down and has no term cannot continue alone.
  {
    when: { standing: "replica" },
    onlyIf: { grant: "valid", peer: "shared", peerTerm: "none" },
    result: "yes",
  },
  // Without a term, the primary cannot continue alone either, but it must be fenced first.
  { when: granted, onlyIf: { term: "none", arbiter: "fencing" }, result: "yes" },
  { when: granted, onlyIf: { term: "none", peerNode: "off" }, result: "yes" },
  { when: { ...granted, term: "agreed" }, onlyIf: { witness: "won" }, result: "yes" },
  { when: { ...granted, term: "agreed", witness: winnable }, result: "after_claiming" },

  // The first primary is the node that has data. If neither has any, Pacemaker chooses.
  { when: { content: "data", peerContent: ["empty", "missing", "standby"] }, result: "yes" },
  { when: { content: "empty" }, onlyIf: { peerContent: ["empty", "missing"] }, result: "yes" },

  { when: {}, result: "no" },
];

export const peerGrant: readonly Rule<Facts["peerGrant"]>[] = [
  // The peer says that it was not promoted, and no longer has the session.
  { when: {}, onlyIf: { peer: follower, peerSession: ["none", "new"] }, result: "released" },
  // Only a running primary without a term can rely on these two, because no second node is promoted beside it.
  {
    when: { peer: "absent" },
    onlyIf: { peerNode: "off", membership: "continuous", term: "none" },
    result: "lapsed",
  },
  { when: { peer: "none", membership: "continuous", term: "none" }, result: "lapsed" },
  { when: {}, result: "possible" },
];
