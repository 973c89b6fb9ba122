/**
 * Audit events and the hash chain. The hash of a record covers its canonical text and the hash before it,
 * so an edit, a removal or a reordering is found and named by the verifier.
 */

export const auditOutcomes = ["done", "refused", "failed"] as const;
export type AuditOutcome = (typeof auditOutcomes)[number];

/** What the writer supplies. */
export interface AuditEvent {
  /** Epoch milliseconds. */
  at: number;
  actor: { kind: "user" | "token" | "node" | "system"; id: string; name: string };
  /** Dotted verb, for example `plan.create`, `deployment.apply`, `node.enrol`, `session.sign-in`. */
  action: string;
  object: { kind: string; name: string };
  outcome: AuditOutcome;
  /** Rule, reason, what changed. JSON without functions, dates as text. */
  detail: Record<string, unknown>;
}

/** An event with its position in the chain. */
export interface AuditRecord extends AuditEvent {
  /** 1, 2, 3, ... without gaps. */
  seq: number;
  /** Hex SHA-256; 64 zeros for the first record. */
  prevHash: string;
  hash: string;
}

/** A record in the form in which it is stored and hashed. */
export interface StoredRecord extends Pick<AuditRecord, "seq" | "prevHash" | "hash"> {
  /** The event as canonical JSON (`eventText`). */
  body: string;
}

/** Ends the action of the event that is logged before a command is sent: `wlbs.stop-requested`. */
export const requestedSuffix = "-requested";
