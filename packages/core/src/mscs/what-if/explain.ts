/**
 * Pacemaker's scheduler predicts where each group goes and in what order. This module adds the reasons in
 * MSCS terms, and applies the failover limit, which Pacemaker does not know about.
 */

import { serviceId } from "../../fleet/index.ts";
import { getOwn } from "../../fleet/records.ts";
import { pairChecks, setupGaps, takeoverLosses } from "../checks/catalog.ts";
import { type Gap, gapText, type NodeReadiness } from "../checks/check.ts";
import { waitsForFencing } from "../fencing/needs.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { bothNodesText, replicaWarnings } from "./both-nodes.ts";
import type { GroupOutcome, PairState, Prediction, WhatIfEvent } from "./prediction.ts";
import {
  companionsOf,
  failuresOn,
  isBlocked,
  isFailing,
  isFailure,
  isRestartedIndefinitely,
  type Scenario,
  whyLinked,
  whyNot,
} from "./reasons.ts";
import { membershipAfter } from "./votes.ts";
import { warningsOf } from "./warnings.ts";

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
  const gaps = setupGaps(
    { policy, reports },
    pairChecks.filter(({ whatIf }) => !whatIf),
  );
  const obstacles = optimistic.map(({ group, from, to }) => {
    const needsFence =
      prediction.fenced.length > 0 &&
      policy.groups.some((item) => item.name === group && waitsForFencing(item));
    const own = gaps.filter(({ node, prevents }) => prevents && node === to && to !== from);
    return own.find((gap) => (gap.prevents === "fencing" ? needsFence : gap.group === group));
  });
  const groups = optimistic.map((outcome, index) => withObstacle(scenario, outcome, obstacles[index]));
  const notes = gaps.filter((gap) => !obstacles.includes(gap)).map((gap) => `${gapText(gap)}.`);
  const losses = takeoverLosses({ policy, reports })
    .filter(({ lostIn }) => lostIn === "move" || isFailure(event))
    .filter((loss) => groups.some(({ group, verdict }) => group === loss.group && verdict === "moves"))
    .map(({ message }) => message);
  const isOffline = (name: string | undefined) =>
    groups.some(
      ({ group, to, instances }, index) =>
        group === name && !instances && (to === null || to !== optimistic[index]?.to),
    );
  return {
    ...prediction,
    groups,
    steps: prediction.steps.filter(
      ({ action, object }) => !["start", "promote"].includes(action) || !isOffline(object.split("/")[0]),
    ),
    warnings: [...notes, ...losses, ...warningsOf(scenario, groups), ...replicaWarnings(scenario, groups)],
  };
}

/** The outcome if the node that would get the group cannot start it, or cannot fence its owner. */
function withObstacle(scenario: Scenario, outcome: GroupOutcome, obstacle: Gap | undefined): GroupOutcome {
  const { from } = outcome;
  const group = scenario.policy.groups.find(({ name }) => name === outcome.group);
  if (group === undefined || obstacle === undefined) return outcome;
  const id = serviceId(scenario.policy.cluster, group.name);
  const cause = `${gapText(obstacle)}.`;
  if (from !== null && whyNot({ ...scenario, group, from }, from) === null) {
    const why = `${id} is interrupted and returns to ${from}. ${cause}`;
    return { ...outcome, to: from, verdict: "restarts", stopped: [], why };
  }
  const why = `${id} is left offline. ${cause}`;
  return { ...outcome, to: null, verdict: from === null ? "offline" : "stops", stopped: [], why };
}

interface GroupScenario extends Scenario {
  group: MscsGroup;
  id: string;
  from: string | null;
  to: string | null;
  /** Names of the resources that are started. */
  started: string[];
  /** Of all groups. */
  outcomes: readonly GroupOutcome[];
}

function explainGroup(
  scenario: Scenario,
  outcome: GroupOutcome,
  { steps, groups: outcomes }: Prediction,
): GroupOutcome {
  const { from, to } = outcome;
  const id = serviceId(scenario.policy.cluster, outcome.group);
  const group = scenario.policy.groups.find(({ name }) => name === outcome.group);
  if (group === undefined) {
    const why = `${id} is no longer in the policy: it goes offline and is removed.`;
    return { ...outcome, why };
  }
  if (outcome.instances) return { ...outcome, why: bothNodesText(id, outcome) };
  const { threshold, periodHours } = group.failover;
  const done = getOwn(scenario.state.failovers, group.name) ?? 0;
  if (isFailure(scenario.event) && from !== null && to !== null && from !== to && done >= threshold) {
    const why = `${id} is left offline: it has failed over ${times(done)} within ${periodHours} h, and its limit is ${threshold}.`;
    return { ...outcome, to: null, verdict: "stops", stopped: [], why };
  }
  const started = steps.flatMap(({ action, object, node }) => {
    const [of, name = ""] = object.split("/");
    return action === "start" && of === group.name && node === to ? [name] : [];
  });
  const groupScenario = { ...scenario, group, id, from, to, started, outcomes };
  const stopped = outcome.stopped.map((object) => object.slice(group.name.length + 1));
  return { ...outcome, why: [whyText(groupScenario), ...stoppedText(groupScenario, stopped)].join(" ") };
}

