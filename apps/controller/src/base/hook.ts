/** An event through which a feature calls the features above it, without importing them. */
export class Hook<Args extends unknown[], Result extends void | Promise<void> = void> {
  readonly #listeners = new Set<(...args: Args) => Result>();

  /** Returns a function that removes the listener. */
  add(listener: (...args: Args) => Result): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Calls every listener, and only then throws the first error. */
  emit(this: Hook<Args>, ...args: Args): void {
    const errors: unknown[] = [];
    for (const listener of this.#listeners) {
      try {
        listener(...args);
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }

  /** Waits for each listener before calling the next. */
  async emitInOrder(this: Hook<Args, Promise<void>>, ...args: Args): Promise<void> {
    for (const listener of this.#listeners) await listener(...args);
  }
}
