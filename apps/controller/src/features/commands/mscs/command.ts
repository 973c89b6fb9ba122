/**
 * `mscs.command` sends a command to a pair and waits for the node's first response. The attempt is audited before anything is sent.
 * The result is audited when a node reports it (`features/cluster-events/operation-log.ts`).
 */

import { randomUUID } from "node:crypto";
import type { Actor, ApiContext, Missing } from "@bulkhead/api";
import { type Refusal, refusalLine } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  closesConnections,
  forcesQuorum,
  type MscsPolicy,
  moveWarnings,
  type PairCommand,
  type PairOperation,
  pairTimeLimits,
  promotionLoss,
  refusePairCommand,
  resolvePairCommand,
} from "@bulkhead/core/mscs";
import { strandedGroups } from "@bulkhead/core/services";
import { type CommandResult, readPairOperation } from "@bulkhead/protocol";
import { eventBy } from "../../../base/audit-events.ts";
import { bestView, nodeReports } from "../../../base/reports/pair-reports.ts";
import { controllerActor } from "../../deployments/apply.ts";
import type { PausedOperation } from "../../pools/paused-operation.ts";
import { quorateReports } from "../../status/mscs/protection.ts";
import { affectedUsers, warningsWithUsers } from "../affected-users.ts";
import { auditCommand, auditRefusals } from "../outcomes.ts";
import { confirmationNeeded, missingObject, refuseIfStillOnline, unconfirmed } from "./command-checks.ts";
import { reviewOf } from "./move-review.ts";
import { type MscsServiceOptions, nodesToAsk, pairOf, pairUnreachable, respondingNodes } from "./pairs.ts";
import { afterProbes } from "./probe-review.ts";

/** Used until the node reports the actual deadline. */
const defaultDeadlineMs = 600_000;
/** How long a command waits for long transactions. A job tries again until its drain timeout. */
const patienceMs = { command: 60_000, job: 15_000 };

type Input = Parameters<ApiContext["mscs"]["command"]>[1] & { isAwaited?: boolean; isUndo?: boolean };
type Answer = Awaited<ReturnType<ApiContext["mscs"]["command"]>>;

export async function command(options: MscsServiceOptions, actor: Actor, input: Input): Promise<Answer> {
  const { cluster, order } = input;
  const policy = pairOf(options.fleetCache, cluster);
  const entry = {
    action: `mscs.${order.verb}`,
    kind: order.object.kind === "pair" ? "mscs-cluster" : order.object.kind,
    name: order.object.name,
    args: {
      ...commandArgs(cluster, order),
      ...("missing" in policy ? {} : forcingArgs(options, policy, order)),
    },
  };
  const missing = "missing" in policy ? policy : missingObject(policy, order);
  if (missing || "missing" in policy) {
    const answer = missing ?? (policy as Exclude<typeof policy, MscsPolicy>);
    const result = { code: "not-found", message: `${answer.missing} does not exist.` } as const;
    await auditCommand(options, actor, { ...entry, result });
    return answer;
  }
  // A node that has just lost power looks connected, so wait until it answers or its link closes.
  if (order.verb === "confirmOff") await options.hub.ping(order.object.name);
  const refusal = refusalOf(options, policy, input) ?? unconfirmedLosses(options, policy, input);
  if (refusal) {
    await auditRefusals(options, actor, { ...entry, refusals: [refusal] });
    return { refusals: [refusal] };
  }
  const warnings = warningsOf(options, policy, order);
  const send = () => begin(options, actor, { ...input, policy, entry });
  // Once the operation has begun, the safety check finds it in the nodes' reports.
  const answer = await (changesMembership(order)
    ? options.runner.withLock(
        { kind: order.verb, by: actor.name },
        { clusters: [policy.cluster], nodes: [order.object.name] },
        send,
      )
    : send());
  return "id" in answer && warnings.length > 0
    ? { ...answer, warnings: [...warnings, ...(answer.warnings ?? [])] }
    : answer;
}

/** Empty if the command would be refused. */
export function commandWarnings(options: MscsServiceOptions, input: Input): string[] | Missing {
  const policy = pairOf(options.fleetCache, input.cluster);
  if ("missing" in policy) return policy;
  return (
    missingObject(policy, input.order) ??
    (refusalOf(options, policy, input) ? [] : warningsOf(options, policy, input.order))
  );
}

function warningsOf(options: MscsServiceOptions, policy: MscsPolicy, order: PairCommand): string[] {
  const view = freshView(options, policy);
  if (!view) return [];
  return [
    ...warningsWithUsers(options.fleetCache, policy.cluster, strandedGroups(policy, view, order)),
    ...lossesOf(options, policy, order),
  ];
}

