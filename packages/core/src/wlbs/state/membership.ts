/** This host's membership state, and the bucket distributions that it knows. */
import { type Distribution, NO_DISTRIBUTION } from "../table/distribution.ts";
import type { Layout } from "../table/wire.ts";
import type { Epoch, EpochView, MemberId, Phase } from "./messages.ts";

export interface Membership {
  stage: "stopped" | "leaving" | "joining" | "member" | "failed";
  stageSince: number;
  /** The host is back after a failure or a reboot, and has not yet been a member for the failback delay. */
  isReturning: boolean;
  /** The epoch that this host is in, or null. */
  view: EpochView | null;
  viewSince: number;
  phase: Phase | null;
  /** Since when the host has been waiting only for other hosts' exceptions before taking its buckets. Null if it is not that far yet. */
  takingSince: number | null;
  /** A newly formed cluster takes no buckets before this time, in case it has not heard from hosts that are already serving. */
  quietUntil: number;
  /** The host whose epoch we gave way to. Until the given time, we join no epoch without it. */
  gaveWay: { to: MemberId; until: number } | null;
  /** Coordinator only: since when a needed proposal has been blocked by a lack of votes. */
  stalledSince: number | null;
  /** The highest epoch number seen so far. */
  maxCounter: number;
}

/** Whether the epoch is stable and its buckets are taken. Works for this host's state and for a peer's heartbeat. */
export function hasConverged({ view, phase }: Pick<Membership, "view" | "phase">): boolean {
  return view?.order === "stable" && phase === "applied";
}

/** A distribution that is still being received. */
export interface Incoming {
  epoch: Epoch;
  tableDigest: string;
  layout: Layout | null;
  /** By `partIndex`. */
  parts: Map<number, Uint8Array>;
}

export interface Tables {
  /** The last distribution known to be committed, and our epoch's distribution. */
  committed: Distribution;
  distribution: Distribution;
  /** The distributions that are still being received, most recent last. */
  incoming: Incoming[];
  /** Coordinator only: the index of the next datagram of our distribution, and when to send it. */
  sending: { next: number; at: number } | null;
}

export function initialMembership(): Membership {
  return {
    stage: "stopped",
    stageSince: 0,
    isReturning: false,
    view: null,
    viewSince: 0,
    phase: null,
    takingSince: null,
    quietUntil: 0,
    gaveWay: null,
    stalledSince: null,
    maxCounter: 0,
  };
}

export function initialTables(): Tables {
  return {
    committed: NO_DISTRIBUTION,
    distribution: NO_DISTRIBUTION,
    incoming: [],
    sending: null,
  };
}
