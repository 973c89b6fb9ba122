/**
 * While all is well, a host's report differs from its last one in figures alone: counters, ages, times. To see that in the text costs a
 * tenth of reading it.
 */

/** Reports of pairs are read in any case: there also a time that stands still tells something. */
const begin = /^\{"type":"status","at":(\d+),"status":\{"service":"wlbs",/;
export const figures = /[\d.]+/g;

export interface StatusPulse {
  /** By the clock of the node. */
  sentAt: number;
  /** Where the host stands: its cluster, state, cause and epoch. */
  standing: string;
}

/** Null = another frame. */
export function statusPulse(text: string): StatusPulse | null {
  const found = begin.exec(text);
  const end = found ? text.indexOf('"members":', found[0].length) : -1;
  return found && end >= 0 ? { sentAt: Number(found[1]), standing: text.slice(found[0].length, end) } : null;
}

/** The same for two reports that differ in figures alone. */
export function statusWords(text: string): string {
  return text.replace(figures, "0");
}
