/**
 * The live state of the fleet, as returned by `fleet.snapshot` and in every message of the `fleet.live` subscription. Times are epoch
 * milliseconds.
 */
import type { MachineRole, NodePlatform, Refusal, ValuesOf } from "@bulkhead/core/fleet";
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import type {
  ClusterView,
  FailoverRecord,
  Loss,
  MscsGroup,
  MscsNetwork,
  MscsPolicy,
  MscsStatus,
  PairOperation,
  Protection,
} from "@bulkhead/core/mscs";
import type { Problem } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import type {
  ConvergenceRecord,
  clusterFields,
  HostProblem,
  hostFields,
  KeepalivedRole,
  ModeRequirement,
  PortRule,
  Vip,
  WlbsStatus,
  WorkerPolicy,
} from "@bulkhead/core/wlbs";

type NodeRole = "wlbs" | "mscs" | "witness";

export interface NodeSnapshot {
  name: string;
  /** The node's role in the fleet file; null if no cluster uses it. */
  role: NodeRole | null;
  cluster: string | null;
  machineId: string;
  online: boolean;
  lastSeenAt: number | null;
  enrolledAt: number;
  agentVersion: string;
  addresses: { interface: string; address: string; prefixLength: number }[];
  generation: { desired: number; applied: number };
  lastRefusal: Refusal | null;
  /** The role that the machine was last prepared for; absent if it was enrolled without one. */
  preparedAs?: MachineRole;
  /** Present if installed updates are waiting for a reboot. `nodes.get` has the reason. */
  needsReboot?: true;
  /** Present if the machine has said that its agent was removed. */
  isUninstalled?: true;
  /** Absent if the agent does not report it. */
  platform?: NodePlatform;
  /** Present if the node runs a policy that this controller did not issue or has no record of. */
  stray?: StrayPolicy;
  /** Present if another machine uses the same identity. Also listed in `violations`. */
  clone?: Refusal;
  /** The maintenance window that covers this node, if any. */
  plannedWork?: MaintenanceWindow;
  /** Whether the agent has stored the addresses in `FleetSnapshot.controllers`; absent if there are none. */
  newController?: NewController;
  /** Present if the agent's release differs from the controller's. */
  agent?: AgentUpdateStatus;
}

/**
 * `outdated`: no update was requested. `manual`: the agent cannot update itself; run the install command again. `away`: it will be updated
 * when it connects. `waiting`: other nodes go first. `held`: updating it would stop the last serving node. `failed`: it still runs the old release.
 */
export interface AgentUpdateStatus {
  state: "outdated" | "manual" | "away" | "waiting" | "held" | "updating" | "failed";
  /** One or two sentences. */
  text: string;
  /** ID of the deployment that has to finish on the node's cluster first. */
  queuedBehind?: string;
}

/** A policy that the controller does not know. Compare it with `generation.desired` and the applied fleet file. */
export interface StrayPolicy {
  generation: number;
  /** When the policy was issued; null if the agent is too old to report it. */
  issuedAt: number | null;
  /** The differences from the applied plan, one per line; null if unknown. */
  differences: string[] | null;
}

/**
 * `reached`: the agent has connected to the controller at the new address. `known`: it has stored the address but not connected there.
 * `waiting`: it is offline or has not responded yet. `outdated` no longer occurs. `failed`: it could not store the address.
 */
export interface NewController {
  state: "reached" | "known" | "waiting" | "outdated" | "failed";
  /** A short explanation, including the fix if one is needed. */
  text: string;
}

/**
 * A host's report without the parts that are listed once per cluster: the tables (`wlbs.tables`) and the history. `members` is this host's
 * row of the heartbeat matrix.
 */
type WlbsHostStatus = Omit<WlbsStatus, "tables" | "history">;

export interface WlbsHostSnapshot extends ValuesOf<typeof hostFields> {
  node: string;
  hostId: number;
  dedicatedIp: string;
  interface: string;
  online: boolean;
  /** The last report, which may be stale; see `statusAt`. */
  status: WlbsHostStatus | null;
  statusAt: number | null;
  /** True if the report is at most 4 s old, and so counts as the host's current state. */
  isFresh: boolean;
  /** The last version that a release installed on the host. */
  version?: string;
  /** A later version whose installation is running, has failed or was interrupted. */
  unfinishedVersion?: string;
  plannedWork?: MaintenanceWindow;
  /** Averaged over the last 5 s; null until there are two reports. */
  rates: { acceptedPacketsPerS: number; acceptedBytesPerS: number } | null;
}