function whyText(groupScenario: GroupScenario): string {
  const { id, group, from, to, state, event } = groupScenario;
  if (state.isMaintenance) {
    const isLost = from !== null && to === null;
    return `The pair is in maintenance: ${isLost ? `${id} is lost with ${from}, and nothing takes it over` : `${id} is left as it is`}.`;
  }
  if (to === null) return offlineText(groupScenario);
  if (from === null) return `${id} comes online on ${to}.`;
  if (from === to) return stayText(groupScenario, from);
  if (event.kind === "move" && event.group === group.name) return `${id} moves to ${to}.`;
  if (isBlocked(groupScenario, from))
    return `${id} only partially moves to ${to}: ${blockedReason}. Clear the failure first.`;
  const because = whyNot(groupScenario, from) ?? whyLeaves(groupScenario);
  if (because !== null) return `${id} moves to ${to}, because ${because}.`;
  return group.preferredOwners[0] === to
    ? `${id} fails back to ${to}, its preferred owner.`
    : `${id} moves to ${to}: failback is allowed, and it avoids the other groups in its anti-affinity class.`;
}

/** Why a group leaves a node that could run it. */
function whyLeaves({ policy, state, group, from, outcomes }: GroupScenario): string | null {
  if (state.withoutGateway?.some((item) => item.group === group.name && item.node === from))
    return `${from} reaches none of its gateways`;
  const moved = outcomes.filter((item) => item.group !== group.name && item.to !== item.from);
  const rival = moved.find((item) => item.to === from && group.apartFrom?.includes(item.group));
  if (rival) return `it never runs beside ${serviceId(policy.cluster, rival.group)}`;
  const companion = moved.find((item) => companionsOf(policy, group).includes(item.group));
  return companion ? `it runs on the same node as ${serviceId(policy.cluster, companion.group)}` : null;
}

const blockedReason =
  "a resource with restart action none failed there, so neither it nor its dependencies can be stopped";

function offlineText(groupScenario: GroupScenario): string {
  const { id, group, from, policy, state, membership } = groupScenario;
  if (from !== null && isBlocked(groupScenario, from))
    return `${id} goes offline on ${from}, except for the failed resource, which is left untouched.`;
  if (!membership.hasQuorum) {
    return from === null
      ? `${id} stays offline: no group can run without quorum.`
      : `${id} goes offline: the pair loses quorum.`;
  }
  const isWaiting = from === null && group.priority === "noAutoStart";
  if (isWaiting || state.orderedOffline.includes(group.name)) {
    return from === null ? `${id} stays offline, because it was taken offline.` : `${id} is taken offline.`;
  }
  const own = policy.nodes.flatMap(({ node }) => whyNot(groupScenario, node) ?? []);
  const linked =
    own.length < policy.nodes.length ? whyLinked(policy.cluster, group, groupScenario.outcomes) : null;
  const reasons = linked === null ? own : [...own, linked];
  const because = reasons.length === 0 ? "" : `: ${reasons.join(", and ")}`;
  return `${id} ${from === null ? "stays" : "goes"} offline${because}.`;
}

function stayText(groupScenario: GroupScenario, node: string): string {
  const { id, group, event, started, policy } = groupScenario;
  const isMoved = event.kind === "move" && event.group === group.name;
  if (isMoved && event.to === node) return `${id} is already on ${node}.`;
  if (isMoved || (event.kind === "nodePause" && event.mode === "drain" && event.node === node)) {
    if (isBlocked(groupScenario, node))
      return `${id} cannot leave ${node}: ${blockedReason}. Clear the failure first.`;
    const others = policy.nodes.map((item) => item.node).filter((other) => other !== node);
    return `${id} stays on ${node}: ${others.map((other) => whyNot(groupScenario, other) ?? `it cannot run on ${other}`).join()}.`;
  }
  const failing = group.resources.find((resource) => isFailing(groupScenario, resource));
  if (failing !== undefined) return failureText(groupScenario, failing, node);
  return event.kind === "policy" && started.length > 0
    ? `${id} stays on ${node}; restarted with the new settings: ${started.join(", ")}.`
    : `${id} stays on ${node}.`;
}

function failureText(groupScenario: GroupScenario, resource: MscsResource, node: string): string {
  const { name, restart } = resource;
  const count = failuresOn(groupScenario, resource, node);
  if (restart.action === "none") return `${groupScenario.id} stays on ${node}; ${name} is not restarted.`;
  if (isRestartedIndefinitely(groupScenario.group, resource))
    return `${name} is restarted on ${node} every time it fails.`;
  return count > restart.threshold
    ? `${groupScenario.id} stays on ${node}; ${name} was restarted ${times(restart.threshold)} and is not restarted again.`
    : `${name} is restarted on ${node} (restart ${count} of ${restart.threshold}).`;
}

/** Describes the stopped resources of a group that keeps running. */
function stoppedText(groupScenario: GroupScenario, stopped: readonly string[]): string[] {
  if (stopped.length === 0) return [];
  const failed = stopped.find((name) => isFailing(groupScenario, { name }));
  if (failed === undefined) return [`Offline resources: ${stopped.join(", ")}.`];
  const others = stopped.filter((name) => name !== failed);
  return [`${failed} stays failed${others.length === 0 ? "" : `, which also stops ${others.join(", ")}`}.`];
}

function times(count: number): string {
  return count === 1 ? "1 time" : `${count} times`;
}
