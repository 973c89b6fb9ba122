/** `mscs.whatIf` has Pacemaker's scheduler predict the effect of an event, and core explain the result. */

import type { ApiContext, FailoverView, Missing, WhatIfAnswer } from "@bulkhead/api";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import {
  explain,
  type MscsPolicy,
  type NodeReadiness,
  type PairState,
  pairTimeLimits,
  plannedState,
  stateOf,
  type WhatIfEvent,
} from "@bulkhead/core/mscs";
import { readPrediction, readReadiness } from "@bulkhead/protocol";
import { bestView, nodeReports } from "../../../base/reports/pair-reports.ts";
import { affectedUsers } from "../affected-users.ts";
import { missing } from "./command-checks.ts";
import { failoversWithOutages } from "./failover-outages.ts";
import { askNode, askPair, type MscsServiceOptions, pairOf, respondingNodes } from "./pairs.ts";
import { plannedPair } from "./plan-policy.ts";

/** The number of failovers reported per group, and the number of history rows searched for them. */
const durationsMax = 5;
const lookBackRows = 200;

type Input = Parameters<ApiContext["mscs"]["whatIf"]>[0];
type Failed = { refusals: Refusal[] } | Missing;

export async function whatIf(options: MscsServiceOptions, input: Input): Promise<WhatIfAnswer | Failed> {
  const asked = await resolveEvent(options, input);
  if (!("event" in asked)) return asked;
  const { policy, event } = asked;
  const state = startState(options, input, policy);
  if ("refusals" in state) return state;
  const args = { event: JSON.stringify(event), policy: JSON.stringify(policy), state: JSON.stringify(state) };
  const [answer, reports] = await Promise.all([
    askPair(options, policy, {
      verb: "mscs.whatIf",
      args: { ...args, from: input.from },
      read: readPrediction,
    }),
    currentReadiness(options, event.kind === "policy" ? event.policy : policy),
  ]);
  if ("refusals" in answer) return answer;
  const explained = explain({ policy, state, event }, answer.value, reports);
  const interrupted = explained.groups.filter(({ verdict }) => verdict !== "stays" && verdict !== "starts");
  const users = affectedUsers(
    options.fleetCache,
    policy.cluster,
    interrupted.map(({ group }) => group),
  );
  const prediction = { ...explained, warnings: [...users, ...explained.warnings] };
  const rows = await failoversWithOutages(options, {
    pair: policy.cluster,
    group: null,
    before: null,
    limit: lookBackRows,
  });
  return {
    from: input.from,
    prediction,
    engine: prediction,
    differences: [],
    tookLast: tookLast(policy, rows),
  };
}

/** Asks the nodes again, since their reports may be a minute old. */
async function currentReadiness(options: MscsServiceOptions, policy: MscsPolicy): Promise<NodeReadiness[]> {
  const args = { policy: JSON.stringify(policy), only: "readiness" };
  const responding = await respondingNodes(options, policy);
  const nodes = nodeReports(policy, options.live, options.clock.nowMs()).map(async ({ node, status }) => {
    const reported = { node, readiness: status?.readiness };
    if (!responding.includes(node) || reported.readiness === undefined) return reported;
    const timeoutMs = pairTimeLimits(policy.tokenMs).query;
    const answer = await askNode(options, node, {
      verb: "mscs.inspect",
      args,
      read: readReadiness,
      timeoutMs,
    });
    const { postgres = [] } = reported.readiness;
    return "value" in answer ? { node, readiness: { ...answer.value, postgres } } : reported;
  });
  return Promise.all(nodes);
}

/** A plan can add a pair that is not deployed yet. Its planned policy then serves as both the old and the new state. */
async function resolveEvent(
  options: MscsServiceOptions,
  { cluster, question }: Input,
): Promise<{ policy: MscsPolicy; event: WhatIfEvent } | Failed> {
  const present = pairOf(options.fleetCache, cluster);
  if (question.kind !== "plan") {
    if ("missing" in present) return present;
    return missingName(present, question) ?? { policy: present, event: question };
  }
  const planned = await plannedPair(options, cluster, question.planId);
  if (!("policy" in planned)) return planned;
  const policy = "missing" in present ? planned.policy : present;
  return { policy, event: { kind: "policy", policy: planned.policy } };
}

/** Rejects unknown names, because a prediction for a nonexistent object would wrongly show no effect. */
function missingName(policy: MscsPolicy, event: WhatIfEvent): Missing | null {
  const among = (what: string, name: string, known: readonly string[]): Missing | null =>
    known.includes(name) ? null : missing(`${what} ${name} in pair ${policy.cluster}`, known);
  const nodes = policy.nodes.map(({ node }) => node);
  const groups = policy.groups.map(({ name }) => name);
  switch (event.kind) {
    case "nodeLoss":
    case "nodeReturn":
    case "nodePause":
      return among("Node", event.node, nodes);
    case "move":
      return among("Group", event.group, groups) ?? among("Node", event.to, nodes);
    case "resourceFailure": {
      const group = policy.groups.find(({ name }) => name === event.group);
      const resources = group?.resources.map(({ name }) => name) ?? [];
      return among("Group", event.group, groups) ?? among("Resource", event.resource, resources);
    }
    case "linkLoss":
      return among(
        "Network",
        event.network,
        policy.networks.map(({ name }) => name),
      );
    default:
      return null;
  }
}

function startState(
  { live, clock }: MscsServiceOptions,
  { cluster, from }: Input,
  policy: MscsPolicy,
): PairState | { refusals: Refusal[] } {
  if (from === "planned") return plannedState(policy);
  const best = bestView(nodeReports(policy, live, clock.nowMs()));
  if (best?.isFresh && best.view.engineBlind === null) return stateOf(policy, best.view);
  return { refusals: [stateUnknown(cluster)] };
}

function stateUnknown(cluster: string): Refusal {
  return createRefusal("B-unreachable", [["mscs-cluster", cluster]], {
    message: `The current state of pair ${cluster} is unknown`,
    reason: "No node is reporting Pacemaker's state, so the prediction has no starting point.",
    fix: "Reconnect its agents, or start from the planned state (from: planned).",
  });
}

/** The outages in ms of each group's latest successful failovers, newest first. */
function tookLast(policy: MscsPolicy, rows: readonly FailoverView[]): Record<string, number[]> {
  const took = (name: string) =>
    rows.flatMap(({ group, outcome, outage }) =>
      group === name && outcome === "online" && outage ? [outage.ms] : [],
    );
  return Object.fromEntries(policy.groups.map(({ name }) => [name, took(name).slice(0, durationsMax)]));
}