function lossesOf(options: MscsServiceOptions, policy: MscsPolicy, order: PairCommand): string[] {
  const view = freshView(options, policy);
  if (!view) return [];
  const reports = quorateReports(nodeReports(policy, options.live, options.clock.nowMs()));
  return moveWarnings({ policy, view, order: resolvePairCommand(policy, view, order) }, reports);
}

/** A job has shown them in its plan. */
function unconfirmedLosses(options: MscsServiceOptions, policy: MscsPolicy, input: Input): Refusal | null {
  const losses = input.confirm || input.isForJob ? [] : lossesOf(options, policy, input.order);
  return losses.length > 0 ? confirmationNeeded(policy.cluster, input.order, losses.join(" ")) : null;
}

function changesMembership({ verb }: Pick<PairCommand, "verb">): boolean {
  return verb === "evict" || verb === "rebuild";
}

function freshView({ live, clock }: MscsServiceOptions, policy: MscsPolicy): ClusterView | null {
  const best = bestView(nodeReports(policy, live, clock.nowMs()));
  return best?.isFresh ? best.view : null;
}

function forcingArgs(
  options: MscsServiceOptions,
  policy: MscsPolicy,
  order: PairCommand,
): Record<string, string> {
  const view = freshView(options, policy);
  if (view && order.verb === "promote") {
    const resolved = resolvePairCommand(policy, view, order);
    return { ...(resolved.to === null ? {} : { to: resolved.to }), loss: promotionLoss(view, resolved) };
  }
  return view && forcesQuorum(view, order) ? { quorum: "forced" } : {};
}

function refusalOf(options: MscsServiceOptions, policy: MscsPolicy, input: Input): Refusal | null {
  const view = freshView(options, policy);
  if (nodesToAsk(options, policy).length === 0) return pairUnreachable(policy.cluster);
  // The node checks again. Checking here avoids asking for confirmation of a command that would be refused.
  const order = view ? resolvePairCommand(policy, view, input.order) : input.order;
  const refusal = view ? refusePairCommand({ policy, view, order }) : null;
  return (
    refusal ??
    options.guards.map((guard) => guard(policy, order)).find((found) => found !== null) ??
    (changesMembership(order) ? options.safety.refusal(order.object.name, "membership") : null) ??
    refuseIfStillOnline(policy, order, (node) => options.hub.isOnline(node)) ??
    unconfirmed(policy, view, {
      order,
      confirm: input.confirm,
      usersOf: (groups) => affectedUsers(options.fleetCache, policy.cluster, groups),
    })
  );
}

interface CheckedCommand extends Input {
  policy: MscsPolicy;
  entry: { action: string; kind: string; name: string; args: Record<string, string> };
}

async function begin(options: MscsServiceOptions, actor: Actor, begun: CheckedCommand): Promise<Answer> {
  const { db, clock, live, acts, reviews, confirmations } = options;
  const { policy, order, entry, isAwaited = false, isUndo = false } = begun;
  const { all, counts } = await recipients(options, policy, order);
  const at = clock.nowMs();
  const act = newOperation({ id: randomUUID(), order, by: actor.name, at });
  const { kind, id, name } = actor;
  const row = { pair: policy.cluster, node: counts, actor: { kind, id, name }, act };
  await db.change(async (tx) => {
    await tx.mscs.beginAct(row);
    const detail = { phase: "begin", ...entry.args, node: counts, id: act.id };
    const object = { kind: entry.kind, name: entry.name };
    tx.audit.append(eventBy(actor, { at, action: entry.action, object, outcome: "done", detail }));
  });
  const run = (undo: PairCommand) => runUndo(options, policy.cluster, undo);
  const isPossible = (undo: PairCommand) =>
    refusalOf(options, policy, { cluster: policy.cluster, order: undo, confirm: true }) === null;
  const review = isUndo
    ? null
    : afterProbes(options, begun, reviewOf(options, { policy, order, run, isPossible }));
  reviews.add(act.id, review);
  const hasPools = closesConnections(order.verb) && options.pools.hasPools(policy.cluster);
  const args = {
    order: JSON.stringify(order),
    by: actor.name,
    id: act.id,
    wait: String(isAwaited),
    ...(hasPools && { handover: "true" }),
  };
  const timeoutMs = pairTimeLimits(policy.tokenMs)[isAwaited ? "commandEnd" : "commandBegin"];
  const forget = live.expectOperation(counts, act);
  const sending = Promise.all(
    all.map(async (node) => {
      const verb = "mscs.order" as const;
      const result = await options.hub.command({ node, verb, args, timeoutMs });
      return { result, receipt: live.receipt(node, result) };
    }),
  );
  const pause = hasPools ? accompany(options, begun, { id: act.id, node: counts }) : null;
  const { result, receipt } = (await sending).at(-1) ?? { result: noAnswer, receipt: live.receipt(counts) };
  const answered = operationFromResult(act, result, clock.nowMs());
  acts.ended({ pair: policy.cluster, node: counts, act: answered }, receipt);
  const hasBegun = ["running", "done"].includes(answered.state);
  const shown = (hasBegun ? confirmations.confirm(receipt) : Promise.resolve()).then(forget);
  if (result.refusal) return { refusals: [result.refusal] };
  // The caller's next look must find a running operation in the reports.
  if (answered.state !== "running") await reviews.settle(answered, receipt);
  else if (result.stamp) await shown;
  const started = { ...reviews.shown(answered), node: counts };
  return pause && begun.isForJob ? { ...started, ...(await afterPause(pause)) } : started;
}

