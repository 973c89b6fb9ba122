/** Shares expensive results between readers, so that many open consoles cause one inspection. */
import { type Clock, createSerialQueue, type SerialQueue } from "@bulkhead/runtime";

const ageMaxMs = 5 * 60_000;

export interface Dated<T> {
  value: T;
  /** Epoch milliseconds. */
  at: number;
}

interface Slot<T> {
  mutex: SerialQueue;
  last: (Dated<T> & { stamp: string; startedMs: number }) | null;
}

export class RecentResults<T> {
  readonly #clock: Clock;
  readonly #slots = new Map<string, Slot<T>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A different `stamp` discards the result. With `fresh`, only work that starts after this call will do. */
  get(
    { key, stamp, fresh }: { key: string; stamp: string; fresh: boolean },
    compute: () => Promise<T>,
  ): Promise<Dated<T>> {
    const oldestMs = this.#clock.monotonicMs() - (fresh ? 0 : ageMaxMs);
    const slot = this.#slots.get(key) ?? { mutex: createSerialQueue(), last: null };
    this.#slots.set(key, slot);
    return slot.mutex.run(async () => {
      if (slot.last?.stamp === stamp && slot.last.startedMs > oldestMs) return slot.last;
      slot.last = {
        stamp,
        at: this.#clock.nowMs(),
        startedMs: this.#clock.monotonicMs(),
        value: await compute(),
      };
      return slot.last;
    });
  }
}