export interface WlbsRuleSnapshot extends PortRule {
  /** An index into the tables of `wlbs.tables`; null if the rule is disabled or no host has reported a table. */
  table: number | null;
  /** Buckets per host in the newest epoch; host ID 0 means unowned. Empty if there is no table. */
  distribution: { hostId: number; buckets: number }[];
}

/** One cell of the heartbeat matrix: what `listener` receives from `speaker`. Both are host IDs. */
export interface HeartbeatCell {
  listener: number;
  speaker: number;
  /**
   * `unheard`: the speaker is running and reporting, but the listener receives no heartbeats from it. `unknown`: either host is stopped or
   * not reporting.
   */
  verdict: "heard" | "unheard" | "unknown";
  lastHeardMsAgo: number | null;
  /** Measured over the last 100 heartbeats; null if none arrived. */
  lostPercent: number | null;
  jitterMs: number | null;
  /** Whether the speaker's frames to the cluster MAC reach the listener; null if unknown. */
  probeHeard: boolean | null;
}

/** A finding reported by one or more hosts, or detected by the controller. Each one is also in `FleetSnapshot.problems`. */
export interface ClusterFinding extends HostProblem {
  /** The hosts that report the finding or are named in it. */
  hosts: string[];
  /** Present if a maintenance window covers the finding. */
  isPlanned?: true;
}

/** One convergence, merged from all hosts that saw it. Times come from the coordinator's clock if its report is available. */
export interface ClusterConvergence extends ConvergenceRecord {
  /** The hosts whose history includes this convergence. */
  seenBy: string[];
}

/**
 * A rotation of the heartbeat key. All hosts accept the new key (`add`), then sign with it (`sign`), then discard the old one (`drop`).
 * Each step waits until every host has confirmed the previous one.
 */
export interface KeyRotation {
  /** The ID of the new key. */
  keyId: number;
  step: "add" | "sign" | "drop" | "done";
  startedAt: number;
  /** When the current step began; for `done`, when the last host confirmed. */
  stepSince: number;
  by: string;
  /** The hosts that have not confirmed the current step. */
  waitingFor: string[];
  /** Why the rotation is stalled, and the fix; null while it is progressing. */
  why: string | null;
  /** Present while the step waits for another job on the cluster. The rotation then continues automatically. */
  queue?: string;
}

export interface WlbsSnapshot extends ValuesOf<typeof clusterFields> {
  name: string;
  /** Present if a maintenance window covers all of the cluster's alerts. */
  plannedWork?: MaintenanceWindow;
  /** The version of its last successful release. */
  version?: string;
  /** The first is the primary virtual IP. */
  vips: Vip[];
  /** Null in direct mode. */
  clusterMac: string | null;
  /** What the cluster mode requires of switches and routers. */
  needs: ModeRequirement[];
  heartbeat: { periodMs: number; tolerance: number; group: string; port: number };
  /** The seed of the bucket hash, needed to compute which host serves a client. */
  hashSeed: number;
  rules: WlbsRuleSnapshot[];
  /** Absent if there are none. */
  workers?: WorkerPolicy[];
  /** The combined state of the hosts. */
  state: "converged" | "converging" | "draining" | "suspended" | "stopped" | "unknown" | "split";
  /** Which hosts are not serving, why, and for how long; null if all are up. */
  why: string | null;
  hosts: WlbsHostSnapshot[];
  epoch: string | null;
  /** Changes whenever the bucket tables do; query `wlbs.tables` again then. Null if no host has reported any. */
  tablesKey: string | null;
  /** One cell for each ordered pair of different hosts. */
  heartbeats: HeartbeatCell[];
  /** Worst first. */
  findings: ClusterFinding[];
  /** Newest first, at most 32. */
  history: ClusterConvergence[];
  /** The current or most recent key rotation; null if there has been none. */
  keyRotation: KeyRotation | null;
  /** The enrolled machines with a keepalived for its virtual IPs. Absent if there are none. */
  keepalived?: KeepalivedNode[];
}

export interface KeepalivedNode {
  node: string;
  role: KeepalivedRole;
  /** A switch is in progress there. */
  isSwitching: boolean;
}

/** The response of `wlbs.tables`: the newest epoch's bucket owners, run-length encoded (see `parseTable` in core/wlbs). */
export interface WlbsTables {
  key: string | null;
  epoch: string | null;
  tables: string[];
}

