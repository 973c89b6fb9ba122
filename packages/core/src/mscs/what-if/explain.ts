/**
 * Pacemaker's scheduler predicts where each group goes and in what order. This module adds the reasons in
 * MSCS terms, and applies the failover limit, which Pacemaker does not know about.
 */

import { defineMessages, type Message, render, serviceId } from "../../fleet/index.ts";
import { getOwn } from "../../fleet/records.ts";
import { pairChecks, takeoverLosses } from "../checks/catalog.ts";
import { gapText, type NodeReadiness, type PairFinding } from "../checks/check.ts";
import { waitsForFencing } from "../fencing/needs.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { nodesOf } from "../validation/facts.ts";
import type { GroupOutcome, PairState, PredictedStep, Prediction, WhatIfEvent } from "./prediction.ts";
import {
  failuresOn,
  isBlocked,
  isFailing,
  isFailure,
  isRestartedIndefinitely,
  type PlacedGroup,
  type Scenario,
  whyLeaves,
  whyLinked,
  whyNot,
} from "./reasons.ts";
import { membershipAfter } from "./votes.ts";
import { warningsOf } from "./warnings.ts";

/** A `GroupOutcome` whose sentences are not rendered yet. */
type Explained = Omit<GroupOutcome, "why"> & { why: Message[] };

const times = (count: number): string => (count === 1 ? "1 time" : `${count} times`);

const gapSentence = (gap: PairFinding): string => `${gapText(gap)}.`;

const blockedReason =
  "a resource with restart action none failed there, so neither it nor its dependencies can be stopped";

const say = defineMessages({
  returns: (id: string, from: string, gap: PairFinding) =>
    `${id} is interrupted and returns to ${from}. ${gapSentence(gap)}`,
  "not-taken-over": (id: string, gap: PairFinding) => `${id} is left offline. ${gapSentence(gap)}`,
  removed: (id: string) => `${id} is no longer in the policy: it goes offline and is removed.`,
  "failover-limit": (id: string, done: number, { periodHours, threshold }: MscsGroup["failover"]) =>
    `${id} is left offline: it has failed over ${times(done)} within ${periodHours} h, and its limit is ${threshold}.`,
  maintenance: (id: string, lost: string | null) =>
    `The pair is in maintenance: ${lost === null ? `${id} is left as it is` : `${id} is lost with ${lost}, and nothing takes it over`}.`,
  /** A group without an owner. */
  "on-both-nodes": (id: string, { verdict, stopped, instances }: GroupOutcome) => {
    const { from = [], to = [] } = instances ?? {};
    const where = to.join(" and ");
    if (to.length === 0) return `${id} ${from.length === 0 ? "stays" : "goes"} offline on both nodes.`;
    if (verdict === "partial") return `${id} runs on ${where}. Offline resources: ${stopped.join(", ")}.`;
    const left = from.filter((node) => !to.includes(node));
    if (left.length > 0) return `${id} stops on ${left.join(" and ")}, and runs on ${where}.`;
    if (verdict === "starts")
      return `${id} comes online on ${to.filter((n) => !from.includes(n)).join(" and ")}.`;
    return `${id} ${verdict === "restarts" ? "has resources that restart, and stays" : "keeps running"} on ${where}.`;
  },

  starts: (id: string, to: string) => `${id} comes online on ${to}.`,
  moved: (id: string, to: string) => `${id} moves to ${to}.`,
  "moves-partially": (id: string, to: string) =>
    `${id} only partially moves to ${to}: ${blockedReason}. Clear the failure first.`,
  moves: (id: string, to: string, why: Message) => `${id} moves to ${to}, because ${render(why)}.`,
  "fails-back": (id: string, to: string) => `${id} fails back to ${to}, its preferred owner.`,
  "anti-affinity": (id: string, to: string) =>
    `${id} moves to ${to}: failback is allowed, and it avoids the other groups in its anti-affinity class.`,

  "stops-partially": (id: string, from: string) =>
    `${id} goes offline on ${from}, except for the failed resource, which is left untouched.`,
  "no-quorum": (id: string, from: string | null) =>
    from === null
      ? `${id} stays offline: no group can run without quorum.`
      : `${id} goes offline: the pair loses quorum.`,
  "taken-offline": (id: string, from: string | null) =>
    from === null ? `${id} stays offline, because it was taken offline.` : `${id} is taken offline.`,
  offline: (id: string, from: string | null, reasons: Message[]) => {
    const because = reasons.length === 0 ? "" : `: ${reasons.map(render).join(", and ")}`;
    return `${id} ${from === null ? "stays" : "goes"} offline${because}.`;
  },

  stays: (id: string, node: string) => `${id} stays on ${node}.`,
  "already-there": (id: string, node: string) => `${id} is already on ${node}.`,
  "cannot-leave": (id: string, node: string) =>
    `${id} cannot leave ${node}: ${blockedReason}. Clear the failure first.`,
  "nowhere-to-go": (id: string, node: string, reasons: Message[]) =>
    `${id} stays on ${node}: ${reasons.map(render).join()}.`,
  "cannot-run": (node: string) => `it cannot run on ${node}`,
  reconfigured: (id: string, node: string, resources: string[]) =>
    `${id} stays on ${node}; restarted with the new settings: ${resources.join(", ")}.`,

  "not-restarted": (id: string, node: string, name: string) =>
    `${id} stays on ${node}; ${name} is not restarted.`,
  "always-restarted": (name: string, node: string) => `${name} is restarted on ${node} every time it fails.`,
  "restart-limit": (id: string, node: string, { name, restart }: MscsResource) =>
    `${id} stays on ${node}; ${name} was restarted ${times(restart.threshold)} and is not restarted again.`,
  restarted: ({ name, restart }: MscsResource, node: string, count: number) =>
    `${name} is restarted on ${node} (restart ${count} of ${restart.threshold}).`,
  "resources-offline": (names: readonly string[]) => `Offline resources: ${names.join(", ")}.`,
  "stays-failed": (name: string, others: string[]) =>
    `${name} stays failed${others.length === 0 ? "" : `, which also stops ${others.join(", ")}`}.`,
});

