/** What a host keeps of its past for reports: convergences, clashes and findings. */
import type { ConvergenceRecord, Finding, HostState } from "../types.ts";

/** Two clusters where there should be one: what each side said. */
export interface EpochClash {
  node: string;
  theirs: { epoch: string; members: number[] };
  mine: { epoch: string; members: number[] };
  at: number;
}

export interface Journal {
  /** Newest first. */
  history: ConvergenceRecord[];
  convergenceCount: number;
  /** The last change of a host's drain or rule states: it gives cause for the next epoch. */
  lastChange: { hostId: number; cause: "drain" | "rule-state" } | null;
  /** Other epochs met in the last minute. */
  clashes: EpochClash[];
  shown: { state: HostState; since: number };
  /** What was found wrong at the last look (`query/findings.ts`), and when that was. */
  findings: { at: number; list: Finding[] };
}

export function emptyJournal(): Journal {
  return {
    history: [],
    convergenceCount: 0,
    lastChange: null,
    clashes: [],
    shown: { state: "stopped", since: 0 },
    findings: { at: 0, list: [] },
  };
}
