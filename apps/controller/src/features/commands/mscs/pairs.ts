/** Resolves a request's pair, and sends queries to its connected nodes. */

import type { Missing } from "@bulkhead/api";
import { createRefusal, type Refusal, withPeriod } from "@bulkhead/core/fleet";
import type { MscsPolicy, PairCommand } from "@bulkhead/core/mscs";
import { pairTimeLimits, tokenMsMin } from "@bulkhead/core/mscs";
import { withoutEmptyGroups } from "@bulkhead/core/plan";
import type { Db } from "@bulkhead/db";
import { argumentLengthMax, type CommandResult, type CommandVerb, type Parsed } from "@bulkhead/protocol";
import type { Base } from "../../../base/feature.ts";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { bestView, nodeReports } from "../../../base/reports/pair-reports.ts";
import type { FailoverHistory } from "../../cluster-events/failover-history.ts";
import type { OperationLog } from "../../cluster-events/operation-log.ts";
import type { OperationReviews } from "../../cluster-events/operation-reviews.ts";
import type { JobRunner } from "../../jobs/job-runner.ts";
import type { Confirmations } from "../../nodes/confirmations.ts";
import type { AgentHub } from "../../nodes/links/hub.ts";
import type { SafetyCheck } from "../../nodes/safety-check.ts";
import type { PoolsFeature } from "../../pools/feature.ts";
import type { PeriodLog } from "../../service-history/period-log.ts";
import type { ServiceVerifier } from "../../services/feature.ts";
import type { Observers } from "../../services/observers.ts";
import type { OutcomeLog } from "../outcomes.ts";

/** A later feature's objection to a command, such as that of a running job. */
export type CommandGuard = (policy: MscsPolicy, command: PairCommand) => Refusal | null;

export interface MscsServiceOptions extends OutcomeLog, Pick<Base, "feed" | "log"> {
  db: Pick<Db, "audit" | "change" | "mscs" | "plans">;
  fleetCache: FleetCache;
  live: LiveFleet;
  hub: Pick<AgentHub, "command" | "isOnline" | "ping">;
  confirmations: Pick<Confirmations, "confirm">;
  acts: Pick<OperationLog, "ended">;
  safety: SafetyCheck;
  guards: readonly CommandGuard[];
  runner: Pick<JobRunner, "withLock">;
  reviews: OperationReviews;
  verifier: ServiceVerifier;
  observers: Pick<Observers, "check">;
  pools: Pick<PoolsFeature, "hasPools" | "accompany">;
  /** Aborted when the controller stops. */
  stopping: AbortSignal;
  periods: Pick<PeriodLog, "around">;
  book: Pick<FailoverHistory, "recent">;
}

/** How much later than its peer a node may answer a ping. */
const pingGraceMs = 2_000;

export function pairOf(fleetCache: FleetCache, cluster: string): MscsPolicy | Missing {
  const pairs = mscsPairs(fleetCache.applied?.plan);
  const found = pairs.find((policy) => policy.cluster === cluster);
  if (found) return withoutEmptyGroups(found);
  const names = pairs.map((policy) => policy.cluster).join(", ");
  const fix = names ? `Deployed pairs: ${names}.` : "No MSCS pair has been deployed yet; apply a fleet file.";
  return { missing: `MSCS pair ${cluster}`, fix };
}

/** The pair's connected nodes: the DC first, then the node with the best view. */
export function nodesToAsk(
  { live, hub, clock }: Pick<MscsServiceOptions, "live" | "hub" | "clock">,
  policy: MscsPolicy,
): string[] {
  const names = policy.nodes.map(({ node }) => node);
  const best = bestView(nodeReports(policy, live, clock.nowMs()));
  const first = [best?.view.dc, best?.from].filter((name) => name !== undefined && name !== null);
  const inOrder = [...new Set([...first, ...names])];
  return inOrder.filter((name) => names.includes(name) && hub.isOnline(name));
}

/**
 * Those of `nodesToAsk` that answer a ping, or all of them if none does. A node that has lost power looks connected until its link
 * times out. A command that was sent to it could not be sent to its peer too, because it might have run.
 */
