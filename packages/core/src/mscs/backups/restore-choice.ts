/** Chooses the backup and the timeline that lead to a point in time. */

export interface StoredBackup {
  label: string;
  finishedAt: number;
  /** The size of the restored files. */
  bytes: number;
  /** The WAL segment and position at which it is consistent. pgBackRest names the position from version 2.38. */
  lastSegment: string;
  position: string | null;
}

export interface Timeline {
  id: number;
  /** The text of its history file. Empty for the first one. */
  history: string;
}

export const timelineOf = (segment: string): number => Number.parseInt(segment.slice(0, 8), 16);

function positionOf(lsn: string): bigint {
  const [high = "0", low = "0"] = lsn.split("/");
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

/** False for a backup of commits that the timeline doesn't have, as after a restore to an earlier time. */
export function leadsTo({ lastSegment, position }: StoredBackup, { id, history }: Timeline): boolean {
  const own = timelineOf(lastSegment);
  const [, , end] =
    [...history.matchAll(/^(\d+)\t(\w+\/\w+)/gm)].find(([, one]) => Number(one) === own) ?? [];
  return own === id || (end !== undefined && positionOf(position ?? "0/0") <= positionOf(end));
}

export interface RestoreChoice {
  backup: StoredBackup;
  /** To be tried in turn. A later one is needed if its history file reached the archive late. */
  timelines: number[];
}

/**
 * `at` is null for the end of the archive. The timeline is the one that was current at that time, and not the newest: after a restore,
 * the newest has other data. `archivedAt` is when a timeline's history file was archived.
 */
export function chooseRestore(
  backups: readonly StoredBackup[],
  archived: readonly (Timeline & { archivedAt: number })[],
  at: number | null,
): RestoreChoice | null {
  const limit = at ?? Number.POSITIVE_INFINITY;
  // pgBackRest rounds the time down to seconds.
  const earlier = backups.filter(({ finishedAt }) => finishedAt + 1_000 <= limit);
  const current = Math.max(
    ...earlier.map(({ lastSegment }) => timelineOf(lastSegment)),
    ...archived.filter(({ archivedAt }) => archivedAt <= limit).map(({ id }) => id),
  );
  const timeline = archived.find(({ id }) => id === current) ?? { id: current, history: "" };
  const backup = earlier
    .filter((one) => leadsTo(one, timeline))
    .toSorted((a, b) => a.finishedAt - b.finishedAt)
    .at(-1);
  if (backup === undefined) return null;
  const later = archived.filter((one) => one.id > current && leadsTo(backup, one)).map(({ id }) => id);
  return { backup, timelines: [current, ...later.sort((a, b) => a - b)] };
}
