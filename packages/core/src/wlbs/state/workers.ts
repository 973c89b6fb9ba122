/** A host's knowledge of where the workers may be running. Workers are identified by their units. */

/** The agent's report on this host's units. */
export interface WorkerReport {
  /** The units that are confirmed to be stopped here. Any other may be running. */
  idle: readonly string[];
  /** The units that this host cannot run now. */
  unavailable: readonly string[];
  /** When each timer last ran on this host, and the present time, in epoch ms. */
  timers?: { lastRuns: readonly { unit: string; at: number }[]; wallMs: number };
}

export interface WorkerState extends Omit<WorkerReport, "timers"> {
  /** The units that the agent was last allowed to run. */
  granted: readonly string[];
  /** The units that have lost their grant, but may still finish their work. Each has the electors of that moment. */
  finishing: ReadonlyMap<string, readonly number[]>;
  /** The `stageSince` of the membership in which they were granted. */
  grantedIn: number;
  /** The hosts that may run a worker, by host ID. For an absent host, the value is when our epoch first converged without it. */
  suspects: ReadonlyMap<number, number | null>;
  /** The members of the last epoch that could run workers, without those that have stopped since. */
  electors: readonly number[];
}

export function initialWorkers(): WorkerState {
  return {
    idle: [],
    unavailable: [],
    granted: [],
    finishing: new Map(),
    grantedIn: 0,
    suspects: new Map(),
    electors: [],
  };
}
