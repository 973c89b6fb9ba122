/** The history that a host keeps for its reports: convergences, epoch conflicts and problems. */
import type { ConvergenceRecord, HostProblem, HostState } from "../types.ts";

/** A peer's epoch that excluded this host, with the epoch and members that each side reported. */
export interface EpochConflict {
  node: string;
  theirs: { epoch: string; members: number[] };
  mine: { epoch: string; members: number[] };
  /** Whether both hosts were taking new clients. */
  bothServed: boolean;
  at: number;
}

export interface Journal {
  /** Newest first. */
  history: ConvergenceRecord[];
  convergenceCount: number;
  /** The last change to a host's drain or rule state, which becomes the cause of the next epoch. */
  lastChange: { hostId: number; cause: "drain" | "rule-state" | "new-member" } | null;
  /** The conflicting epochs seen in the last minute. */
  clashes: EpochConflict[];
  shown: { state: HostState; since: number };
  /** The problems found by the last check (see `query/problems.ts`), and its time. `suspected` ones are too new to report. */
  findings: { at: number; list: HostProblem[]; suspected: HostProblem[] };
}

export function emptyJournal(): Journal {
  return {
    history: [],
    convergenceCount: 0,
    lastChange: null,
    clashes: [],
    shown: { state: "stopped", since: 0 },
    findings: { at: 0, list: [], suspected: [] },
  };
}