/** The `prediction` of Pacemaker's scheduler assumes that every start succeeds. The nodes' `reports` can show otherwise. */
export function explain(
  asked: { policy: MscsPolicy; state: PairState; event: WhatIfEvent },
  prediction: Prediction,
  reports: readonly NodeReadiness[] = [],
): Prediction {
  const { state, event } = asked;
  const policy = event.kind === "policy" ? event.policy : asked.policy;
  const scenario = { policy, state, event, membership: membershipAfter(asked.policy, state, event) };
  const optimistic = prediction.groups.map((outcome) => explainGroup(scenario, outcome, prediction));
  const gaps = pairChecks.flatMap(({ find, whatIf }) => (whatIf ? [] : (find?.({ policy, reports }) ?? [])));
  const waiting = prediction.fenced.length > 0 ? policy.groups.filter(waitsForFencing) : [];
  const obstacles = optimistic.map(({ group, from, to }) => {
    const needsFence = waiting.some(({ name }) => name === group);
    const own = gaps.filter(({ node, prevents }) => prevents && node === to && to !== from);
    return own.find((gap) => (gap.prevents === "fencing" ? needsFence : gap.group === group));
  });
  const groups = optimistic
    .map((outcome, index) => withObstacle(scenario, outcome, obstacles[index]))
    .map((outcome) => ({ ...outcome, why: outcome.why.map(render).join(" ") }));
  const notes = gaps.filter((gap) => !obstacles.includes(gap)).map(gapSentence);
  const losses = takeoverLosses({ policy, reports })
    .filter(({ lostIn }) => lostIn === "move" || isFailure(event))
    .filter((loss) => groups.some(({ group, verdict }) => group === loss.group && verdict === "moves"))
    .map(({ message }) => message);
  const offline = groups.filter(
    ({ to, instances }, index) => !instances && (to === null || to !== optimistic[index]?.to),
  );
  const isCanceled = ({ action, object }: PredictedStep) =>
    ["start", "promote"].includes(action) && offline.some(({ group }) => group === object.split("/")[0]);
  const warnings = [...notes, ...losses, ...warningsOf(scenario, groups).map(render)];
  return { ...prediction, groups, steps: prediction.steps.filter((step) => !isCanceled(step)), warnings };
}

/** The outcome if the node that would get the group cannot start it, or cannot fence its owner. */
function withObstacle(scenario: Scenario, outcome: Explained, obstacle: PairFinding | undefined): Explained {
  const { from } = outcome;
  const group = scenario.policy.groups.find(({ name }) => name === outcome.group);
  if (group === undefined || obstacle === undefined) return outcome;
  const id = serviceId(scenario.policy.cluster, group.name);
  if (from !== null && whyNot({ ...scenario, group, from }, from) === null) {
    const why = [say("returns", id, from, obstacle)];
    return { ...outcome, to: from, verdict: "restarts", stopped: [], why };
  }
  const why = [say("not-taken-over", id, obstacle)];
  return { ...outcome, to: null, verdict: from === null ? "offline" : "stops", stopped: [], why };
}

