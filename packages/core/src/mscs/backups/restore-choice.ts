/** Decides where a restore starts, and at which WAL record it stops. */
import { defineMessages, type Message } from "../../fleet/index.ts";
import { rangesText, utcSecond } from "../../format/format.ts";
import { type Archive, isArchived, isExact, type Reading, type StoredBackup, stampsIn } from "./archive.ts";
import { rangesOf, type Span, spansOf, type TimeRange, usableFrom } from "./restorable.ts";
import { lsnOf, positionOf, segmentIn, segmentName, segmentNumber, timelineOf } from "./timelines.ts";
import type { Stamp } from "./wal-segment.ts";

export interface RestoreRequest {
  /** Null for the end of the archive. */
  at: number | null;
  /** The label of the backup that an admin has chosen. */
  backup: string | null;
}

/** Its backups are those that lead to the time, to be tried in turn. */
export type RestoreChoice = Span & { at: number | null };

export interface RestoreObjection {
  /** A later record in the archive would make the time restorable. */
  isAfterEnd: boolean;
  objection: Message;
}

const possible = (ranges: TimeRange[]): string =>
  ranges.length === 0
    ? ""
    : ` These times can be restored: ${rangesText(ranges, (at) => utcSecond(at)).join(", and ")}.`;

const say = defineMessages({
  "unknown-backup": (label: string, labels: string[]) =>
    `There is no backup ${label}. The latest ones are ${labels.slice(-5).join(", ")}.`,
  "only-damaged": (label: string) =>
    `Only backups with damaged pages lead there. To restore one anyway, name it with --backup ${label}.`,
  "no-end": (ranges: TimeRange[]) =>
    `A WAL segment is missing, so no backup leads to the end of the archive.${possible(ranges)}`,
  "no-time": (at: number, ranges: TimeRange[]) =>
    `No backup leads to ${utcSecond(at)} with every commit until then.${possible(ranges)}`,
});

function spanFor(spans: readonly Span[], at: number | null): Span | undefined {
  return spans.findLast(({ from, to, isLast }) => (at === null ? isLast : from <= at && at <= (to ?? at)));
}

/** `archives` are oldest first. */
export function* chooseRestore(
  archives: readonly Archive[],
  { at, backup }: RestoreRequest,
): Reading<RestoreChoice | RestoreObjection> {
  const stored = archives.flatMap(({ backups }) => backups);
  const labels = stored.map(({ label }) => label);
  if (backup !== null && !labels.includes(backup))
    return { isAfterEnd: false, objection: say("unknown-backup", backup, labels) };
  const spans = yield* spansOf(archives, { backup });
  const span = spanFor(spans, at);
  if (span)
    return { ...span, at, backups: span.backups.filter((one) => at === null || usableFrom(one) <= at) };
  const damaged = backup === null ? stored.filter(({ isDamaged }) => isDamaged).reverse() : [];
  let isAfterEnd = false;
  const isBefore = ({ isLast, from }: Span): boolean => isLast && at !== null && from <= at;
  for (const { label } of damaged) {
    const own = yield* spansOf(archives, { backup: label });
    isAfterEnd ||= own.some(isBefore);
    if (spanFor(own, at)) return { isAfterEnd: spans.some(isBefore), objection: say("only-damaged", label) };
  }
  const ranges = rangesOf(spans);
  return {
    isAfterEnd: isAfterEnd || spans.some(isBefore),
    objection: at === null ? say("no-end", ranges) : say("no-time", at, ranges),
  };
}

export interface RestoreEnd {
  /** The last record to replay. Null if the archive has none before the time. */
  last: Stamp | null;
  lastCommitAt: number | null;
  /** The position of the first record from after the time. */
  limit: number | null;
}

/** Sessions can insert their records in another order than they read the clock. */
const disorderMs = 1_000;

