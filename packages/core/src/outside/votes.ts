/** Turns the results of one round into failures of the service, and separates them from failures of an observer. */

import { endpointText } from "../fleet/index.ts";
import { isTimeout } from "../released/outside-checks.ts";
import type { CheckResult } from "./check.ts";
import type { Endpoint } from "./targets.ts";

export interface Attempt extends Endpoint {
  observer: string;
  /** The node that the connection went to. Null if that is unknown. */
  node: string | null;
  /** When the round began. */
  at: number;
  result: CheckResult;
}

export type Vote = Attempt & { node: string };

/** An endpoint that no observer could use on one node. */
export interface Suspicion extends Endpoint {
  node: string;
  text: string;
  /** The observers' own networks don't explain it. */
  isConfirmed: boolean;
  /** No handshake completed. */
  isUnconnected: boolean;
  /** The node serves another endpoint. */
  isPartial: boolean;
}

const hasPassed = ({ result }: Attempt): boolean => result.outcome === "passed";

/** Such as a wrong status or a refused login. A timeout after the handshake may be the observer's own MTU. */
const isServersAnswer = ({ result }: Attempt): boolean => result.isConnected && !isTimeout(result);

export function suspicionKey(one: Endpoint & { node: string }): string {
  return `${endpointText(one)} ${one.node}`;
}

/** `votes` are the attempts on paths that have worked before. */
export function suspicionsOf(votes: readonly Vote[]): Suspicion[] {
  if (votes.every(hasPassed)) return [];
  const passes = votes.filter(hasPassed);
  const cleared = new Set(passes.map(suspicionKey));
  const open = votes.filter((vote) => !cleared.has(suspicionKey(vote)));
  return [...new Map(open.map((vote) => [suspicionKey(vote), vote]))].map(([key, vote]) => {
    const { address, port, node, result } = vote;
    const isSameEndpoint = (other: Vote) => other.address === address && other.port === port;
    const own = open.filter((other) => suspicionKey(other) === key);
    const observers = observersOf(own);
    const passing = observersOf(passes.filter(isSameEndpoint));
    const isConnected = own.some((other) => other.result.isConnected);
    const isConfirmed =
      own.some(isServersAnswer) ||
      observers.length > 1 ||
      observers.some((observer) => passing.includes(observer)) ||
      (passing.length === 0 && observersOf(open.filter(isSameEndpoint)).length > 1);
    const isPartial = passes.some((other) => other.node === node);
    return {
      address,
      port,
      node,
      text: result.text,
      isConfirmed,
      isUnconnected: !isConnected,
      isPartial,
    };
  });
}

function observersOf(votes: readonly Vote[]): string[] {
  return [...new Set(votes.map(({ observer }) => observer))].sort();
}
