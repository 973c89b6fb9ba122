/**
 * What a host of the WLBS tier reports: states, members, port rules, convergences, findings. Tolerant: unknown fields are dropped, and
 * what an agent does not say has the value of a host that knows nothing of it, so that a fleet can be updated one node after the other.
 */
import * as z from "zod";
import { address, count, hostId, name, rows, sentence } from "../fleet/schema-parts.ts";
import { convergenceCauses } from "./causes.ts";

/** Host states of `query`. */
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
  /** Is it a member of the epoch of the reporting host. */
  isMember: z.boolean().default(true),
  /** Does it say that it hears the reporting host. */
  hearsMe: z.boolean().default(true),
  /** Beats lost and the mean deviation of their arrival from the period, over the last 100 of them. */
  lostPercent: z.number().min(0).max(100).default(0),
  jitterMs: z.number().min(0).default(0),
  /** Did its probe frames to the cluster MAC arrive in the last 10 s; null = nobody can tell (direct mode, or too early). */
  probeHeard: z.boolean().nullable().default(null),
});
export type MemberView = z.infer<typeof member>;

const rule = z.object({
  name,
  /** Port states of `queryport`. */
  state: z.enum(["enabled", "disabled", "draining"]),
  /** `unknown` until the first verdict; only a host that already served the rule has a share then. `none` = the rule has no probe. */
  health: z.enum(["none", "unknown", "healthy", "failing"]),
  /** The last word of a failing probe, for example "connection refused". */
  healthText: sentence.nullable(),
  ownedCount: count,
  drainingCount: count,
  /** TCP connections of this host that the rule covers. */
  openConnections: count,
  /** UDP clients of a draining rule or host that stay until they are idle; absent = none. */
  keptClients: count.exactOptional(),
  /** Index into `WlbsStatus.tables`; null = no table (disabled). */
  table: z.number().int().min(0).max(63).nullable(),
});
export type RuleView = z.infer<typeof rule>;
export type RuleState = RuleView["state"];
export type RuleHealth = RuleView["health"];

/** One convergence as this host saw it. */
const convergence = z.object({
  epoch,
  cause: z.enum(convergenceCauses),
  /** For people: who and what. */
  text: sentence,
  /** Host ID of the host that caused it; 0 = unknown. */
  initiator: z.number().int().min(0).max(32),
  startedAt: time,
  /** Null while it lasts, or when another one began before its end. */
  endedAt: time.nullable(),
  members: z.array(hostId).max(32),
});
export type ConvergenceRecord = z.infer<typeof convergence>;

/** Something that the admin must know and that no state shows: with evidence, from both sides where there are two. */
const finding = z.object({
  /** Named diagnosis, for example "wrong-key" or "duplicate-vip"; see `query/diagnose.ts`. */
  kind: name,
  severity: z.enum(["warn", "error"]),
  /** What is seen. */
  text: sentence,
  /** What ends it. */
  cure: sentence,
  evidence: z.array(sentence).max(64),
  since: time,
});
export type Finding = z.infer<typeof finding>;

/** What the kernel has counted for one port rule, or for traffic without a rule. Packets as the kernel counts them (a GRO train is one). */
const flow = z.object({
  acceptedPackets: counter,
  acceptedBytes: counter,
  /** Let in because the connection was here before its bucket left. */
  drainedPackets: counter,
  drainedBytes: counter,
  /** Dropped at ingress: another host's. */
  foreignPackets: counter,
  foreignBytes: counter,
});
export type FlowCount = z.infer<typeof flow>;

const traffic = flow.extend({
  /** Ours, but dropped because the lease had run out. */
  unleasedPackets: counter,
  /** Stream packets of owned or draining buckets whose connection another host holds. */
  strayPackets: counter,
  /** Dropped by disabled rules, or because the client is not in a rule's allowed sources. */
  blockedPackets: counter,
  /** Fragments beyond the first. */
  fragmentPackets: counter,
  /** Direct mode, front host: handed to their owners. */
  forwardedPackets: counter,
  leaseRenewals: counter,
  rules: z.array(flow.extend({ name })).max(64).default([]),
  vips: z.array(flow.extend({ address })).max(64).default([]),
  /** Accepted packets in 16 groups of 256 consecutive buckets. Null when the engine does not count them. */
  bucketGroups: z.array(count).max(256).nullable().default(null),
});
export type TrafficCounters = z.infer<typeof traffic>;

const drain = z.object({
  since: time,
  /** When the rest is cut; null = never. */
  deadline: time.nullable(),
  openConnections: count,
  /** Seconds until the last connection ends if they go on ending as they have; null = cannot tell yet. */
  estimateS: z.number().min(0).nullable(),
});
export type DrainView = z.infer<typeof drain>;

/** What an agent reports; `wlbs query` and the console print it. */
export const wlbsStatus = z.object({
  cluster: name,
  hostId,
  state: hostState,
  isDefaultHost: z.boolean(),
  /** The interface that has the dedicated IP; absent = the one in the policy. */
  interface: z.string().max(64).exactOptional(),
  /** Text cause when not converged, for example "waiting for host 3 to release its buckets". */
  cause: sentence.nullable(),
  /** `counter.coordinatorHostId`; null before the first convergence. */
  epoch: epoch.nullable(),
  convergenceCount: count,
  /** When the present state began, epoch ms. */
  since: time,
  members: z.array(member).max(64),
  /**
   * Bucket owners as run-length text, for example "1x1365,2x1365,3x1366" (at worst 4,096 runs); see `formatTable`. Distinct ones;
   * [0] = first rule.
   */
  tables: z.array(z.string().max(65_536)).max(64),
  rules: z.array(rule).max(64).default([]),
  /** Newest first, at most 32. */
  history: z.array(convergence).max(64).default([]),
  findings: rows(finding).default([]),
  drain: drain.nullable().default(null),
  /** Sums over all rules with a distribution. */
  ownedCount: count,
  drainingCount: count,
  openConnections: count,
  /** The connections cannot be counted, so their numbers may be too low; `lastError` says why. Absent = they can. */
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
