/** What is known of the other hosts. */
import type { Beat, MemberId } from "./messages.ts";

/** How the beats of a host arrive, over the present block of 100 and the one before. */
export interface Arrivals {
  lastSeq: number;
  present: ArrivalBlock;
  before: ArrivalBlock;
}

export interface ArrivalBlock {
  heard: number;
  lost: number;
  /** Beats that came when their period was over (urgent ones come earlier), and the sum of their deviations from it. */
  regular: number;
  deviationMs: number;
}

/** What is known of one life of another host (or of a second host that uses our ID). */
export interface Peer {
  beat: Beat;
  heardAt: number;
  /** When we sent the newest of our beats that it has acknowledged; null = none yet. */
  ackedSendAt: number | null;
  /** When we last heard a beat that our own beats acknowledge: its lease counts from there. */
  acknowledgedAt: number;
  /** When it was last in an epoch, or was met first; minus infinity = it has said since that its kernel owns nothing. */
  claimedAt: number;
  arrivals: Arrivals;
}

/** A host that is not in our epoch and whose lease may still live until `until`. */
interface Departed extends MemberId {
  node: string;
  until: number;
  /** It was in our epoch before, so it may take our buckets when it hears us no longer: it binds our lease. */
  wasMember: boolean;
}

/** Maps and sets by `memberKey`. */
export interface Others {
  peers: Map<string, Peer>;
  departed: Map<string, Departed>;
  /** Coordinator only: members that have shown up in our epoch, and hosts left out for a while with the reason. */
  arrived: Set<string>;
  shunned: Map<string, { until: number; node: string; times: number }>;
  /** Last established cluster heard while joining; nobody may form a second one beside it. */
  establishedAt: number | null;
  /** Of the hosts that have been heard, by host ID: a claim may be one of theirs. */
  macs: ReadonlyMap<number, string>;
}

export function nobodyElse(): Others {
  return {
    peers: new Map(),
    departed: new Map(),
    arrived: new Set(),
    shunned: new Map(),
    establishedAt: null,
    macs: new Map(),
  };
}
