/**
 * In steady state, consecutive reports from a host differ only in numbers: counters, ages and timestamps. Detecting that
 * in the raw text costs a tenth as much as parsing it.
 */

/** Matches only WLBS reports. Pair reports are always parsed, because there an unchanged timestamp is significant. */
const headerPattern = /^\{"type":"status","at":(\d+),"status":\{"service":"wlbs",/;
const stampPattern = /"stamp":\{[^}]*\}\}$/;
const stampLengthMax = 400;
export const numberPattern = /[\d.]+/g;

export interface StatusHeader {
  /** According to the node's clock. */
  sentAt: number;
  /** The raw text of the host's cluster, state, cause and epoch, and of the report's stamp. */
  standing: string;
}

/** Returns null for any other message. */
export function readStatusHeader(text: string): StatusHeader | null {
  const found = headerPattern.exec(text);
  const end = found ? text.indexOf('"members":', found[0].length) : -1;
  if (!found || end < 0) return null;
  const stamp = text.slice(-stampLengthMax).match(stampPattern)?.[0] ?? "";
  return { sentAt: Number(found[1]), standing: text.slice(found[0].length, end) + stamp };
}

/** Masks all numbers, so that reports that differ only in numbers compare equal. */
export function maskNumbers(text: string): string {
  return text.replace(numberPattern, "0");
}