function accompany(
  { pools }: MscsServiceOptions,
  { policy, order, longTransactions, isForJob, isUndo }: CheckedCommand,
  operation: { id: string; node: string },
): PausedOperation {
  return pools.accompany(policy.cluster, {
    ...operation,
    isRestart: order.verb === "restart",
    expectedGroups: order.object.kind === "group" ? [order.object.name] : [],
    isForJob: isForJob === true,
    // Clients are already failing when a move is undone.
    choice: isUndo ? "proceed" : longTransactions,
    patienceMs:
      order.deadlineS === null ? patienceMs[isForJob ? "job" : "command"] : (order.deadlineS * 1000) / 2,
  });
}

async function afterPause({
  decided,
  notes,
}: PausedOperation): Promise<Pick<PairOperation, "state" | "message"> | { warnings: string[] }> {
  const objection = await decided;
  return objection
    ? { state: objection.isFinal ? "refused" : "failed", message: `${objection.text}.` }
    : { warnings: [...notes.results] };
}

async function runUndo(
  options: MscsServiceOptions,
  cluster: string,
  order: PairCommand,
): Promise<string | null> {
  const input = { cluster, order, confirm: true, isAwaited: true, isUndo: true };
  const answer = await command(options, controllerActor("undo of a move"), input);
  if ("missing" in answer) return `${answer.missing} does not exist.`;
  if ("refusals" in answer) return answer.refusals.map(refusalLine).join(" ");
  return answer.state === "done" ? null : answer.message;
}

const noAnswer: CommandResult = { code: "failed", message: "The command was not sent to any node." };

/**
 * Evict and rebuild go to both nodes: first the target, which stops and wipes Pacemaker, then its peer. The peer's result counts,
 * because it changes the membership.
 */
async function recipients(
  options: MscsServiceOptions,
  policy: MscsPolicy,
  { verb, object }: PairCommand,
): Promise<{ all: string[]; counts: string }> {
  const all = changesMembership({ verb })
    ? nodesToAsk(options, policy).toSorted((a, b) => Number(b === object.name) - Number(a === object.name))
    : (await respondingNodes(options, policy)).slice(0, 1);
  return { all, counts: all.at(-1) ?? "" };
}

function newOperation(what: { id: string; order: PairCommand; by: string; at: number }): PairOperation {
  const { id, order, by, at } = what;
  return {
    id,
    order,
    by,
    state: "running",
    startedAt: at,
    deadlineAt: at + (order.deadlineS === null ? defaultDeadlineMs : order.deadlineS * 1000),
    endedAt: null,
    steps: [],
    message: "Sent to the node.",
  };
}

/** The operation as the node reports it, or as derived from the delivery result. */
function operationFromResult(
  act: PairOperation,
  { code, message, data }: CommandResult,
  now: number,
): PairOperation {
  const said = readPairOperation(data);
  if (said.ok && said.value.id === act.id) return said.value;
  const ended = { ...act, endedAt: now, message };
  switch (code) {
    case "ok":
      return { ...act, message };
    case "already":
      return { ...ended, state: "done" };
    case "timeout":
      // The operation may still start. If so, the node's reports will carry its result.
      return { ...act, message };
    case "failed":
      return { ...ended, state: "failed" };
    default:
      return { ...ended, state: "refused" };
  }
}

function commandArgs(cluster: string, { to, mode, deadlineS }: PairCommand): Record<string, string> {
  return {
    cluster,
    ...(to === null ? {} : { to }),
    ...(mode === null ? {} : { mode }),
    ...(deadlineS === null ? {} : { deadlineS: String(deadlineS) }),
  };
}
