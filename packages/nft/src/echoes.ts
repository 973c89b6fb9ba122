/** Waits for datagrams that the agent has sent to itself, each under its number. */

export class Echoes<Answer> {
  readonly #limitMs: number;
  readonly #waiting = new Map<number, (answer: Answer | null) => void>();
  #count = 0;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** Null: it has not come back in time. */
  ask(send: (number: number) => void): Promise<Answer | null> {
    this.#count = (this.#count + 1) >>> 0;
    const number = this.#count;
    return new Promise((resolve) => {
      this.#waiting.set(number, resolve);
      send(number);
      setImmediate(() => this.#limit(number));
    });
  }

  hear(number: number, answer: Answer | null): void {
    this.#waiting.get(number)?.(answer);
    this.#waiting.delete(number);
  }

  /** All that wait get null. */
  giveUp(): void {
    for (const number of this.#waiting.keys()) this.hear(number, null);
  }

  /** Only if the datagram is not back at the first look: a timer wakes the thread even after it was cleared. */
  #limit(number: number): void {
    if (!this.#waiting.has(number)) return;
    // Behind the reading of what has arrived: a thread that was busy for so long has not looked yet.
    setTimeout(() => setImmediate(() => this.hear(number, null)), this.#limitMs);
  }
}
