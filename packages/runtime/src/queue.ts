/** Runs tasks one at a time, in arrival order. */

export interface SerialQueue {
  /** Resolves or rejects like `task`. A failure does not block later tasks. */
  run<T>(task: () => Promise<T>): Promise<T>;
  /** Resolves when all tasks queued so far have finished. */
  idle(): Promise<void>;
  /** True if no task is running or waiting. */
  isIdle(): boolean;
}

export function createSerialQueue(): SerialQueue {
  let last = Promise.resolve();
  let unfinished = 0;
  const finish = (): void => void unfinished--;
  return {
    run(task) {
      unfinished++;
      const result = last.then(task);
      last = result.then(finish, finish);
      return result;
    },
    idle: () => last,
    isIdle: () => unfinished === 0,
  };
}
