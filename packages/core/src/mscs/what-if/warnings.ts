/** What an admin should know besides the outcome of a what-if: what protects the pair no more, which limits are near. */
import { failsBackAtOnce } from "../engine/compile-cib.ts";
import type { GroupOutcome } from "./prediction.ts";
import { isFailure, isPaused, type Question } from "./reasons.ts";
import { linksLeft } from "./votes.ts";

interface WarningsInput extends Question {
  outcomes: readonly GroupOutcome[];
}

/** Sentences; the gravest first. */
export function warningsOf(question: Question, outcomes: readonly GroupOutcome[]): string[] {
  if (question.state.isMaintenance)
    return [
      "The pair is in maintenance: Pacemaker does not monitor it. End maintenance to be protected again.",
    ];
  const input = { ...question, outcomes };
  return [
    ...splitWarnings(input),
    ...fencingWarnings(input),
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
      "Split-brain: both nodes live, neither hears the other, and each brings every group online. A shared disk would be destroyed. Give the pair a witness and fencing.",
    ];
  }
  if (policy.witness === null) {
    return [
      `Without a witness it is a race: each node tries to fence the other, and the winner may be one that clients cannot reach. This forecast assumes that ${membership.members[0]} wins.`,
    ];
  }
  if (!membership.hasQuorum) return ["Neither side has quorum, so both nodes stop everything."];
  return [];
}

function fencingWarnings({ policy, state, membership }: WarningsInput): string[] {
  if (membership.lost.length === 0 || !membership.hasQuorum) return [];
  if (policy.fencing === null) {
    return membership.lost.map(
      (node) =>
        `The pair has no fencing: ${node} is only assumed to be dead. If it lives, the same groups may run on both nodes.`,
    );
  }
  return membership.lost
    .filter((node) => state.brokenFencing.includes(node))
    .map(
      (node) =>
        `The fence device of ${node} failed its last check. The groups of ${node} are not taken over until fencing succeeds.`,
    );
}

function witnessWarnings({ policy, membership, event }: WarningsInput): string[] {
  if (policy.witness === null) {
    return membership.hasQuorum || event.kind !== "nodeReturn"
      ? []
      : ["Without a witness a node that starts alone waits for the other one, however long that takes."];
  }
  if (membership.hasWitness) return [];
  return [
    membership.members.length < 2
      ? "The witness is lost too: one vote of three is not enough. The groups start again when the witness is back."
      : "The witness does not vote: if a node is lost now, the other one stops everything.",
  ];
}

function redundancyWarnings(question: WarningsInput): string[] {
  const { membership } = question;
  const [only, second] = membership.members.filter((name) => !isPaused(question, name));
  if (!membership.hasQuorum || second !== undefined) return [];
  return [
    only === undefined
      ? "No node of the pair takes groups: resume one."
      : `No redundancy: ${only} is the only node that can run groups.`,
  ];
}

function linkWarnings({ policy, state, membership, event }: WarningsInput): string[] {
  if (event.kind !== "linkLoss" || membership.cutOff.length > 0) return [];
  const network = policy.networks.find((item) => item.name === event.network);
  if (network === undefined) return [`The pair has no network ${event.network}.`];
  if (network.link === null) {
    return [
      `${network.name} carries no heartbeats, so no group moves, although clients on it are cut off. Move groups by hand if only one node has lost it.`,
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
      return returnWarnings(outcome, failsBackAtOnce(group), group.preferredOwners[0]);
    const left = group.failover.threshold - (state.failovers[group.name] ?? 0) - 1;
    if (!isFailure(event) || left > 0) return [];
    return [
      `${group.name} has then used up its failovers: the next one within ${group.failover.periodHours} h leaves it offline.`,
    ];
  });
}

/** A group that fails back at once does not stay where it was moved to. */
function returnWarnings(
  outcome: GroupOutcome,
  isImmediate: boolean,
  preferred: string | undefined,
): string[] {
  if (!isImmediate || preferred === undefined || outcome.to === preferred) return [];
  return [`${outcome.group} fails back at once: as soon as the move is done, it goes back to ${preferred}.`];
}
