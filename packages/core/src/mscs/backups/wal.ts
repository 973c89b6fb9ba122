/** Checks that a WAL archive leads from a backup to the running server, across its timelines. */

export interface WalPosition {
  segmentBytes: number;
  /** The last segment that the server has flushed to. Every earlier one is marked for the archiver. */
  current: string;
  /** The oldest segment that still waits for the archiver. */
  waiting: string | null;
  /** The history file of the server's timeline. Empty on the first one. */
  history: string;
}

const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, "0");
const partOf = (segment: string, index: number): number =>
  Number.parseInt(segment.slice(index * 8, index * 8 + 8), 16);

/** Describes the first gap, or returns null. `archived` has the names of the segments and history files. */
export function walGap(
  backup: { start: string; stop: string },
  server: WalPosition,
  archived: ReadonlySet<string>,
): string | null {
  const perLog = 2 ** 32 / server.segmentBytes;
  const numberOf = (segment: string): number => partOf(segment, 1) * perLog + partOf(segment, 2);
  // The segment in which a timeline ends is archived under the next one.
  const timelines = [
    ...[...server.history.matchAll(/^(\d+)\t(\w+)\/(\w+)/gm)].map(([, id, high = "", low = ""]) => ({
      id: Number(id),
      end: Number.parseInt(high, 16) * perLog + Math.floor(Number.parseInt(low, 16) / server.segmentBytes),
    })),
    { id: partOf(server.current, 0), end: Number.POSITIVE_INFINITY },
  ];
  if (!timelines.some(({ id, end }) => id === partOf(backup.stop, 0) && numberOf(backup.stop) <= end))
    return "the last backup is from a timeline that the database has left";
  const due = numberOf(server.waiting ?? server.current);
  for (let number = numberOf(backup.start); number < Math.max(due, numberOf(backup.stop) + 1); number += 1) {
    const id = timelines.find(({ end }) => number < end)?.id ?? 0;
    const segment = hex(id) + hex(Math.floor(number / perLog)) + hex(number % perLog);
    const needed = [segment, ...(id === partOf(backup.start, 0) ? [] : [`${hex(id)}.history`])];
    const missing = needed.find((name) => !archived.has(name));
    if (missing) return `${missing} is missing`;
  }
  return null;
}
