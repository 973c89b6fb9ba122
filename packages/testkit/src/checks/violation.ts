/** A checker's report of a violated invariant. */

/** The invariants, as listed in docs/internals/simulation.md. */
export type CheckName =
  /** (a) No two hosts accept new flows for the same traffic. */
  | "owners"
  /** (b) Every bucket that some host may take has an owner within the time bound. */
  | "coverage"
  /** (c) All members of an epoch have the same tables. */
  | "agreement"
  /** Rules with the same affinity and shares have the same table. */
  | "together"
  /** (d) Only members own buckets. */
  | "outsider"
  /** (e) Shares match the weights exactly, and single-mode rules go to the best priority. */
  | "shares"
  /** (f) As few buckets as possible change owner. */
  | "moves"
  /** (g) A connection stays on its host until it closes. */
  | "connections"
  /** A connection is reset once no host has it, and never before. */
  | "resets"
  /** (h) Epochs and history agree. */
  | "history"
  /** Commands return the codes documented in docs/reference/wlbs.md. */
  | "codes"
  /** Extended affinity: a client stays with its host. */
  | "sticky"
  /** A client whose session has ended is answered by the owner of its bucket. */
  | "sessions"
  /** A deaf host accepts no new clients while others can. If all hosts are deaf, exactly one serves. */
  | "deaf"
  /** Direct mode: the front host forwards each packet to the host that serves it. */
  | "forwarding"
  /** The state machine never throws, and eventually settles. */
  | "alive";

export interface Violation {
  check: CheckName;
  /** Simulation time in ms. */
  at: number;
  text: string;
}
