/** Time limits that depend on how slow the machines of a pair are. */
const ordinaryTokenMs = 3_000;

/** A long token timeout indicates slow machines, so a pair's time limits grow in proportion. */
export function scaledToToken(limitMs: number, tokenMs: number): number {
  return Math.round(limitMs * Math.max(1, tokenMs / ordinaryTokenMs));
}

/** Until a lost node or vote shows in a report. Corosync needs the token and consensus timeouts, and an adopted pair has the longer ones. */
export function memberLossMs(tokenMs: number): number {
  return Math.round(2.2 * tokenMs) + 2_000;
}
