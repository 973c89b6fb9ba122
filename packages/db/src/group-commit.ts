/**
 * Work that comes in many small pieces is done in groups: while one group is on its way to the disk, the next one gathers. So many writers
 * wait for few commits.
 */
import { setTimeout as pause } from "node:timers/promises";

/** Keeps a transaction short whatever arrives at once. */
const groupMax = 500;

interface Waiting<Item> {
  items: readonly Item[];
  resolve(): void;
  reject(error: unknown): void;
}

export class Groups<Item> {
  readonly #commit: (items: readonly Item[]) => Promise<void>;
  readonly #gatherMs: number;
  #waiting: Waiting<Item>[] = [];
  #isWorking = false;

  /** `gatherMs`: how long a group waits for more, if its work is less urgent than what else the process does. */
  constructor(commit: (items: readonly Item[]) => Promise<void>, { gatherMs = 0 } = {}) {
    this.#commit = commit;
    this.#gatherMs = gatherMs;
  }

  /** Resolves after the commit; without items, after that of all that were added before. */
  add(...items: readonly Item[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ items, resolve, reject });
      if (!this.#isWorking) void this.#work();
    });
  }

  /** Not if the group is full, or somebody only waits for its end. */
  #mayGather(): boolean {
    const waiting = this.#waiting;
    return this.#gatherMs > 0 && waiting.length < groupMax && waiting.every(({ items }) => items.length > 0);
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#waiting.length > 0) {
      // Who was waiting for the last group adds its next piece first.
      await new Promise(setImmediate);
      if (this.#mayGather()) await pause(this.#gatherMs);
      const group = this.#waiting.splice(0, groupMax);
      const items = group.flatMap((one) => one.items);
      await (items.length === 0 ? Promise.resolve() : this.#commit(items)).then(
        () => group.forEach(({ resolve }) => resolve()),
        (error: unknown) => group.forEach(({ reject }) => reject(error)),
      );
    }
    this.#isWorking = false;
  }
}
