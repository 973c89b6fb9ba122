/** Warnings that accompany a what-if outcome, such as lost protection and nearly exhausted limits. */

import { getOwn } from "../../fleet/records.ts";
import { needsFencing } from "../fencing/needs.ts";
import { watchdogOf } from "../fencing/watchdog.ts";
import { failsBackImmediately } from "../pacemaker/compile-cib.ts";
import type { GroupOutcome } from "./prediction.ts";
import { isFailure, isPaused, type Scenario } from "./reasons.ts";
import { linksLeft } from "./votes.ts";

interface WarningsInput extends Scenario {
  outcomes: readonly GroupOutcome[];
}

/** Returns the warnings, most severe first. */
export function warningsOf(scenario: Scenario, outcomes: readonly GroupOutcome[]): string[] {
  if (scenario.state.isMaintenance)
    return [
      "The pair is in maintenance: Pacemaker is not monitoring it. Turn maintenance off to restore protection.",
      ...watchdogWarnings({ ...scenario, outcomes, membership: { ...scenario.membership, lost: [] } }),
    ];
  const input = { ...scenario, outcomes };
  return [
    ...splitWarnings(input),
    ...fencingWarnings(input),
    ...watchdogWarnings(input),
    ...witnessWarnings(input),
    ...redundancyWarnings(input),
    ...linkWarnings(input),
    ...groupWarnings(input),
  ];
}

function splitWarnings({ policy, membership, event }: WarningsInput): string[] {
  if (event.kind !== "linkLoss" || membership.cutOff.length === 0) return [];
  if (policy.witness === null && policy.fencing === null) {
    return [
      "Split-brain: both nodes are running but cannot reach each other, so each brings every group online. A shared disk would be corrupted. Add a witness and fencing to the pair.",
    ];
  }
  if (policy.witness === null) {
    return [
      `Without a witness, the nodes race to fence each other, and the winner may be unreachable for clients. This prediction assumes that ${membership.members[0]} wins.`,
    ];
  }
  if (!membership.hasQuorum) return ["Neither side has quorum, so both nodes stop everything."];
  return [];
}

function fencingWarnings({ policy, state, membership }: WarningsInput): string[] {
  if (membership.lost.length === 0 || !membership.hasQuorum || !needsFencing(policy.groups)) return [];
  if (policy.fencing === null) {
    return membership.lost.map(
      (node) =>
        `The pair has no fencing: ${node} is only assumed to be dead. If it is still running, the same groups may run on both nodes.`,
    );
  }
  const cause = (node: string) =>
    policy.fencing?.agent === null
      ? "Watchdog fencing is not active"
      : `The fence device for ${node} failed its last check`;
  return membership.lost
    .filter((node) => state.brokenFencing.includes(node))
    .map((node) => `${cause(node)}. The groups on ${node} are not taken over until fencing succeeds.`);
}

function watchdogWarnings({ policy, state, membership }: WarningsInput): string[] {
  const watchdog = watchdogOf(policy);
  if (watchdog === null) return [];
  const { members, cutOff, lost, hasQuorum } = membership;
  const isUp = (node: string) => state.nodes.some((item) => item.name === node && item.state !== "down");
  // A node that has had no quorum since it started only waits.
  const hadQuorum = state.hasWitness || policy.nodes.every(({ node }) => isUp(node));
  const resetting = [...(hasQuorum ? [] : members), ...cutOff].filter((node) => hadQuorum && isUp(node));
  const waitedFor = hasQuorum && policy.fencing?.agent === null && needsFencing(policy.groups) ? lost : [];
  return [
    ...resetting.map((node) => `${node} loses quorum, so its watchdog resets it.`),
    ...waitedFor
      .filter((node) => !state.brokenFencing.includes(node))
      .map(
        (node) => `The takeover waits ${watchdog.waitS} s, until the watchdog of ${node} must have reset it.`,
      ),
  ];
}

function witnessWarnings({ policy, membership, event }: WarningsInput): string[] {
  if (policy.witness === null) {
    return membership.hasQuorum || event.kind !== "nodeReturn"
      ? []
      : ["Without a witness, a node that starts alone waits indefinitely for the other one."];
  }
  if (membership.hasWitness) return [];
  return [
    membership.members.length < 2
      ? "The witness is lost too: one vote of three is not enough. The groups start again when the witness is back."
      : "The witness is not voting: if a node fails now, the other one stops all groups.",
  ];
}

function redundancyWarnings(scenario: WarningsInput): string[] {
  const { membership } = scenario;
  const [only, second] = membership.members.filter((name) => !isPaused(scenario, name));
  if (!membership.hasQuorum || second !== undefined) return [];
  return [
    only === undefined
      ? "Neither node is accepting groups. Resume one of them."
      : `No redundancy: ${only} is the only node that can run groups.`,
  ];
}

function linkWarnings({ policy, state, membership, event }: WarningsInput): string[] {
  if (event.kind !== "linkLoss" || membership.cutOff.length > 0) return [];
  const network = policy.networks.find((item) => item.name === event.network);
  if (network === undefined) return [`The pair has no network ${event.network}.`];
  if (network.link === null) {
    return [
      `${network.name} carries no heartbeats, so no group moves, although clients on it are cut off. Move the groups manually if only one node has lost it.`,
    ];
  }
  const left = linksLeft(policy, [...state.deadNetworks, event.network]);
  return left.length === 1
    ? [`${left[0]} is the last network with heartbeats: losing it splits the pair.`]
    : [];
}

function groupWarnings({ policy, state, event, outcomes }: WarningsInput): string[] {
  return outcomes.flatMap((outcome) => {
    const group = policy.groups.find((item) => item.name === outcome.group);
    if (group === undefined || outcome.verdict !== "moves") return [];
    if (event.kind === "move")
      return returnWarnings(outcome, failsBackImmediately(group), group.preferredOwners[0]);
    const left = group.failover.threshold - (getOwn(state.failovers, group.name) ?? 0) - 1;
    if (!isFailure(event) || left > 0) return [];
    return [
      `${group.name} will have reached its failover limit: another failover within ${group.failover.periodHours} h leaves it offline.`,
    ];
  });
}

/** A group with immediate failback does not stay on the node that it was moved to. */
function returnWarnings(
  outcome: GroupOutcome,
  isImmediate: boolean,
  preferred: string | undefined,
): string[] {
  if (!isImmediate || preferred === undefined || outcome.to === preferred) return [];
  return [`${outcome.group} fails back immediately: it returns to ${preferred} as soon as the move is done.`];
}
