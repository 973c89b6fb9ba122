/** Everything that a node of replicated PostgreSQL knows when it decides (docs/internals/decisions/0021). */

/**
 * The state of a node's copy of the data. It is stored in the data directory.
 * - `none`: the pair has not used this directory yet.
 * - `sole`: it has every acknowledged commit, and the peer cannot be promoted.
 * - `forced`: the same, by an admin's command. The peer may have commits of its own.
 * - `shared`: it was the primary, and the peer may have been promoted since.
 * - `replica`: it follows the peer.
 * - `stale`: it must be copied again.
 * - `damaged`: the same, and it cannot be used at all, because pg_rewind has not finished.
 */
export type Standing = "none" | "sole" | "forced" | "shared" | "replica" | "stale" | "damaged";
export type Role = "stopped" | "standby" | "primary";
/** The contents of a directory that the pair has not used yet. */
type Content = "-" | "data" | "empty" | "missing" | "standby" | "unknown";
type YesOrNo = "yes" | "no";

export interface Observations {
  role: Role;
  standing: Standing;
  content: Content;
  mode: "synchronous" | "asynchronous";
  /** An admin's pending command. `restore` promotes a backup, and `claimed` is a promotion that has begun. */
  request: "none" | "promote" | "restore" | "claimed" | "recopy";
  /** How long the node has waited for its peer or, as a standby, for its promotion. */
  waited: "briefly" | "long" | "very_long";

  /** Its own record in Pacemaker, which removes it when the node leaves. */
  record: "current" | "outdated" | "missing";
  /** `interrupted`: Pacemaker has restarted here, so the peer may have been promoted unseen. */
  membership: "continuous" | "interrupted";
  /** From the peer's record, which may be out of date. `unknown`: Pacemaker cannot be asked. */
  peer: Standing | "absent" | "unknown";
  peerRole: Role;
  peerContent: Content;
  /** The peer accepts its replica, or could take over. */
  peerReady: YesOrNo;
  /** The state of an absent peer. `off`: it is fenced or has shut down. */
  peerNode: "online" | "off" | "lost";
  /** Whether one node's data is from before a forced promotion of the other. */
  lineage: "same" | "superseded" | "supersedes";
  /**
   * The peer's last WAL record, against this node's. `longer` and `shorter` are on the same timeline. `pending`: the peer looks in its next
   * check. `unknown`: a node has not looked, or cannot.
   */
  peerWal: "unknown" | "pending" | "later_timeline" | "longer" | "same" | "shorter" | "earlier_timeline";
  /** The last WAL position that a primary has reported to the witness. `covered`: this node has the WAL up to there. */
  witnessWal: "unknown" | "later" | "covered";
  /** The peer has taken over after its own reboot, in which it may have lost commits that the witness had not heard of. */
  peerMayLack: YesOrNo;

  /** `foreign`: the pair did not start it. `busy`: the rejoin job controls it. */
  server: "stopped" | "exited" | "foreign" | "busy" | "hung" | "recovering" | "readonly" | "writable";
  /** The primary's server has shut itself down, as it does after one of its processes has crashed. */
  aborted: YesOrNo;
  /** The programs, settings and disk space allow a start. */
  startable: YesOrNo;
  /** The server was shut down as a primary, so it needs no recovery. */
  clean: YesOrNo;
  /** `outdated`: the standby runs with a recovery target, or with other limits than its WAL needs. */
  launch: "current" | "outdated";
  walEnd: "known" | "unknown";

  /** A replica's session is a random name that lasts until the node or Pacemaker restarts, unless it has an agreed term. */
  session: YesOrNo;
  /** How far the replica has come toward the WAL position that its session was offered. `unknown`: it cannot be queried. */
  peerOffer: "none" | "revoked" | "unknown" | "ahead" | "received" | "replayed";
  /** An offer that it has taken. `pending`: it lacks the WAL. */
  grant: "none" | "pending" | "valid";

  /** `shared`: the one that this node has shared its standing with. `excluded`: it has won the term against that one. */
  peerSession: "none" | "shared" | "excluded" | "new";
  /** This node's offer to that session. `final`: for the end of its WAL. */
  offer: "none" | "open" | "final" | "revoked";
  /** The session that commits are set to wait for. */
  awaited: "nobody" | "peer" | "gone";
  /** Whether the server confirms that setting. */
  steering: "confirmed" | "ignored" | "unknown";
  /** The replica, as the primary's server sees it. */
  stream: "current" | "behind" | "stalled";
  /** The WAL position after which every commit has waited. */
  barrier: "none" | "pending" | "found" | "failed";

  /** The way to choose the node that continues after a loss of contact. A call keeps the setting that it was scheduled with. */
  arbiter: "fencing" | "witness";
  /** The witness's term that this node may claim. The replica proposes it, and the primary accepts it. `stored`: it is from before a reboot. */
  term: "none" | "proposed" | "agreed" | "stored";
  /** The term in the peer's record, against this node's. */
  peerTerm: "none" | "same" | "other";
  /** Whether the peer can claim the term. `soon`: it is about to propose one. */
  peerClaims: "yes" | "soon" | "not_now";
  /** The witness's last answer about this node's term. `closed`: it is not the current one, and this node has not won it. */
  witness: "unknown" | "silent" | "open" | "won" | "closed";
  /** `own`: Corosync has settled that this node keeps running. */
  quorum: "own" | "unsure";

  /** This node's WAL against the running primary's. `broken`: the WAL that connects them is gone. */
  history: "unknown" | "foreign" | "follows" | "diverged" | "broken";
}

/** The observations, and the conclusions that promotion.ts draws from them. */
export interface Facts extends Observations {
  peerGrant: "possible" | "released" | "lapsed";
  right: "yes" | "after_revoking" | "after_claiming" | "not_now" | "diverged" | "set_back" | "no";
}

export type Conditions = { readonly [Name in keyof Facts]?: Facts[Name] | readonly Facts[Name][] };

/**
 * The first rule of a table whose conditions hold decides. A list matches any of its values. The exploration proves that
 * data is at risk without any one `onlyIf` condition, and without any one rule that is a safeguard.
 */
export interface Rule<Result extends string> {
  when: Conditions;
  onlyIf?: Conditions;
  isSafeguard?: true;
  result: Result;
}

export const alone = ["sole", "forced"] as const;
/** The node was the last primary that it knows of. */
export const holder = [...alone, "shared"] as const;
export const follower = ["replica", "stale", "damaged"] as const;
/** The answers with which a node may still claim its term. */
export const winnable = ["unknown", "open"] as const;