/** A problem of a pair in the format of versions 0.1 and 0.2. Derived from `FleetSnapshot.problems`, which new code should use. */
export interface PairCause {
  /**
   * `unseen`: there is no current view. `silence`: a node is not reporting. `blind`: Pacemaker is not responding. `order`: the result of a
   * command, or a transition. `unverified`: evidence of protection is missing. The other codes name the affected part.
   */
  code:
    | "unseen"
    | "silence"
    | "blind"
    | "quorum"
    | "node"
    | "group"
    | "order"
    | "maintenance"
    | "protection"
    | "unverified"
    | "network"
    | "clock"
    | "drift";
  /** `note`: intended, temporary, or covered by a maintenance window. */
  severity: "error" | "warn" | "note";
  /** The affected part; null for the pair as a whole. */
  about: { kind: "node" | "group" | "network"; name: string } | null;
  /** One or more complete sentences. */
  text: string;
  /** The fix; null if the text includes it or there is nothing to do. */
  cure: string | null;
  /** When the problem began, or when this controller first saw it. */
  since?: number;
}

export interface MscsSnapshot {
  name: string;
  /** Present if a maintenance window covers all of the pair's alerts. */
  plannedWork?: MaintenanceWindow;
  /** `made` (the default): Bulkhead set up Pacemaker. `adopted`: it took over an existing setup. */
  engine?: MscsPolicy["engine"];
  /** The Corosync token timeout in the policy. */
  tokenMs?: number;
  /**
   * The first fence agent (or `watchdog`) and the nodes that it covers; null if the policy has no fencing. `summary` lists
   * everything that is tried, in order.
   */
  fencing?: { agent: string; nodes: string[]; summary?: string } | null;
  nodes: {
    name: string;
    address: string;
    /** The address on the second heartbeat link; null if there is only one link. */
    secondAddress?: string | null;
    online: boolean;
    /** When this node last reported; null if it never has. */
    statusAt?: number | null;
    /** The cluster daemons that should be running on the node, as it reported them. */
    daemons?: MscsStatus["daemons"];
    /** The agent's last error, if any. */
    lastError?: string | null;
    plannedWork?: MaintenanceWindow;
  }[];
  /** Null if the pair has no witness, which leaves it unprotected. */
  witness: { node: string; address: string; online: boolean } | null;
  networks: MscsNetwork[];
  groups: MscsGroup[];
  view: ClusterView | null;
  viewAt: number | null;
  viewFrom: string | null;
  /** Whether the pair would survive the loss of a node and, if not, why. */
  protection: Protection;
  /** What a takeover would lose. Absent if nothing. */
  losses?: Loss[];
  /** Manual changes to Pacemaker's configuration since the policy was applied, one sentence each. */
  drift: string[];
  /** Running and recently finished operations of both nodes, newest first. */
  acts: (PairOperation & {
    node: string;
    /** Present if the text names machines of other clusters. A limited role gets this text instead. */
    withoutNames?: Pick<PairOperation, "message" | "steps">;
  })[];
  /** The most recent failovers, newest first, at most 32. `mscs.history` returns all of them. */
  failovers: FailoverRecord[];
  /** The pair's problems, worst first. Without a current view, only the missing reports are listed. */
  causes: PairCause[];
  /** The texts of `causes`, joined; null if there are none. */
  why: string | null;
}

/**
 * One message of `fleet.changes`: either the whole snapshot, or a `Change` relative to the previous message. Both are JSON strings,
 * serialized once for all subscribers. Current report times are sent as 0; `restoreRecentTimes` restores them.
 */
export type FleetUpdate = { at: number; picture: string } | { at: number; change: string };

export interface FleetSnapshot {
  at: number;
  fleetName: string;
  /** The controller addresses announced to agents, in order of preference; absent if none were announced. */
  controllers?: string[];
  /** What clients connect to: every port rule and group. See docs/reference/services.md. */
  services: Service[];
  nodes: NodeSnapshot[];
  wlbs: WlbsSnapshot[];
  /** Only in a brief snapshot, instead of `wlbs`: the clusters that have had a release. Absent if there are none. */
  versions?: ClusterVersions[];
  mscs: MscsSnapshot[];
  /** The active maintenance windows; absent if there are none. */
  plannedWork?: readonly MaintenanceWindow[];
  /** Everything that is wrong now, oldest first. See docs/reference/problems.md. */
  problems: Problem[];
  /** Current breaches of the wall, duplicate machines, and WLBS findings that are errors (as rule `W-KIND`). All are also in `problems`. */
  violations: (Refusal & {
    /** When this controller first saw the violation. */
    since?: number;
  })[];
}

export interface ClusterVersions extends Pick<WlbsSnapshot, "name" | "version"> {
  hosts: Pick<WlbsHostSnapshot, "node" | "version" | "unfinishedVersion">[];
}
