/** What a node of replicated PostgreSQL asks of an admin while the pair cannot serve. The resource agent has the sentences. */
import { alone, type Conditions, follower, type Rule } from "./facts.ts";

/**
 * The step that each advice begins with. The exploration follows it in every state.
 * - `start_peer`, `start_both`: start the peer, or the peer and the witness, or restore their network.
 * - `repair`: fix a disk or a directory.
 * - `promote`: promote a node by force, which can lose commits.
 */
export const firstSteps = {
  none: "wait",
  await_newer_peer: "wait",
  start_peer: "start_peer",
  start_newer_peer: "start_peer",
  start_first_peer: "start_peer",
  start_only_copy: "start_peer",
  start_or_confirm: "start_peer",
  start_witness: "start_both",
  reach_witness: "start_both",
  mount_own_disk: "repair",
  mount_peer_disk: "repair",
  create_database: "repair",
  clear_directory: "repair",
  promote_newer: "promote",
  promote_backup: "promote",
  promote_replaced: "promote",
  choose_diverged: "promote",
  choose_first: "promote",
} as const;

export type Advice = keyof typeof firstSteps;

const waitingPrimary: Conditions = { role: "primary", offer: "revoked" };
const replicas: Conditions = { right: "no", standing: "replica", peer: "replica" };
const newPair: Conditions = { standing: "none", peer: "none" };

export const advice: readonly Rule<Advice>[] = [
  { when: { ...waitingPrimary, term: "agreed" }, result: "reach_witness" },
  { when: waitingPrimary, result: "start_or_confirm" },
  { when: { role: "primary" }, result: "none" },

  {
    when: { right: "set_back", peerWal: ["unknown", "same", "shorter", "earlier_timeline"] },
    result: "start_newer_peer",
  },
  { when: { right: "set_back" }, result: "await_newer_peer" },
  { when: { ...replicas, peerWal: ["later_timeline", "longer"] }, result: "await_newer_peer" },
  { when: { ...replicas, peerWal: ["earlier_timeline", "shorter"] }, result: "promote_newer" },
  {
    when: { right: "no", standing: "shared", peer: ["sole", "shared"], peerWal: "earlier_timeline" },
    result: "promote_newer",
  },
  { when: { right: "diverged" }, result: "choose_diverged" },
  { when: { right: ["yes", "after_revoking", "after_claiming", "not_now"] }, result: "none" },

  { when: { ...newPair, content: "data", peerContent: "data" }, result: "choose_first" },
  {
    when: { ...newPair, content: "standby", peerContent: ["standby", "empty", "missing"] },
    result: "promote_backup",
  },
  { when: { ...newPair, content: "missing", peerContent: "missing" }, result: "create_database" },
  { when: { ...newPair, content: "unknown" }, result: "clear_directory" },
  { when: newPair, result: "none" },

  // The peer has the data, and is about to be promoted.
  { when: { peer: alone }, result: "none" },
  { when: { peer: "shared", standing: follower }, result: "none" },
  // The peer is about to end its session, which lets this node start.
  { when: { standing: "shared", peer: follower }, result: "none" },

  { when: { peer: "absent", standing: "none" }, result: "start_first_peer" },
  { when: { peer: "absent", standing: "damaged" }, result: "start_only_copy" },
  { when: { peer: "absent", term: ["agreed", "stored"], witness: "silent" }, result: "start_witness" },
  { when: { peer: "absent" }, result: "start_peer" },

  { when: { standing: "damaged" }, result: "mount_own_disk" },
  { when: { standing: "none", content: ["missing", "empty", "unknown"] }, result: "mount_own_disk" },
  { when: { standing: "none" }, result: "promote_replaced" },
  { when: {}, result: "mount_peer_disk" },
];
