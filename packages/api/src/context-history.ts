/** The `history` part of the API context. */

import type { Availability, StatePeriod, TimeRange } from "@bulkhead/core/history";
import { type ServiceState } from "@bulkhead/core/services";
import type { Caller, Missing } from "./context.ts";

export interface ServiceQuery {
  /** The service's ID. */
  service: string;
  /** Epoch milliseconds. */
  from: number;
  /** Null for now. */
  to: number | null;
}

/** The time before the service first worked is in none of the durations. */
export interface ServiceAvailability {
  service: string;
  /** The last 24 hours. */
  day: Availability;
  /** The last 30 days. */
  month: Availability;
  /** The worst state in each of 48 equal parts of the time that `day` covers, oldest first. */
  strip: ServiceState[];
  /** The worst state in each half hour of the last 24 hours, oldest first. Null before the service first worked. */
  halfHours: (ServiceState | null)[];
}

/** The range is the requested one, without the future, what has expired, and the time before the service first worked. */
export interface ServicePeriods extends TimeRange {
  service: string;
  /** Oldest first, without gaps. */
  periods: StatePeriod[];
  /** The periods in which the service was down. */
  outages: StatePeriod[];
  availability: Availability;
}

/** One average per step, or null if the host reported nothing in it. See `HostSample` for the units. */
export interface HostSeries {
  host: string;
  connections: (number | null)[];
  bytesPerS: (number | null)[];
  share: (number | null)[];
  responseMs: (number | null)[];
}

export interface ServiceMetrics {
  stepMs: number;
  /** The start of each step. */
  times: number[];
  /** A group's nodes have only `responseMs`. */
  hosts: HostSeries[];
}

/** One value per step, or null if the machine reported nothing in it. Usage is in percent. */
interface MachineSeries {
  host: string;
  cpu: (number | null)[];
  memory: (number | null)[];
  /** The fullest file system. */
  disk: (number | null)[];
  /** How far its replica of the service was behind, at most. */
  lagBytes: (number | null)[];
}

export interface UsageHistory {
  stepMs: number;
  /** The start of each step. */
  times: number[];
  hosts: MachineSeries[];
}

/** A deployment to the service's cluster, or an incident there. */
export interface HistoryMarker {
  kind: "deployment" | "incident";
  id: string;
  at: number;
  text: string;
}

/** An observer's latest outside checks of one target that had the same result. Failures come first. */
export interface OutsideAttempt {
  observer: string;
  /** For example "10.0.0.100:80". */
  target: string;
  /** The nodes that the connections went to, if that is known. */
  nodes: string[];
  /** Epoch milliseconds. */
  at: number;
  /** `skipped`: the observer could not make the check. */
  outcome: "passed" | "failed" | "refused" | "skipped";
  text: string;
  /** The longest response time. */
  ms: number;
}

/** Services outside the reader's clusters are omitted, or reported as missing. */
export interface HistoryContext {
  availability(reader: Caller): Promise<ServiceAvailability[]>;
  periods(reader: Caller, query: ServiceQuery): Promise<ServicePeriods | Missing>;
  metrics(reader: Caller, query: ServiceQuery): Promise<ServiceMetrics | Missing>;
  /** `name` is a node, or the ID of a service. */
  usage(reader: Caller, query: { name: string; from: number }): Promise<UsageHistory | Missing>;
  outsideChecks(reader: Caller, query: Pick<ServiceQuery, "service">): Promise<OutsideAttempt[] | Missing>;
  /** Oldest first. */
  markers(reader: Caller, query: ServiceQuery): Promise<HistoryMarker[] | Missing>;
}
