/**
 * Schemas for the live state of a pair, in MSCS terms, and for its agents' reports. Unknown fields from newer
 * agents are dropped, and missing fields mean "unknown".
 */

import * as z from "zod";
import { address, count, longValue, name, programOutput, rows, sentence } from "../../fleet/schema-parts.ts";
import { pairOperationSchema } from "../commands/command.ts";
import { failover } from "../history/failovers.ts";
import { readiness } from "../readiness/facts.ts";

const resourceState = z.enum(["online", "offline", "failed", "pending", "unknown"]);

export const followingStates = ["copying", "streaming", "interrupted"] as const;

export const replicationStates = [
  "synchronous",
  "asynchronous",
  "catching-up",
  "copying",
  "disconnected",
] as const;

export const witnessStates = ["ready", "waiting", "silent"] as const;

/** One node's instance of a resource that runs on both. */
const instanceView = z.object({
  node: name,
  state: resourceState,
  /** Absent if it is not running. Each instance of a resource without a primary is a `copy`. */
  role: z.enum(["primary", "replica", "copy"]).exactOptional(),
  /** It could become the primary now, without losing data. Absent for a primary and for a copy. */
  canBePromoted: z.boolean().exactOptional(),
  /** This and the following fields are present only if the resource agent reports them. */
  replication: z.enum(replicationStates).exactOptional(),
  /** Present while the node follows an outside source instead of its peer. */
  following: z.enum(followingStates).exactOptional(),
  /** Whether it could win the witness's term. Only if it doesn't wait for fencing. */
  witness: z.enum(witnessStates).exactOptional(),
  /** How far the replica is behind its primary. */
  lagBytes: count.exactOptional(),
  lagS: count.exactOptional(),
  /** The step that an admin must take before it can continue, and why. */
  needs: sentence.exactOptional(),
  /** The command that `needs` or `outage` recommends. */
  advice: name.exactOptional(),
  /** Why a takeover cannot be relied on, although the instance is running. */
  risk: sentence.exactOptional(),
  /** The fix for `risk`. Like the other fixes, it is absent if the resource agent has put it into the cause. */
  riskFix: sentence.exactOptional(),
  /** Why it could not start again. */
  startError: sentence.exactOptional(),
  startErrorFix: sentence.exactOptional(),
  /** Why a running primary does not serve its clients. */
  outage: sentence.exactOptional(),
  outageFix: sentence.exactOptional(),
  /** It admits no clients, because it sorts text differently from its indexes. */
  isClosed: z.boolean().exactOptional(),
  /** The data that a forced promotion would lose. Only while there is no primary. */
  loss: sentence.exactOptional(),
  /** A warning that doesn't affect its service. */
  note: sentence.exactOptional(),
});
export type InstanceView = z.infer<typeof instanceView>;

/**
 * A node's own observation of a running resource, in addition to Pacemaker's checks.
 * - `outage`, `impairment`: its resource agent says that all or some clients fail. It can give a `fix`.
 * - `unaccepted`: its server accepts no connections. `unwatched`: the agent cannot check that.
 * - `passing`, `failing`: the verdict of its probes. `unable`: one cannot run.
 * - `starting`: they have not passed since its start. `on-trial`: they have not passed since they were changed.
 * - `unproven`: the check of a replicated primary has not logged in lately.
 */
const observation = z.object({
  node: name,
  kind: z.enum([
    "outage",
    "impairment",
    "unaccepted",
    "unwatched",
    "passing",
    "failing",
    "unable",
    "starting",
    "on-trial",
    "unproven",
  ]),
  text: programOutput,
  fix: programOutput.exactOptional(),
});
export type ServerObservation = z.infer<typeof observation>;

