/** Schemas for what-if analysis: an event on a pair and its predicted outcome, in MSCS terms. */
import * as z from "zod";
import { count, name, objectName, rows, sentence } from "../../fleet/schema-parts.ts";
import { mscsPolicy } from "../types.ts";

export const whatIfEvent = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("nodeLoss"), node: name }),
  z.strictObject({ kind: z.literal("nodeReturn"), node: name }),
  z.strictObject({ kind: z.literal("nodePause"), node: name, mode: z.enum(["keep", "drain"]) }),
  /** `times` is the number of consecutive failures on the current node (1 = the first failure). */
  z.strictObject({
    kind: z.literal("resourceFailure"),
    group: name,
    resource: name,
    times: z.number().int().min(1).max(1_000_000),
  }),
  z.strictObject({ kind: z.literal("linkLoss"), network: name }),
  z.strictObject({ kind: z.literal("witnessLoss") }),
  z.strictObject({ kind: z.literal("move"), group: name, to: name }),
  z.strictObject({ kind: z.literal("policy"), policy: mscsPolicy }),
]);
export type WhatIfEvent = z.infer<typeof whatIfEvent>;

/** The state that a what-if starts from. `resource` is `group/resource`. */
export const pairState = z.strictObject({
  nodes: rows(z.strictObject({ name, state: z.enum(["up", "paused", "down"]) })),
  hasWitness: z.boolean(),
  /** The owner of each group, or null if the group is not running. */
  owners: z.record(name, name.nullable()),
  /** Uncleared failures by node and resource. */
  failCounts: rows(z.strictObject({ node: name, resource: objectName, count })),
  /**
   * Permanent errors (OCF codes 2 to 6), which ban the resource from the node immediately. `isEverywhere`
   * marks a configuration error (code 6), which bans it from every node.
   */
  hardFailures: rows(
    z.strictObject({ node: name, resource: objectName, isEverywhere: z.boolean() }),
  ).exactOptional(),
  /** Replicas that cannot be promoted now. This and `withoutGateway` are absent if empty, as older agents require. */
  unpromotable: rows(z.strictObject({ node: name, resource: objectName })).exactOptional(),
  /** Nodes that reach none of a group's gateways. */
  withoutGateway: rows(z.strictObject({ node: name, group: name })).exactOptional(),
  /** Groups and resources that were taken offline by a command. */
  orderedOffline: rows(objectName),
  /** Networks (by name) that carry no heartbeats at the moment. */
  deadNetworks: rows(name),
  /** The hour of the day. */
  hour: z.number().int().min(0).max(23),
  /** The number of failovers of each group within its period. A missing group has had none. */
  failovers: z.record(name, count),
  /** Pacemaker is in maintenance mode and neither monitors nor moves resources. */
  isMaintenance: z.boolean(),
  /** Pacemaker's coordinator (DC). Absent or null if unknown. */
  coordinator: name.nullable().exactOptional(),
  /** Nodes whose fence device failed its last check. */
  brokenFencing: rows(name),
});
export type PairState = z.infer<typeof pairState>;

const groupOutcome = z.object({
  group: name,
  from: name.nullable(),
  to: name.nullable(),
  /** Only for a group whose resources all run on both nodes. It has no owner, so `from` and `to` are null. */
  instances: z.object({ from: rows(name), to: rows(name) }).exactOptional(),
  verdict: z.enum(["stays", "moves", "restarts", "starts", "stops", "partial", "offline"]),
  /** Resources that stay stopped, as `group/resource`. Only set for `partial`. */
  stopped: rows(objectName),
  /** A one-sentence explanation in MSCS terms. */
  why: sentence,
});
export type GroupOutcome = z.infer<typeof groupOutcome>;

/** Steps with the same `order` run in parallel. Lower values finish before higher ones start. */
const predictedStep = z.object({
  order: count,
  action: z.enum(["fence", "stop", "start", "demote", "promote"]),
  /** `group/resource`, or the node name for `fence`. */
  object: objectName,
  node: name,
});
export type PredictedStep = z.infer<typeof predictedStep>;

export const prediction = z.object({
  /** Whether the remaining members have quorum. */
  hasQuorum: z.boolean(),
  fenced: rows(name),
  groups: rows(groupOutcome),
  steps: rows(predictedStep),
  /** Additional warnings, such as lost redundancy, a missing witness or a nearly exhausted failover limit. */
  warnings: rows(sentence),
});
export type Prediction = z.infer<typeof prediction>;
