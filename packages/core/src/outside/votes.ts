/** Turns the results of one round into failures of the service, and separates them from failures of an observer. */

import { endpointText, isIpv4, type Message } from "../fleet/index.ts";
import type { OutsideFailure } from "../services/index.ts";
import type { CheckResult, Endpoint } from "./check.ts";
import { failureDetail } from "./texts.ts";

export interface Attempt extends Endpoint {
  observer: string;
  /** The node that the connection went to. Null if that is unknown. */
  node: string | null;
  /** When the round began. */
  at: number;
  result: CheckResult;
}

export type Vote = Attempt & { node: string };

/** An endpoint that observers could not use on one node. */
export interface Suspicion extends Endpoint, Omit<OutsideFailure, "since"> {
  /** No handshake completed. */
  isUnconnected: boolean;
  /** No check in its address family has passed on that node, as after a ban of the observers' addresses. */
  isWholeFamily: boolean;
  /** Chance can look like it, so it counts only after this many rounds in a row. */
  roundsNeeded: number;
}

export const hasPassed = ({ result }: Attempt): boolean => result.outcome === "passed";

/** Such as a wrong status or a refused login. A timeout after the handshake may be the observer's own MTU. */
const isServersAnswer = ({ result }: Attempt): boolean => result.isConnected && !result.isTimeout;

export function suspicionKey(one: Endpoint & { node: string }): string {
  return `${endpointText(one)} ${one.node}`;
}

/** `votes` are the attempts on paths that have worked before. Of two suspicions with the same key, the later one counts. */
export function suspicionsOf(votes: readonly Vote[]): Suspicion[] {
  return votes.every(hasPassed) ? [] : [...blockedPaths(votes), ...unusableEndpoints(votes)];
}

/** TCP repeats a lost packet of a handshake after a second. */
export const isDelayed = ({ result }: Attempt): boolean => result.ms >= 900;

function partial({ address, port, node }: Vote, detail: Message, roundsNeeded: number): Suspicion {
  const certainty = { isConfirmed: true, isUnconnected: false, isWholeFamily: false, isPartial: true };
  return { address, port, node, detail, ...certainty, roundsNeeded };
}

/** An observer that reaches the other hosts at once has a working network, so this host cannot answer the clients there. */
function blockedPaths(votes: readonly Vote[]): Suspicion[] {
  return votes.flatMap((vote) => {
    if (hasPassed(vote)) return [];
    const passes = votes.filter(
      (other) =>
        hasPassed(other) && other.observer === vote.observer && endpointText(other) === endpointText(vote),
    );
    const isBlocked =
      passes.length > 0 && passes.every((other) => other.node !== vote.node && !isDelayed(other));
    return isBlocked ? partial(vote, failureDetail("blocked", endpointText(vote), vote.result.text), 4) : [];
  });
}

/** For a round with many connections to each endpoint. One observer's delays may be its own link's. */
export function lossyEndpoints(votes: readonly Vote[]): Suspicion[] {
  return [...Map.groupBy(votes, suspicionKey).values()].flatMap((own) => {
    const delayed = own.filter(isDelayed);
    const isLossy = delayed.length >= 3 && observersOf(delayed).length > 1 && own.some(hasPassed);
    return isLossy && own[0] ? partial(own[0], failureDetail("lossy", endpointText(own[0])), 3) : [];
  });
}

function unusableEndpoints(votes: readonly Vote[]): Suspicion[] {
  const passes = votes.filter(hasPassed);
  const cleared = new Set(passes.map(suspicionKey));
  const open = votes.filter((vote) => !cleared.has(suspicionKey(vote)));
  return [...new Map(open.map((vote) => [suspicionKey(vote), vote]))].map(([key, vote]) => {
    const { address, port, node, result } = vote;
    const isSameEndpoint = (other: Vote) => other.address === address && other.port === port;
    const own = open.filter((other) => suspicionKey(other) === key);
    const observers = observersOf(own);
    const passing = observersOf(passes.filter(isSameEndpoint));
    const isUnconnected = !own.some((other) => other.result.isConnected);
    const isConfirmed =
      own.some(isServersAnswer) ||
      observers.length > 1 ||
      observers.some((observer) => passing.includes(observer)) ||
      (passing.length === 0 && observersOf(open.filter(isSameEndpoint)).length > 1);
    const isPartial = passes.some((other) => other.node === node);
    const isWholeFamily = !passes.some(
      (other) => other.node === node && isIpv4(other.address) === isIpv4(address),
    );
    const detail = failureDetail("unusable", endpointText(vote), result.text);
    return {
      address,
      port,
      node,
      detail,
      isConfirmed,
      isUnconnected,
      isWholeFamily,
      isPartial,
      roundsNeeded: 2,
    };
  });
}

function observersOf(votes: readonly Vote[]): string[] {
  return [...new Set(votes.map(({ observer }) => observer))].sort();
}
