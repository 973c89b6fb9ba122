/** A service's metrics per host, and how finely and how long history is kept. */
import type { TimeRange } from "./periods.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Documented in docs/guides/controller.md. */
export const historyRetention = {
  /** Older samples are averaged per hour. */
  minutesMs: 7 * dayMs,
  allMs: 400 * dayMs,
  /** Bounds the storage of a service that flaps. */
  periodsPerService: 10_000,
};

export const historyRanges = { hour: hourMs, day: dayMs, week: 7 * dayMs, month: 30 * dayMs };

export interface HostSample {
  host: string;
  /** Open TCP connections; null if the host could not count them. */
  connections: number | null;
  /** Received from clients; null until there are two readings. */
  bytesPerS: number | null;
  /** The part of the rule's buckets that the host owns, from 0 to 1. Null for a group's node, and without a report. */
  share: number | null;
  /** The average of the outside checks that passed on this host; null if there were none. */
  responseMs: number | null;
}

/** The hosts of one service that reported or were checked in the minute that begins at `at`. */
export interface ServiceSample {
  service: string;
  at: number;
  hosts: HostSample[];
}

/** Usage is in percent, and null if the agent did not report it. */
export interface MachineSample {
  node: string;
  at: number;
  cpu: number | null;
  memory: number | null;
  /** The fullest file system. */
  disk: number | null;
  /** How far each streaming replica is behind, by service ID. */
  lagBytes: Record<string, number>;
}

/** A replicated database, as its primary reports it. It is kept for as long as a machine's sample. */
export interface DatabaseSample {
  service: string;
  at: number;
  connections: number;
  connectionLimit: number;
  transactionsPerSecond: number | null;
  oldestTransactionS: number;
  /** The size of all databases. */
  bytes: number | null;
  /** How full the file system of the data is, in percent. */
  disk: number | null;
  lagBytes: number | null;
}

/** After `minutesMs`, one sample per `stepMs` remains, which is the step of a week's chart. */
export const machineRetention = { minutesMs: dayMs + hourMs, stepMs: 30 * minuteMs, allMs: 31 * dayMs };

const stepsMs = [minuteMs, 5 * minuteMs, 30 * minuteMs, hourMs, 2 * hourMs, 6 * hourMs];
const pointsMax = 400;

/** The finest step that is stored for the whole range and gives a chart at most about 400 points. */
export function chartStepMs({ from, to }: TimeRange, now: number): number {
  const storedMs = from < minuteSamplesFrom(now) ? hourMs : minuteMs;
  return stepsMs.find((step) => step >= storedMs && (to - from) / step <= pointsMax) ?? dayMs;
}

/** Samples before this full hour are kept only as hourly averages. */
export function minuteSamplesFrom(now: number): number {
  return Math.floor((now - historyRetention.minutesMs) / hourMs) * hourMs;
}
