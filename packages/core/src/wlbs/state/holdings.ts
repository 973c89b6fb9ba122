/** What the hosts know of each other's connections (docs/internals/decisions/0027). */
import type { Announced } from "./clients.ts";
import type { Epoch, HoldingsPage, MemberId } from "./messages.ts";

/** A host lists at most this many connections. Loading more into the other kernels could outlast their leases. */
export const LISTED_MAX = 4096;

/** The epoch of an agent that has not entered any. */
export const NO_EPOCH: Epoch = { counter: 0, coordinator: 1 };

/** Another machine, whose kernel may have connections even while its agent is not running. */
export interface Holder {
  /** When this host first expected or heard it. */
  since: number;
  /** Its latest agent, or null if none was heard. */
  agent: MemberId | null;
  /** That agent has loaded its rules, or has removed them. */
  isReady: boolean;
  hasLeft: boolean;
  /** The newest epoch in which that agent may have taken buckets. */
  entered: Epoch;
  /** Its kernel answers a roll call. One whose nft rejects that rule never does. */
  answers: boolean;
  answeredAt: number;
  /** The roll calls that it may still miss. 0 while its agent is heard. */
  callsLeft: number;
  calledAt: number;
  announced: Announced<HoldingsPage> | undefined;
}

/** The exceptions to resetting unknown connections in this host's buckets. */
export interface Spared {
  /** A bitmap of buckets for each slot. */
  bySlot: Uint8Array[];
  /** All traffic that matches no rule. */
  unruled: boolean;
  /** See `connectionKey`. In ascending order. */
  keys: number[];
}

export interface HoldingsState {
  /** By node name. */
  holders: ReadonlyMap<string, Holder>;
  /** This host's connections outside its own buckets. They are complete while `Kernel.releases` is unchanged. Null keys: too many. */
  list: { releases: number; at: number; keys: number[] | null } | null;
  /** This host's announcement. It is rebuilt when one of its `inputs` is replaced. */
  own: { inputs: readonly unknown[]; version: number; epoch: Epoch; sends: number; sentAt: number };
  /** Null while any connection could be on another host. `version` changes whenever it does. */
  spared: Spared | null;
  /** The nodes that `spared` disregards, because they have stopped or are gone. */
  lost: readonly string[];
  inputs: readonly unknown[];
  /** The buckets and epochs that `spared` is for. While they are the same, an outdated `spared` only covers too much. */
  basis: readonly unknown[];
  computedAt: number;
  version: number;
}

export function initialHoldings(): HoldingsState {
  const own = { inputs: [], version: 0, epoch: NO_EPOCH, sends: 0, sentAt: 0 };
  return {
    holders: new Map(),
    list: null,
    own,
    spared: null,
    lost: [],
    inputs: [],
    basis: [],
    computedAt: 0,
    version: 0,
  };
}

export function areSame(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}
