/** How much of a disk backups and restores may take, and when a machine must set pgBackRest up again because of it. */
import { defineMessages, type Message } from "../../fleet/index.ts";

const megabyte = 1024 * 1024;

/** They stop before less than this is free, because the disk also has a database, a witness or the controller. */
export const reserveOf = (diskBytes: number): number =>
  Math.min(2_048 * megabyte, Math.floor(diskBytes / 10));

/** The free space that a copy of a database needs, with the WAL that it holds while it replays. */
export function roomForCopy(dataBytes: number, diskBytes: number): number {
  return Math.ceil(dataBytes * 1.1) + Math.max(512 * megabyte, reserveOf(diskBytes) + 320 * megabyte);
}

interface Disk {
  bytes: number;
  freeBytes: number;
}

const enlarge = "Free up space or enlarge the disk.";

const say = defineMessages({
  "no-room-for-copy": (directory: string, needed: number, free: number) =>
    `The restore needs ${Math.ceil(needed / megabyte)} MB in ${directory}, but only ${Math.floor(free / megabyte)} MB are free. ${enlarge}`,
  "reserve-reached": (directory: string, reserve: number) =>
    `The disk of ${directory} has too little room: Bulkhead leaves its last ${Math.floor(reserve / megabyte)} MB free. ${enlarge}`,
});

/** Why a copy of that much data must not begin, or null. */
export function refuseCopy(directory: string, { bytes, freeBytes }: Disk, dataBytes: number): Message | null {
  const needed = roomForCopy(dataBytes, bytes);
  return freeBytes >= needed ? null : say("no-room-for-copy", directory, needed, freeBytes);
}

/** Why a backup or a restore must stop writing, or null. */
export function refuseWriting(directory: string, { bytes, freeBytes }: Disk): Message | null {
  return freeBytes >= reserveOf(bytes) ? null : say("reserve-reached", directory, reserveOf(bytes));
}

/** The repositories that take no more WAL. Each change restarts pgBackRest's server, so a full one opens again only with some room. */
export function fullRepositories(disks: ReadonlyMap<string, Disk>, wereFull: readonly string[]): string[] {
  return [...disks].flatMap(([directory, { bytes, freeBytes }]) =>
    freeBytes < reserveOf(bytes) * (wereFull.includes(directory) ? 1.1 : 1) ? directory : [],
  );
}

/** The facts that pgBackRest's files and units depend on, besides the policy. */
export interface SetupBasis {
  /** Changes when the program is replaced. Null if it is not installed. */
  programStamp: string | null;
  full: readonly string[];
}

/** A package manager removes the program for a moment, and setting up then would install it again. */
export function isSetupOutdated(before: SetupBasis, now: SetupBasis): boolean {
  if (now.programStamp === null) return false;
  return now.programStamp !== before.programStamp || now.full.join("\0") !== before.full.join("\0");
}

/** Without blocks, each of them can be as large as a full backup. The WAL restores the days of the others. */
export const keptDifferentials = 2;

/** An estimate without the WAL, for data that compresses to 40 %. */
export function repositoryBytes(dataBytes: number, keepDays: number, hasBlocks: boolean): number {
  return Math.ceil(dataBytes * 0.4 * (Math.ceil(keepDays / 7) + 2 + (hasBlocks ? 1 : keptDifferentials)));
}
