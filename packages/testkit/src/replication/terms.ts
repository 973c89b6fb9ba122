/** Renumbers the witness's terms in a simulated pair, which makes the number of states finite. */
import { type NodeRecord, newTerm, type SimNode } from "./node.ts";
import { type CachedNode, cached, type NodeCache } from "./node-cache.ts";

/** A replica proposes another term only while at most one earlier one is still in use or on its way. */
const maxTerms = 2;

/** Returns null if there would be too many terms. */
export type RenumberTerms = (node: CachedNode, peer: CachedNode) => [CachedNode, CachedNode] | null;

export function termNumbering(cache: NodeCache): RenumberTerms {
  const renumbered = cached(
    ({ used, open }: { used: number; open: number }) => used * 16 + open,
    (node, { used, open }) => cache.store(withNumbers(node.state, termsIn(used), open)),
  );
  return (node, peer) => {
    const used = node.terms | peer.terms;
    if (used >= 1 << newTerm && termsIn(used).length > maxTerms) return null;
    // Only one node has acted. It has either closed the term, or learned the current one.
    const [own, other] = [node.state.openTerm, peer.state.openTerm];
    const open = own === other || own === newTerm ? own : 0;
    return [renumbered(node, { used, open }), renumbered(peer, { used, open })];
  };
}

const termsIn = (used: number): number[] => [newTerm, 1, 2].filter((term) => (used & (1 << term)) !== 0);

function withNumbers(node: SimNode, terms: readonly number[], open: number): SimNode {
  const numberOf = (term: number): number => terms.indexOf(term) + 1;
  const inRecord = (record: NodeRecord | null): NodeRecord | null =>
    record && { ...record, term: numberOf(record.term) };
  return {
    ...node,
    published: inRecord(node.published),
    seen: inRecord(node.seen),
    term: numberOf(node.term),
    openTerm: numberOf(open),
  };
}
