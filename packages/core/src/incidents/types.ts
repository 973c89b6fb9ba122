/**
 * An incident is the problems of one place over a stretch of time. These shapes are stored as JSON and sent to webhooks, so their keys must
 * not change. Times are epoch milliseconds.
 */
import type { Alert, Place, ProblemCode } from "../problems/index.ts";

interface IncidentPlace extends Place {
  /** Audit events about these nodes belong to the incident. */
  nodes: string[];
}

interface AffectedService {
  id: string;
  title: string;
  reason: string;
  /** Present if only some of its clients fail. */
  isPartial?: true;
}

/** A current error or warning, with the nodes of its place. */
export type PlacedAlert = Alert & { place: IncidentPlace; service?: AffectedService };

/** What a problem said from one moment on. */
export interface Wording extends Pick<IncidentProblem, "code" | "severity" | "text" | "evidence"> {
  at: number;
  /** Set if the problem ended with these words, and returned later. */
  endedAt?: number;
}

/** A problem as its incident records it. */
export interface IncidentProblem {
  /** Absent in incidents stored before version 0.3. */
  code?: ProblemCode;
  key: string;
  /** Present if the problem is that clients of a service fail. */
  service?: AffectedService;
  /** Present if the problem is about one node. */
  node?: string;
  /** The node that a problem of a whole pair is about. */
  concerns?: string;
  /** The key of the problem that explains this one. */
  rootCause?: string;
  /** The worst severity so far. */
  severity: Alert["severity"];
  /** The latest message. */
  text: string;
  /** The latest fix. */
  cure: string | null;
  evidence: string[];
  beganAt: number;
  /** Null while the problem persists. */
  endedAt: number | null;
  /** For the timeline: oldest first, and only ever appended to. Absent until the problem changes. */
  wordings?: Wording[];
}

/** A stretch of time in which a service was down. */
export interface Outage {
  /** The service's ID. */
  service: string;
  title: string;
  reason: string;
  beganAt: number;
  /** Null while it lasts. */
  endedAt: number | null;
}

/** Each string is one or more sentences. */
export interface IncidentSummary {
  /** Which services were down, and for how long. */
  impact: string;
  cause: string;
  /** What Bulkhead did. */
  actions: string;
  /** What is left to do. */
  remaining: string;
  /** Oldest first. */
  outages: Outage[];
}

export interface Incident {
  id: string;
  place: IncidentPlace;
  beganAt: number;
  /** Null while the incident is open. */
  endedAt: number | null;
  /** Oldest first, at most `problemsPerIncidentMax`. */
  troubles: IncidentProblem[];
  /** When it was last recorded that all services were back while other problems remained. */
  restoredAt?: number;
  /** The worst fact so far. Read it with `titleOf`. */
  title?: string;
  summary?: IncidentSummary;
  acknowledged?: { by: string; at: number };
  /** Users' text, oldest first, at most `notesPerIncidentMax`. */
  notes?: { by: string; at: number; text: string }[];
}

export const problemsPerIncidentMax = 100;
export const wordingsPerProblemMax = 20;
export const notesPerIncidentMax = 100;
export const noteLengthMax = 1_000;
