/** Recognizes port rules whose servers listen only while a client needs them, such as the data ports of passive FTP. */
import { hasPort, rangesOf } from "./rule-ports.ts";
import type { PortRule } from "./types.ts";

const ftpPorts = [21, 990];
const wideRange = 100;

/** The ports on which a host has seen sockets for one rule. */
export interface SeenPorts {
  /** Those of the first check that found any. */
  first: readonly number[];
  /** One of them has closed, and another port has opened. */
  haveChanged: boolean;
}

export function nextSeenPorts(seen: SeenPorts | undefined, open: readonly number[]): SeenPorts {
  if (!seen || seen.first.length === 0) return { first: open, haveChanged: false };
  const isOther =
    open.some((port) => !seen.first.includes(port)) && seen.first.some((port) => !open.includes(port));
  return isOther ? { ...seen, haveChanged: true } : seen;
}

/** `rules` are all rules of its cluster. Without FTP, a socket that has closed counts as a stopped server until another port opens. */
export function opensOnDemand(
  rule: PortRule,
  rules: readonly PortRule[],
  seen: SeenPorts | undefined,
): boolean {
  const hasFtp = rules.some((other) => ftpPorts.some((port) => hasPort(other, port)));
  const isRange = rangesOf(rule).every(
    ({ startPort, endPort }) => startPort >= 1024 && endPort - startPort + 1 >= (hasFtp ? 2 : wideRange),
  );
  return isRange && (hasFtp || !seen || seen.first.length === 0 || seen.haveChanged);
}
