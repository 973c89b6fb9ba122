/** Warnings that accompany a what-if outcome, such as lost protection and nearly exhausted limits. */

import { defineMessages, type Message, serviceId } from "../../fleet/index.ts";
import { getOwn } from "../../fleet/records.ts";
import { pairChecks } from "../checks/catalog.ts";
import { watchdogWarnings } from "../checks/fencing.ts";
import { failsBackImmediately } from "../pacemaker/compile-cib.ts";
import { hasPrimary } from "../resources/runs.ts";
import type { GroupOutcome } from "./prediction.ts";
import { isFailure, type Scenario } from "./reasons.ts";

const say = defineMessages({
  maintenance: () =>
    "The pair is in maintenance: Pacemaker is not monitoring it. Turn maintenance off to restore protection.",
  "last-failover": (id: string, periodHours: number) =>
    `${id} will have reached its failover limit: another failover within ${periodHours} h leaves it offline.`,
  "fails-back": (id: string, node: string) =>
    `${id} fails back immediately: it returns to ${node} as soon as the move is done.`,
  "starts-as-replica": (object: string, node: string) =>
    `${object} starts on ${node} as a replica. It can be promoted once its resource agent allows that.`,
  "promotion-uncertain": (object: string) =>
    `The resource agent of ${object} decides which node may be promoted after the failure, so the result can differ.`,
});

/** Returns the warnings, most severe first. */
export function warningsOf(scenario: Scenario, outcomes: readonly GroupOutcome[]): Message[] {
  const { state, membership } = scenario;
  const warnings = state.isMaintenance
    ? [say("maintenance"), ...watchdogWarnings({ ...scenario, membership: { ...membership, lost: [] } })]
    : [...pairChecks.flatMap(({ whatIf }) => whatIf?.(scenario) ?? []), ...groupWarnings(scenario, outcomes)];
  return [...warnings, ...replicaWarnings(scenario, outcomes)];
}

function groupWarnings({ policy, state, event }: Scenario, outcomes: readonly GroupOutcome[]): Message[] {
  return outcomes.flatMap((outcome) => {
    const group = policy.groups.find((item) => item.name === outcome.group);
    if (group === undefined || outcome.verdict !== "moves") return [];
    const id = serviceId(policy.cluster, group.name);
    const [preferred] = group.preferredOwners;
    if (event.kind === "move" && failsBackImmediately(group))
      return preferred === undefined || outcome.to === preferred ? [] : say("fails-back", id, preferred);
    const left = group.failover.threshold - (getOwn(state.failovers, group.name) ?? 0) - 1;
    return isFailure(event) && left <= 0 ? say("last-failover", id, group.failover.periodHours) : [];
  });
}

/** The scheduler knows only the current promotion scores, which resource agents change as they see fit. */
function replicaWarnings({ policy, state, event }: Scenario, outcomes: readonly GroupOutcome[]): Message[] {
  return policy.groups.flatMap(({ name: group, resources }) => {
    const owner = outcomes.find((outcome) => outcome.group === group)?.to;
    return resources.filter(hasPrimary).flatMap(({ name }) => {
      if (event.kind === "nodeReturn" && owner !== event.node && !state.orderedOffline.includes(group))
        return say("starts-as-replica", `${group}/${name}`, event.node);
      const fails = event.kind === "resourceFailure" && event.group === group && event.resource === name;
      return fails ? say("promotion-uncertain", `${group}/${name}`) : [];
    });
  });
}
