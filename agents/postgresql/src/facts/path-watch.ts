/** Lets the kernel report the first change to some paths, so that no program has to poll them. It keeps no disk from being unmounted. */
import { type FSWatcher, watch } from "node:fs";
import { dirname } from "node:path";
import { logStamp } from "@bulkhead/pacemaker";

export class PathWatch {
  #watchers: FSWatcher[] = [];
  #logStamp: string | null = null;
  readonly #readLogStamp: () => string | null;

  constructor(readLogStamp: () => string | null = logStamp) {
    this.#readLogStamp = readLogStamp;
  }

  /** True if nothing has changed since `watch`. A mount changes no file, but Pacemaker logs it. */
  get isUnchanged(): boolean {
    return this.#logStamp !== null && this.#logStamp === this.#readLogStamp();
  }

  /** Call it just after a program has read the paths, because looking up an uncached one could wait for a dead disk. */
  watch(present: Iterable<string>, missing: readonly string[]): void {
    this.close();
    this.#logStamp = this.#readLogStamp();
    for (const path of present) this.#add(path, false);
    for (const path of new Set(missing.map((each) => dirname(each)))) this.#add(path, true);
  }

  close(): void {
    this.#logStamp = null;
    for (const watcher of this.#watchers.splice(0)) watcher.close();
  }

  #add(path: string, mayBeMissing: boolean): void {
    const close = (): void => this.close();
    try {
      this.#watchers.push(watch(path, { persistent: false }, close).on("error", close));
    } catch (error) {
      if (!mayBeMissing || (error as NodeJS.ErrnoException).code !== "ENOENT") this.#logStamp = null;
    }
  }
}
