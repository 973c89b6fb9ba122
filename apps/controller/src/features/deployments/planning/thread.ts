/**
 * Runs work on fleet files in a worker thread, one task at a time. On the main thread, a large file would delay every request and
 * make agent links time out.
 */

import { once } from "node:events";
import { join } from "node:path";
import { deserialize } from "node:v8";
import { Worker } from "node:worker_threads";
import { createSerialQueue } from "@bulkhead/runtime";
import { TRPCError } from "@trpc/server";
import { installedVersion, productDir } from "../../../base/paths.ts";
import type { Tasks } from "./tasks.ts";

const program = join(
  productDir,
  installedVersion === null
    ? "apps/controller/src/features/deployments/planning/thread-program.ts"
    : "dist/planning.mjs",
);

export interface ThreadLimits {
  timeMs: number;
  memoryMb: number;
  /** The main thread reads, stores and sends the result. */
  resultMb: number;
}

/** An idle thread is stopped. After a large file that happens sooner, because the thread holds far more memory than the result. */
const idleMs = { small: 600_000, large: 15_000 };
const largeResultBytes = 250_000;

export class PlanningThread {
  readonly #limits: ThreadLimits;
  readonly #mutex = createSerialQueue();
  #worker: Worker | null = null;
  #hasGrown = false;
  #idle: NodeJS.Timeout | undefined;

  constructor(limits: ThreadLimits) {
    this.#limits = limits;
  }

  /** Rejects with HTTP 422 if the task exceeds a limit. */
  run<Name extends keyof Tasks>(
    name: Name,
    ...args: Parameters<Tasks[Name]>
  ): Promise<ReturnType<Tasks[Name]>> {
    return this.#mutex.run(async () => {
      clearTimeout(this.#idle);
      const { timeMs, memoryMb, resultMb } = this.#limits;
      this.#worker ??= new Worker(program, { resourceLimits: { maxOldGenerationSizeMb: memoryMb } });
      const worker = this.#worker;
      try {
        worker.ref();
        worker.postMessage({ name, args });
        const answer: unknown[] = await once(worker, "message", { signal: AbortSignal.timeout(timeMs) });
        worker.unref();
        const bytes = answer[0] as Uint8Array;
        this.#hasGrown ||= bytes.length > largeResultBytes;
        this.#idle = setTimeout(() => this.#stop(), this.#hasGrown ? idleMs.large : idleMs.small).unref();
        if (bytes.length > resultMb * 1e6) throw overLimit(`${resultMb} MB for its plan`);
        return deserialize(bytes) as ReturnType<Tasks[Name]>;
      } catch (error) {
        this.#stop();
        const { code } = error as NodeJS.ErrnoException;
        if (code === "ABORT_ERR") throw overLimit(`${timeMs / 1000} s to check`);
        throw code === "ERR_WORKER_OUT_OF_MEMORY" ? overLimit(`${memoryMb} MB of memory to check`) : error;
      }
    });
  }

  #stop(): void {
    // The task has already settled, so a late error can be ignored.
    void this.#worker?.on("error", () => {}).terminate();
    this.#worker = null;
    this.#hasGrown = false;
  }
}

function overLimit(limit: string): TRPCError {
  return new TRPCError({
    code: "UNPROCESSABLE_CONTENT",
    message: `Nothing was changed: this fleet file needs more than ${limit}. Plan it in smaller parts to find the cause, such as thousands of entries that conflict with each other.`,
  });
}

const thread = new PlanningThread({ timeMs: 60_000, memoryMb: 1_024, resultMb: 24 });

export const inThread: PlanningThread["run"] = (name, ...args) => thread.run(name, ...args);
