/**
 * Whose heartbeats reach the network card of this host, but not its agent: a firewall drops them, and this host is deaf. Asked only
 * while nobody is heard: who hears one host hears the others by the same door, or is told apart by them.
 */

import { errorText } from "@bulkhead/core/fleet";
import type { BeatSeen, UnheardHost } from "@bulkhead/core/wlbs";
import type { Clock, Logger } from "@bulkhead/runtime";

/** At first the kernel is asked with every beat, since this host is about to take itself for the last one; and as long as it is deaf. */
const hurryMs = 5_000;
const laterEveryMs = 1_000;
const missedPeriods = 1.2;

/** When any datagram of the other hosts came last, by dedicated IP, whatever was in it. */
export type HeardAt = ReadonlyMap<string, number>;

export interface BeatFramesOptions {
  clock: Clock;
  log: Logger;
  read(): Promise<BeatSeen[]>;
  /** Only what is new. */
  onUnheard(from: UnheardHost[]): void;
}

export class BeatFrames {
  readonly #options: BeatFramesOptions;
  #told = "[]";
  #isReading = false;
  #hasFailed = false;
  #readAt = Number.NEGATIVE_INFINITY;

  constructor(options: BeatFramesOptions) {
    this.#options = options;
  }

  /** With each own beat. */
  look(heardAt: () => HeardAt, { periodMs, tolerance }: { periodMs: number; tolerance: number }): void {
    const now = this.#options.clock.monotonicMs();
    const times = [...heardAt().values()];
    if (times.length === 0) return;
    const missedMs = now - Math.max(...times);
    // Well before the first of them is taken for dead, which may be after three periods.
    if (missedMs < missedPeriods * periodMs) return this.#tell([]);
    const isHurried = this.#told !== "[]" || missedMs < hurryMs + 2 * periodMs * tolerance;
    if (this.#isReading || (!isHurried && now - this.#readAt < laterEveryMs)) return;
    this.#isReading = true;
    this.#readAt = now;
    void this.#read(heardAt, { periodMs, tolerance }).finally(() => {
      this.#isReading = false;
    });
  }

  async #read(
    heardAt: () => HeardAt,
    { periodMs, tolerance }: { periodMs: number; tolerance: number },
  ): Promise<void> {
    const { clock, log, read } = this.#options;
    try {
      const seen = await read();
      this.#hasFailed = false;
      const now = clock.monotonicMs();
      const heard = heardAt();
      // One that has just come may still wait in the socket, and one of long ago is of a host that is gone.
      const isUnheard = ({ from, agoMs }: BeatSeen): boolean =>
        now - agoMs > (heard.get(from) ?? Number.POSITIVE_INFINITY) + periodMs / 2 &&
        agoMs < periodMs * tolerance;
      this.#tell(seen.filter(isUnheard).map(({ from, word }) => ({ address: from, word })));
    } catch (error) {
      if (!this.#hasFailed)
        log.warn({ problem: errorText(error) }, "cannot check whether a firewall drops all heartbeats");
      this.#hasFailed = true;
    }
  }

  #tell(from: UnheardHost[]): void {
    const sorted = from.toSorted((a, b) => a.address.localeCompare(b.address));
    const text = JSON.stringify(sorted);
    if (text === this.#told) return;
    this.#told = text;
    // Rules that were put back have seen nobody yet.
    this.#readAt = Number.NEGATIVE_INFINITY;
    this.#options.onUnheard(sorted);
  }
}
