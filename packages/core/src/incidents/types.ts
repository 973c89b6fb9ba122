/** What was wrong somewhere in the fleet, from its first sign to the moment when all was well again. Times are epoch milliseconds. */

/** One thing that is wrong now. */
export interface Trouble {
  place: Place;
  /** The same as long as it lasts; its text may count on. */
  key: string;
  severity: "error" | "warn";
  text: string;
  cure: string | null;
  /** What was seen, a line each. */
  evidence: string[];
  /** When it began; not later than now. */
  since: number;
}

/** A cluster of the front tier, a pair, a node that belongs to neither, the wall between the tiers, the audit log, or a controller. */
export interface Place {
  kind: "wlbs" | "mscs" | "node" | "wall" | "audit" | "controller";
  name: string;
  /** Its nodes: what happened to them belongs to it. */
  nodes: string[];
}

export interface PastTrouble extends Omit<Trouble, "place" | "since"> {
  beganAt: number;
  /** Null = it lasts. */
  endedAt: number | null;
}

export interface Incident {
  id: string;
  place: Place;
  beganAt: number;
  /** Null = it lasts. */
  endedAt: number | null;
  /** In the order in which they came, at most `troublesMax`. */
  troubles: PastTrouble[];
}

export const troublesMax = 100;
