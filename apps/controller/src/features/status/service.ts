/** The `fleet` part of the API context: the snapshot, either whole or as a stream of changes. */
import type { ApiContext, FleetSnapshot, FleetUpdate } from "@bulkhead/api";
import type { ChangeFeed } from "../../base/change-feed.ts";
import { ChangeLog } from "./change-log.ts";
import type { MetricsPoller } from "./metrics-poller.ts";
import type { SnapshotBuilder } from "./snapshot.ts";

/** Frequent enough to feel live without overloading the controller. Large fleets update as often as their hosts report. */
const liveEveryMs = 250;
const largeEveryMs = 1_000;

export interface FleetServiceOptions {
  snapshots: SnapshotBuilder;
  poller: MetricsPoller;
  feed: ChangeFeed;
}

export function fleetService({ snapshots, poller, feed }: FleetServiceOptions): ApiContext["fleet"] {
  const everyMs = () => (poller.isSmallFleet() ? liveEveryMs : largeEveryMs);
  /** Holds a copy of the snapshot, so it only exists while there are subscribers. */
  let log: ChangeLog | null = null;
  let readers = 0;
  const asInConsole = (): FleetSnapshot => {
    poller.readWatched();
    return snapshots.now();
  };
  /** Updates the log once for all subscribers that wake up together. */
  const updatedLog = (): ChangeLog => {
    log ??= new ChangeLog((cluster) => poller.isWatched(cluster));
    const now = asInConsole();
    if (now.at - log.at >= everyMs() / 2) log.update(now);
    return log;
  };
  return {
    snapshot: (options) => (options?.skipsMetrics ? asInConsole() : snapshots.exact()),
    async *live(signal) {
      for await (const _ of feed.ticks(signal, everyMs)) yield snapshots.exact();
    },
    async *changes(signal): AsyncGenerator<FleetUpdate> {
      let read: number | null = null;
      readers += 1;
      try {
        for await (const _ of feed.ticks(signal, everyMs)) {
          const { news, count } = updatedLog().since(read);
          read = count;
          yield* news;
        }
      } finally {
        readers -= 1;
        if (readers === 0) log = null;
      }
    },
    look: (cluster) => poller.watch(cluster),
  };
}
