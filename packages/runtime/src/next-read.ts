/** Lets callers wait for a loop's next read. One that has already begun may have missed their change. */
export class NextRead {
  readonly #waiting = new Set<() => void>();

  wait(): Promise<void> {
    return new Promise((resolve) => this.#waiting.add(resolve));
  }

  /** Call it just before a read, and call its result once that read is in the status. */
  begin(): () => void {
    const due = [...this.#waiting];
    return () => {
      for (const resolve of due) if (this.#waiting.delete(resolve)) resolve();
    };
  }

  /** Call it when the loop stops. */
  release(): void {
    this.begin()();
  }
}
