/** Reader of `corosync-quorumtool -s`: who is a member, and whether the witness gives its vote. */
import type { MscsPolicy } from "@bulkhead/core/mscs";

export interface QuorumState {
  quorate: boolean;
  /** Null when no witness is configured. */
  witnessVotes: boolean | null;
  /** Node ids of the present members, without the witness. */
  members: number[];
  /** Votes of the whole pair, as Corosync counts them now; null = not known. */
  expectedVotes: number | null;
  /** Corosync's mode for a pair without a witness. */
  isTwoNode: boolean;
}

/**
 * Only forcing lowers the expected votes to one, except after an eviction from a pair without a witness. Corosync raises them again
 * as soon as a second vote arrives, and at every start and reload.
 */
export function isForced(quorum: QuorumState | null, { witness }: Pick<MscsPolicy, "witness">): boolean {
  return quorum?.expectedVotes === 1 && (witness !== null || quorum.isTwoNode);
}

/** The tool prints tables for people; only the rows below "Membership information" and a few labels are read. */
export function readQuorumTool(text: string): QuorumState {
  const rows = (text.split(/^Membership information$/m)[1] ?? "")
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
  return {
    quorate: /^Quorate:\s+Yes$/m.test(text),
    witnessVotes: witnessVotes(rows),
    members: rows.filter((row) => /^\d+$/.test(row[0] ?? "") && row[0] !== "0").map((row) => Number(row[0])),
    expectedVotes: Number(/^Expected votes:\s+(\d+)/m.exec(text)?.[1]) || null,
    isTwoNode: /^Flags:.*\b2Node\b/m.test(text),
  };
}

/**
 * Rows are `nodeid votes flags name`. The witness is node 0; while it is away its votes are 0. A node's flags
 * `A,V,NMW` mean: device alive, casts a vote, not master-wins.
 */
function witnessVotes(rows: string[][]): boolean | null {
  const witness = rows.find((row) => row[0] === "0" && row.includes("Qdevice"));
  return witness === undefined ? null : Number(witness[1]) > 0;
}
