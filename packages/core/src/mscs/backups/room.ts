/** How much of a disk backups and restores may take. */

const megabyte = 1024 * 1024;

/** They stop before less than this is free, because the disk also has a database, a witness or the controller. */
export const reserveOf = (diskBytes: number): number =>
  Math.min(2_048 * megabyte, Math.floor(diskBytes / 10));

/** The free space that a copy of a database needs, with the WAL that it holds while it replays. */
export function roomForCopy(dataBytes: number, diskBytes: number): number {
  return Math.ceil(dataBytes * 1.1) + Math.max(512 * megabyte, reserveOf(diskBytes) + 320 * megabyte);
}

/** Without blocks, each of them can be as large as a full backup. The WAL restores the days of the others. */
export const keptDifferentials = 2;

/** An estimate without the WAL, for data that compresses to 40 %. */
export function repositoryBytes(dataBytes: number, keepDays: number, hasBlocks: boolean): number {
  return Math.ceil(dataBytes * 0.4 * (Math.ceil(keepDays / 7) + 2 + (hasBlocks ? 1 : keptDifferentials)));
}
