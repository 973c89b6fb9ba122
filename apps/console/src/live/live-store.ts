/**
 * The page's live state: the latest snapshot and 15 minutes of traffic samples.
 * The current time is always passed in as a parameter.
 */
import type { FleetSnapshot } from "@bulkhead/api";
import { getOwn } from "@bulkhead/core/fleet";
import { withoutStaleReports } from "./stale-reports.ts";

export const historyMs = 15 * 60_000;
const sampleIntervalMs = 900;

type Link = "connecting" | "live" | "broken";

export interface TrafficSample {
  at: number;
  /** Accepted packets per second by host ID, or null if the host has not reported. */
  rates: Record<number, number | null>;
}

export interface LiveState {
  link: Link;
  snapshot: FleetSnapshot | null;
  /** When the latest snapshot arrived, by the browser's clock. */
  receivedAt: number | null;
  /** The error that broke the connection. */
  error: string | null;
  traffic: Record<string, TrafficSample[]>;
}

export const initialLiveState: LiveState = {
  link: "connecting",
  snapshot: null,
  receivedAt: null,
  error: null,
  traffic: {},
};

/** Returns the state after a new snapshot arrives. */
export function withSnapshot(state: LiveState, incoming: FleetSnapshot, now: number): LiveState {
  const snapshot = withoutStaleReports(incoming);
  return {
    ...state,
    link: "live",
    snapshot,
    receivedAt: now,
    error: null,
    traffic: appendSamples(state.traffic, snapshot, now),
  };
}

/** Returns the state after the stream drops. The snapshot is kept, along with its arrival time. */
export function withBrokenLink(state: LiveState, error: string | null): LiveState {
  return { ...state, link: state.snapshot ? "broken" : "connecting", error };
}

function appendSamples(
  traffic: LiveState["traffic"],
  snapshot: FleetSnapshot,
  now: number,
): LiveState["traffic"] {
  const next: LiveState["traffic"] = {};
  for (const cluster of snapshot.wlbs) {
    const known = getOwn(traffic, cluster.name) ?? [];
    const last = known.at(-1);
    if (last && now - last.at < sampleIntervalMs) {
      next[cluster.name] = known;
      continue;
    }
    const rates = Object.fromEntries(
      cluster.hosts.map((host) => [
        host.hostId,
        host.online ? (host.rates?.acceptedPacketsPerS ?? null) : null,
      ]),
    );
    next[cluster.name] = [...known.filter((sample) => now - sample.at <= historyMs), { at: now, rates }];
  }
  return next;
}

/** A store for `useSyncExternalStore`. */
export class LiveStore {
  #state = initialLiveState;
  readonly #listeners = new Set<() => void>();

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  readonly read = (): LiveState => this.#state;

  set(state: LiveState): void {
    this.#state = state;
    for (const listener of this.#listeners) listener();
  }
}
