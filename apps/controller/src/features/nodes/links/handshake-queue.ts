/**
 * After a restart, all agents connect at once, and each waits only a few seconds to be accepted. Node accepts one connection per
 * turn of the event loop, so verification and the reports that follow it wait until connections stop arriving.
 */
const handshakesPerTurn = 10;
/** A steady stream of connections must not keep agents out. */
const skippedTurnsMax = 200;

export class HandshakeQueue {
  #waiting: (() => void)[] = [];
  #isTurning = false;
  #hasNewConnection = false;

  /** Call this for every accepted connection. */
  connected(): void {
    this.#hasNewConnection = true;
  }

  /** Resolves when it is the caller's turn, first come first served. */
  turn(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (!this.#isTurning) void this.#work();
    });
  }

  async #work(): Promise<void> {
    this.#isTurning = true;
    while (this.#waiting.length > 0) {
      for (let skipped = 0; this.#hasNewConnection && skipped < skippedTurnsMax; skipped += 1) {
        this.#hasNewConnection = false;
        await new Promise(setImmediate);
      }
      for (const go of this.#waiting.splice(0, handshakesPerTurn)) go();
      await new Promise(setImmediate);
    }
    this.#isTurning = false;
  }
}
