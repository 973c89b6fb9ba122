/** One database's backups and WAL in a repository, read along a timeline's history. */
import {
  type Ancestor,
  positionOf,
  segmentIn,
  segmentNumber,
  type Timeline,
  timelineOf,
} from "./timelines.ts";
import { type Segment, type Stamp, stampAcross } from "./wal-segment.ts";

export interface StoredBackup {
  label: string;
  finishedAt: number;
  /** The size of the restored files. */
  bytes: number;
  firstSegment: string;
  /** The WAL segment and position at which it is consistent. pgBackRest names the position from version 2.38. */
  lastSegment: string;
  position: string | null;
  /** pgBackRest has found pages with wrong checksums, and restores them as they are. */
  isDamaged: boolean;
}

/** A stanza has several of these after a cutover or a major upgrade. */
export interface StoredDatabase {
  systemId: string;
  major: string;
  /** The directory of its WAL in the repository. */
  path: string;
  lastSegment: string | null;
  /** Oldest first. */
  backups: StoredBackup[];
}

/** Consecutive segments of one timeline, by name. */
export type ArchivedRun = readonly [first: string, last: string];

export interface Archive extends StoredDatabase {
  histories: Timeline[];
  runs: ArchivedRun[];
}

/** A calculation that yields each segment that it needs, and continues with that segment's content. */
export type Reading<Result> = Generator<{ archive: Archive; segment: string }, Result, Segment>;

/** An archive, seen along the history of one timeline. */
export interface Wal {
  archive: Archive;
  lineage: Ancestor[];
  segmentBytes: number;
}

/** Segments without a gap between them, by number. */
export interface Stretch {
  first: number;
  last: number;
}

export function isArchived(runs: readonly ArchivedRun[], segment: string): boolean {
  return runs.some(([first, last]) => first <= segment && segment <= last);
}

/** False for a backup of commits that the history doesn't have, as after a restore to an earlier time. */
export function leadsTo({ lastSegment, position }: StoredBackup, lineage: readonly Ancestor[]): boolean {
  return lineage.some(
    ({ id, end }) => id === timelineOf(lastSegment) && positionOf(position ?? "0/0") <= end,
  );
}

/** Oldest first. */
export function stretchesOf({ archive, lineage, segmentBytes }: Wal): Stretch[] {
  const stretches: Stretch[] = [];
  let begin = 0;
  for (const { id, end } of lineage) {
    const next = Math.floor(end / segmentBytes);
    for (const [from, to] of archive.runs.filter(([segment]) => timelineOf(segment) === id)) {
      const first = Math.max(segmentNumber(from, segmentBytes), begin);
      const last = Math.min(segmentNumber(to, segmentBytes), next - 1);
      const previous = stretches.at(-1);
      if (first > last) continue;
      if (previous?.last === first - 1) previous.last = last;
      else stretches.push({ first, last });
    }
    begin = next;
  }
  return stretches;
}

/** The records that begin in a segment, and are archived whole. */
export function* stampsIn({ archive, lineage, segmentBytes }: Wal, number: number): Reading<Stamp[]> {
  const segment = yield { archive, segment: segmentIn(lineage, number, segmentBytes) };
  const next = segmentIn(lineage, number + 1, segmentBytes);
  const across =
    segment.open && isArchived(archive.runs, next) && stampAcross(segment, yield { archive, segment: next });
  return across ? [...segment.stamps, across] : segment.stamps;
}

/** Every commit that was acknowledged before its time precedes such a record. */
export const isExact = ({ kind }: Stamp): boolean => kind !== "shutdown";

export function* lastStampIn(wal: Wal, { first, last }: Stretch): Reading<Stamp | null> {
  for (let number = last; number >= first; number -= 1) {
    const stamp = (yield* stampsIn(wal, number)).findLast(isExact);
    if (stamp) return stamp;
  }
  return null;
}
