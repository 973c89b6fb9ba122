/**
 * The state machine's inputs (events) and outputs (effects).
 *
 * The caller must follow these rules:
 * - `now` is in milliseconds on a monotonic clock: `performance.timeOrigin + performance.now()`.
 * - Run kernel effects (install, remove, renewLease) one at a time, in order. Answer each `install` and `remove` with one
 *   `installed` event that carries its generation. Messages need not wait for the kernel, since they only report confirmed state.
 * - Set the kernel lease's timeout to `leaseUntil - now` at the moment the command is sent, or set no lease if that is not
 *   positive. It must never be longer, because peers take over once it should have expired.
 */

import type { HostVerb, RuleVerb } from "../commands.ts";
import type { Link } from "../data-plane-backend.ts";
import {
  type DataPlane,
  type HeartbeatSignal,
  type RuleHealth,
  type RuleView,
  type WlbsPolicy,
} from "../types.ts";
import type { ConnectionPage, SharedRecord, WlbsMessage } from "./messages.ts";
import type { Voters } from "./votes.ts";
import type { WorkerReport } from "./workers.ts";

/** A command's target (`vip:port`, `all:port` or `all`), which selects the whole rule that contains the port. Null matches any. */
export interface RuleTarget {
  vip: string | null;
  port: number | null;
  /** Set by `worker:NAME`, which selects that worker and no port rule. `all` selects the workers too. */
  worker?: string;
}

/** The names of the WMI status codes (see docs/reference/wlbs.md). `bad-params` means no usable policy, or a malformed target. */
export type WlbsCode =
  "ok" | "already" | "drain-stop" | "bad-params" | "not-found" | "stopped" | "draining" | "suspended";

/** The state that persists across agent restarts: the admin's desired state, the voters, and the shared records. */
export interface DesiredState {
  run: "started" | "stopped" | "draining" | "suspended";
  /** Rules that are not enabled, by name. */
  rules: Record<string, "disabled" | "draining">;
  /** Partition policy `majority`: the last voter lists. Absent if there are none. */
  voters?: readonly Voters[];
  /** Absent if there are none. */
  records?: readonly SharedRecord[];
}

/** A message and the time it was read from the network, which is before the event if it was buffered (see `machine/idle-tracker.ts`). */
export interface ReceivedMessage {
  message: WlbsMessage;
  heardAt: number;
}

/** A host whose heartbeats reach this host's NIC, but not its agent. */
export interface UnheardHost {
  /** Its dedicated IP. */
  address: string;
  word: HeartbeatSignal | null;
}

/** A host whose multicast heartbeats do not arrive, so that this host has to request copies. */
export interface BlockedHost {
  /** Its dedicated IP. */
  address: string;
  /** The heartbeats reach this host's NIC, so its own firewall drops them rather than the network. */
  isAtCard: boolean;
}

/** The open connections of one port rule on this host. */
export interface RuleConnections {
  name: string;
  open: number;
  /** Sorted in ascending order, without duplicates. */
  buckets: number[];
  /** For rules that keep sessions: the connections in buckets that this host does not own, each with a unique ID. */
  moved?: { client: string; bucket: number; id: string }[];
}

export type Reception = "good" | "silent" | "lossy";

