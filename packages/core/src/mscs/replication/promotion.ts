/** When a node of replicated PostgreSQL may be promoted, and when it knows that its peer cannot be. */
import { alone, type Facts, follower, type Rule } from "./facts.ts";

export const right: readonly Rule<Facts["right"]>[] = [
  { when: { peerRole: "primary" }, result: "not_now" },
  { when: { peer: "unknown" }, result: "not_now" },
  // The admin has confirmed the loss.
  { when: { request: ["promote", "restore", "claimed"] }, result: "yes" },

  { when: { standing: alone, peer: alone }, result: "diverged" },
  // A peer that has just joined is about to publish its record.
  { when: { standing: alone, peer: "absent", peerNode: "online" }, result: "not_now" },
  { when: {}, onlyIf: { standing: alone }, result: "yes" },

  { when: { standing: "shared" }, onlyIf: { peerGrant: "released" }, result: "yes" },
  { when: { standing: "shared", peer: "replica" }, result: "after_revoking" },

  { when: { standing: "replica" }, onlyIf: { grant: "valid" }, result: "yes" },

  // The first primary is the node that has data. If neither has any, Pacemaker chooses.
  { when: { content: "data", peerContent: ["empty", "missing", "standby"] }, result: "yes" },
  { when: { content: "empty" }, onlyIf: { peerContent: ["empty", "missing"] }, result: "yes" },

  { when: {}, result: "no" },
];

export const peerGrant: readonly Rule<Facts["peerGrant"]>[] = [
  // The peer says that it was not promoted, and no longer has the session.
  { when: {}, onlyIf: { peer: follower, peerSession: ["none", "new"] }, result: "released" },
  // Only a running primary can rely on these two, because Pacemaker promotes no second node beside it.
  { when: { peer: "absent" }, onlyIf: { peerNode: "off", membership: "continuous" }, result: "lapsed" },
  { when: { peer: "none", membership: "continuous" }, result: "lapsed" },
  { when: {}, result: "possible" },
];