export async function respondingNodes(
  options: Pick<MscsServiceOptions, "live" | "hub" | "clock">,
  policy: MscsPolicy,
): Promise<string[]> {
  const { hub, clock } = options;
  const nodes = nodesToAsk(options, policy);
  if (nodes.length < 2) return nodes;
  const answered = new Set<string>();
  const timers: (() => void)[] = [];
  await new Promise<unknown>((resolve) => {
    const giveUpAfter = (ms: number) => timers.push(clock.after(ms, () => resolve(null)));
    giveUpAfter(pairTimeLimits(policy.tokenMs).query);
    const pings = nodes.map(async (node) => {
      if ((await hub.ping(node)) && answered.add(node).size === 1) giveUpAfter(pingGraceMs);
    });
    void Promise.all(pings).then(resolve);
  });
  for (const cancel of timers) cancel();
  return answered.size === 0 ? nodes : nodes.filter((node) => answered.has(node));
}

/** Queries the nodes in turn until one returns a valid response. */
export async function askPair<T>(
  options: Pick<MscsServiceOptions, "live" | "hub" | "clock">,
  policy: MscsPolicy,
  question: { verb: CommandVerb; args: Record<string, string>; read(data: unknown): Parsed<T> },
): Promise<{ value: T; from: string } | { refusals: Refusal[] }> {
  const refusals: Refusal[] = [];
  for (const node of await respondingNodes(options, policy)) {
    const answer = await askNode(options, node, {
      ...question,
      timeoutMs: pairTimeLimits(policy.tokenMs).query,
    });
    if ("value" in answer) return { ...answer, from: node };
    refusals.push(answer.refusal);
  }
  // The first node's refusal is the informative one; the second node may just lack the data.
  return { refusals: [refusals[0] ?? pairUnreachable(policy.cluster)] };
}

export async function askNode<T>(
  { hub }: Pick<MscsServiceOptions, "hub">,
  node: string,
  question: {
    verb: CommandVerb;
    args: Record<string, string>;
    read(data: unknown): Parsed<T>;
    timeoutMs?: number;
  },
): Promise<{ value: T } | { refusal: Refusal }> {
  const { verb, args, read, timeoutMs = pairTimeLimits(tokenMsMin).query } = question;
  if (Object.values(args).some(({ length }) => length > argumentLengthMax))
    return { refusal: tooLarge(node) };
  const result = await hub.command({ node, verb, args, timeoutMs });
  if (result.code !== "ok") return { refusal: result.refusal ?? notAnswered(node, result) };
  const answer = read(result.data);
  return answer.ok ? { value: answer.value } : { refusal: notUnderstood(node, answer.problem) };
}

export function pairUnreachable(cluster: string): Refusal {
  return createRefusal("B-unreachable", [["mscs-cluster", cluster]], {
    message: `No node of pair ${cluster} is connected`,
    reason: "Only the agents of its nodes can reach Pacemaker.",
    fix: "Check that the agents are running and can reach the controller, or run the command on a node (bulkhead-agent mscs).",
  });
}

function tooLarge(node: string): Refusal {
  return createRefusal("B-limit", [["node", node]], {
    message: `${node}'s pair is too large for this query`,
    reason: `The query includes the pair's policy, and agents accept at most ${argumentLengthMax / 1000} kB.`,
    fix: "Move some groups to another pair.",
  });
}

function notAnswered(node: string, { code, message }: CommandResult): Refusal {
  return createRefusal(code === "refused" ? "B-refused" : "B-answer", [["node", node]], {
    message: `The request to ${node} did not succeed (${code})`,
    reason: withPeriod(message),
    fix: "Check the pair's status, fix the cause, and try again.",
  });
}

function notUnderstood(node: string, problem: string): Refusal {
  return createRefusal("B-answer", [["node", node]], {
    message: `${node} sent an invalid response`,
    reason: problem,
    fix: `Update the agent on ${node}.`,
  });
}
