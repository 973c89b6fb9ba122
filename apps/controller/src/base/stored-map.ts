/** A map that is copied to the database in the background. The entries in memory count, so a failed write is only retried. */
import type { Db } from "@bulkhead/db";
import { createSerialQueue, type Logger } from "@bulkhead/runtime";

interface Options {
  db: Pick<Db, "notes" | "settings">;
  log: Logger;
  key: string;
  /** Its name in the log. */
  what: string;
}

export class StoredMap<Value> {
  readonly #options: Options;
  readonly #mutex = createSerialQueue();
  #entries = new Map<string, Value>();
  #isStored = true;
  #isSaving = false;
  #isFailing = false;

  constructor(options: Options) {
    this.#options = options;
  }

  async open(): Promise<void> {
    const { db, key } = this.#options;
    this.#entries = new Map(JSON.parse((await db.settings.get(key)) ?? "[]") as [string, Value][]);
  }

  get entries(): ReadonlyMap<string, Value> {
    return this.#entries;
  }

  set(name: string, value: Value): void {
    this.#entries.set(name, value);
    this.#isStored = false;
  }

  delete(name: string): void {
    if (this.#entries.delete(name)) this.#isStored = false;
  }

  /** Call it once a second. */
  check(): void {
    if (!this.#isStored && !this.#isSaving) void this.save();
  }

  /** Never rejects. A failed write is retried by the next check. */
  save(): Promise<void> {
    const { db, log, key, what } = this.#options;
    return this.#mutex.run(async () => {
      if (this.#isStored) return;
      [this.#isStored, this.#isSaving] = [true, true];
      try {
        await db.notes.set(key, JSON.stringify([...this.#entries]));
        this.#isFailing = false;
      } catch (error) {
        if (!this.#isFailing) log.warn({ err: error }, `could not store ${what}; will retry`);
        [this.#isStored, this.#isFailing] = [false, true];
      }
      this.#isSaving = false;
    });
  }
}
