/** Adds what the program has dropped to the counters in which nft would have counted it. Pure. */
import type { Count } from "../readings.ts";

const nothing: Count = { packets: 0, bytes: 0 };

const plus = (a: Count, b: Count): Count => ({ packets: a.packets + b.packets, bytes: a.bytes + b.bytes });

export class Tally {
  readonly #sums = new Map<string, Count>();
  /** The program's last answer. */
  #counts: readonly Count[] = [];
  /** The counters of each place since then. */
  #counters: readonly (readonly string[])[] = [];
  #ofNft: ReadonlyMap<string, Count> = new Map();

  /** The answer to an order, and the counters of its matches. */
  take(counts: readonly Count[], counters: readonly (readonly string[])[]): void {
    for (const [place, { packets, bytes }] of counts.entries()) {
      const last = this.#counts[place] ?? nothing;
      const more = { packets: packets - last.packets, bytes: bytes - last.bytes };
      for (const name of this.#counters[place] ?? [])
        this.#sums.set(name, plus(this.#sums.get(name) ?? nothing, more));
    }
    this.#counts = counts;
    // A frame that was under way when the sieve was switched off is in the next answer.
    if (counters.length > 0) this.#counters = counters;
  }

  /** The next program starts at zero. */
  restart(): void {
    this.#counts = [];
    this.#counters = [];
  }

  /** With nft's tables. */
  clear(): void {
    this.restart();
    this.#sums.clear();
    this.#ofNft = new Map();
  }

  /** Where a counter of nft is gone or has started anew, so has our part of it. */
  addTo(ofNft: ReadonlyMap<string, Count>): Map<string, Count> {
    const all = new Map(ofNft);
    for (const [name, sum] of this.#sums) {
      const count = ofNft.get(name);
      if (count && count.packets >= (this.#ofNft.get(name)?.packets ?? 0)) all.set(name, plus(count, sum));
      else this.#sums.delete(name);
    }
    this.#ofNft = ofNft;
    return all;
  }
}
