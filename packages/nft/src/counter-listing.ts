/** Reads our counters. The inet table counts what clients do, and the larger netdev table counts all traffic. */
import { listCounters } from "./narrow-listings.ts";
import { type Count, readCounters } from "./nft-output.ts";
import type { NftShell } from "./nft-shell.ts";

const maxAgeMs = 5_000;

interface Reading {
  inet: string;
  netdev: string;
  at: number;
  /** The netdev table's counters were the same in the reading before. */
  isStill: boolean;
  counts: ReadonlyMap<string, Count>;
}

export class CounterListing {
  readonly #shell: NftShell;
  readonly #now: () => number;
  #last: Reading | null = null;

  constructor(shell: NftShell, now = (): number => performance.now()) {
    this.#shell = shell;
    this.#now = now;
  }

  /** With `isAtRest`, returns the last result for a few seconds, unless a client has arrived or the traffic was changing. */
  async read(isAtRest: boolean): Promise<ReadonlyMap<string, Count>> {
    const inet = await listCounters(this.#shell, "inet");
    const [last, at] = [this.#last, this.#now()];
    if (isAtRest && last?.isStill && last.inet === inet && at - last.at < maxAgeMs) return last.counts;
    const netdev = await listCounters(this.#shell, "netdev");
    const counts = readCounters(`${inet}\n${netdev}`);
    this.#last = { inet, netdev, at, isStill: netdev === last?.netdev, counts };
    return counts;
  }
}
