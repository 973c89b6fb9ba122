/** PostgreSQL's names for places in the WAL: positions, segments, and the timelines in a history file. */

export interface Timeline {
  id: number;
  /** The text of its history file. Empty for the first one. */
  history: string;
}

/** A timeline in a history, and the position at which the next one takes over. */
export interface Ancestor {
  id: number;
  end: number;
}

const logBytes = 2 ** 32;

const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, "0");
const partOf = (segment: string, index: number): number =>
  Number.parseInt(segment.slice(index * 8, index * 8 + 8), 16);

export const timelineOf = (segment: string): number => partOf(segment, 0);

export const historyName = (timeline: number): string => `${hex(timeline)}.history`;

/** Reads a position such as 0/16B3748. */
export function positionOf(lsn: string): number {
  const [high = "", low = ""] = lsn.split("/");
  return Number.parseInt(high, 16) * logBytes + Number.parseInt(low, 16);
}

export function lsnOf(position: number): string {
  return `${Math.floor(position / logBytes).toString(16)}/${(position % logBytes).toString(16)}`.toUpperCase();
}

/** Segments are numbered from the start of the WAL, whatever their timeline. */
export function segmentNumber(segment: string, segmentBytes: number): number {
  return partOf(segment, 1) * (logBytes / segmentBytes) + partOf(segment, 2);
}

export function segmentName(timeline: number, number: number, segmentBytes: number): string {
  const perLog = logBytes / segmentBytes;
  return hex(timeline) + hex(Math.floor(number / perLog)) + hex(number % perLog);
}

/** Oldest first, and with the timeline itself. A restore can branch off before its parent began, which ends all ancestors there. */
export function lineageOf({ id, history }: Timeline): Ancestor[] {
  const lineage = [{ id, end: Number.POSITIVE_INFINITY }];
  for (const [, ancestor, lsn = ""] of [...history.matchAll(/^(\d+)\t(\w+\/\w+)/gm)].reverse())
    lineage.unshift({ id: Number(ancestor), end: Math.min(positionOf(lsn), lineage[0]?.end ?? 0) });
  return lineage;
}

/** The segment in which a timeline ends is archived under the name of the next one. */
export function segmentIn(lineage: readonly Ancestor[], number: number, segmentBytes: number): string {
  const owner = lineage.find(({ end }) => number < Math.floor(end / segmentBytes));
  return segmentName(owner?.id ?? 0, number, segmentBytes);
}

/** The history of an ancestor is the beginning of its descendant's. Null if `id` is no ancestor. */
export function historyWithin(history: string, id: number): string | null {
  const start = history.search(new RegExp(`^${id}\t`, "m"));
  return start < 0 ? null : history.slice(0, start);
}

/**
 * A restore adds this comment to its timeline's history. PostgreSQL never archives the record of a shutdown, so nothing else would
 * prove that the previous data had no later commit.
 */
export function shutdownNote(timeline: number, position: number): string {
  return `# Bulkhead: timeline ${timeline} was shut down at ${lsnOf(position)}\n`;
}

export function notedShutdown(history: string, timeline: number): number | null {
  const [, lsn] =
    new RegExp(`^# Bulkhead: timeline ${timeline} was shut down at (\\w+/\\w+)$`, "m").exec(history) ?? [];
  return lsn === undefined ? null : positionOf(lsn);
}
