/**
 * What is seen of a pair, in MSCS words, and what its agents report. Tolerant: unknown fields are dropped (a newer agent may say more), and
 * what an agent does not say stands for "not known".
 */
import * as z from "zod";
import { address, count, name, rows, sentence } from "../../fleet/schema-parts.ts";
import { failover } from "../history/failovers.ts";
import { mscsAct } from "../orders/order.ts";
import { readiness } from "../readiness/facts.ts";

const resourceView = z.object({
  name,
  /** Resource agent, for example `ocf:heartbeat:IPaddr2`. */
  type: name,
  state: z.enum(["online", "offline", "failed", "pending", "unknown"]),
  owner: name.nullable(),
  /** On all nodes together. */
  failCount: count,
  /**
   * Nodes on which failures of it count. `hard`: the agent said that trying again cannot help, on that node or, where it was about
   * the configuration, on any (`everywhere`). Absent = the agent tells the sum alone.
   */
  failedOn: rows(
    z.object({
      node: name,
      count,
      hard: z.enum(["here", "everywhere"]).nullable(),
      /** The last failure there was that of a start. */
      isAtStart: z.boolean().exactOptional(),
    }),
  ).exactOptional(),
  /** Nodes whose agents keep retrying its start. Absent = none. */
  retriedOn: rows(name).exactOptional(),
  /** Offline because somebody ordered it, not because it failed. */
  isOrderedOffline: z.boolean().default(false),
  /** The last failure that the engine remembers, in one sentence; null = none. */
  lastFailure: sentence.nullable().default(null),
  /** It works, but its check has something to say, in one sentence: a database without a free connection. Absent = nothing. */
  warning: sentence.exactOptional(),
  /** The processes that delayed its last stop, and how they were handled. Absent = none. */
  stopNote: z.object({ node: name, text: sentence }).exactOptional(),
});
export type ResourceView = z.infer<typeof resourceView>;
export type ResourceState = ResourceView["state"];

const groupView = z.object({
  name,
  state: z.enum(["online", "offline", "failed", "partial", "pending", "unknown"]),
  owner: name.nullable(),
  /** When its owner began to bring it online, by the engine's record (resolution: a second). Null = not known, or no owner. */
  since: count.nullable().default(null),
  isOrderedOffline: z.boolean().default(false),
  /** Failovers within the period of the policy, and whether their limit holds the group offline. Null = the agent cannot tell. */
  failovers: z.object({ count, isHalted: z.boolean() }).nullable().default(null),
  /** An order that is under way holds or draws it to a node: a restart, a move. */
  isPinned: z.boolean().exactOptional(),
  /** Constraints that keep it, or one of its resources, off a node. Absent = none, or the agent does not report them. */
  bans: rows(z.object({ id: sentence, node: name })).exactOptional(),
  resources: rows(resourceView),
});
export type GroupView = z.infer<typeof groupView>;
export type GroupState = GroupView["state"];

const nodeView = z.object({
  name,
  /** Node states plus `unclean`: Pacemaker does not know, and neither do we. */
  state: z.enum(["up", "down", "paused", "joining", "unclean", "unknown"]),
  /** Paused with `keep`: it keeps its groups and takes no new one. `drain`: its groups have moved away. Null = not paused. */
  pause: z.enum(["keep", "drain"]).nullable().default(null),
  /** Pacemaker is stopping there, as at a reboot, and hands its groups over first. */
  isShuttingDown: z.boolean().exactOptional(),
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
  /** Partitioned: some interface up, the nodes do not hear each other on it. */
  state: z.enum(["up", "partitioned", "down", "unavailable", "unknown"]),
  interfaces: rows(interfaceView),
});
export type NetworkView = z.infer<typeof networkView>;
export type NetworkState = NetworkView["state"];

const witnessView = z.object({
  /** Null = cannot be told. */
  votes: z.boolean().nullable(),
  /** The connection to it is encrypted and mutually proven; null = cannot be told. */
  isTls: z.boolean().nullable(),
  /** Why it does not vote, in one sentence; null = it votes, or nobody knows why. */
  why: sentence.nullable().default(null),
  /** The node whose vote it goes with, where the other one has lost its connection; absent = no such difference is known. */
  onlyFor: name.exactOptional(),
});
export type WitnessView = z.infer<typeof witnessView>;

const clusterView = z.object({
  cluster: name,
  /** Null when the engine answers. Otherwise why it is blind; then states are unknown. */
  engineBlind: sentence.nullable(),
  hasQuorum: z.boolean(),
  /** The node has quorum only because an admin confirmed that the other one is off. Absent = the agent cannot force quorum. */
  isQuorumForced: z.boolean().exactOptional(),
  witnessVotes: z.boolean().nullable(),
  witness: witnessView.default({ votes: null, isTls: null, why: null }),
  fencingEnabled: z.boolean(),
  /** `working`: true = its recurring check passes; false = the last check or action failed; null = no result. */
  fencing: rows(
    z.object({ device: name, working: z.boolean().nullable(), why: sentence.nullable() }),
  ).default([]),
  /** The engine watches nothing and does nothing: maintenance of the software. */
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
  /** Addresses that resources of the pair let move between the nodes, whoever configured them; absent = not known. */
  floating: rows(address).exactOptional(),
});
export type ClusterView = z.infer<typeof clusterView>;

/** What an agent of a pair reports. */
export const mscsStatus = z.object({
  cluster: name,
  node: name,
  view: clusterView,
  /** When the view was last known to be right: looked at, or no change told since. Absent = the agent does not say. */
  seenAt: count.exactOptional(),
  /** Daemons of the engine that should run and whether they do. */
  daemons: rows(z.object({ name, running: z.boolean() })),
  lastError: sentence.nullable(),
  /** This node's ability to start the groups and fence its peer. Absent = the agent does not check it. */
  readiness: readiness.exactOptional(),
  /** Why the latest check of that failed. `readiness` is then the result of an earlier one. */
  readinessError: sentence.exactOptional(),
  /** Differences between policy and CIB, a sentence each; empty = none. */
  drift: rows(sentence).default([]),
  /** Why Corosync does not yet use the heartbeat networks of the policy; absent = it does. */
  pendingLinks: sentence.exactOptional(),
  /** Commands under way and the last few that ended, newest first, at most 16. */
  acts: z.array(mscsAct).max(16).default([]),
  /** Failovers that this node saw, newest first, at most 32; the controller keeps them for good. */
  failovers: z.array(failover).max(32).default([]),
});
export type MscsStatus = z.infer<typeof mscsStatus>;

/** What an agent reports of an engine on its node that Bulkhead has not set up. */
export const foreignPair = z.object({
  /** `cluster_name` of corosync.conf. */
  cluster: name,
  nodes: rows(z.object({ name, nodeId: count, addresses: rows(address) })),
  /** Address of the qnetd host; null = none. */
  witness: name.nullable(),
  view: clusterView,
});
export type ForeignPair = z.infer<typeof foreignPair>;
