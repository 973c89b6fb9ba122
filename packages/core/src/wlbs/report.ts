/**
 * The status that a WLBS host reports: its state, members, port rules, convergences and problems. Parsing is lenient, so that a fleet
 * can be updated one node at a time: unknown fields are dropped, and missing ones get neutral defaults.
 */
import * as z from "zod";
import {
  address,
  count,
  expiringCertificate,
  hostId,
  name,
  programOutput,
  rows,
  sentence,
} from "../fleet/schema-parts.ts";
import { convergenceCauses } from "./causes.ts";

/** The host states that `query` shows. */
const hostState = z.enum(["stopped", "suspended", "converging", "converged", "draining"]);
export type HostState = z.infer<typeof hostState>;

const epoch = z.string().max(64);
const counter = count.default(0);
/** Epoch ms, possibly with a fraction. */
const time = z.number().min(0);

const member = z.object({
  hostId,
  node: name,
  state: hostState,
  lastHeardMsAgo: z.number().min(0),
  /** Whether it is a member of the reporting host's epoch. */
  isMember: z.boolean().default(true),
  /** Set during its failback delay. */
  isWaiting: z.boolean().exactOptional(),
  /** Whether it acknowledges the reporting host's heartbeats. */
  hearsMe: z.boolean().default(true),
  /** Heartbeat loss, and the mean deviation of arrivals from the period, over the last 100 heartbeats. */
  lostPercent: z.number().min(0).max(100).default(0),
  jitterMs: z.number().min(0).default(0),
  /** Whether its probe frames to the cluster MAC arrived in the last 10 s. Null if unknown (direct mode, or too early). */
  probeHeard: z.boolean().nullable().default(null),
});
export type MemberView = z.infer<typeof member>;

const rule = z.object({
  name,
  /** The port states that `queryport` shows. */
  state: z.enum(["enabled", "disabled", "draining"]),
  /** `unknown` until the first probe result, during which only a host that already served the rule has a share. `none` means no probe. */
  health: z.enum(["none", "unknown", "healthy", "failing"]),
  /** The last result of a failing probe, for example "connection refused". */
  healthText: programOutput.nullable(),
  /** The position of the first failing probe, and whether it got no response, or status 502 or 504. Absent unless a probe fails. */
  failure: z
    .object({ probe: count, isTimeout: z.boolean(), isGatewayError: z.literal(true).exactOptional() })
    .exactOptional(),
  /** The probe keeps failing and recovering, so it counts as failing until it has passed for this long. */
  holdMs: count.exactOptional(),
  /** The failing probe replaced a check that passed, and has never passed itself, so the fault may be in the probe. */
  isProbeOnTrial: z.boolean().exactOptional(),
  /** The latest attempt of a healthy probe has timed out. The host keeps its clients until `fall` attempts have failed. */
  isProbeOverdue: z.boolean().exactOptional(),
  /**
   * For a rule without a probe on its own ports, or with one on trial: whether a socket listens on one of its ports. `stalled`: one does, but its
   * server accepts no connections. `forwarded`: none does, but the host may pass the port on with DNAT. `pending`: not checked since
   * the rule changed. Absent if the agent cannot tell.
   */
  listener: z.enum(["listening", "stalled", "none", "forwarded", "pending"]).exactOptional(),
  /** Nothing listens, but the rule's ports may open on demand. `used`: a client has had an answer on one since the agent started. */
  onDemand: z.enum(["idle", "used"]).exactOptional(),
  /** The probed port has a socket on the dedicated IP, but none that the virtual IPs reach. */
  isBoundToDedicatedIp: z.boolean().exactOptional(),
  /** The certificate that an HTTPS probe gets, if it expires soon or has expired. */
  certificate: expiringCertificate.exactOptional(),
  /**
   * A failure of real clients, from the kernel's counters. `unanswered`: they try to connect, and get no reply. `misaddressed`: UDP replies
   * come from the dedicated IP. `shut-out`: since `sources` changed, the host drops packets and has had no client.
   */
  clientFailure: z.enum(["unanswered", "misaddressed", "shut-out"]).exactOptional(),
  /** How long ago a real client completed a TCP connection, at most a minute. Absent if none has. */
  servedMsAgo: count.exactOptional(),
  /** The same for each address family. Absent unless the cluster has both. */
  servedMsAgoBy: z.object({ ipv4: count, ipv6: count }).exactOptional(),
  ownedCount: count,
  drainingCount: count,
  /** TCP connections of this host that the rule covers. */
  openConnections: count,
  /** The UDP clients that a draining rule or host keeps until they are idle. Absent if there are none. */
  keptClients: count.exactOptional(),
  /** An index into `WlbsStatus.tables`. Null for a disabled rule, which has no table. */
  table: z.number().int().min(0).max(63).nullable(),
});
export type RuleView = z.infer<typeof rule>;
export type RuleState = RuleView["state"];
export type RuleHealth = RuleView["health"];

