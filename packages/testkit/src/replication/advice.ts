/** Follows the first step of the nodes' advice in a simulated pair, while its witness runs and while it is lost. */
import { adviser, firstSteps, type Rules } from "@bulkhead/core/mscs/replication";
import type { EventKind, Setup } from "./events.ts";
import { observe, recordOf } from "./node.ts";
import { type CachedNode, cached } from "./node-cache.ts";
import { isMember, type SimPair } from "./pair.ts";

/** What the exploration knows about one state. */
export interface Outlook {
  /** Whether some sequence of these events leads to a primary that serves. */
  recoversThrough(kinds: readonly EventKind[]): boolean;
  /** Whether any of these events can happen next. */
  canContinue(kinds: readonly EventKind[]): boolean;
}

const everything: readonly EventKind[] = ["usual", "witness", "return"];

/** Returns what is wrong with the advice in a state, or null. No step can lose a commit, because the exploration forbids that. */
export function adviceJudge(
  rules: Rules,
  { arbiter }: Setup,
): (pair: SimPair, outlook: Outlook) => string | null {
  const advise = adviser(rules);
  const adviceOf = cached(
    ({ peer, hasWitness }: { peer: CachedNode; hasWitness: boolean }) =>
      +isMember(peer.state) * 2 + +hasWitness,
    ({ state }, { peer, hasWitness }) => {
      const peerNode = isMember(peer.state) ? "online" : arbiter === "fencing" ? "off" : "lost";
      return advise({ ...observe(state, arbiter), peerNode, ...(!hasWitness && { witness: "silent" }) });
    },
  );
  const recordsOf = cached(Number, ({ state }) => {
    const [own, seen] = [
      JSON.stringify(isMember(state) ? recordOf(state) : null),
      JSON.stringify(state.seen),
    ];
    return { own, seen, isPublished: isMember(state) && JSON.stringify(state.published) === own };
  });

  /** A node gives advice once it has exchanged records with its peer. */
  function isInformed({ node, peer }: SimPair): boolean {
    const { seen, isPublished } = recordsOf(node, 0);
    return isPublished && seen === recordsOf(peer, 0).own;
  }

  function judge({ node, peer }: SimPair, outlook: Outlook, hasWitness: boolean): string | null {
    const unaided: EventKind[] = hasWitness ? ["usual", "witness"] : ["usual"];
    const advice = adviceOf(node, { peer, hasWitness });
    const step = firstSteps[advice];
    if (step === "promote" || step === "repair")
      return outlook.recoversThrough(everything) ? `needless advice: ${advice}` : null;
    if (outlook.recoversThrough(unaided)) return null;
    if (step !== "wait") {
      const followed = step === "start_both" ? everything : [...unaided, "return" as const];
      return outlook.recoversThrough(followed) ? null : `advice that fails: ${advice}`;
    }
    // Without the peer and the witness, there is no quorum, and the controller says to start both.
    const isExplained = isMember(peer.state)
      ? adviceOf(peer, { peer: node, hasWitness }) !== "none"
      : !hasWitness;
    return isExplained || outlook.canContinue(unaided) ? null : "an outage without advice";
  }

  return (pair, outlook) => {
    for (const side of [pair, { node: pair.peer, peer: pair.node }]) {
      const fault = isInformed(side) ? (judge(side, outlook, true) ?? judge(side, outlook, false)) : null;
      if (fault !== null) return fault;
    }
    return null;
  };
}
