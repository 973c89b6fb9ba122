/** Finds out which history a database was serving when. Failovers continue an era, and a restore begins a new one. */
import {
  type Archive,
  isArchived,
  isExact,
  lastStampIn,
  type Reading,
  stretchesOf,
  type Wal,
} from "./archive.ts";
import {
  historyWithin,
  lineageOf,
  notedShutdown,
  segmentName,
  segmentNumber,
  type Timeline,
  timelineOf,
} from "./timelines.ts";
import { longPageHeaderBytes, type Stamp } from "./wal-segment.ts";

export interface Era extends Wal {
  /** Its last timeline. */
  timeline: Timeline;
  /** No earlier time belongs to it. Infinite while none of its own WAL is archived. */
  beganAt: number;
  /** When the next era began, if the archive is proven to have every commit until then. */
  completeUntil: number | null;
}

/** By ID. A timeline that began before archiving did, or whose history file was dropped, is known by its segments and descendants. */
function timelinesOf({ histories, runs }: Archive): Timeline[] {
  const ids = new Set([...histories.map(({ id }) => id), ...runs.map(([first]) => timelineOf(first))]);
  return [...ids]
    .sort((a, b) => a - b)
    .map((id) => ({
      id,
      history:
        histories.find((one) => one.id === id)?.history ??
        histories.flatMap(({ history }) => historyWithin(history, id) ?? [])[0] ??
        "",
    }));
}

/** The first records of a timeline in the archive. `isStart` is false if earlier ones are missing. */
function* firstStamps({
  archive,
  lineage,
  segmentBytes,
}: Wal): Reading<{ stamps: Stamp[]; isStart: boolean }> {
  const [id, fork] = [lineage.at(-1)?.id ?? 0, lineage.at(-2)?.end];
  for (const run of archive.runs.filter(([segment]) => timelineOf(segment) === id)) {
    const [first = 0, last = 0] = run.map((segment) => segmentNumber(segment, segmentBytes));
    for (let number = first; number <= last; number += 1) {
      const segment = yield { archive, segment: segmentName(id, number, segmentBytes) };
      const stamps = segment.stamps.filter(({ position }) => position >= (fork ?? 0));
      if (stamps.length > 0) return { stamps, isStart: fork !== undefined && first <= fork / segmentBytes };
    }
  }
  return { stamps: [], isStart: false };
}

/** Whether the archive has commits of the parent that the new timeline has left behind. */
function* leavesCommits({ archive, lineage, segmentBytes }: Wal): Reading<boolean> {
  const { id = 0, end = 0 } = lineage.at(-2) ?? {};
  for (let number = Math.floor(end / segmentBytes); ; number += 1) {
    const segment = segmentName(id, number, segmentBytes);
    if (!isArchived(archive.runs, segment))
      return archive.runs.some(([first]) => timelineOf(first) === id && first > segment);
    const { stamps } = yield { archive, segment };
    if (stamps.some(({ kind, position }) => kind === "commit" && position >= end)) return true;
  }
}

/** A clean shutdown begins a new segment for its record, after the previous one was archived. */
function isCompleteUpTo(era: Era, shutdown: number | null): boolean {
  const last = stretchesOf(era).at(-1)?.last ?? Number.NaN;
  return shutdown === (last + 1) * era.segmentBytes + longPageHeaderBytes;
}

/** A copy that was restored beside production, and has archived a timeline while production continued. */
function* isSideCopy({ archive, timeline, beganAt }: Era, current: Era): Reading<boolean> {
  if (archive.backups.some(({ lastSegment }) => timelineOf(lastSegment) === timeline.id)) return false;
  const stretch = stretchesOf(current).at(-1);
  return ((stretch && (yield* lastStampIn(current, stretch)))?.at ?? 0) > beganAt;
}

/** Oldest first. */
export function* erasOf(archive: Archive): Reading<Era[]> {
  const [sample] = archive.runs[0] ?? [];
  if (sample === undefined) return [];
  const { bytes: segmentBytes } = yield { archive, segment: sample };
  const eras: Era[] = [];
  const sideCopies = new Set<number | undefined>();
  for (const timeline of timelinesOf(archive)) {
    const era: Era = {
      archive,
      segmentBytes,
      timeline,
      lineage: lineageOf(timeline),
      beganAt: 0,
      completeUntil: null,
    };
    const current = eras.at(-1);
    if (current === undefined) {
      eras.push(era);
      continue;
    }
    const parent = era.lineage.at(-2)?.id;
    const { stamps, isStart } = yield* firstStamps(era);
    // PostgreSQL's fixed text for a recovery that has used all its WAL. A restore ends with a checkpoint instead of a promotion.
    const isFailover =
      /\tno recovery target specified\s*$/.test(timeline.history) &&
      (!isStart || stamps[0]?.kind === "promotion");
    if (isFailover && parent === current.timeline.id && !(yield* leavesCommits(era))) {
      const beganAt = Math.min(current.beganAt, stamps.find(isExact)?.at ?? Number.POSITIVE_INFINITY);
      Object.assign(current, { timeline, lineage: era.lineage, beganAt });
      continue;
    }
    era.beganAt = Math.min(...stamps.slice(0, 2).map((stamp) => stamp.at + (isExact(stamp) ? 0 : 1_000)));
    if (isFailover ? sideCopies.has(parent) : yield* isSideCopy(era, current)) sideCopies.add(timeline.id);
    else {
      if (isStart && isCompleteUpTo(current, notedShutdown(timeline.history, current.timeline.id)))
        current.completeUntil = era.beganAt;
      eras.push(era);
    }
  }
  return eras;
}
