/**
 * The output of `crm_mon --output-as=xml` as plain data. It is the interface between the parser in
 * `packages/pacemaker` and the mapping to MSCS terms in `cluster-view.ts`. Names are Pacemaker's. Times are
 * epoch milliseconds with one-second resolution.
 */

export interface CrmMonData {
  dc: string | null;
  withQuorum: boolean;
  stonithEnabled: boolean;
  /** `maintenance-mode` of the whole cluster. */
  isMaintenance: boolean;
  nodes: CrmMonNode[];
  /**
   * A group lists its clones first. A resource or clone outside any group is listed as a group of its own.
   * Bundles are omitted.
   */
  groups: { id: string; resources: CrmMonResource[] }[];
  /** Resources of class stonith. */
  fenceDevices: CrmMonResource[];
  /** The gates of addresses (compile-gates.ts). Absent if there are none. */
  gates?: CrmMonResource[];
  /** Fail counts by node and resource. */
  failCounts: { node: string; resource: string; failCount: number; migrationThreshold: number }[];
  /** The last failed operation of each resource and node that has not been cleaned up. */
  failures: CrmMonFailure[];
  /** Monitors that found the resource running but reported a warning. Some may already be resolved. */
  warnings?: CrmMonFailure[];
  /** The last run of each operation. */
  operations: CrmMonOperation[];
  /** Resources that were running on a node, whose history no longer says whether they do. Absent if there are none. */
  unrecorded?: { resource: string; node: string }[];
  fenceEvents: CrmMonFenceEvent[];
  /** Constraints that ban a group or resource from a node. */
  bans?: { id: string; resource: string; node: string }[];
}

export interface CrmMonNode {
  name: string;
  online: boolean;
  standby: boolean;
  maintenance: boolean;
  pending: boolean;
  unclean: boolean;
  /** Pacemaker is shutting down on the node. */
  isShuttingDown?: boolean;
  /** Permanent and transient node attributes. */
  attributes: Record<string, string>;
}

export interface CrmMonResource {
  id: string;
  /** For example `ocf:heartbeat:IPaddr2`. */
  agent: string;
  /** `Started`, `Stopped`, `Starting`, `Stopping`, ... */
  role: string;
  /** The role requested by a command or the policy. Null means started. */
  targetRole: string | null;
  active: boolean;
  failed: boolean;
  blocked: boolean;
  /** Operation in progress, for example `Starting`; null if none. */
  pending: string | null;
  /** The nodes where the resource is running. */
  nodes: string[];
  /** Set if the resource runs on both nodes. Its other fields then summarize the running instances. */
  clone?: { id: string; isPromotable: boolean; hasTwoPrimaries?: true; instances: CrmMonResource[] };
}

export interface CrmMonFailure {
  node: string;
  resource: string;
  /** `start`, `stop`, `monitor`, ... */
  task: string;
  /** For example `not running`. */
  result: string;
  /** The resource agent's exit reason, or an empty string. */
  reason: string;
  /** The last lines of the program's log. Only the node where it failed adds them. */
  log?: string[];
  at: number | null;
}

export interface CrmMonOperation {
  node: string;
  resource: string;
  task: string;
  /** Absent for one-time operations. */
  isRecurring?: true;
  /** OCF code; 0 = done or running, 7 = not running. */
  rc: number;
  /** Time of the last run or, for a recurring operation, of the last change in its result. */
  at: number | null;
  execMs: number | null;
}

export interface CrmMonFenceEvent {
  target: string;
  action: string;
  /** `success`, `failed`, `pending`. */
  status: string;
  completed: string;
  /** The node that performed the fencing, or null if no node could. */
  delegate: string | null;
  /** The reason for a failure, or an empty string. */
  reason: string;
  at: number | null;
}
