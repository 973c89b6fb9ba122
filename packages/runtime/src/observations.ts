/** After each result, reads the node's state again and stamps it. The result names that stamp. */
import type { Stamp } from "@bulkhead/core/evidence";
import type { Clock } from "./clock.ts";
import type { Logger } from "./logger.ts";
import { startTaskLoop, type TaskLoop } from "./task-loop.ts";

export interface ObservationOptions {
  boot: string;
  clock: Clock;
  log: Logger;
  /** The generation of the policy in effect; 0 if there is none. */
  generation(): number;
  /** Resolves once the status comes from a read that began after the call. */
  read(): Promise<void>;
  epoch(): string | null;
  onObserved(): void;
}

/** Repeats a read that has failed, and notices a stored policy that has taken effect. */
const periodMs = 1_000;

export class Observations {
  readonly #options: ObservationOptions;
  readonly #loop: TaskLoop;
  #sequence = 0;
  #latest: Stamp | null = null;

  constructor(options: ObservationOptions) {
    const { clock, log } = options;
    this.#options = options;
    this.#loop = startTaskLoop({ name: "observe", clock, log, periodMs, run: () => this.#observe() });
  }

  /** The status is at least as new as this. Null until the first read has ended. */
  get latest(): Stamp | null {
    return this.#latest;
  }

  /** Call it after a change, and before its result is sent. */
  next(): Stamp {
    this.#sequence += 1;
    this.#loop.nudge();
    return this.#current();
  }

  /** Does not wait for a read, which may hang. */
  stop(): void {
    void this.#loop.stop();
  }

  #current(): Stamp {
    const { boot, generation } = this.#options;
    return { boot, sequence: this.#sequence, generation: generation(), epoch: null };
  }

  async #observe(): Promise<void> {
    const { read, epoch, onObserved } = this.#options;
    const stamp = this.#current();
    if (stamp.sequence === this.#latest?.sequence && stamp.generation === this.#latest.generation) return;
    await read();
    this.#latest = { ...stamp, epoch: epoch() };
    onObserved();
  }
}
