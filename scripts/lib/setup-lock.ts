/** Concurrent commands in one checkout take turns: one does the work, and the other waits and finds it done. */
import { setTimeout as pause } from "node:timers/promises";
import { throwIfInterrupted } from "./interrupt.ts";
import { Lock } from "./lock.ts";
import { stopProcesses } from "./processes.ts";
import { print } from "./steps.ts";

/** Records a child process in the lock. */
export type OnStart = (pid: number) => void;

type Work = (onStart: OnStart) => Promise<void>;

/** Within one process, different tasks share the lock and run at the same time. */
export class SetupLock {
  readonly #file: string;
  readonly #tasks = new Map<string, Promise<void>>();
  #held: Promise<Lock> | null = null;

  constructor(file: string) {
    this.#file = file;
  }

  /** Runs `work` unless its result is fresh. If the task `name` is already running, waits for that instead. */
  async unlessFresh(name: string, isFresh: () => boolean, work: Work): Promise<void> {
    if (!this.#tasks.has(name) && !isFresh()) this.#tasks.set(name, this.#run(name, isFresh, work));
    await this.#tasks.get(name);
  }

  async #run(name: string, isFresh: () => boolean, work: Work): Promise<void> {
    let lock: Lock | undefined;
    try {
      this.#held ??= this.#take();
      lock = await this.#held;
      if (!isFresh()) await work(lock.adopt.bind(lock));
    } finally {
      this.#tasks.delete(name);
      if (this.#tasks.size === 0) {
        this.#held = null;
        lock?.release();
      }
    }
  }

  async #take(): Promise<Lock> {
    const lock = new Lock(this.#file);
    for (let hasReported = false; ; hasReported = true) {
      throwIfInterrupted();
      const { heldBy, left } = lock.take();
      if (heldBy === null) {
        await stopProcesses(left, 0);
        return lock;
      }
      if (!hasReported)
        print(`  Waiting for process ${heldBy.start.pid}, which is setting up this checkout.`);
      await pause(200);
    }
  }
}
