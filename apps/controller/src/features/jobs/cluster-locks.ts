/**
 * One job at a time for each cluster, pair and node, in request order. Jobs on different clusters run concurrently. The locks are
 * kept in memory, and are requested again from the stored steps when jobs resume.
 */

import type { ChangeFeed } from "../../base/change-feed.ts";
import type { LockHolder } from "./job-kind.ts";

export interface LockTarget {
  clusters: readonly string[];
  /** A node outside any cluster needs a lock too, and so does one that moves between two. */
  nodes: readonly string[];
}

export interface LockRequest {
  /** The earlier job that has to finish first, or null once the lock is granted. A job never blocks itself. */
  blocker(): LockHolder | null;
  /** Also withdraws a request that was not granted. */
  release(): void;
}

export class ClusterLocks {
  readonly #feed: Pick<ChangeFeed, "notify">;
  readonly #queues = new Map<string, { job: LockHolder }[]>();

  /** The feed is poked whenever a lock is released. */
  constructor(feed: Pick<ChangeFeed, "notify">) {
    this.#feed = feed;
  }

  /** Joins all queues at once. A request therefore waits only for earlier ones, which rules out deadlocks. */
  request(job: LockHolder, target: LockTarget): LockRequest {
    const keys = keysOf(target);
    const entry = { job };
    for (const key of keys) this.#queues.set(key, [...this.#queue(key), entry]);
    return {
      blocker: () => this.#heads(keys).find(({ id }) => id !== job.id) ?? null,
      release: () => {
        for (const key of keys) {
          const rest = this.#queue(key).filter((other) => other !== entry);
          if (rest.length > 0) this.#queues.set(key, rest);
          else this.#queues.delete(key);
        }
        this.#feed.notify();
      },
    };
  }

  /** Null if no job holds or waits for any of these locks. */
  holder(target: LockTarget): LockHolder | null {
    return this.#heads(keysOf(target))[0] ?? null;
  }

  #heads(keys: readonly string[]): LockHolder[] {
    return keys.flatMap((key) => this.#queue(key)[0]?.job ?? []);
  }

  #queue(key: string): { job: LockHolder }[] {
    return this.#queues.get(key) ?? [];
  }
}

function keysOf({ clusters, nodes }: LockTarget): string[] {
  const keys = [
    ...clusters.map((name) => `cluster ${name.toLowerCase()}`),
    ...nodes.map((name) => `node ${name}`),
  ];
  return [...new Set(keys)];
}
