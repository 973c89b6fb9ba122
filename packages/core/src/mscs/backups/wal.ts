/** Checks that a WAL archive leads from a backup to the running server, across its timelines. */
import { historyName, lineageOf, segmentIn, segmentNumber, timelineOf } from "./timelines.ts";

export interface WalPosition {
  segmentBytes: number;
  /** The last segment that the server has flushed to. Every earlier one is marked for the archiver. */
  current: string;
  /** The oldest segment that still waits for the archiver. */
  waiting: string | null;
  /** The history file of the server's timeline. Empty on the first one. */
  history: string;
}

/** Describes the first gap, or returns null. `archived` has the names of the segments and history files. */
export function walGap(
  backup: { start: string; stop: string },
  server: WalPosition,
  archived: Pick<ReadonlySet<string>, "has">,
): string | null {
  const { segmentBytes, current, waiting, history } = server;
  const numberOf = (segment: string): number => segmentNumber(segment, segmentBytes);
  const lineage = lineageOf({ id: timelineOf(current), history });
  if (
    !lineage.some(
      ({ id, end }) => id === timelineOf(backup.stop) && numberOf(backup.stop) <= end / segmentBytes,
    )
  )
    return "the last backup is from a timeline that the database has left";
  const due = numberOf(waiting ?? current);
  for (let number = numberOf(backup.start); number < Math.max(due, numberOf(backup.stop) + 1); number += 1) {
    const segment = segmentIn(lineage, number, segmentBytes);
    const id = timelineOf(segment);
    const needed = [segment, ...(id === timelineOf(backup.start) ? [] : [historyName(id)])];
    const missing = needed.find((name) => !archived.has(name));
    if (missing) return `${missing} is missing`;
  }
  return null;
}