const resourceView = z.object({
  name,
  /** Resource agent, for example `ocf:heartbeat:IPaddr2`. */
  type: name,
  /** Of a replicated resource: that of its primary. Of one that runs on both nodes: that on the group's owner. */
  state: resourceState,
  owner: name.nullable(),
  /** Absent, like `instances`, for a resource that runs on one node. */
  runs: z.enum(["both", "replicated"]).exactOptional(),
  /** One for each node. */
  instances: rows(instanceView).exactOptional(),
  /** Total across all nodes. */
  failCount: count,
  /**
   * Uncleared failures by node. `hard` marks a permanent error, either on that node or, for a configuration
   * error, `everywhere`. Absent if the agent reports only the total.
   */
  failedOn: rows(
    z.object({
      node: name,
      count,
      hard: z.enum(["here", "everywhere"]).nullable(),
      /** The last failure on that node was a failed start. */
      isAtStart: z.boolean().exactOptional(),
    }),
  ).exactOptional(),
  /** The nodes whose agents keep retrying the start. */
  retriedOn: rows(name).exactOptional(),
  /** The resource is offline because of a command rather than a failure. */
  isOrderedOffline: z.boolean().default(false),
  /** The last failure that Pacemaker recorded, in one sentence, or null if there is none. */
  lastFailure: programOutput.nullable().default(null),
  /**
   * The last lines of the program's own log at `lastFailure`, oldest first. Only the node where it failed
   * reports them. Absent if there is no log.
   */
  failureLog: rows(programOutput).exactOptional(),
  /**
   * Set while a new resource is on trial, which keeps its failures from affecting the group. `failed`: it has
   * failed and is not running.
   */
  trial: z.enum(["running", "failed"]).exactOptional(),
  /**
   * The resource has not yet run healthily, but its group cannot run without it. It follows its restart policy,
   * and a failed stop fences no node.
   */
  isUnproven: z.boolean().exactOptional(),
  /** A warning from the health check of a running resource, such as a database with no free connections. */
  warning: sentence.exactOptional(),
  /** Absent if there are none. */
  observations: rows(observation).exactOptional(),
  /** The processes that delayed its last stop, and how they were handled. */
  stopNote: z.object({ node: name, text: sentence }).exactOptional(),
});
export type ResourceView = z.infer<typeof resourceView>;
export type ResourceState = ResourceView["state"];

const groupView = z.object({
  name,
  state: z.enum(["online", "offline", "failed", "partial", "pending", "unknown"]),
  /** The node of its primary, if it has one. Null if it is offline, or all its resources run on both nodes. */
  owner: name.nullable(),
  /**
   * When the owner began bringing the group online, according to Pacemaker (one-second resolution). Null if
   * unknown or if there is no owner.
   */
  since: count.nullable().default(null),
  isOrderedOffline: z.boolean().default(false),
  /**
   * The number of failovers within the policy's period, and whether the limit is keeping the group offline.
   * Null if the agent does not know.
   */
  failovers: z.object({ count, isHalted: z.boolean() }).nullable().default(null),
  /** A running restart or move has pinned the group to a node. */
  isPinned: z.boolean().exactOptional(),
  /**
   * Constraints that ban the group or one of its resources from a node. Absent if there are none or the agent
   * does not report them.
   */
  bans: rows(z.object({ id: longValue, node: name })).exactOptional(),
  /** Whether each node reaches one of the group's gateways; null before its first check. Absent without gateways. */
  gateways: rows(z.object({ node: name, isReachable: z.boolean().nullable() })).exactOptional(),
  resources: rows(resourceView),
});
export type GroupView = z.infer<typeof groupView>;
export type GroupState = GroupView["state"];

const nodeView = z.object({
  name,
  /** The MSCS node states plus `unclean`, which means that Pacemaker does not know the node's state. */
  state: z.enum(["up", "down", "paused", "joining", "unclean", "unknown"]),
  /**
   * `keep`: the node keeps its groups but accepts no new ones. `drain`: its groups are moved off. Null if not
   * paused.
   */
  pause: z.enum(["keep", "drain"]).nullable().default(null),
  /** Pacemaker is shutting down on the node, for example for a reboot, and moves its groups off first. */
  isShuttingDown: z.boolean().exactOptional(),
  /** Why the node's latest attempt to hold new connections did not work. */
  holdError: sentence.exactOptional(),
});
export type NodeView = z.infer<typeof nodeView>;
export type NodeState = NodeView["state"];

const interfaceView = z.object({
  node: name,
  address,
  state: z.enum(["up", "unreachable", "failed", "unavailable", "unknown"]),
});
export type InterfaceState = z.infer<typeof interfaceView>["state"];