/** The checks of a rule that the host has received, but that is not in effect under this name and for these ports yet. */
const pendingRule = rule.pick({
  name: true,
  health: true,
  healthText: true,
  failure: true,
  listener: true,
  onDemand: true,
  isBoundToDedicatedIp: true,
});
export type PendingRule = z.infer<typeof pendingRule>;

/** Why a worker's unit doesn't run properly on a host. */
const workerFailure = z.object({
  /**
   * `missing`: systemd cannot load the unit. `exited`: it, or a timer's service, ended with an error. `not-started`: systemd didn't run
   * it, for example because a dependency failed. `unmanaged`: the agent cannot control it.
   */
  cause: z.enum(["missing", "exited", "not-started", "unmanaged"]),
  /** For example "jobs.service exited with status 1". */
  text: sentence,
});
export type WorkerFailure = z.infer<typeof workerFailure>;

const worker = z.object({
  name,
  unit: z.string().max(256),
  /** Set by `wlbs enable`, `drain` and `disable`. */
  state: rule.shape.state,
  /**
   * `running`: the unit is active here, or restarts after a clean exit. `starting`: this host may run it, but it isn't active, or has only just restarted
   * after a failure. `waiting`: this host is elected, but another may still run it. `minority`: this host has lost most of the others at
   * once, so it runs no workers. `failed`: this host has given up until its next retry. `unknown`: the unit hasn't been checked yet.
   */
  phase: z.enum(["unknown", "standby", "waiting", "minority", "starting", "running", "stopping", "failed"]),
  /** The host that is elected to run it in this host's epoch, or null. */
  owner: name.nullable(),
  /** The last failure here. It stays through retries, until the unit has run properly. */
  failure: workerFailure.exactOptional(),
  /** In the phase `stopping`: the handover is planned, and waits for the unit to finish its work. */
  isFinishing: z.boolean().exactOptional(),
  /** Set if a time limit cut the unit's work off when it last stopped here. `at` is in epoch ms. */
  cutOff: z.object({ at: time, text: sentence }).exactOptional(),
});
export type WorkerView = z.infer<typeof worker>;

/** One convergence as this host saw it. */
const convergence = z.object({
  epoch,
  cause: z.enum(convergenceCauses),
  /** A description of the cause. */
  text: sentence,
  /** The ID of the host that caused it, or 0 if unknown. */
  initiator: z.number().int().min(0).max(32),
  startedAt: time,
  /** Null while it is in progress, or if another convergence interrupted it. */
  endedAt: time.nullable(),
  members: z.array(hostId).max(32),
});
export type ConvergenceRecord = z.infer<typeof convergence>;

/** A problem that the host's state does not show, with evidence from both sides where possible. */
const finding = z.object({
  /** The name of the diagnosis, for example "wrong-key" or "duplicate-vip". See `query/diagnose.ts`. */
  kind: name,
  severity: z.enum(["warn", "error"]),
  /** The symptom. */
  text: sentence,
  /** The fix. */
  cure: sentence,
  evidence: z.array(sentence).max(64),
  /** The other hosts that it concerns. */
  peers: z.array(name).max(64).exactOptional(),
  /** For `duplicate-vip`: the machine that answers for the address too. `host` is set if the reporter doesn't hear one of its peers. */
  claim: z.object({ vip: name, mac: name, host: name.nullable(), reporter: name }).exactOptional(),
  since: time,
});
export type HostProblem = z.infer<typeof finding>;

/** The kernel's counters for one port rule, or for traffic without a rule. A GRO batch counts as one packet. */
const flow = z.object({
  acceptedPackets: counter,
  acceptedBytes: counter,
  /** Accepted because the connection was open here before its bucket moved. */
  drainedPackets: counter,
  drainedBytes: counter,
  /** Dropped at ingress because another host owns the bucket. */
  foreignPackets: counter,
  foreignBytes: counter,
});
export type FlowCount = z.infer<typeof flow>;

