/** How the witness answers the nodes of replicated PostgreSQL (docs/internals/decisions/0024). */

export interface TermRecord {
  /** The current term. It is random, so a witness that has lost its record never grants an earlier one. */
  term: string;
  /** The term before it, and the node that won it. */
  won: { term: string; node: string } | null;
  /** The WAL position that a primary has last reported, in bytes. Every node that may be promoted has the WAL up to there. */
  wal?: string;
}

export interface TermRequest {
  verb: "read" | "claim";
  resource: string;
  /** `-` if the node has none. */
  term: string;
  node: string;
  /** A position to report, or `-` to only ask for it. Absent if the node asks only about its term. */
  wal?: string;
}

export type TermAnswer = "open" | "won" | "closed";

/** The line is `VERB RESOURCE TERM NODE [wal=POSITION]`. Other words are ignored, so that later versions can add some. */
export function parseTermRequest(line: string): TermRequest | null {
  const [verb, resource = "", term = "", node = "", extra = ""] = line.split(" ");
  const wal = /^wal=(-|[1-9]\d{0,17})$/.exec(extra)?.[1];
  const isValid = [resource, term, node].every((word) => /^[\w.-]{1,253}$/.test(word));
  return isValid && (verb === "read" || verb === "claim")
    ? { verb, resource, term, node, ...(wal && { wal }) }
    : null;
}

/** A compare-and-swap: only the first claim of the current term changes the record, and repeating it has the same answer. */
export function answerTermRequest(
  stored: TermRecord | undefined,
  { verb, term, node }: TermRequest,
  newTerm: string,
): { record: TermRecord; answer: TermAnswer } {
  if (stored === undefined) return { record: { term: newTerm, won: null }, answer: "closed" };
  if (term !== stored.term)
    return {
      record: stored,
      answer: stored.won?.term === term && stored.won.node === node ? "won" : "closed",
    };
  if (verb === "read") return { record: stored, answer: "open" };
  return { record: { ...stored, term: newTerm, won: { term, node } }, answer: "won" };
}

const walPageBytes = 8192n;

/**
 * The latest report counts, because a forced promotion goes back on purpose. A position at the end of a page can be inside a record,
 * which a crash would discard.
 */
export function withReportedWal(record: TermRecord, { wal = "-" }: TermRequest): TermRecord {
  return wal === "-" || wal === record.wal || BigInt(wal) % walPageBytes === 0n ? record : { ...record, wal };
}