const networkView = z.object({
  name,
  role: z.enum(["internal", "client", "both"]),
  /** `partitioned`: at least one interface is up, but the nodes cannot reach each other on this network. */
  state: z.enum(["up", "partitioned", "down", "unavailable", "unknown"]),
  interfaces: rows(interfaceView),
});
export type NetworkView = z.infer<typeof networkView>;
export type NetworkState = NetworkView["state"];

const witnessView = z.object({
  /** Null if unknown. */
  votes: z.boolean().nullable(),
  /** The connection is encrypted and mutually authenticated. Null if unknown. */
  isTls: z.boolean().nullable(),
  /** Why the witness is not voting. Null if it is voting or the reason is unknown. */
  why: sentence.nullable().default(null),
  /** Set to the node that is still connected when the other node has lost its connection to the witness. */
  onlyFor: name.exactOptional(),
});
export type WitnessView = z.infer<typeof witnessView>;

const clusterView = z.object({
  cluster: name,
  /** Why Pacemaker is not responding, or null if it is. While this is set, all states are unknown. */
  engineBlind: sentence.nullable(),
  hasQuorum: z.boolean(),
  /** The node has quorum only because an admin confirmed that the other one is off. */
  isQuorumForced: z.boolean().exactOptional(),
  witnessVotes: z.boolean().nullable(),
  witness: witnessView.default({ votes: null, isTls: null, why: null }),
  fencingEnabled: z.boolean(),
  /**
   * `working` is true if the recurring check passes, false if the last check or action failed, and null if
   * there is no result.
   */
  fencing: rows(
    z.object({ device: name, working: z.boolean().nullable(), why: sentence.nullable() }),
  ).default([]),
  /** Pacemaker is in maintenance mode and neither monitors nor moves resources. */
  isMaintenance: z.boolean().default(false),
  dc: name.nullable(),
  nodes: rows(nodeView),
  networks: rows(networkView).default([]),
  groups: rows(groupView),
  fenceHistory: rows(
    z.object({
      target: name,
      action: z.string().max(64),
      status: z.string().max(256),
      completed: z.string().max(128),
    }),
  ),
  /** CIB epoch `admin_epoch.epoch.num_updates`, for optimistic locking. */
  cibEpoch: z.string().max(64).nullable(),
  /**
   * Floating addresses of all the pair's resources, including those not configured by Bulkhead. Absent if
   * unknown.
   */
  floating: rows(address).exactOptional(),
});
export type ClusterView = z.infer<typeof clusterView>;

/** The status report of an agent on a node of a pair. */
export const mscsStatus = z.object({
  cluster: name,
  node: name,
  view: clusterView,
  /**
   * When the view was last confirmed, either by a poll or by the absence of change events. Absent if the
   * agent does not report it.
   */
  seenAt: count.exactOptional(),
  /** The expected Pacemaker and Corosync daemons, and whether each is running. */
  daemons: rows(z.object({ name, running: z.boolean() })),
  lastError: sentence.nullable(),
  /** This node's ability to start the groups and fence its peer. Absent if the agent does not check it. */
  readiness: readiness.exactOptional(),
  /** Why the latest readiness check failed. `readiness` then holds an earlier result. */
  readinessError: sentence.exactOptional(),
  /** Differences between the policy and the CIB, one sentence each. */
  drift: rows(longValue).default([]),
  /** Why Corosync is not using the policy's heartbeat networks yet. Absent if it is. */
  pendingLinks: sentence.exactOptional(),
  /** Running and recently finished operations, newest first, at most 16. */
  acts: z.array(pairOperationSchema).max(16).default([]),
  /** Failovers that this node saw, newest first, at most 32. The controller stores them permanently. */
  failovers: z.array(failover).max(32).default([]),
});
export type MscsStatus = z.infer<typeof mscsStatus>;

/** An agent's report on a cluster on its node that Bulkhead did not set up. */
export const foreignPair = z.object({
  /** `cluster_name` of corosync.conf. */
  cluster: name,
  nodes: rows(z.object({ name, nodeId: count, addresses: rows(address) })),
  /** Address of the qnetd host, or null if there is none. */
  witness: name.nullable(),
  view: clusterView,
});
export type ForeignPair = z.infer<typeof foreignPair>;
