/**
 * The interface of a WLBS host's driver, which runs the heartbeats, the state machine and the kernel data plane. The
 * driver has its own thread (`driver-thread.ts`), so all arguments and results are plain, cloneable data.
 */
import type {
  ConnectionClassifier,
  DataPlane,
  DataPlaneBackend,
  DesiredState,
  Echoes,
  HostVerb,
  LinkMonitor,
  MachineStatus,
  Observation,
  RejectedBeats,
  RuleConnections,
  RuleTarget,
  RuleVerb,
  TrafficCounters,
  WlbsCode,
  WlbsPolicy,
  WlbsRequest,
  WorkerAssignment,
  WorkerReport,
} from "@bulkhead/core/wlbs";
import type { OpenMulticast, OpenUnicast } from "@bulkhead/net";
import type { HeartbeatKey } from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import type { UntimedEvent } from "./state-machine-runner.ts";

/** The configuration for the driver to apply. */
export interface DriverConfig {
  policy: WlbsPolicy;
  keys: readonly HeartbeatKey[];
  /** The desired state from before a restart. Used only with the first configuration. */
  resume: DesiredState | null;
  /** Whether that restart followed a failure or a reboot. */
  isReturning?: boolean;
}

/** A result from the main thread that the state machine needs. */
export type MainThreadEvent = Extract<
  UntimedEvent,
  {
    kind:
      | "health"
      | "listed"
      | "countFailed"
      | "announce"
      | "reception"
      | "repaired"
      | "commandForAll"
      | "behind";
  }
>;

export interface DriverStatus {
  machine: MachineStatus;
  /** The kernel's last error; null once it serves owned buckets again. */
  kernelError: string | null;
  leaseAlive: boolean;
  rejectedBeats: RejectedBeats;
}

/** The kernel's counters, and the current rules for classifying connections. */
export interface KernelSample {
  traffic: TrafficCounters;
  sorting: ConnectionClassifier;
  /** See `Observation`. */
  clients: Observation["clients"];
  hasDnat: boolean;
  isSolicited?: boolean;
}

/** The result of `classifyConnections`, with the generation of the data plane whose rules were used. */
export interface ConnectionCounts {
  generation: number;
  open: number;
  rules: RuleConnections[];
  kept?: number[];
}

export interface CommandReply {
  code: WlbsCode | "failed";
  message: string;
}

export interface Driver {
  /** Rejects if the configuration is unusable, for example because an address is missing or a key is too short. */
  apply(config: DriverConfig): Promise<void>;
  /** `deadlineMs` applies to drainstop; null means no deadline. */
  command(verb: HostVerb, deadlineMs: number | null): Promise<CommandReply>;
  ruleCommand(verb: RuleVerb, target: RuleTarget): Promise<CommandReply>;
  dispatch(event: MainThreadEvent): Promise<void>;
  /** Reports the state of the workers' units. Don't call it again before the answer has been applied. */
  assignWorkers(report: WorkerReport): Promise<WorkerAssignment[]>;
  /**
   * Returns null without a data plane. Also feeds claims, probes and sticky clients to the state machine, and reports the status.
   * See `DataPlaneBackend` for `isAtRest`.
   */
  sample(isAtRest?: boolean): Promise<KernelSample | null>;
  /** Sends a burst of echo requests to these dedicated IPs. */
  testLink(addresses: readonly string[]): Promise<Echoes[]>;
  /** Waits for the kernel to finish its pending changes, and then reports the status. */
  report(): Promise<void>;
  /** The data plane that the kernel has confirmed. */
  plane(): Promise<DataPlane | null>;
  counted(counted: ConnectionCounts): Promise<void>;
  /** Prepares for agent exit and leaves the data plane in place. First hands over buckets if a peer can take them. */
  leave(): Promise<void>;
  /** Removes everything, because the node was released. */
  release(): Promise<void>;
}

/** Callbacks for events from the driver. */
export interface DriverListener {
  onStatus(status: DriverStatus): void;
  /** The desired state to persist across restarts. */
  onPersist(wanted: DesiredState): void;
  /** The final counter reading before the data plane is removed. */
  onFinalCounters(observation: Observation): void;
  /** The state machine has work for the main thread. */
  onRequest(request: WlbsRequest): void;
}

export interface DriverOptions {
  node: string;
  /** A number that this host has never used before. */
  incarnation: number;
  clock: Clock;
  log: Logger;
  openMulticast: OpenMulticast;
  /** If omitted, a host that receives no multicast assumes that it is alone. */
  openUnicast?: OpenUnicast;
  backend: DataPlaneBackend;
  links: LinkMonitor;
  /**
   * Blocks the whole thread for `forMs`; omit to never sleep. A full cluster sends hundreds of heartbeats a second,
   * and waking up for each one costs several times as much as reading it.
   */
  rest?: (forMs: number) => void;
}