const traffic = flow.extend({
  /** In our buckets, but dropped because the lease had expired. */
  unleasedPackets: counter,
  /** Packets in owned or draining buckets that belong to a connection on another host. */
  strayPackets: counter,
  /** Dropped by disabled rules, or because the client is not in a rule's allowed sources. */
  blockedPackets: counter,
  /** Fragments beyond the first. */
  fragmentPackets: counter,
  /** Direct mode, front host: forwarded to their owners. */
  forwardedPackets: counter,
  leaseRenewals: counter,
  rules: z.array(flow.extend({ name })).max(64).default([]),
  vips: z.array(flow.extend({ address })).max(64).default([]),
  /** Accepted packets in 16 groups of 256 consecutive buckets. Null if the data plane does not count them. */
  bucketGroups: z.array(count).max(256).nullable().default(null),
});
export type TrafficCounters = z.infer<typeof traffic>;

const drain = z.object({
  since: time,
  /** When the remaining connections are dropped. Null if there is no deadline. */
  deadline: time.nullable(),
  openConnections: count,
  /** The estimated seconds until the last connection closes. Null if there is no estimate yet. */
  estimateS: z.number().min(0).nullable(),
});
export type DrainView = z.infer<typeof drain>;

/** The status that an agent reports. `wlbs query` and the console display it. */
export const wlbsStatus = z.object({
  cluster: name,
  hostId,
  state: hostState,
  isDefaultHost: z.boolean(),
  /** The interface that has the dedicated IP. Absent if it is the one in the policy. */
  interface: z.string().max(64).exactOptional(),
  /** Why the host has not converged, for example "waiting for web-3 to release buckets". */
  cause: sentence.nullable(),
  /** `counter.coordinatorHostId`; null before the first convergence. */
  epoch: epoch.nullable(),
  convergenceCount: count,
  /** When the current state began, in epoch milliseconds. */
  since: time,
  /** When the host last joined the cluster, also after a stall. Absent while it is not a member. */
  joinedAt: time.exactOptional(),
  members: z.array(member).max(64),
  /**
   * The distinct bucket tables as run-length text, for example "1x1365,2x1365,3x1366" (at most 4,096 runs). See `formatTable`. The
   * first table belongs to the first rule.
   */
  tables: z.array(z.string().max(65_536)).max(64),
  rules: z.array(rule).max(64).default([]),
  /** The workers of the policy in effect. Absent if there are none. */
  workers: z.array(worker).max(64).exactOptional(),
  /** Absent if there are none. A policy takes effect only when all hosts have it. */
  pendingRules: z.array(pendingRule).max(64).exactOptional(),
  /** The rules whose new probes have no verdict yet, so `health` is still the old one's. Absent like `probeFailures`. */
  pendingProbes: z.array(name).max(64).exactOptional(),
  /** Each rule's first failing verdict since the host applied its policy. Absent if there are none. */
  probeFailures: z
    .array(z.object({ rule: name, text: programOutput }))
    .max(64)
    .exactOptional(),
  /** Newest first, at most 32. */
  history: z.array(convergence).max(64).default([]),
  findings: rows(finding).default([]),
  /** When the failback delay ends. Until then, the host takes only the clients that no other host can. Absent if it is not waiting. */
  failbackAt: time.exactOptional(),
  /** The hosts that have missed a release, and take only the clients and workers that no other host can. Absent if there are none. */
  behindHosts: z.array(hostId).max(32).exactOptional(),
  /** Set during a switch, while keepalived has the clients and this host does not answer ARP for the virtual IPs. */
  isQuiet: z.boolean().exactOptional(),
  /**
   * The share of round trips to the other hosts that fail. `own`: this host's link is at fault. `recovering`: it was, a short while ago.
   * `path`: the fault is elsewhere, or nothing shows where. Absent without a loss.
   */
  linkLoss: z.object({ place: z.enum(["own", "recovering", "path"]), percent: count }).exactOptional(),
  drain: drain.nullable().default(null),
  /** Sums over all rules with a distribution. */
  ownedCount: count,
  drainingCount: count,
  openConnections: count,
  /** Set if connections cannot be counted, so the counts may be too low. `lastError` has the reason. */
  isCountUnknown: z.boolean().exactOptional(),
  /** False when the kernel has had no lease for a second; shorter gaps are logged. */
  leaseAlive: z.boolean(),
  traffic,
  /** Heartbeats that were dropped, by reason, since the agent started. */
  rejectedBeats: z.record(name, count).default({}),
  lastError: sentence.nullable(),
});
export type WlbsStatus = z.infer<typeof wlbsStatus>;
export type RejectedBeats = WlbsStatus["rejectedBeats"];
