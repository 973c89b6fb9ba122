/** Detects a server that hangs. Its socket still listens, but the connections in its queue are never accepted. */
import type { Listener } from "@bulkhead/core/probes";

interface Sources {
  readUnaccepted(port: number): Promise<string[] | null>;
}

interface Queue {
  length: number;
  /** Empty unless the queue was listed. */
  waiting: ReadonlySet<string>;
  isStalled: boolean;
  /** The last check before the stall, in monotonic ms. */
  since: number;
}

export class StallWatch {
  readonly #sources: Sources;
  /** By port. Only queues that were not empty at the last check. */
  #queues = new Map<number, Queue>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Call it once a second. A stall shows at the second check. */
  async check(listeners: ReadonlySet<Listener>, now: number): Promise<void> {
    const lengths = new Map<number, number>();
    for (const { port, queued } of listeners)
      if (queued > 0) lengths.set(port, (lengths.get(port) ?? 0) + queued);
    const queues = new Map<number, Queue>();
    for (const [port, length] of lengths) queues.set(port, await this.#next(port, length, now));
    this.#queues = queues;
  }

  isStalled({ port }: Listener): boolean {
    return this.#queues.get(port)?.isStalled ?? false;
  }

  /** 0 unless the port is stalled. */
  stalledMs(port: number, now: number): number {
    const queue = this.#queues.get(port);
    return queue?.isStalled ? now - queue.since : 0;
  }

  /** While no connection waits, checks can be less frequent. */
  get hasQueue(): boolean {
    return this.#queues.size > 0;
  }

  /** A busy server has a queue too, but of other connections each time. Listing them is costly, so a shorter queue is not listed. */
  async #next(port: number, length: number, now: number): Promise<Queue> {
    const before = this.#queues.get(port);
    const listed = length >= (before?.length ?? 0) ? await this.#sources.readUnaccepted(port) : null;
    const waiting = new Set(listed);
    if (!before || !listed) return { length, waiting, isStalled: false, since: now };
    const remaining = listed.filter((connection) => before.waiting.has(connection)).length;
    // A connection that its client resets stays in the queue, but is no longer listed.
    const isStalled = before.isStalled
      ? remaining > 0 || before.waiting.size === 0 || listed.length === 0
      : remaining > 0 && remaining === before.waiting.size;
    return { length, waiting, isStalled, since: isStalled ? before.since : now };
  }
}