interface GroupScenario extends PlacedGroup {
  id: string;
  to: string | null;
  /** Names of the resources that are started. */
  started: string[];
  /** Of all groups. */
  outcomes: readonly GroupOutcome[];
}

function explainGroup(scenario: Scenario, outcome: GroupOutcome, { steps, groups }: Prediction): Explained {
  const { from, to } = outcome;
  const id = serviceId(scenario.policy.cluster, outcome.group);
  const group = scenario.policy.groups.find(({ name }) => name === outcome.group);
  if (group === undefined) return { ...outcome, why: [say("removed", id)] };
  if (outcome.instances) return { ...outcome, why: [say("on-both-nodes", id, outcome)] };
  const done = getOwn(scenario.state.failovers, group.name) ?? 0;
  const isFailover = isFailure(scenario.event) && from !== null && to !== null && from !== to;
  if (isFailover && done >= group.failover.threshold) {
    const why = [say("failover-limit", id, done, group.failover)];
    return { ...outcome, to: null, verdict: "stops", stopped: [], why };
  }
  const started = steps.flatMap(({ action, object, node }) => {
    const [of, name = ""] = object.split("/");
    return action === "start" && of === group.name && node === to ? [name] : [];
  });
  const placed = { ...scenario, group, id, from, to, started, outcomes: groups };
  const stopped = outcome.stopped.map((object) => object.slice(group.name.length + 1));
  return { ...outcome, why: [whyThere(placed), ...whyStopped(placed, stopped)] };
}

function whyThere(placed: GroupScenario): Message {
  const { id, group, from, to, state, event, outcomes } = placed;
  if (state.isMaintenance) return say("maintenance", id, to === null ? from : null);
  if (to === null) return whyOffline(placed);
  if (from === null) return say("starts", id, to);
  if (from === to) return whyStays(placed, from);
  if (event.kind === "move" && event.group === group.name) return say("moved", id, to);
  if (isBlocked(placed, from)) return say("moves-partially", id, to);
  const why = whyNot(placed, from) ?? whyLeaves(placed, from, outcomes);
  if (why !== null) return say("moves", id, to, why);
  return say(group.preferredOwners[0] === to ? "fails-back" : "anti-affinity", id, to);
}

function whyOffline(placed: GroupScenario): Message {
  const { id, group, from, policy, state, membership, outcomes } = placed;
  if (from !== null && isBlocked(placed, from)) return say("stops-partially", id, from);
  if (!membership.hasQuorum) return say("no-quorum", id, from);
  const isWaiting = from === null && group.priority === "noAutoStart";
  if (isWaiting || state.orderedOffline.includes(group.name)) return say("taken-offline", id, from);
  const own = policy.nodes.flatMap(({ node }) => whyNot(placed, node) ?? []);
  const linked = own.length < policy.nodes.length ? whyLinked(policy.cluster, group, outcomes) : null;
  return say("offline", id, from, linked === null ? own : [...own, linked]);
}

function whyStays(placed: GroupScenario, node: string): Message {
  const { id, group, event, started, policy } = placed;
  const isMoved = event.kind === "move" && event.group === group.name;
  if (isMoved && event.to === node) return say("already-there", id, node);
  if (isMoved || (event.kind === "nodePause" && event.mode === "drain" && event.node === node)) {
    if (isBlocked(placed, node)) return say("cannot-leave", id, node);
    const others = nodesOf(policy).filter((other) => other !== node);
    const reasons = others.map((other) => whyNot(placed, other) ?? say("cannot-run", other));
    return say("nowhere-to-go", id, node, reasons);
  }
  const failing = group.resources.find((resource) => isFailing(placed, resource));
  if (failing !== undefined) return afterFailure(placed, failing, node);
  const isReconfigured = event.kind === "policy" && started.length > 0;
  return isReconfigured ? say("reconfigured", id, node, started) : say("stays", id, node);
}

function afterFailure(placed: GroupScenario, resource: MscsResource, node: string): Message {
  const { name, restart } = resource;
  if (restart.action === "none") return say("not-restarted", placed.id, node, name);
  if (isRestartedIndefinitely(placed.group, resource)) return say("always-restarted", name, node);
  const count = failuresOn(placed, resource, node);
  if (count > restart.threshold) return say("restart-limit", placed.id, node, resource);
  return say("restarted", resource, node, count);
}

/** Describes the stopped resources of a group that keeps running. */
function whyStopped(placed: GroupScenario, stopped: readonly string[]): Message[] {
  if (stopped.length === 0) return [];
  const failed = stopped.find((name) => isFailing(placed, { name }));
  const others = stopped.filter((name) => name !== failed);
  return [failed === undefined ? say("resources-offline", stopped) : say("stays-failed", failed, others)];
}
