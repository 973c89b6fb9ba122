/** The clock, the dice and the log of one simulated run. */
import { type Random, randomFrom } from "@bulkhead/testkit/random";
import { ManualClock } from "../manual-clock.ts";

const stepMs = 50;

export class World {
  readonly clock = new ManualClock();
  readonly random: Random;
  readonly lines: string[] = [];
  readonly #start = this.clock.nowMs();

  constructor(seed: number) {
    this.random = randomFrom(seed);
  }

  log(text: string): void {
    this.lines.push(`${((this.clock.nowMs() - this.#start) / 1000).toFixed(2).padStart(7)} s  ${text}`);
  }

  /** Resolves after a random time in this range. */
  sleep(lowMs: number, highMs: number): Promise<void> {
    return new Promise((resolve) => this.clock.after(this.random.between(lowMs, highMs), resolve));
  }

  /** Turns the clock until `work` has ended. Only promises and this clock drive a run, so a seed always gives the same one. */
  async run<T>(work: Promise<T>, limitMs: number): Promise<T> {
    const state = { isOver: false };
    const end = (): boolean => (state.isOver = true);
    work.then(end, end);
    for (let ms = 0; !state.isOver; ms += stepMs) {
      if (ms > limitMs) throw new Error(`The run did not end within ${limitMs / 1000} s.`);
      this.clock.turn(stepMs);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return work;
  }

  async until(isMet: () => boolean): Promise<void> {
    while (!isMet()) await this.sleep(0, 0);
  }
}