/** The first segment that has a record from after the time, or else the last one. */
function* boundaryOf({ era, stretch, at }: RestoreChoice, from: number): Reading<number> {
  let [low, high, found] = [from, stretch.last, stretch.last];
  while (at !== null && low <= high) {
    const middle = Math.floor((low + high) / 2);
    let [number, stamps] = [middle - 1, [] as Stamp[]];
    while (stamps.length === 0 && number < high) stamps = (yield* stampsIn(era, ++number)).filter(isExact);
    const isLate = stamps.some((stamp) => stamp.at > at);
    if (isLate) found = number;
    if (isLate || stamps.length === 0) high = middle - 1;
    else low = number + 1;
  }
  return found;
}

/**
 * A restore stops right after the last commit. PostgreSQL's own recovery to a time continues until the next commit, and so replays what
 * that transaction cannot roll back, such as the removal of a database's files.
 */
export function* findEnd(choice: RestoreChoice): Reading<RestoreEnd> {
  const { era, stretch, backups } = choice;
  const at = choice.at ?? Number.MAX_VALUE;
  const from = segmentNumber(backups[0]?.lastSegment ?? "", era.segmentBytes);
  let [kept, limit] = [[] as Stamp[], null as number | null];
  const isFound = (): boolean =>
    kept.some(({ kind }) => kind === "commit") && kept.some((stamp) => stamp.at <= at - disorderMs);
  for (let number = yield* boundaryOf(choice, from); number >= stretch.first && !isFound(); number -= 1) {
    const stamps = (yield* stampsIn(era, number)).filter(isExact);
    const late = number < from ? -1 : stamps.findIndex((stamp) => stamp.at > at);
    kept = late < 0 ? [...stamps, ...kept] : stamps.slice(0, late);
    limit = stamps[late]?.position ?? limit;
  }
  return {
    last: kept.findLast(({ kind }) => kind === "commit" || kind === "two-phase") ?? null,
    lastCommitAt: kept.findLast(({ kind }) => kind === "commit")?.at ?? null,
    limit,
  };
}

export interface RecoveryTarget {
  timeline: number;
  /** The last record to replay. Null for the end of the backup. */
  position: number | null;
  /** The timeline's last WAL is only archived as the first `bytes` of its successor's segment. */
  borrowed: { source: string; name: string; bytes: number } | null;
}

/** It is on the record's own timeline, so that the restored database branches off from that one. */
export function targetOf({ era }: RestoreChoice, { last }: RestoreEnd, backup: StoredBackup): RecoveryTarget {
  const { archive, lineage, segmentBytes } = era;
  const consistent = positionOf(backup.position ?? "0/0");
  const position = last !== null && last.position >= consistent ? last.position : null;
  const { id: timeline = 0, end = 0 } =
    lineage.find(({ id, end }) =>
      position === null ? id === timelineOf(backup.lastSegment) : position < end,
    ) ?? {};
  const fork = Math.floor(end / segmentBytes);
  // A record can continue in the next segment.
  const isNeeded = fork <= (position ?? consistent) / segmentBytes + 1 && end % segmentBytes > 0;
  const [source, name] = [segmentIn(lineage, fork, segmentBytes), segmentName(timeline, fork, segmentBytes)];
  const borrowed =
    isNeeded && isArchived(archive.runs, source) ? { source, name, bytes: end % segmentBytes } : null;
  return { timeline, position, borrowed };
}

/** The options with which an admin has pgBackRest restore the same data elsewhere. */
export function pgBackRestOptionsFor(choice: RestoreChoice, end: RestoreEnd, backup: StoredBackup): string {
  const { position } = targetOf(choice, end, backup);
  const { id } = choice.era.timeline;
  const target = position === null ? "--type=immediate" : `--type=lsn --target=${lsnOf(position)}`;
  return `--set=${backup.label} ${target} --target-timeline=${id === timelineOf(backup.lastSegment) ? "current" : id}`;
}

/** The most that the data can grow to, unless it was larger in between than it is now. */
export function expectedBytes(
  { era, stretch }: RestoreChoice,
  backup: StoredBackup,
  currentBytes: number,
): number {
  const walBytes = (stretch.last - segmentNumber(backup.lastSegment, era.segmentBytes)) * era.segmentBytes;
  return Math.max(backup.bytes, Math.min(backup.bytes + walBytes, currentBytes));
}
