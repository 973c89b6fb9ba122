/** Decides which backup a restore test proves, and whether a staged restore has the data that was asked for. */
import { defineMessages, formatList, type Message } from "../../fleet/index.ts";
import { leadsTo, type StoredBackup, type StoredDatabase } from "./archive.ts";
import type { Mark } from "./messages.ts";
import type { RecoveryTarget, RestoreEnd } from "./restore-choice.ts";
import { lineageOf, positionOf, timelineOf } from "./timelines.ts";

const say = defineMessages({
  "other-database": (stored: string, own: string) =>
    `The backups are of another database: their system identifier is ${stored}, and the primary's is ${own}. Restore them, or set a new backup.stanza for this database.`,
  "no-backup": () => "This database has no backup yet. Take one first.",
  "backup-after-mark": () => "The first backup finished during the test. Run the test again.",
  "timeline-left": (label: string) =>
    `The latest backup, ${label}, is from a timeline that the database has left, as it does in a restore. Take a new backup.`,
  "wrong-end": (lsn: string) =>
    `The recovery has ended at ${lsn}, which is not the requested time. Start the restore again.`,
  "files-removed": (names: string[]) =>
    `At that time, DROP DATABASE had already removed the files of ${formatList(names)}. Choose a time from before that statement.`,
});

/** A scheduled backup can finish after the mark was written. The mark's name has a position shortly before it. */
function isAfter({ position, lastSegment }: StoredBackup, { point, timeline }: Mark): boolean {
  const [, high, low] = /^bulkhead-([0-9A-F]+)-([0-9A-F]+)-/.exec(point) ?? [];
  if (position === null || high === undefined || timelineOf(lastSegment) !== timeline) return false;
  return positionOf(position) > positionOf(`${high}/${low}`);
}

/** The latest backup from which the WAL can lead to the primary's mark. */
export function backupToTest(
  { systemId, backups }: Pick<StoredDatabase, "systemId" | "backups">,
  mark: Mark,
): { backup: StoredBackup } | { refusal: Message } {
  if (systemId !== mark.systemId) return { refusal: say("other-database", systemId, mark.systemId) };
  if (backups.length === 0) return { refusal: say("no-backup") };
  const backup = backups.findLast((one) => !isAfter(one, mark));
  if (backup === undefined) return { refusal: say("backup-after-mark") };
  const lineage = lineageOf({ id: mark.timeline, history: mark.history });
  return leadsTo(backup, lineage) ? { backup } : { refusal: say("timeline-left", backup.label) };
}

export interface StagedCopy {
  /** The end of the last record that was replayed. */
  replayed: string;
  /** The databases that a DROP DATABASE has begun to remove since the backup, without committing. */
  dropping: { oid: string; name: string; hasFiles: boolean }[];
}

/** `revived` are the databases whose DROP DATABASE must be undone. */
export function judgeStagedCopy(
  { replayed, dropping }: StagedCopy,
  wanted: { at: number | null; end: Pick<RestoreEnd, "limit">; target: Pick<RecoveryTarget, "position"> },
): { revived: StagedCopy["dropping"] } | { refusal: Message } {
  const position = positionOf(replayed);
  if (position <= (wanted.target.position ?? 0) || position > (wanted.end.limit ?? position))
    return { refusal: say("wrong-end", replayed) };
  const removed = dropping.flatMap(({ name, hasFiles }) => (hasFiles ? [] : name));
  // The end of the archive has no earlier time to turn to.
  if (removed.length > 0 && wanted.at !== null) return { refusal: say("files-removed", removed) };
  return { revived: dropping.filter(({ hasFiles }) => hasFiles) };
}
