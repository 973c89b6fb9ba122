/** The times that a repository can restore. A restore starts from the same spans, so it accepts whatever is shown. */
import {
  type Archive,
  lastStampIn,
  leadsTo,
  type Reading,
  type StoredBackup,
  type Stretch,
  stretchesOf,
} from "./archive.ts";
import { type Era, erasOf } from "./eras.ts";
import { segmentNumber } from "./timelines.ts";

/** Epoch milliseconds, both included. `to` is null for the present. */
export interface TimeRange {
  from: number;
  to: number | null;
}

/** WAL without a gap, and the backups that it continues. */
export interface Span extends TimeRange {
  era: Era;
  stretch: Stretch;
  /** Newest first. */
  backups: StoredBackup[];
  /** It has the end of the archive. */
  isLast: boolean;
}

export interface SpanOptions {
  /** Only this backup, even if it is damaged. */
  backup?: string | null;
  /** The archive is known to continue to the present, so its end is not read. */
  isCurrent?: boolean;
}

/** pgBackRest rounds the time down to seconds. */
export const usableFrom = ({ finishedAt }: StoredBackup): number => finishedAt + 1_000;

/** Oldest first, like `archives`. A span can be empty, and still have the end of the archive. */
export function* spansOf(
  archives: readonly Archive[],
  { backup = null, isCurrent = false }: SpanOptions,
): Reading<Span[]> {
  const spans: Span[] = [];
  for (const archive of archives) {
    const usable = archive.backups.filter(({ label, isDamaged }) =>
      backup === null ? !isDamaged : label === backup,
    );
    const eras = usable.length > 0 ? yield* erasOf(archive) : [];
    for (const [index, era] of eras.entries()) {
      const numberOf = (segment: string): number => segmentNumber(segment, era.segmentBytes);
      const stretches = stretchesOf(era);
      for (const stretch of stretches) {
        const backups = usable
          .filter((one) => leadsTo(one, era.lineage))
          .filter(
            (one) => numberOf(one.firstSegment) >= stretch.first && numberOf(one.lastSegment) <= stretch.last,
          )
          .sort((a, b) => b.finishedAt - a.finishedAt);
        if (backups.length === 0) continue;
        const [isEnd, next] = [stretch === stretches.at(-1), eras[index + 1]];
        const isLast = isEnd && !next && archive === archives.at(-1);
        const span = {
          era,
          stretch,
          backups,
          isLast,
          from: Math.ceil(Math.max(era.beganAt, Math.min(...backups.map(usableFrom)))),
        };
        if (isLast && isCurrent) spans.push({ ...span, to: null });
        else {
          const until = (isEnd ? era.completeUntil : null) ?? (yield* lastStampIn(era, stretch))?.at ?? 0;
          spans.push({ ...span, to: Math.ceil(Math.min(until, next?.beganAt ?? until)) - 1 });
        }
      }
    }
  }
  return spans;
}

/** Oldest first, and joined where they touch. */
export function rangesOf(spans: readonly Span[]): TimeRange[] {
  const ranges: TimeRange[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = ranges.at(-1);
    if (from > (to ?? Number.MAX_VALUE)) continue;
    if (last === undefined || from > (last.to ?? from) + 1) ranges.push({ from, to });
    else last.to = to === null || last.to === null ? null : Math.max(last.to, to);
  }
  return ranges;
}