export type WlbsEvent =
  /**
   * `resume` is the state from before a restart, or null to use the policy's initial state. `isReturning` means that the restart
   * followed a failure or a reboot. Both apply only to the first policy.
   */
  | {
      kind: "policy";
      now: number;
      policy: WlbsPolicy;
      node: string;
      resume: DesiredState | null;
      isReturning?: boolean;
    }
  /** With `isQuiet`, the host stops answering ARP for the virtual IPs until it is stopped. Without, it answers and announces them. */
  | { kind: "announce"; now: number; isQuiet: boolean }
  /** Authenticated messages in arrival order. They are handled one at a time, as if each were a separate event. */
  | { kind: "messages"; now: number; messages: readonly ReceivedMessage[] }
  /** For drainstop, `deadlineMs` is the time until the remaining connections are dropped. Null waits for the last one. */
  | { kind: "command"; now: number; verb: HostVerb; deadlineMs: number | null; id: string }
  | { kind: "ruleCommand"; now: number; verb: RuleVerb; target: RuleTarget; id: string }
  /** The controller sent this command to all hosts at `at`, in epoch ms. For workers, it also applies to the hosts that missed it. */
  | { kind: "commandForAll"; now: number; verb: RuleVerb; target: RuleTarget; at: number }
  /** The hosts that have missed a release, as the controller knew them at `at`, in epoch ms. */
  | { kind: "behind"; now: number; hostIds: readonly number[]; at: number }
  /** The result of `install` or `remove`. `error` is null on success. */
  | { kind: "installed"; now: number; generation: number; error: string | null }
  /**
   * The connections to this host's VIPs, including half-open ones: the total, and the count and buckets for each rule. See
   * `classifyConnections`.
   */
  | {
      kind: "connections";
      now: number;
      open: number;
      rules: RuleConnections[];
      /** The keys of those outside its own buckets. Absent if there are too many. */
      kept?: number[];
    }
  /** The pages of this host's list of connections that have changed. */
  | { kind: "listed"; now: number; pages: readonly ConnectionPage[] }
  /** The connections could not be counted, so the last count is no longer valid. */
  | { kind: "countFailed"; now: number }
  /** A probe's state has changed. `text` is its last result, and `unasked` is why it currently cannot run. */
  | {
      kind: "health";
      now: number;
      rule: string;
      health: RuleHealth;
      text: string | null;
      unasked?: string | null;
      /** See `RuleView.isProbeOnTrial`. */
      isOnTrial?: boolean;
      isOverdue?: true;
      failure?: RuleView["failure"];
    }
  /** An admin has repaired or restarted a server, so its earlier failures no longer count. */
  | { kind: "repaired"; now: number }
  /** The sticky clients that the kernel remembers, by rule. Sent every second, and in response to `readSticky`. */
  | { kind: "sticky"; now: number; rules: { name: string; clients: string[] }[] }
  | ({ kind: "link"; now: number } & Link)
  /** `silent`: the cluster interface has received nothing since the boot. `lossy`: see `hasBadLink`. */
  | { kind: "reception"; now: number; reception: Reception }
  /** The data plane's observations of the segment. See `Observation`. */
  | { kind: "seen"; now: number; probesHeardFrom: string[] | null; claims: { vip: string; mac: string }[] }
  /** The heartbeats rejected since the agent started, by reason. `last` has the latest source for each reason. */
  | { kind: "rejected"; now: number; counts: Record<string, number>; last: Record<string, string> }
  | { kind: "blocked"; now: number; from: BlockedHost[] }
  /** The hosts whose heartbeats reach only the NIC. Sent while no peer is heard, and empty once that is over. */
  | { kind: "unheard"; now: number; from: UnheardHost[] }
  /** The kernel with this dedicated IP has answered a roll call. */
  | { kind: "present"; now: number; address: string }
  /** Sent several times a second on a host with workers. The answer is `workerAssignments`. */
  | ({ kind: "workers"; now: number } & WorkerReport)
  | { kind: "wake"; now: number };

/** Work for the agent's main thread. `testLink` comes from a peer that has measured a loss. */
export type WlbsRequest =
  Extract<WlbsEffect, { kind: "countNow" | "probeNow" | "promptClients" }> | { kind: "testLink" };

export type WlbsEffect =
  /** `plane.leaseMs` is `leaseUntil` minus the event's `now`. Recompute it when the command actually runs. */
  | { kind: "install"; plane: DataPlane; leaseUntil: number }
  /** Remove the plane and the VIPs, dropping all connections (`wlbs stop`). */
  | { kind: "remove"; generation: number }
  | { kind: "renewLease"; leaseUntil: number }
  | { kind: "send"; message: WlbsMessage }
  /** Send this unauthenticated signal alongside the heartbeat. */
  | { kind: "say"; word: HeartbeatSignal }
  /** Ask the kernel with this dedicated IP whether it still has its data plane (`present`). */
  | { kind: "rollCall"; address: string }
  /** Report the sticky clients (`sticky`) immediately, because other hosts are waiting for them. */
  | { kind: "readSticky" }
  /** Count the connections (`connections`) immediately, because a handover is waiting for them. */
  | { kind: "countNow" }
  /** Run these rules' probes immediately, and report their first result as their state (`health`). */
  | { kind: "probeNow"; rules: string[] }
  /** Make the clients of a lost host's connections send a packet, if this host has their buckets. See `ConnectionPage` for the pages. */
  | { kind: "promptClients"; pages: Uint8Array[] }
  /** Persist this state across restarts. */
  | { kind: "remember"; wanted: DesiredState }
  | { kind: "commandDone"; id: string; code: WlbsCode; message: string }
  | { kind: "log"; level: "info" | "warn" | "error"; message: string };
